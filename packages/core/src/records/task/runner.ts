// The task runner that every host uses. A host supplies bytes and stores bytes; the runner parses
// the input, calls the job and attributes errors.
//
//   host              map attempt                                  reduce attempt
//   simulator         runMapTask(createMapTask(...))               executeReduce
//   Hadoop Streaming  runMapTask(createStreamingMapTask(...))      executeReduce
//   local engine      runBoundedMapTask                            runBoundedReduceTask
import { assert } from '../errors/assert.ts';
import { describeThrown } from '../errors/describe.ts';
import { isLispingError, LispingError, type RecordRef } from '../errors/lisping-error.ts';
import type { ByteRange, FormatContext, OnRecord, RecordParser } from '../input/format.ts';
import type { FileBase } from '../input/table-file.ts';
import type { Counters } from '../exchange/names.ts';
import type { MapConfig, TaskConfig } from './config.ts';
import { beginMapTask, type MapOutput, type MapTask } from './map/map-task.ts';
import { readSource } from './map/read-source.ts';
import { createSortingCollector } from './map/sorting-collector.ts';
import { createMapOnlyCollector } from './map/streaming-collector.ts';
import { executeReduce, type ReduceOptions, type ReduceOutput } from './reduce/reduce-task.ts';
import { preMerge, type ScratchFile } from './spill/pre-merge.ts';
import { Spiller } from './spill/spiller.ts';
import {
  readRun,
  type BlockHost,
  type SegmentInfo,
  type StoredSegment,
} from './spill/stored-run.ts';

/** The `file` of a map task that reads the job's `source`. */
export const SOURCE_FILE = 'source';

/** The bytes of a split that are in one file, and their parser. */
export interface MapInput {
  /** Opens the job's input format, behind a decompressor if the host needs one. */
  open(record: OnRecord<unknown>, context: FormatContext): RecordParser;
  /**
   * Returns the next chunk, which is valid until the next call, or null at the end of the file. The
   * previous chunk has been mapped by then. The runner stops calling once the split is complete.
   */
  next(): Uint8Array | null;
  /** Returns the bytes of a range of the file. It replaces `next` if the parser has `nextRange`. */
  read?(range: ByteRange): Uint8Array;
  /** The file offset of the first chunk. If given, it locates errors that name no record. */
  readonly start?: number;
  /** The input directory or the table in which the file was found. */
  readonly base?: FileBase | undefined;
  /** The parser must get the whole split, even if the job skips its records. */
  readonly mustBeDrained?: boolean;
}

/** One of the files of a split. */
export interface MapFile {
  readonly path: string;
  /** Opens the file for the duration of `feed`. */
  read(feed: (input: MapInput) => void): void;
}

/**
 * The files of a split, or the bytes of `config.file` alone, or null to read the job's `source`.
 */
type TaskInput = readonly MapFile[] | MapInput | null;

/**
 * Feeds a map task its input and finishes it.
 *
 * @param onRecord - Called with each record's offset before `map`, which may never return, and
 *   with null after the last record.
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
  input: TaskInput,
  onRecord?: (offset: number | null) => void,
): MapOutput {
  const record: OnRecord<unknown> =
    onRecord === undefined
      ? task.record
      : (item, offset) => {
          onRecord(offset);
          task.record(item, offset);
        };
  const feed = (path: string, bytes: MapInput): void => {
    task.beginFile(path, bytes.base, bytes.start);
    feedParser(path, bytes, record, task.formatContext, task.skipsRest);
  };
  task.start();
  if (input === null) readSource(task.config.job, record);
  else if ('open' in input) feed(task.config.file, input);
  else {
    for (const file of input) {
      if (task.skipsRest()) break;
      file.read((bytes) => feed(file.path, bytes));
    }
  }
  onRecord?.(null);
  return task.finish();
}

/**
 * Parses one split of `file`, and passes its records to `record`, until `skipsRest` returns true.
 */
