// Tests how the codecs for composite and numeric keys sort and group.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { runRecords } from '../../../test/records/support/run-records.ts';
import { job } from '../job/job.ts';
import { bytesCodec } from './bytes.ts';
import type { Codec } from './codec.ts';
import { json } from './json.ts';
import { sortableInt } from './sortable-int.ts';
import { sortableNumber } from './sortable-number.ts';
import { text } from './text.ts';
import { tuple } from './tuple.ts';

/** Returns the keys that `reduce` receives, in order. */
function groups<K>(key: Codec<K>, keys: readonly unknown[]): K[] {
  const seen: K[] = [];
  const grouping = job({
    key,
    map: (record: K, emit) => emit(record, 1),
    reduce: (each) => void seen.push(each),
  });
  runRecords(grouping, [keys]);
  return seen;
}

test('sortableNumber() sorts every double by value', async () => {
  await fc.assert(
    fc.property(fc.array(fc.double({ noNaN: true })), (numbers) => {
      const expected = [...new Set(numbers)].sort((a, b) => a - b);
      expect(groups(sortableNumber(), numbers)).toEqual(expected);
    }),
    { examples: [[[0, -0, Infinity, -Infinity, 5e-324, -5e-324]]] },
  );
});

test('tuple() sorts element by element, whatever the text contains', async () => {
  const word = fc.string({ unit: fc.constantFrom(...'\0\t\n\r !"\\aé'.split('')), maxLength: 3 });
  await fc.assert(
    fc.property(fc.uniqueArray(fc.tuple(word, fc.integer()), { selector: String }), (keys) => {
      const expected = keys.toSorted(([a, m], [b, n]) => (a === b ? m - n : a < b ? -1 : 1));
      expect(groups(tuple(text(), sortableInt()), keys)).toEqual(expected);
    }),
  );
});

test('tuples nest, and hold bytes and JSON', () => {
  const codec = tuple(tuple(bytesCodec, text()), json());
  const head = [Uint8Array.of(9, 0xff, 0x5c), ''];
  const keys = [
    [head, { a: 1, b: '\n' }],
    [head, { b: '\n', a: 1 }],
  ];
  expect(groups(codec, keys)).toEqual([keys[0]]);
});

test('json() groups equal objects at any depth, and keeps the order of arrays', () => {
  const keys = ['{"b":[{"y":1,"x":2}],"a":0}', '{"a":0,"b":[{"x":2,"y":1}]}', '[2,1]', '[1,2]'];
  const parsed = [...keys, '{"__proto__":1}'].map((key): unknown => JSON.parse(key));
  expect(groups(json(), parsed).map((key) => JSON.stringify(key))).toEqual([
    '[1,2]',
    '[2,1]',
    '{"__proto__":1}',
    keys[1],
  ]);
});

test.each<[Codec<unknown>, unknown, RegExp]>([
  [sortableNumber(), NaN, /Invalid key: expected a number/],
  [sortableNumber(), '1.5', /Invalid key: expected a number/],
  [tuple(text()), ['a', 'b'], /array of length 1/],
  [tuple(text(), text()), ['a', 1], /element 1 of the tuple: expected a string/],
])('rejects a key that does not fit (%#)', (codec, key, message) => {
  expect(() => groups(codec, [key])).toThrow(message);
});
