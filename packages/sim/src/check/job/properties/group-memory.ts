// Tests that `reduce` does not hold all values of a key in memory, as `[...values]` would. The test
// repeats the values of the largest group, and warns if the live heap grows with the number of
// values that `reduce` has read.
import { getHeapStatistics } from 'node:v8';
import type { AnyJob } from '@lisping/core';
import { collectGarbage } from '@lisping/runtime/host';
import { encodedText, type Subject } from '../../harness/harness.ts';
import {
  passed,
  property,
  skipped,
  type Finding,
  type Property,
} from '../../properties/invariance.ts';
import { describeRecords, RECORDS_SHOWN_MAX, type InputRecord } from '../../records.ts';

/** The heap is measured after these numbers of values. A top-N list is full before the first. */
const FIRST = 20_000;
const LAST = 120_000;
/**
 * The heap growth per value that causes the warning. An array of the values would take at least 8
 * bytes for each.
 */
const BYTES_PER_VALUE = 5;
/** The heap has settled once a collection frees less than this. */
const SETTLED_BYTES = 20_000;
const TIMEOUT_MS = 2_000;

export const groupMemory: Property = property('group-memory', test);

function test(subject: Subject): Finding {
  if (subject.reduces === 0) return skipped('The job has no reduce function');
  if (subject.job.combine.kind !== 'none') return skipped('The combiner keeps the groups small');
  const [keyBytes, records] = largestGroup(subject) ?? [];
  if (records === undefined) return skipped('The job emits nothing');
  let sizes: number[] = [];
  const adapt = (job: AnyJob): AnyJob => ({
    ...job,
    reduce(key, values, _emit, context) {
      if (encodedText(job.key, key) !== keyBytes) return;
      job.reduce?.(key, repeated(job, [...values], (sizes = [])), () => {}, context);
    },
  });
  settleHeap();
  const { error } = subject.run({ splits: [records], reduces: 1, adapt, timeoutMs: TIMEOUT_MS });
  const [before = 0, after] = sizes;
  if (after === undefined && error !== null)
    return skipped('reduce() did not finish a group of repeated values');
  if (after === undefined || after - before < BYTES_PER_VALUE * (LAST - FIRST)) {
    return passed('reduce() does not hold a whole group in memory');
  }
  return {
    status: 'warning',
    message: 'reduce() holds all values of a key in memory, so a frequent key can exhaust it',
    hint: 'Read the values in one for...of loop and keep only what the result needs, instead of copying them with [...values] or push(). To get them in order, emit what decides it first, as in `[time, page]`, and set `sortValues: true` with a codec such as `value: tuple(sortableInt(), text())`. If every group is small, ignore this.',
    counterexample: { records: describeRecords(records.slice(0, RECORDS_SHOWN_MAX)), outputs: [] },
  };
}

function largestGroup(subject: Subject): readonly [string, InputRecord[]] | undefined {
  const groups = new Map<string, Set<InputRecord>>();
  let largest: readonly [string, Set<InputRecord>] | undefined;
  for (const record of subject.records) {
    for (const { keyBytes } of subject.pairsOf(record)) {
      const group = groups.getOrInsertComputed(keyBytes, () => new Set()).add(record);
      if (group.size > (largest?.[1].size ?? 0)) largest = [keyBytes, group];
    }
  }
  return largest && [largest[0], [...largest[1]]];
}

/**
 * Repeats each value in place, which keeps sorted values sorted. Adds the heap's sizes to `sizes`.
 */
function* repeated(
  { value: codec }: AnyJob,
  values: readonly unknown[],
  sizes: number[],
): Generator {
  const encoded = values.map((value) =>
    value === undefined ? value : Buffer.from(codec.encode(value)),
  );
  for (let count = 0; count < LAST; count++) {
    if (count === FIRST) sizes.push(liveHeapBytes());
    const bytes = encoded[Math.floor((count * encoded.length) / LAST)];
    yield bytes && codec.decode(bytes);
  }
  sizes.push(liveHeapBytes());
  // Stop `reduce` here, since its remaining work on a copy of the values may take quadratic time.
  throw new RangeError('The group has been measured');
}

/**
 * Collects garbage until the heap stops shrinking. V8 frees some of the garbage of earlier work
 * only in a second or third collection. If that happened between the two measurements, it would
 * hide the growth.
 */
function settleHeap(): void {
  let previous = Infinity;
  let current = liveHeapBytes();
  while (previous - current >= SETTLED_BYTES) {
    previous = current;
    current = liveHeapBytes();
  }
}

function liveHeapBytes(): number {
  collectGarbage();
  return getHeapStatistics().used_heap_size;
}
