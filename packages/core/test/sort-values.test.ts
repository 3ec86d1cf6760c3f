// Tests `sortValues`, which must partition and order like a two-field key on Hadoop.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { runMap, runRecords } from './support/run-records.ts';
import { sortableInt } from '../src/codec/sortable-int.ts';
import { hashKey, partitionOfHash } from '../src/bytes/hash.ts';
import { sum } from '../src/fold/sum.ts';
import type { Emit } from '../src/job/functions.ts';
import { job } from '../src/job/job.ts';

const byFirst = job({
  sortValues: true,
  map(line, emit) {
    const [key = '', value = ''] = line.split('=');
    emit(key, value);
  },
  reduce(key, values, emit) {
    emit(key, [...values]);
  },
});

test('sorts values across map tasks and keeps duplicates', () => {
  const inputs = [
    ['k=b', 'k=é', 'j=x', 'k=a'],
    ['k=B', 'k=a', 'k='],
  ];
  expect(runRecords(byFirst, inputs).parts).toEqual(['j\t["x"]\nk\t["","B","a","a","b","é"]\n']);
});

test('compares keys with their trailing TAB, so "a" + 0x01 sorts before "a"', () => {
  expect(runRecords(byFirst, [['a=1', 'a\u0001=2']]).parts).toEqual(['a\u0001\t["2"]\na\t["1"]\n']);
});

test('partitions with a hash seed of 0, like KeyFieldBasedPartitioner', () => {
  const keys = ['', 'a', 'the', 'hello', 'é', '世界', '𝒳'];
  const { parts } = runRecords(byFirst, [keys.map((key) => `${key}=1`)], { reduces: 7 });
  for (const key of keys) {
    const bytes = new TextEncoder().encode(key);
    const partition = partitionOfHash(hashKey(bytes, 0, bytes.length, 0), 7);
    expect(parts[partition]).toContain(`${key}\t["1"]\n`);
  }
});

test('rejects a non-string value with a hint', () => {
  const numbers = job({
    sortValues: true,
    map(line, emit) {
      // @ts-expect-error sorted values are strings by default
      emit('k', line.length);
    },
    reduce() {},
  });
  expect(() => runMap(numbers, ['x'])).toThrow(
    expect.objectContaining({
      code: 'LISPING_E_VALUE',
      hint: expect.stringContaining('value: sortableInt()'),
    }),
  );
});

test('sorts numbers by value with sortableInt, with or without a combiner', () => {
  const definition = {
    sortValues: true,
    value: sortableInt(),
    map(line: string, emit: Emit<string, number>) {
      emit('k', Number(line));
    },
    reduce(_key: string, values: Iterable<number>, emit: Emit<unknown, unknown>) {
      emit([...values]);
    },
  };
  const plain = job(definition);
  const passing = job({
    ...definition,
    combine(key, values, emit) {
      const kept = [...values];
      for (const value of kept.toReversed()) emit(key, value);
    },
  });
  const folded = job({ ...definition, combine: sum });
  fc.assert(
    fc.property(
      fc.array(fc.array(fc.integer(), { maxLength: 9 }), { minLength: 1, maxLength: 4 }),
      (numbers) => {
        const inputs = numbers.map((list) => list.map(String));
        const sorted = (list: number[]): string =>
          list.length === 0 ? '' : `${JSON.stringify(list.toSorted((a, b) => a - b))}\n`;
        expect(runRecords(plain, inputs).parts).toEqual([sorted(numbers.flat())]);
        expect(runRecords(passing, inputs).parts).toEqual([sorted(numbers.flat())]);
        const sums = numbers
          .filter((list) => list.length > 0)
          .map((list) => list.reduce((a, b) => a + b, 0));
        expect(runRecords(folded, inputs).parts).toEqual([sorted(sums)]);
      },
    ),
    { numRuns: caseCount(100, { quick: 15 }) },
  );
});

test('ignores shuffleValues', () => {
  expect(runRecords(byFirst, [['k=a', 'k=b', 'k=c']], { shuffleValues: () => 0 }).parts).toEqual([
    'k\t["a","b","c"]\n',
  ]);
});
