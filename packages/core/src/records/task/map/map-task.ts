// Runs the job's `map` over records. The emitted pairs go to a collector, which either sorts them
// into segments or streams them to a host that does its own sorting.
import { decodeUtf8 } from '../../bytes/native-text.ts';
import { recordText } from '../../errors/describe.ts';
import type { FormatContext, OnRecord } from '../../input/format.ts';
import { SuspectSlices } from './suspect-slices.ts';
import { validRecordsOf } from '../../input/valid-records.ts';
import type { InputPosition } from '../../job/context.ts';
import { isValidRange, invalidRangeError, attachRangeEmitter } from '../../job/emit-range.ts';
import { FailureTracker } from '../failure-tracker.ts';
import { CounterSet } from '../counters.ts';
import { guards, withGuards } from '../guard-listener.ts';
import { failOnStops } from '../task-stops.ts';
import { createSortingCollector } from './sorting-collector.ts';
import { createStreamingCollector } from './streaming-collector.ts';
import type { StreamingOutput } from './streaming-output.ts';
import { recordAt, type Position } from '../position.ts';
import type { Segment } from '../segment/segment.ts';
import type { MapConfig } from '../config.ts';
import type { EmitRange, CollectorContext, Collector } from './collector.ts';
import { createMapContext } from '../context.ts';
import type { RecordRef } from '../../errors/lisping-error.ts';
import { surplusEmitError } from '../../errors/surplus-arguments.ts';
import type { FileBase } from '../../input/table-file.ts';
import { inputNameOf } from '../../job/any-job.ts';
import { createAllows, instructionsIn } from '../../exchange/instructions.ts';
import type { Counters } from '../../exchange/names.ts';

/** The result of a map attempt. */
export interface MapOutput {
  /** One segment per reduce task. Empty for a map-only job. */
  readonly segments: readonly Segment[];
  /** The output of a map-only job, otherwise null. */
  readonly part: Uint8Array | null;
  readonly counters: Counters;
  /** The number of pairs that `map` emitted. */
  readonly records: number;
}

/** A running map attempt. `runMapTask` feeds it records and then calls `finish`. */
export interface MapTask {
  readonly config: MapConfig;
  /** The context to pass to the input format, which updates this task's counters. */
  readonly formatContext: FormatContext;
  /** Calls the job's `mapSetup`. */
  start(): void;
  /**
   * Sets the file of the records that follow. `base` is the file's metadata from its lake table, or
   * else its input directory. `start` is the byte offset at which reading begins.
   */
  beginFile(path: string, base: FileBase | undefined, start?: number): void;
  /** Maps one record. */
  readonly record: OnRecord<unknown>;
  /** Whether the job has asked to skip the rest of the split. `record` then does nothing. */
  readonly skipsRest: () => boolean;
  /** Returns the current or most recent record. */
  where(): RecordRef;
  /** Calls the job's `mapCleanup`, and completes the output. */
  finish(): MapOutput;
}

/**
 * Starts a map attempt that buffers its output and returns it as sorted segments.
 *
 * @example
 * const { segments } = runMapTask(createMapTask(config), input);
 */
export function createMapTask(config: MapConfig): MapTask {
  return beginMapTask(config, createSortingCollector);
}

/**
 * Starts a map attempt that streams unsorted pairs to `output`, for Hadoop Streaming. The combiner
 * has bounded memory, so a key may be written more than once. `finish` returns no segments or part.
 *
 * @example
 * const task = createStreamingMapTask(config, { lines, tokens: null, combineBytes: 2 ** 26 });
 */
export function createStreamingMapTask(config: MapConfig, output: StreamingOutput): MapTask {
  return beginMapTask(config, (given, shared) => createStreamingCollector(given, shared, output));
}

