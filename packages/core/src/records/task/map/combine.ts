// Applies a combine function to the sorted pairs of a map task, one key at a time. The function may
// emit any number of values, but only under the key it was given: the partition is not recomputed.
import { compareRanges } from '../../bytes/compare.ts';
import { readValue, wireOf } from '../../codec/wire.ts';
import { describeValue } from '../../errors/describe.ts';
import { LispingError } from '../../errors/lisping-error.ts';
import { surplusEmitError } from '../../errors/surplus-arguments.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { Context } from '../../job/context.ts';
import type { CombineFunction } from '../../job/functions.ts';
import type { FailureTracker } from '../failure-tracker.ts';
import type { CounterSet } from '../counters.ts';
import type { PairEncoder } from './pair-encoder.ts';
import type { PairWriter } from './pair-writer.ts';
import { keyText, type Position } from '../position.ts';
import type { RecordStore } from '../segment/record-store.ts';
import { keyEnd } from '../segment/sort-key.ts';
import { NO_VALUE, Values } from '../values.ts';

export interface CombineConfig {
  readonly job: AnyJob;
  readonly combine: CombineFunction<unknown, unknown>;
  readonly encoder: PairEncoder;
  readonly context: Context;
  readonly counters: CounterSet;
  readonly failures: FailureTracker;
  readonly position: Position;
}

/**
 * Combines the pairs of `store`, visited in the sorted `order`, and writes the result to `pairs`.
 */
export function combineGroups(
  given: CombineConfig,
  store: RecordStore,
  order: Uint32Array,
  pairs: PairWriter,
): void {
  const config = { ...given, context: withoutRandom(given.context) };
  const { position, context } = config;
  const before = { ...position };
  // Errors identify the key's index in the task, since the last input record is unrelated.
  position.kind = 'key';
  position.input = `map-${context.task}`;
  position.offset = 0;
  let from = 0;
  while (from < order.length) {
    let to = from + 1;
    while (to < order.length && sameGroup(config.job, store, order[from]!, order[to]!)) to++;
    combineGroup(config, store, order.subarray(from, to), pairs);
    from = to;
    position.offset++;
  }
  Object.assign(position, before); // the task may still be mapping
  config.counters.report('combineInputRecords', store.count);
  config.counters.report('combineOutputRecords', pairs.store.count);
}

/** Disables `random()`. Hosts run the combiner at different points, so its numbers would differ. */
function withoutRandom(context: Context): Context {
  const random = (): never => {
    throw new Error(
      'context.random() is not available in combine(). Call it in map() or reduce() instead.',
    );
  };
  // Inherit rather than spread, which would invoke the getters.
  return Object.create(context, { random: { value: random } }) as Context;
}

function combineGroup(
  config: CombineConfig,
  store: RecordStore,
  group: Uint32Array,
  pairs: PairWriter,
): void {
  const { job, failures, combine, encoder, context, position } = config;
  const { bytes } = store.arena;
  const first = group[0]!;
  const start = store.startOf(first);
  const end = keyEnd(job, bytes, start, store.middleOf(first));
  position.text = () => keyText(job, bytes, start, end);
  let isCombining = true;

  const emit = (emitted: unknown, value?: unknown, surplus?: unknown): void => {
    if (!isCombining) throw failures.lateCall('combine');
    if (surplus !== undefined) throw failures.record(surplusEmitError(surplus));
    const { arena } = pairs.store;
    const at = arena.length;
    encoder.writeKey(arena, emitted);
    if (compareRanges(arena.bytes, at, arena.length, bytes, start, end) !== 0) {
      throw failures.record(
        new LispingError(
          'LISPING_E_COMBINE_KEY',
          'combine() emitted a different key than it was called with',
        ),
      );
    }
    pairs.finish(at, value, store.partitionOf(first));
  };

  const values = new Values(valuesOf(config, store, group), failures);
  try {
    const key = encoder.keyWire.read(bytes, start, end, 'key');
    const { count } = pairs.store;
    const result: unknown = combine(key, values, emit, context);
    failures.check('combine', result);
    // A combiner that drops a key may be written as `condition && emit(...)`.
    if (pairs.store.count === count && (result ?? false) !== false) {
      const message = `combine() returned ${describeValue(result)}, but emitted nothing`;
      throw new LispingError('LISPING_E_COMBINE_RETURNED', message);
    }
  } catch (cause) {
    throw failures.threw('combine', cause);
  } finally {
    isCombining = false;
  }
  values.close();
}

function valuesOf(config: CombineConfig, store: RecordStore, group: Uint32Array): () => unknown {
  const { job, failures } = config;
  const { bytes } = store.arena;
  const wire = wireOf(job.value);
  let at = 0;
  return () => {
    if (at === group.length) return NO_VALUE;
    const pair = group[at++]!;
    const middle = store.middleOf(pair);
    const start = job.sortValues ? keyEnd(job, bytes, store.startOf(pair), middle) + 1 : middle;
    try {
      return readValue(wire, bytes, start, store.endOf(pair));
    } catch (cause) {
      throw failures.encodingFailed('value', cause);
    }
  };
}

function sameGroup(job: AnyJob, store: RecordStore, left: number, right: number): boolean {
  if (store.partitionOf(left) !== store.partitionOf(right)) return false;
  const { bytes } = store.arena;
  const leftStart = store.startOf(left);
  const rightStart = store.startOf(right);
  const leftEnd = keyEnd(job, bytes, leftStart, store.middleOf(left));
  const rightEnd = keyEnd(job, bytes, rightStart, store.middleOf(right));
  return compareRanges(bytes, leftStart, leftEnd, bytes, rightStart, rightEnd) === 0;
}
