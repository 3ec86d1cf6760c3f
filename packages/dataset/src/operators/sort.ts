// The total sort of TeraSort (O'Malley, 2008): a sample of the keys gives each part a range, and the
// shuffle sorts within it.
import { decodeRow, recordText } from '@lisping/core';
import { top } from './folds.ts';
import { compareUtf8, hashOf, rowOf, sortable, type SortKeyOf } from './keys.ts';
import type { Operator } from './operator.ts';
import type { Shuffle } from './task.ts';

const SAMPLE_KEYS = 10_000;

/** The keys of this shuffle are whole rows, after their sort keys. It gives the rows in that order. */
export function sortRows(keyOf: SortKeyOf): Shuffle {
  return {
    openMap: [(emit) => (row) => emit(sortable(keyOf(row), row), '')],
    openReduce: (push) => (key, copies) => {
      const row = rowOf(key);
      for (const _ of copies) push(row);
    },
    showKey: (key) => recordText(rowOf(key)),
  };
}

/** Gives those keys of `sortRows` that have the smallest hashes. They do not depend on the splits. */
export function sampleKeys(operator: Operator, keyOf: SortKeyOf): Shuffle {
  const byHash: SortKeyOf = (key) => (2 ** 32 + hashOf(String(key))).toString(16);
  const smallest = top(operator, byHash, SAMPLE_KEYS);
  return {
    ...smallest,
    openMap: smallest.openMap.map((open) => (emit, task) => {
      const push = open(emit, task);
      return (row) => push(sortable(keyOf(row), row));
    }),
  };
}

/** Returns the part of a key. Each part has an equal share of the sample, which is given as encoded rows. */
export function createRangePartitioner(
  readSample: () => Iterable<string>,
): (key: string, parts: number) => number {
  let sample: string[] | undefined;
  return (key, parts) => {
    if (parts === 1) return 0; // the driver has then skipped the sample
    sample ??= Array.from(readSample(), (line) => String(decodeRow(line))).sort(compareUtf8);
    let [low, high] = [0, parts - 1];
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      const start = sample[Math.floor((middle * sample.length) / parts)] ?? '';
      if (compareUtf8(key, start) < 0) high = middle - 1;
      else low = middle;
    }
    return low;
  };
}
