// Runs a reduce task: merges segments, streams each key's values to `reduce`, and prints the
// output.
import { ByteWriter } from '../../bytes/byte-writer.ts';
import { readValue, wireOf } from '../../codec/wire.ts';
import { assert } from '../../errors/assert.ts';
import type { RecordRef } from '../../errors/lisping-error.ts';
import { surplusEmitError } from '../../errors/surplus-arguments.ts';
import { LOAD_UNIT } from '../../exchange/statistics.ts';
import type { Counters } from '../../exchange/names.ts';
import { FailureTracker } from '../failure-tracker.ts';
import { CounterSet } from '../counters.ts';
import { guards, withGuards } from '../guard-listener.ts';
import { failOnStops } from '../task-stops.ts';
import { GroupMerge } from './merge.ts';
import { NumberOrderWatcher, sortsText } from './number-order.ts';
import { PlainStrings } from './plain-strings.ts';
import { keyText, recordAt, type Position } from '../position.ts';
import { createPrinter } from '../printer.ts';
import type { SegmentSource } from '../segment/segment.ts';
import type { TaskConfig } from '../config.ts';
import { createContext } from '../context.ts';
import { NO_VALUE, Values, rejectEnumeration } from '../values.ts';

const CHUNK = 0x1_0000; // the flush threshold for output, in bytes
/**
 * Limits the calls of `onKey`, which tells the host the key being reduced, because decoding every
 * key would be slow. The task reports this many keys at its start, and later any key that reaches
 * this many values.
 */
const ANNOUNCED = 256;

export interface ReduceOptions {
  /** Shuffles each key's values, unless the job sorts them. Returns a random integer below `n`. */
  readonly shuffleValues?: (n: number) => number;
  /** Called once at the start, with a function that returns the key being reduced. */
  readonly trackPosition?: (where: () => RecordRef) => void;
  /**
   * Called with one of the first keys, or the key of a large group, and with null after its
   * `reduce`.
   */
  readonly onKey?: ((key: string | null) => void) | undefined;
}

/** The result of a reduce attempt, apart from its output bytes. */
export interface ReduceOutput {
  readonly counters: Counters;
  /** The number of output lines. */
  readonly records: number;
}

/**
 * Runs a reduce attempt. By default, a key's values arrive in map task order, then in emit order.
 *
 * @param segments - This partition's segment from every map task, in task order.
 * @param write - Receives the output in chunks of complete lines, each valid only during the call.
 * @throws The first failure of the job's code.
 * @example
 * const part: Uint8Array[] = [];
 * executeReduce(config, segments.map(segmentSource), (chunk) => part.push(chunk.slice()));
 */
export function executeReduce(
  config: TaskConfig,
  segments: readonly SegmentSource[],
  write: (chunk: Uint8Array) => void,
  options: ReduceOptions = {},
): ReduceOutput {
  // The task's counters become the listener, until this call restores the outer one.
  return withGuards(null, () => reduceSegments(config, segments, write, options));
}

