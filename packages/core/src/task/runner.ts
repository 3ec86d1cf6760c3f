// The task runner that every host uses. A host supplies bytes and stores bytes; the runner parses
// the input, calls the job and attributes errors.
//
//   host              map attempt                                  reduce attempt
//   simulator         runMapTask(createMapTask(...))               executeReduce
//   Hadoop Streaming  runMapTask(createStreamingMapTask(...))      executeReduce
//   local engine      runBoundedMapTask                            runBoundedReduceTask
import { describeThrown } from '../errors/describe.ts';
import { isLispingError, LispingError, type RecordRef } from '../errors/lisping-error.ts';
import type { FormatContext, OnRecord, RecordParser } from '../input/format.ts';
import type { MapConfig, TaskConfig } from './config.ts';
import type { Counters } from './counters.ts';
import { beginMapTask, type MapOutput, type MapTask } from './map/map-task.ts';
import { readSource } from './map/read-source.ts';
import { createSortingCollector } from './map/sorting-collector.ts';
import { createMapOnlyCollector } from './map/streaming-collector.ts';
import { executeReduce, type ReduceOutput } from './reduce/reduce-task.ts';
import { RunMerger } from './spill/run-merger.ts';
import type { ScratchFile } from './spill/scratch-file.ts';
import { Spiller } from './spill/spiller.ts';
import type { SegmentInfo, StoredSegment } from './spill/stored-segment.ts';

/** The `file` of a map task that reads the job's `source`. */
export const SOURCE_FILE = 'source';

/** The bytes of one split, and their parser. */
export interface MapInput {
  /** Opens the job's input format, behind a decompressor if the host needs one. */
  open(record: OnRecord<unknown>, context: FormatContext): RecordParser;
  /**
   * Returns the next chunk, which is valid until the next call, or null at the end of the file. The
   * previous chunk has been mapped by then. The runner stops calling once the split is complete.
   */
  next(): Uint8Array | null;
  /** The file offset of the first chunk. If given, it locates errors that name no record. */
  readonly start?: number;
}

/**
 * Feeds a map task its input and finishes it.
 *
 * @param input - The split, or null to read the job's `source`.
 * @param onRecord - Called with each record's offset before `map`, which may never return.
 * @throws The first failure of the job's code or its input format, or an error from `input.next`.
 * @example
 * const chunks = [bytes];
 * const { segments } = runMapTask(createMapTask(config), {
 *   open: (record, context) => inputFormatOf(job).open(split, record, context),
 *   next: () => chunks.shift() ?? null,
 * });
 */
export function runMapTask(
  task: MapTask,
  input: MapInput | null,
  onRecord?: (offset: number) => void,
): MapOutput {
  const record: OnRecord<unknown> =
    onRecord === undefined
      ? task.record
      : (item, offset, buffer, start) => {
          onRecord(offset);
          task.record(item, offset, buffer, start);
        };
  task.start();
  if (input === null) readSource(task.config.job, record);
  else feedParser(task.config.file, input, record, task.formatContext);
  return task.finish();
}

/** Parses one split of `file`, and passes its records to `record`. */
export function feedParser(
  file: string,
  input: MapInput,
  record: OnRecord<unknown>,
  context: FormatContext,
): void {
  const parser = runParser(file, () => input.open(record, context));
  let at = input.start;
  for (;;) {
    const chunk = input.next();
    if (chunk === null) break;
    if (at !== undefined) at += chunk.length;
    if (!runParser(file, () => parser.write(chunk), at)) break;
  }
  runParser(file, () => parser.end(), at);
}

/**
 * Calls an input format, which the job may supply itself. `at` is the number of bytes of the file
 * that have been read, and is added to a parse error that does not say where it occurred.
 *
 * @throws `LISPING_E_RECORD` if the format throws anything but a `LispingError`.
 */
export function runParser<T>(file: string, parse: () => T, at?: number): T {
  try {
    return parse();
  } catch (error) {
    if (!isLispingError(error)) {
      const reason = error instanceof Error ? error.message : describeThrown(error);
      const message = `The input format threw while reading ${file}: ${reason}`;
      const hint = "Fix the format given as the job's `input`, or the file that it cannot parse.";
      throw new LispingError('LISPING_E_RECORD', message, { cause: error, hint });
    }
    const { code, message, hint, cause, record } = error;
    const isLocated = record !== undefined || message.includes(file);
    if (code !== 'LISPING_E_RECORD' || isLocated || at === undefined) throw error;
    throw new LispingError(code, `${message} (${file}, before byte ${at})`, { hint, cause });
  }
}

/**
 * What a host provides to an attempt with bounded memory. If `write`, `scratch` or a segment's
 * `read` throws, the attempt throws that same error, even if the job's code catches it.
 */