export function feedParser(
  file: string,
  input: MapInput,
  record: OnRecord<unknown>,
  context: FormatContext,
  skipsRest = (): boolean => false,
): void {
  const { base } = input;
  const parser = runParser(file, () => input.open(record, { ...context, base }));
  let at = parser.nextRange ? undefined : input.start;
  for (;;) {
    if (skipsRest() && input.mustBeDrained !== true) return;
    const range = parser.nextRange?.();
    assert(range === undefined || input.read !== undefined, 'the host can read any range');
    const chunk = range === undefined ? input.next() : range && input.read!(range);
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
 * What a host provides to an attempt with bounded memory. If `write`, the scratch file or a
 * segment's `read` throws, the attempt throws that same error, even if the job's code catches it.
 */
export interface BoundedHost extends BlockHost {
  /** The approximate limit of this attempt's buffers, in bytes. One pair may exceed it. */
  readonly memoryBytes: number;
  /** Receives the attempt's output in order. A chunk is valid only during the call. */
  readonly write: (chunk: Uint8Array) => void;
  /** Called once at the start, with a function that returns the current record or key. */
  readonly trackPosition?: ((where: () => RecordRef) => void) | undefined;
  /**
   * In a map attempt, called with a record's offset when the job starts or resumes working on it,
   * and with null when the engine takes over to sort or spill.
   */
  readonly onRecord?: ((offset: number | null) => void) | undefined;
  readonly onKey?: ReduceOptions['onKey'];
}

/** The result of a map attempt whose bytes went to `BoundedHost.write`. */
export interface BoundedMapOutput {
  /** One entry per partition, with offsets into the written bytes. Empty for a map-only job. */
  readonly segments: readonly SegmentInfo[];
  readonly counters: Counters;
  /** The number of pairs that `map` emitted, which for a map-only job is the number of lines. */
  readonly records: number;
  /** The number of times that the buffer was full before the end of the input. */
  readonly spills: number;
}

/**
 * Runs a map attempt in bounded memory. Whenever the buffer is full, and at the end, `host.write`
 * receives one sorted run per partition. If `config.reduces` is 0, it receives the lines of the
 * part.
 *
 * @param input - The split, or null to read the job's `source` (with `file: SOURCE_FILE`).
 * @throws As {@link runMapTask}.
 * @example
 * const { segments } = runBoundedMapTask(config, input, {
 *   memoryBytes,
 *   crc32,
 *   spillCodec,
 *   write: data.append,
 * });
 */
export function runBoundedMapTask(
  config: MapConfig,
  input: TaskInput,
  host: BoundedHost,
): BoundedMapOutput {
  return withHostErrors((guard) => {
    const write = guard(host.write);
    const spiller = new Spiller(config.reduces, { ...host, write });
    const task = beginMapTask(config, (_, shared) =>
      config.reduces === 0
        ? createMapOnlyCollector(config, shared, (bytes, end) => write(bytes.subarray(0, end)))
        : createSortingCollector(config, shared, spiller, host.onRecord),
    );
    host.trackPosition?.(() => task.where());
    const { counters, records } = runMapTask(task, input, host.onRecord);
    const spills = Math.max(0, spiller.buffers - 1);
    return { segments: spiller.segments, counters, records, spills };
  });
}

/**
 * Runs a reduce attempt in bounded memory. `host.write` receives the lines of the part. Up to 128
 * runs are read at a time; any surplus is first merged into `host.scratch`, an empty file.
 * Most attempts never touch it, so create it lazily.
 *
 * @param segments - This partition's segment from every map task, in task order.
 * @throws As {@link executeReduce}, and `LISPING_E_SEGMENT_CORRUPT` if a checksum does not match.
 * @example
 * const segments = maps.map(({ file, info }) => ({
 *   ...info,
 *   read: (buffer, position) =>
 *     readSync(file, buffer, 0, buffer.length, position),
 * }));
 * const { records } = runBoundedReduceTask(config, segments, {
 *   memoryBytes,
 *   crc32,
 *   spillCodec,
 *   scratch,
 *   write,
 * });
 */
export function runBoundedReduceTask(
  config: TaskConfig,
  segments: readonly StoredSegment[],
  host: BoundedHost & { readonly scratch: ScratchFile },
): ReduceOutput {
  return withHostErrors((guard) => {
    const runs = preMerge(
      config.job,
      segments.flatMap(({ runs: extents, read }) => extents.map((run) => ({ ...run, read }))),
      host,
    );
    const { trackPosition, onKey } = host;
    return executeReduce(
      config,
      runs.map((run) => readRun(run, host)).map((run) => ({ next: guard(() => run.next()) })),
      guard(host.write),
      { ...(trackPosition && { trackPosition }), onKey },
    );
  });
}

type Guard = <A extends unknown[], R>(action: (...args: A) => R) => (...args: A) => R;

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