function reduceSegments(
  config: TaskConfig,
  segments: readonly SegmentSource[],
  write: (chunk: Uint8Array) => void,
  options: ReduceOptions,
): ReduceOutput {
  const { job } = config;
  const { reduce, reduceSetup, reduceCleanup } = job;
  assert(reduce !== null, 'a reduce task has a reduce function');
  const merge = new GroupMerge(job, segments);
  const input = `reduce-${config.task}`;
  const position: Position = {
    kind: 'key',
    input,
    offset: 0,
    text: () => keyText(job, merge.key.bytes, 0, merge.key.length),
  };
  options.trackPosition?.(() => recordAt(position));
  const failures = new FailureTracker(position, config.onLate);
  const counters = new CounterSet(failOnStops(config, failures));
  guards.listener = counters;
  const context = createContext(config, counters, failures);
  const print = createPrinter(config, { failures, counters, position });
  const out = new ByteWriter(CHUNK);
  const keyWire = wireOf(job.key);
  const strings = new PlainStrings(config);
  const numberOrder = sortsText(job) ? new NumberOrderWatcher(merge, counters) : null;
  const { onKey } = options;
  let isAnnounced = false;
  const announce = (): void => {
    isAnnounced = true;
    onKey?.(position.text());
  };
  const pullValue = valuesOf(
    config,
    merge,
    strings,
    { failures, numberOrder, onLarge: announce },
    options,
  );
  let groups = 0;
  let records = 0;
  let isReducing = false;
  const emit = (key: unknown, value?: unknown, surplus?: unknown): void => {
    if (!isReducing) throw failures.lateCall('reduce');
    if (surplus !== undefined) throw failures.record(surplusEmitError(surplus));
    if (!strings.printUnchanged(out, key, value)) print(out, key, value);
    records++;
    if (out.length >= CHUNK) flush(out, write);
  };

  // Hadoop Streaming discards the output and counters of a reducer without input.
  const hasInput = merge.nextGroup();
  if (hasInput && reduceSetup !== null)
    failures.callHook('reduceSetup', () => reduceSetup(context));
  for (let hasGroup = hasInput; hasGroup; hasGroup = merge.nextGroup()) {
    position.offset = groups++;
    if (groups <= ANNOUNCED) announce();
    const { reader } = merge;
    const { bytes, keyStart } = reader;
    const keyEnd = keyStart + merge.key.length;
    const plain = strings.read(keyWire, reader, keyStart, keyEnd);
    const values = new Values(pullValue(), failures);
    isReducing = true;
    try {
      const key = plain ?? keyWire.read(bytes, keyStart, keyEnd, 'key', reader);
      const result: unknown = reduce(
        key,
        groups === 1 ? rejectEnumeration(values) : values,
        emit,
        context,
      );
      failures.check('reduce', result);
    } catch (cause) {
      throw failures.threw('reduce', cause);
    } finally {
      isReducing = false;
    }
    values.close();
    if (isAnnounced) onKey?.(null);
    isAnnounced = false;
    strings.forgetValue();
    numberOrder?.endGroup();
  }
  if (hasInput && reduceCleanup !== null) {
    isReducing = true;
    try {
      failures.callHook('reduceCleanup', () => reduceCleanup(emit, context));
    } finally {
      isReducing = false;
    }
  }
  print.end?.(out);
  flush(out, write);
  counters.report('reduceInputGroups', groups);
  counters.report('reduceInputRecords', merge.valueCount);
  counters.report('reduceOutputRecords', records);
  const load = Math.floor(merge.valueCount / LOAD_UNIT);
  if (load > 0 && job.kind === 'dataset') {
    counters.report('loadSquares', load * load);
    counters.report('loadCubes', load * load * load);
  }
  return { counters: counters.snapshot(), records };
}

/** Returns a factory, called once per group, for a function that pulls the group's next value. */
function valuesOf(
  config: TaskConfig,
  merge: GroupMerge,
  strings: PlainStrings,
  {
    failures,
    numberOrder,
    onLarge,
  }: { failures: FailureTracker; numberOrder: NumberOrderWatcher | null; onLarge: () => void },
  { shuffleValues }: ReduceOptions,
): () => () => unknown {
  const { job } = config;
  const wire = wireOf(job.value);
  let pulled = 0; // of this group
  const pull = (): unknown => {
    strings.forgetValue();
    if (!merge.nextValue()) return NO_VALUE;
    if (++pulled === ANNOUNCED) onLarge();
    numberOrder?.onRead();
    const { reader, valueStart: start } = merge;
    const { bytes, valueEnd: end } = reader;
    try {
      return (
        strings.readValue(wire, reader, start, end) ?? readValue(wire, bytes, start, end, reader)
      );
    } catch (cause) {
      throw failures.encodingFailed('value', cause);
    }
  };
  if (shuffleValues === undefined || job.sortValues || wire.borrowsBuffers)
    return () => {
      pulled = 0;
      return pull;
    };
  return () => {
    const values: unknown[] = [];
    for (let value = pull(); value !== NO_VALUE; value = pull()) values.push(value);
    permute(values, shuffleValues);
    let at = 0;
    return () => (at < values.length ? values[at++] : NO_VALUE);
  };
}

function permute(values: unknown[], draw: (n: number) => number): void {
  for (let last = values.length - 1; last > 0; last--) {
    const other = draw(last + 1);
    [values[last], values[other]] = [values[other], values[last]];
  }
}

function flush(out: ByteWriter, write: (chunk: Uint8Array) => void): void {
  if (out.length === 0) return;
  write(out.bytes.subarray(0, out.length));
  out.length = 0;
}
