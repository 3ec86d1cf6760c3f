import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { RecordStore } from './record-store.ts';
import { sortRecords } from './sort-records.ts';

interface Pair {
  readonly partition: number;
  readonly key: Uint8Array;
}

const fewBytes = fc.array(fc.constantFrom(0, 1, 0x61, 0xff), { maxLength: 20 });
const key = fc.oneof(
  fewBytes.map((bytes) => Uint8Array.from(bytes)),
  fc
    .tuple(fc.integer({ min: 0, max: 40 }), fewBytes)
    .map(([n, tail]) => Uint8Array.from([...Array.from({ length: n }, () => 0x62), ...tail])),
  fc.uint8Array({ maxLength: 8 }),
);
const partition = fc.oneof(fc.nat(3), fc.constantFrom(7999, 8000, 99_999));
const pairs = fc.oneof(
  fc.array(fc.record({ partition, key }), { maxLength: 120, size: 'max' }),
  // Enough pairs in one partition for the radix sort.
  fc.array(fc.record({ partition: fc.constant(0), key }), { minLength: 100, maxLength: 200 }),
);

function stored(list: readonly Pair[]): RecordStore {
  const store = new RecordStore();
  for (const { partition: number, key: bytes } of list) {
    const start = store.arena.length;
    store.arena.writeBytes(bytes);
    const middle = store.arena.length;
    store.arena.writeByte(0x76); // a value, which must not affect the order
    store.commit(start, middle, number);
  }
  return store;
}

test('matches a stable sort by partition and key, including keys with long shared prefixes', async () => {
  await fc.assert(
    fc.property(pairs, (list) => {
      const expected = list
        .map((pair, index) => ({ ...pair, index }))
        .sort(
          (a, b) => a.partition - b.partition || Buffer.compare(a.key, b.key) || a.index - b.index,
        )
        .map(({ index }) => index);
      expect([...sortRecords(stored(list))]).toEqual(expected);
    }),
    { numRuns: caseCount(300, { quick: 25 }) },
  );
});

test('sorts equal 1 MB keys without overflowing the stack', () => {
  const slowPath = new Uint8Array(1_000_000).fill(0x61);
  const list = [slowPath, slowPath.subarray(1), slowPath].map((bytes) => ({
    partition: 0,
    key: bytes,
  }));
  expect([...sortRecords(stored(list))]).toEqual([1, 0, 2]);
});

test('sorts enough pairs for 16-bit digits', () => {
  const list = Array.from({ length: 40_000 }, (_, i) => ({
    partition: 0,
    key: new Uint8Array(Int32Array.of(Math.imul(i % 30_011, 0x9e3779b1)).buffer),
  }));
  const expected = [...list.keys()].sort((a, b) => Buffer.compare(list[a]!.key, list[b]!.key));
  expect(sortRecords(stored(list)).join()).toBe(expected.join());
});

test('sorts more long keys than one batch holds', () => {
  const list = Array.from({ length: 5000 }, (_, i) => ({
    partition: 0,
    key: Buffer.from(`${i % 700}`.padEnd(30, '_') + String((i * 7919) % 1009)),
  }));
  const expected = [...list.keys()].sort((a, b) => Buffer.compare(list[a]!.key, list[b]!.key));
  expect(sortRecords(stored(list)).join()).toBe(expected.join());
});
