// Connects one attempt of core's task runner to files. A map reads its split, and writes one
// segment of sorted pairs for each reducer. A reduce reads its segments, and writes a part, which
// is one file of the pass's output.
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import {
  checkAllNesting,
  isOutputFormat,
  isSideFileOfPass,
  isUrl,
  LispingError,
  partName,
  runBoundedMapTask,
  runBoundedReduceTask,
  totalLength,
  type AnyJob,
  type BoundedHost,
  type BoundedMapOutput,
  type MapFile,
  type OutputFormat,
  type ReduceOutput,
  type SegmentInfo,
  type TaskConfig,
} from '@lisping/core';
import { createSpillCodec, inputFormatOf } from '@lisping/core/formats';
import {
  captureResults,
  resultsPath,
  THREAD_HEAP,
  withEncodedOutput,
  type CurrentRecord,
} from '@lisping/runtime/host';
import {
  createFileWriter,
  createPart,
  createUnhashedPart,
  ReadAhead,
  readAheadBytes,
  splitFiles,
  type FileWriter,
  type OpenFile,
} from '@lisping/storage/io';
import { createGarbageLimiter } from './release-buffers.ts';
import type { MapRequest, ReduceRequest, TaskResult, TaskSettings } from './messages.ts';
import { segmentIn, SegmentStore } from './segment-store.ts';

/** Takes an attempt's output in place of the segment store and the workspace. */
export interface OutputSink {
  /** `output` is the part, or the map's sorted runs. `results` is the captured pairs. */
  open(name: 'output' | 'results'): FileWriter;
  /** Called after a map has finished its runs. */
  writeIndex(segments: readonly SegmentInfo[]): void;
}

export interface Attempt extends Required<Pick<TaskConfig, 'onAttempt' | 'onLate'>> {
  readonly job: AnyJob;
  readonly settings: TaskSettings;
  readonly task: number;
  /** The attempt's number, starting at 0. */
  readonly number: number;
  /** Receives the number of bytes that the attempt has read so far. */
  readonly onRead: (bytes: number) => void;
  readonly sink: OutputSink | undefined;
}

interface MapOptions extends Pick<BoundedHost, 'trackPosition'>, Pick<MapRequest, 'slices'> {
  readonly open: OpenFile;
  readonly currentRecord: CurrentRecord | undefined;
  /** Replaces the slices and the job's source, as when `lisping check` reverses the records. */
  readonly files?: MapFile[] | undefined;
}

/** Writes the map's segments to the store, or its part if the job is map-only. */
export function runMapAttempt(attempt: Attempt, options: MapOptions): TaskResult {
  const { job, settings, task, onRead, sink } = attempt;
  const { slices, open, currentRecord, trackPosition } = options;
  const store = new SegmentStore(settings);
  const aheadBytes = readAheadBytes(settings.memoryBytes);
  const isRemote = slices.some(({ file }) => isUrl(file.location));
  const map = (config: TaskConfig, write: BoundedHost['write']): BoundedMapOutput => {
    const memoryBytes = sortBufferBytes(attempt) - (isRemote ? aheadBytes : 0);
    const onRecord =
      job.kind === 'dataset'
        ? limitingGarbage(currentRecord?.at, settings.memoryBytes)
        : currentRecord?.at;
    const host = {
      memoryBytes,
      crc32,
      spillCodec: createSpillCodec(),
      write,
      trackPosition,
      onRecord,
    };
    const run = (files: MapFile[] | null): BoundedMapOutput =>
      runBoundedMapTask({ ...config, file: slices[0].file.path }, files, host);
    if (options.files !== undefined) return run(options.files);
    if (job.source !== null) return run(null);
    const beforeRead = (bytes: number): void => {
      currentRecord?.at(null); // the read may be slow
      onRead(bytes);
    };
    const format = inputFormatOf(job);
    const readAhead = new ReadAhead(slices, aheadBytes);
    const onFile = currentRecord?.begin;
    try {
      return run(splitFiles({ format, open, slices, readAhead, onRead: beforeRead, onFile }));
    } finally {
      readAhead.close();
    }
  };
  if (settings.reduces === 0) return writePart(attempt, map);
  const data = sink?.open('output') ?? store.createData(task);
  try {
    const { segments, counters, spills } = map(configOf(attempt), data.write);
    data.finish();
    if (sink === undefined) store.writeIndex(task, segments);
    else sink.writeIndex(segments);
    const lengths = segments.map(({ runs }) => totalLength(runs));
    return { kind: 'mapped', lengths, counters, spills };
  } finally {
    data.close();
  }
}

const RECORDS_PER_HEAP_CHECK = 4096;

/**
 * Extends `onRecord` for the map task of a dataset, whose accumulators and open files become
 * garbage in bulk.
 */
