// Tests `sortValues`, which must partition and order like a two-field key on Hadoop.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { runMap, runRecords } from './support/run-records.ts';
import type { Codec } from '../../src/records/codec/codec.ts';
import { int } from '../../src/records/codec/int.ts';
import { json } from '../../src/records/codec/json.ts';
import { text } from '../../src/records/codec/text.ts';
import { tuple } from '../../src/records/codec/tuple.ts';
import { warningsIn } from '../../src/records/index.ts';
import { sortableInt } from '../../src/records/codec/sortable-int.ts';
import { hashKey, partitionOfHash } from '../../src/records/bytes/hash.ts';
import { sum } from '../../src/records/fold/sum.ts';
import type { Emit } from '../../src/records/job/functions.ts';
import { job } from '../../src/records/job/job.ts';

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

test.each([
  ['sortableInt', sortableInt()],
  ['int', int()],
  ['json', json<number>()],
])('sorts numbers by value with %s(), with or without a combiner', async (_name, value) => {
  const definition = {
    sortValues: true,
    value,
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
      for (const each of kept.toReversed()) emit(key, each);
    },
  });
  const folded = job({ ...definition, combine: sum });
  await fc.assert(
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

/** Returns the values as `reduce` receives them, if each comes from its own map task. */
function shuffled(value: Codec<unknown>, values: readonly unknown[]): unknown[] {
  const received: unknown[] = [];
  const collecting = job({
    sortValues: true,
    value,
    map: (record: unknown, emit) => emit('k', record),
    reduce(_key, sorted) {
      received.push(...sorted);
    },
  });
  runRecords(
    collecting,
    values.map((each) => [each]),
  );
  return received;
}

test.each<[string, Codec<unknown>, unknown[]]>([
  ['fractions and exponents', json(), [-1e21, -10, -9, -1e-7, 0, 5e-324, 0.5, 9, 10, 1e21]],
  ['mixed types', json(), [undefined, '10', '9', -1, 9, 10, [1], [], false, null, true, {}]],
  ['arrays', json(), [['a"', 9], ['a"', 10], [9, 2], [9, 10], [9], [10]]],
  [
    'objects',
    json(),
    [
      { b: 9, a: 2 },
      { b: 10, a: 1 },
    ],
  ],
  ['digits in strings and names', json(), [[':10'], [':9'], { 10: 1 }, { 9: 1 }]],
  [
    'a tuple',
    tuple(int(), text()),
    [
      [-1, 'z'],
      [9, '10'],
      [9, '9'],
      [10, ''],
    ],
  ],
  ['a nested tuple', tuple(tuple(json())), [[[[9]]], [[[10]]]]],
  ['objects in a tuple, by sorted names', tuple(json()), [[{ b: 10, a: 9 }], [{ b: 9, a: 10 }]]],
  ['a custom codec by its bytes', { ...int(), encode: String }, [10, 9]],
])('sorts %s', (_what, codec, sorted) => {
  expect(shuffled(codec, sorted.toReversed())).toEqual(sorted);
});

test('sorted JSON arrives as it does without sortValues', async () => {
  const examples: [unknown][] = [[-0], [[-0]], [{ b: '#c022000000000000', a: ['\\', 1.5] }]];
  await fc.assert(
    fc.property<[unknown]>(fc.jsonValue(), (value) => {
      const [received] = shuffled(json(), [value]);
      expect(received).toEqual(JSON.parse(JSON.stringify(value)));
      expect(JSON.stringify(received)).toBe(JSON.stringify(value));
    }),
    { examples, numRuns: caseCount(300, { quick: 50 }) },
  );
  expect(() => shuffled(json(), [[NaN]])).toThrow(/NaN/);
});

test('keys, and values that are not sorted, keep their codecs', () => {
  const definition = { key: int(), value: int(), map() {}, reduce() {} };
  expect(job(definition).value).toBe(int());
  expect(job({ ...definition, sortValues: true }).key).toBe(int());
});

test.each([
  [['k=[1,10]', 'k=[1,9]'], 2, true],
  [['k={"a":10}', 'k={"a":11}', 'k={"a":9}'], 1, true],
  [['k=[0]', 'k=[10]', 'k=[9]'], 1, false],
  [['j=[10]', 'k=[9]'], 2, false],
  [['k=[":10"]', 'k=[":9"]'], 2, false],
  [['k=10', 'k=9'], 2, false],
])('the strings %j, of which reduce reads %i, raise a doubt: %s', (lines, wanted, isDoubt) => {
  const reading = job({
    sortValues: true,
    map: (line, emit) => emit(line[0]!, line.slice(2)),
    reduce(_key, values) {
      const iterator = values[Symbol.iterator]();
      for (let read = 0; read < wanted; read++) iterator.next();
    },
  });
  const codes = warningsIn(runRecords(reading, [lines]).counters).map(({ code }) => code);
  expect(codes).toEqual(isDoubt ? ['LISPING_W_SORTED_AS_TEXT'] : []);
});

test('ignores shuffleValues', () => {
  expect(runRecords(byFirst, [['k=a', 'k=b', 'k=c']], { shuffleValues: () => 0 }).parts).toEqual([
    'k\t["a","b","c"]\n',
  ]);
});
