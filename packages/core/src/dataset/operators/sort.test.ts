// Tests the boundaries that a sort chooses for its parts, from a given sample.
import { ByteWriter } from '@lisping/core';
import { expect, test } from 'vitest';
import { createRangePartitioner } from './sort.ts';

/**
 * Returns the part of each letter of `keys`. Each letter of `sampled` has the number of rows in
 * `counts`, or one.
 */
function partsOf(keys: string, sampled: string, counts: readonly number[], parts: number): string {
  const sample = Array.from(sampled, (key, at) => [key, counts[at] ?? 1]);
  const partition = createRangePartitioner(() => sample);
  const partOf = (key: string): number => {
    const writer = new ByteWriter();
    writer.writeByte(key.charCodeAt(0));
    return partition(writer, parts);
  };
  return Array.from(keys, partOf).join('');
}

test.each([
  ['a boundary belongs to the later part', 'tacpkf', [], 3, 'Aaefopz', '0001122'],
  ['no sample leaves one range', '', [], 3, 'az', '00'],
  ['few keys get a part each', 'ab', [1, 90], 4, 'abz', '011'],
  [
    'a frequent key gets its own part, and the others share the rest',
    'abcde',
    [90],
    3,
    'abcde',
    '01122',
  ],
  ['keys count with their rows', 'abcd', [3], 2, 'abcd', '0111'],
  ['keys that were cut to one prefix count together', 'aaabcd', [], 2, 'abcd', '0111'],
])('%s', (_, sampled, counts, parts, keys, expected) => {
  expect(partsOf(keys, sampled, counts, parts)).toBe(expected);
});