function limitingGarbage(
  onRecord: BoundedHost['onRecord'],
  memoryBytes: number,
): NonNullable<BoundedHost['onRecord']> {
  const limitGarbage = createGarbageLimiter(memoryBytes);
  let records = 0;
  return (offset) => {
    onRecord?.(offset);
    if (++records % RECORDS_PER_HEAP_CHECK === 0) limitGarbage();
  };
}

/**
 * Returns the size of a map task's sort buffer. A `job()` gets the whole budget. A dataset gets
 * 3/4, since it also holds decoded rows, and half of that if it has broadcast tables.
 */
function sortBufferBytes({ job, settings: { memoryBytes, files } }: Attempt): number {
  if (job.kind === 'job') return memoryBytes;
  const hasTables = Object.keys(files).some((name) => isSideFileOfPass(job, name));
  return Math.floor(memoryBytes * (hasTables ? 3 / 8 : 3 / 4));
}

export function runReduceAttempt(
  attempt: Attempt,
  { fetched }: ReduceRequest,
  tracking: Pick<BoundedHost, 'trackPosition' | 'onKey'>,
): TaskResult {
  const { settings, task, onRead } = attempt;
  const store = new SegmentStore(settings);
  let read = 0;
  const count = (bytes: number): void => onRead((read += bytes));
  const segments =
    fetched?.segments.map((entry) => segmentIn(fetched.path, entry, count)) ??
    Array.from({ length: settings.maps }, (_, map) => store.segment(map, task, count));
  const { memoryBytes } = settings;
  return writePart(attempt, (config, write) =>
    store.withScratch(`reduce-${task}`, (scratch) =>
      runBoundedReduceTask(config, segments, {
        memoryBytes,
        crc32,
        spillCodec: createSpillCodec(),
        scratch,
        write,
        ...tracking,
      }),
    ),
  );
}

function writePart(
  attempt: Attempt,
  run: (config: TaskConfig, write: BoundedHost['write']) => ReduceOutput,
): TaskResult {
  const { settings, task, sink } = attempt;
  const { directory, displayPath } = settings;
  const name = partName(task);
  // An archive needs no checksum, because the commit hashes each file that it takes out of it.
  const { output } = attempt.job;
  const isArchive = isOutputFormat(output) && output.archived !== undefined;
  const part = (isArchive ? createUnhashedPart : createPart)(
    name,
    sink?.open('output') ?? createFileWriter(join(directory, name), join(displayPath, name)),
  );
  let capture: ReturnType<typeof captureResults> | null = null;
  try {
    if (settings.capturesResults)
      capture = captureResults(
        sink?.open('results') ?? createFileWriter(resultsPath(directory, task), displayPath),
      );
    const config = {
      ...configOf(attempt),
      ...(capture !== null && { job: withEncodedOutput(attempt.job), onResult: capture.add }),
    };
    const { records, counters } =
      settings.limit === undefined
        ? run(config, (chunk) => part.write(chunk))
        : runUntil(settings.limit, config, (limited) => run(limited, () => {}));
    capture?.finish();
    return { kind: 'part', part: part.finish(records), counters };
  } finally {
    part.abandon();
    capture?.close();
  }
}

/**
 * Thrown to stop a task that has reached its limit. It is a LispingError, since formats would wrap
 * any other error.
 */
const ENOUGH = new LispingError('LISPING_E_INTERRUPTED', 'Enough pairs were emitted');
const NO_OUTPUT: OutputFormat = { openOutput: () => ({ header: '', format: () => '' }) };

/**
 * Ends a task in the call of `emit` that gives its last wanted pair, even within a chunk or a
 * group. It then has no counters.
 */
function runUntil(
  limit: number,
  config: TaskConfig,
  run: (config: TaskConfig) => ReduceOutput,
): ReduceOutput {
  let records = 0;
  const onResult = (key: unknown, value: unknown): void => {
    if (records < limit) {
      // No output format sees these pairs, and would refuse a circular one.
      checkAllNesting(key);
      checkAllNesting(value);
      config.onResult?.(key, value);
      records++;
    }
    if (records === limit) throw ENOUGH;
  };
  try {
    return { ...run({ ...config, job: { ...config.job, output: NO_OUTPUT }, onResult }), records };
  } catch (error) {
    // The job's code or the runner may have wrapped `ENOUGH`.
    if (records < limit) throw error;
    return { records, counters: {} };
  }
}

function configOf({ job, settings, task, number, onAttempt, onLate }: Attempt): TaskConfig {
  const { reduces, parameters, memoryBytes } = settings;
  return {
    job,
    task,
    attempt: number,
    reduces,
    parameters,
    files: settings.files,
    memoryBytes,
    scratchDirectory: settings.directory,
    heap: settings.isRepeatable === true ? undefined : THREAD_HEAP,
    onAttempt,
    onLate,
  };
}
