// Shuffle joins that spread the rows of their hot keys.
import { gzipSync } from 'node:zlib';
import { csv, jsonLines } from '@lisping/core/formats';
import { caseCount, variations } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { read, type Dataset, type JoinOptions } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

type Row = { k: number | null; n: number };
type Rows = Dataset<Row>;
type Run = Awaited<ReturnType<typeof runInMemory>>;

const format = jsonLines({ schema: { k: 'int?', n: 'int' } });
const [a, b] = [read('a', format), read('b', format)];
const fileOf = (rows: readonly Row[]) => [rows.map((row) => `${JSON.stringify(row)}\n`).join('')];
const linesOf = ({ parts }: Run) => Object.values(parts).join('').split('\n').toSorted();
const hotKeysOf = ({ summary }: Run) => summary.joins.at(-1)?.hotKeys ?? 0;
const rowsOf = (length: number, keyOf: (at: number) => number | null): Row[] =>
  Array.from({ length }, (_, n) => ({ k: keyOf(n), n }));

const where = (row: Row, other: Row) => (row.n + other.n) % 3 === 0;
const JOINS: Record<string, (left: Rows, options: JoinOptions) => Dataset<unknown>> = {
  join: (left, options) => left.join(b, 'k', options),
  'join with where': (left, options) => left.join(b, 'k', { ...options, where }),
  leftJoin: (left, options) => left.leftJoin(b, 'k', options),
  'leftJoin with where': (left, options) => left.leftJoin(b, 'k', { ...options, where }),
  fullJoin: (left) => left.fullJoin(b, 'k'),
  semiJoin: (left, options) => left.semiJoin(b, 'k', options),
  antiJoin: (left, options) => left.antiJoin(b, 'k', options),
  'antiJoin with where': (left, options) => left.antiJoin(b, 'k', { ...options, where }),
  lookup: (left, options) =>
    left.lookup(b.groupBy('k').sortBy('n').limit(1), 'k', 'k', { m: 'n' }, options),
  'lookup with asOf': (left, options) =>
    left.lookup(b.distinct(), 'k', 'k', { m: 'n' }, { ...options, asOf: { at: 'n', from: 'n' } }),
};

/** Rows of which most have one of a few keys. Few values of `n` give duplicates. */
const tables = fc.integer({ min: 0, max: 2 }).chain((hot) =>
  fc.array(
    fc.record({
      k: fc.oneof(fc.constant(hot), fc.option(fc.integer({ min: 0, max: 20 }))),
      n: fc.integer({ min: 0, max: 8 }),
    }),
    { minLength: 1, maxLength: 60, size: 'max' },
  ),
);

test.each(Object.entries(JOINS))('%s keeps its rows, its counts and its parts', async (_, join) => {
  let spreadCases = 0;
  const property = fc.asyncProperty(
    fc.record({ a: tables.map(fileOf), b: tables.map(fileOf) }),
    fc.constantFrom<JoinOptions>({}, { broadcast: false }),
    fc.record({ isStored: fc.boolean(), isHidden: fc.boolean() }),
    async (inputs, options, { isStored, isHidden }) => {
      const joined = join(isStored ? a.distinct() : a, options);
      const program = isHidden ? joined.sortBy(() => 0) : joined;
      const spreading = {
        optimize: true,
        reduces: 8,
        fixedTableBytes: 1,
        hotKeyMinimums: { inputBytes: 0, rows: 1 },
      };
      const plain = await runInMemory(program, inputs, { reduces: 8 });
      const spread = await runInMemory(program, inputs, { ...spreading, parallelism: 8 });
      expect(linesOf(spread)).toEqual(linesOf(plain));
      const countsOf = ({ summary }: Run) =>
        summary.operators.map(({ rowsIn, rowsOut, unmatched }) => [rowsIn, rowsOut, unmatched]);
      expect(countsOf(spread)).toEqual(countsOf(plain));
      // This host has other splits and other intermediate files, and may use a Bloom filter.
      const host = { splitBytes: 150, parallelism: 3, taskMemoryBytes: 2000 };
      expect((await runInMemory(program, inputs, { ...spreading, ...host })).parts).toEqual(
        spread.parts,
      );
      if (hotKeysOf(spread) > 0) spreadCases++;
    },
  );
  const numRuns = caseCount(60, { quick: 8, ci: 20 });
  await fc.assert(property, { numRuns });
  expect(spreadCases).toBeGreaterThan(0);
});