/** Starts a map attempt that passes its pairs to the given collector. */
export function beginMapTask(
  config: MapConfig,
  createCollector: (config: MapConfig, shared: CollectorContext) => Collector,
): MapTask {
  const { job } = config;
  let { file } = config;
  let base: FileBase | undefined;
  let current: unknown;
  // The text is cached, because each value that waits in a fold's table asks for it.
  let currentText: string | undefined;
  const text = (): string => (currentText ??= recordText(current));
  const position: Position = { kind: 'record', input: file, offset: 0, text };
  const failures = new FailureTracker(position, config.onLate);
  const counters = new CounterSet(failOnStops(config, failures));
  let readsFileName = false;
  let skipsRest = false;
  let fileStart = 0;
  let bytesOfEarlierFiles = 0;
  const bytesRead = (): number => bytesOfEarlierFiles + Math.max(0, position.offset - fileStart);
  const inputPosition = (): InputPosition => {
    readsFileName = true;
    return { file, offset: position.offset };
  };
  const skipRest = (): void => void (skipsRest = true);
  const context = createMapContext(config, counters, failures, inputPosition, {
    skipRest,
    bytesRead,
    base: () => base,
    totalsSink: () => collector.totalsSink,
  });
  const { rewrittenInputs = [], mayValuesWait = false } = instructionsIn(config.parameters);
  const shared = { counters, position, failures, context, mayValuesWait, heap: config.heap };
  const collector: Collector = createCollector(config, shared);
  const { map, mapSetup, mapCleanup } = job;
  let inputRecords = 0;
  let outputRecords = 0;
  let isMapping = false;
  const emit = (key: unknown, value?: unknown, surplus?: unknown): void => {
    if (!isMapping) throw failures.lateCall('map');
    if (surplus !== undefined) throw failures.record(surplusEmitError(surplus));
    outputRecords++;
    collector.emit(key, value);
  };
  const emitPart =
    collector.emitRange ??
    ((bytes, start, end, value) => collector.emit(bytes.subarray(start, end), value));
  const emitRange: EmitRange = (bytes, start, end, value) => {
    if (!isMapping) throw failures.lateCall('map');
    if (!isValidRange(bytes, start, end))
      throw failures.encodingFailed('key', invalidRangeError(bytes, start, end));
    outputRecords++;
    emitPart(bytes, start, end, value);
  };
  attachRangeEmitter(emit, emitRange);
  const suspects = validRecordsOf(job.input) && new SuspectSlices(counters);
  const input = inputNameOf(job);

  const finish = (): MapOutput => {
    if (failures.first !== null) throw failures.first;
    if (mapCleanup !== null) {
      collector.finishWaiting?.();
      isMapping = true;
      try {
        failures.callHook('mapCleanup', () => mapCleanup(emit, context));
      } finally {
        isMapping = false;
      }
    }
    const output = collector.finish();
    if (readsFileName && job.input?.csv?.columns) counters.report('tasksReadingFileName', 1);
    suspects?.endSlice(inputRecords);
    counters.report('mapInputRecords', inputRecords);
    counters.report('mapOutputRecords', outputRecords);
    return { ...output, counters: counters.snapshot(), records: outputRecords };
  };

  return {
    config,
    formatContext: {
      decode: decodeUtf8,
      isRewrite: rewrittenInputs.includes(job.selectedInput ?? 0),
      allows: createAllows(config.parameters, input),
      count: (counter, n) => counters.add(counter, n),
      warn: (kind, describe) => counters.warn(kind, () => ({ ...describe(), input })),
    },
    start() {
      if (mapSetup !== null)
        failures.callHook('mapSetup', () => withGuards(counters, () => mapSetup(context)));
    },
    beginFile(path, fileBase, start = 0) {
      suspects?.endSlice(inputRecords);
      bytesOfEarlierFiles = bytesRead();
      fileStart = start;
      file = position.input = path;
      base = fileBase;
      position.offset = 0;
      current = undefined;
      currentText = undefined;
    },
    skipsRest: () => skipsRest,
    record(record, offset) {
      if (skipsRest) return;
      inputRecords++;
      current = record;
      currentText = undefined;
      position.offset = offset;
      let result: unknown;
      isMapping = true;
      // `withGuards` would create a closure for each record.
      const outer = guards.listener;
      guards.listener = counters;
      try {
        result = map(record, emit, context);
      } catch (cause) {
        throw failures.threw('map', cause);
      } finally {
        guards.listener = outer;
        isMapping = false;
      }
      if (result !== undefined || failures.first !== null) failures.check('map', result);
    },
    where: () => recordAt(position),
    finish: () => withGuards(counters, finish),
  };
}