export interface BoundedHost {
  /** The approximate limit of this attempt's buffers, in bytes. One pair may exceed it. */
  readonly memoryBytes: number;
  /** An empty file. Most attempts never touch it, so create it lazily. The host removes it. */
  readonly scratch: ScratchFile;
  /** Receives the attempt's output in order. A chunk is valid only during the call. */
  readonly write: (chunk: Uint8Array) => void;
  /** Called once at the start, with a function that returns the current record or key. */
  readonly trackPosition?: ((where: () => RecordRef) => void) | undefined;
  /** In a map attempt, called with each record's offset before `map`. */
  readonly onRecord?: ((offset: number) => void) | undefined;
}

/** The result of a map attempt whose bytes went to `BoundedHost.write`. */
export interface BoundedMapOutput {
  /** One entry per partition, in the order written. Empty for a map-only job. */
  readonly segments: readonly SegmentInfo[];
  readonly counters: Counters;
  /** The number of pairs that `map` emitted, which for a map-only job is the number of lines. */
  readonly records: number;
  /** The number of times that the buffer was full, and was written to the scratch file. */
  readonly spills: number;
}

/**
 * Runs a map attempt in bounded memory. `host.write` receives the segments of all partitions back
 * to back, or the lines of the part if `config.reduces` is 0. Output that fits in the budget is
 * written once; otherwise sorted runs are spilled to `host.scratch` and merged.
 *
 * @param input - The split, or null to read the job's `source` (with `file: SOURCE_FILE`).
 * @throws As {@link runMapTask}, and `LISPING_E_HADOOP_ORDER` if `valueOrder: 'hadoop'` would spill.
 * @example
 * const { segments } = runBoundedMapTask(config, input, { memoryBytes, scratch, write: data.append });
 */
export function runBoundedMapTask(
  config: MapConfig,
  input: MapInput | null,
  host: BoundedHost,
): BoundedMapOutput {
  return withHostErrors((guard) => {
    const write = guard(host.write);
    const spiller = new Spiller(config, mergerOf(config, host, guard), write);
    const task = beginMapTask(config, (_, shared) =>
      config.reduces === 0
        ? createMapOnlyCollector(config, shared, (bytes, end) => write(bytes.subarray(0, end)))
        : createSortingCollector(config, shared, spiller),
    );
    host.trackPosition?.(() => task.where());
    const { counters, records } = runMapTask(task, input, host.onRecord);
    return { segments: spiller.segments, counters, records, spills: spiller.spills };
  });
}

/**
 * Runs a reduce attempt in bounded memory. `host.write` receives the lines of the part. Up to 128
 * segments are read at a time (all of them with `valueOrder: 'hadoop'`); any surplus is first merged
 * into `host.scratch`.
 *
 * @param segments - This partition's segment from every map task, in task order.
 * @throws As {@link executeReduce}, and `LISPING_E_SEGMENT_CORRUPT` if a checksum does not match.
 * @example
 * const segments = maps.map(({ file, offset, info }) => ({
 *   ...info,
 *   read: (buffer, position) => readSync(file, buffer, 0, buffer.length, offset + position),
 * }));
 * const { records } = runBoundedReduceTask(config, segments, { memoryBytes, scratch, write });
 */
export function runBoundedReduceTask(
  config: TaskConfig,
  segments: readonly StoredSegment[],
  host: BoundedHost,
): ReduceOutput {
  return withHostErrors((guard) => {
    const merger = mergerOf(config, host, guard);
    const hadoopLengths = segments.flatMap(({ hadoopLength }) => hadoopLength ?? []);
    // Hadoop's order depends on the shape of one heap over all segments, so it allows no pre-merge.
    const isHadoopOrder = hadoopLengths.length > 0;
    const sources = merger.open(isHadoopOrder ? segments : merger.narrow(segments));
    const { trackPosition } = host;
    return executeReduce(
      config,
      sources.map((source) => ({ next: guard(() => source.next()) })),
      guard(host.write),
      { ...(isHadoopOrder && { hadoopLengths }), ...(trackPosition && { trackPosition }) },
    );
  });
}

type Guard = <A extends unknown[], R>(action: (...args: A) => R) => (...args: A) => R;

function mergerOf({ job }: TaskConfig, host: BoundedHost, guard: Guard): RunMerger {
  return new RunMerger(job, host.memoryBytes, {
    append: guard((bytes) => host.scratch.append(bytes)),
    read: guard((buffer, position) => host.scratch.read(buffer, position)),
  });
}

/**
 * I/O happens inside `emit` and the iteration of values, so its errors pass through the job's code.
 * This rethrows the first error of a guarded function, whether the job wrapped or swallowed it.
 */
function withHostErrors<T>(attempt: (guard: Guard) => T): T {
  const errors: unknown[] = [];
  const guard: Guard =
    (action) =>
    (...args) => {
      if (errors.length > 0) throw errors[0];
      try {
        return action(...args);
      } catch (error) {
        errors.push(error);
        throw error;
      }
    };
  try {
    const result = attempt(guard);
    if (errors.length === 0) return result;
  } catch (error) {
    errors.push(error);
  }
  throw errors[0];
}