const SIZE = 20_000;
const users = fileOf(rowsOf(2000, (n) => n));
const SHUFFLED = { broadcast: false };
const guests = fileOf(rowsOf(SIZE, (n) => (n % 5 < 2 ? 7 : (n * 7919) % 2000)));
const zipf = fileOf(rowsOf(SIZE, (n) => Math.floor(2000 ** (((n * 7919) % SIZE) / SIZE)) - 1));

test.each(
  variations([
    ['one key with 40%', a.join(b, 'k', SHUFFLED), guests],
    ['a Zipf distribution', a.leftJoin(b, 'k', SHUFFLED), zipf],
    ['a skewed second dataset', b.join(a, 'k', SHUFFLED), guests],
  ]),
)('with %s, no part has twice its share', async (_, program, file) => {
  const run = await runInMemory(program, { a: file, b: users }, { optimize: true, reduces: 32 });
  const sizes = Object.values(run.parts).map((text) => text.split('\n').length - 1);
  expect(Math.max(...sizes)).toBeLessThan((2 * SIZE) / 32);
  expect(hotKeysOf(run)).toBeGreaterThan(0);
});

test('a file that cannot be divided gets its share of the sample', async () => {
  const inputs = { a: [{ path: 'a.jsonl.gz', bytes: gzipSync(guests.join('')) }], b: users };
  const program = a.join(b, 'k', SHUFFLED);
  const hotKeyMinimums = { inputBytes: 0, rows: 100 };
  expect(
    hotKeysOf(await runInMemory(program, inputs, { optimize: true, reduces: 8, hotKeyMinimums })),
  ).toBe(1);
});

test.each([
  [
    'at the end of each of many equal files',
    Array.from({ length: 16 }, () => fileOf(rowsOf(5000, (n) => (n < 3000 ? n % 2000 : 7)))).flat(),
    users,
  ],
  ['in the smaller input', guests, [users.join('').replaceAll('}', `${' '.repeat(3000)}}`)]],
])('a hot key is found %s', async (_, left, other) => {
  const options = { optimize: true, reduces: 8 };
  expect(
    hotKeysOf(await runInMemory(a.join(b, 'k', SHUFFLED), { a: left, b: other }, options)),
  ).toBe(1);
});

test('identical rows are spread if a later shuffle hides their tasks', async () => {
  const program = a
    .semiJoin(b, 'k', SHUFFLED)
    .map((_, context) => {
      context.counter('rows');
      return 0;
    })
    .distinct();
  const options = { optimize: true, reduces: 8, parallelism: 8 };
  const run = await runInMemory(program, { a: guests, b: users }, options);
  expect(run.summary.counters['rows']).toBe(SIZE);
  const groups = run.summary.passes.find(({ role }) => role === 'main')?.counters;
  // The hot key has become 8 groups. One more group has the examples of the keys' types.
  expect(groups?.['lisping.reduce_input_groups']).toBe(2000 + 7 + 1);
});

test.each([
  ['even keys', rowsOf(SIZE, (n) => n % 2000), 32],
  ['long runs of sorted keys', rowsOf(10 * SIZE, (n) => Math.floor(n / 2000)), 64],
  ['fewer than 8 reduce tasks', rowsOf(SIZE, () => 7), 7],
])('with %s, the parts are those of a plain shuffle', async (_, rows, reduces) => {
  const run = (optimize: boolean) =>
    runInMemory(a.semiJoin(b, 'k', SHUFFLED), { a: fileOf(rows), b: users }, { optimize, reduces });
  expect((await run(true)).parts).toEqual((await run(false)).parts);
});

test('a lookup still fails for a hot key with two matches', async () => {
  const inputs = { a: guests, b: [...users, ...fileOf([{ k: 7, n: 0 }])] };
  await expect(
    runInMemory(a.lookup(b, 'k', 'k', { m: 'n' }, SHUFFLED), inputs, {
      optimize: true,
      reduces: 8,
    }),
  ).rejects.toThrow('lookup() found more than one match for the key 7');
});

test('a probe that starts within a quoted field does not fail the run', async () => {
  const notes = read('a', csv({ header: true, schema: { k: 'int', note: 'string' } }));
  const text = rowsOf(SIZE, (n) => (n % 2 ? 7 : n)).map(({ k }) => `${k},"first\nsecond"\n`);
  const inputs = { a: [`k,note\n${text.join('')}`], b: users };
  const run = await runInMemory(notes.leftJoin(b, 'k', SHUFFLED), inputs, {
    optimize: true,
    reduces: 8,
  });
  expect([hotKeysOf(run), linesOf(run).length - 1]).toEqual([1, SIZE]);
});
