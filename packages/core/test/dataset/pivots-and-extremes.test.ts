// `a.minBy()`, `a.maxBy()` and `a.pivot()`.
import { decimal } from '@lisping/core';
import { jsonLines } from '@lisping/core/formats';
import { caseCount } from '@lisping/test-support/cases';
import { duckdb } from '@lisping/test-support/duckdb';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { desc, fromRows, read, type Aggregators, type Frame } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

async function linesOf(...args: Parameters<typeof runInMemory>): Promise<string[]> {
  const { parts } = await runInMemory(...args);
  return Object.values(parts).join('').trimEnd().split('\n');
}

const parse = (line: unknown): unknown => JSON.parse(String(line));

// `id` is first and unique, so it decides the ties that the bytes of a row break.
const schema = { id: 'int', shop: 'int?', item: 'string?', n: 'int?' } as const;
const sales = read('t', jsonLines({ schema }));
type Sale = { id: number; shop: number | null; item: string | null; n: number | null };

const ITEMS = ['__proto__', 'constructor', '', '9', '10', 'lamp', 'é', '\uff5e', '😀', null];
const tables = fc
  .array(
    fc.record({
      shop: fc.option(fc.nat(2)),
      item: fc.constantFrom(...ITEMS),
      n: fc.option(fc.integer({ min: -2, max: 2 }), { freq: 3 }),
    }),
    { minLength: 1, maxLength: 60, size: 'max' },
  )
  .chain((rows) =>
    fc.shuffledSubarray(
      rows.map((row, id): Sale => ({ id, ...row })),
      { minLength: rows.length },
    ),
  );
const engines = fc.record({
  optimize: fc.boolean(),
  splitBytes: fc.constantFrom(null, 100, 700),
  memoryBytes: fc.constantFrom(2000, 100_000),
  parallelism: fc.integer({ min: 1, max: 3 }),
});

const inputOf = (rows: readonly object[]) => ({
  t: [rows.map((row) => JSON.stringify(row)).join('\n')],
});

function withTable(rows: readonly Sale[]): string {
  const values = rows.map(
    ({ id, shop, item, n }) =>
      `(${id}, ${shop}::int, ${item === null ? null : `'${item}'`}::text, ${n}::int)`,
  );
  return `with t(id, shop, item, n) as (values ${values.join()})`;
}

/** Counts the rows, and modifies its accumulator. */
const tally = {
  start: () => ({ rows: 0 }),
  add: (total: { rows: number }) => Object.assign(total, { rows: total.rows + 1 }),
  merge: (a: { rows: number }, b: { rows: number }) => Object.assign(a, { rows: a.rows + b.rows }),
};

type Describe = (a: Aggregators<Sale, never>) => { readonly result?: unknown };

/** Returns the SQL for the pivot of `value`, over the rows `u` that satisfy `among`. */
const pivotSql = (value: string) => (among: string) =>
  `select coalesce(json_group_object(item, v), '{}') from
  (select item, ${value} as v from t u where ${among} and item is not null group by item)`;
const firstSql = (value: string, by: string, direction: string) => (among: string) =>
  `select to_json(${value}) from t u where ${among} and ${by} is not null
  order by ${by} ${direction}, id limit 1`;

const AGGREGATES: [name: string, describe: Describe, sql: (among: string) => string][] = [
  ['minBy', (a) => a.minBy('item', 'n'), firstSql('item', 'n', 'asc')],
  ['maxBy', (a) => a.maxBy('id', 'n'), firstSql('id', 'n', 'desc')],
  ['maxBy of strings', (a) => a.maxBy((row) => row.n, 'item'), firstSql('n', 'item', 'desc')],
  ['a pivot of sums', (a) => a.pivot('item', (a) => a.sum('n')), pivotSql('coalesce(sum(n), 0)')],
  [
    'a pivot of distinct counts',
    (a) => a.pivot('item', (a) => a.countDistinct('n')),
    pivotSql('count(distinct n)'),
  ],
  [
    'a pivot of minBy',
    (a) => a.pivot('item', (a) => a.minBy('id', 'n')),
    pivotSql('first(id order by n, id) filter (n is not null)'),
  ],
  [
    'a pivot of folds',
    (a) => a.pivot('item', (a) => a.fold(tally)),
    pivotSql(`{ 'rows': count(*) }`),
  ],
];
const SAME_SHOP = 'u.shop is not distinct from g.shop';

test.each(AGGREGATES)("%s gives DuckDB's results, and the same bytes", (_, describe, sql) =>
  fc.assert(
    fc.asyncProperty(tables, engines, async (rows, engine) => {
      const program = sales
        .groupBy('shop')
        .aggregate((a) => ({ v: describe(a) }))
        .sortBy('shop')
        .map(({ v }) => [v]);
      const ours = await linesOf(program, inputOf(rows), engine);
      expect(ours).toEqual(await linesOf(program, inputOf(rows.toReversed())));
      const theirs = await duckdb(`${withTable(rows)} select (${sql(SAME_SHOP)})::text
        from (select distinct shop from t) g order by shop nulls first`);
      expect(ours.map(parse)).toEqual(theirs.map((row) => row.map(parse)));
    }),
    { numRuns: caseCount(150, { quick: 3, ci: 25 }) },
  ),
);

const frames = fc.constantFrom<[Frame | undefined, string]>(
  [undefined, 'u.id <= g.id'],
  [{ range: 5 }, 'u.id between g.id - 5 and g.id'],
  ['all', 'true'],
);

test.each(AGGREGATES)("%s gives DuckDB's results in a window", (_, describe, sql) =>
  fc.assert(
    fc.asyncProperty(tables, engines, frames, async (rows, engine, [frame, inFrame]) => {
      const program = sales
        .groupBy('shop')
        .sortBy('id')
        .window((w) => ({ v: w.aggregate(describe, frame) }))
        .sortBy('id')
        .map(({ v }) => [v]);
      const ours = await linesOf(program, inputOf(rows), engine);
      const theirs = await duckdb(
        `${withTable(rows)} select (${sql(`${SAME_SHOP} and ${inFrame}`)})::text from t g order by id`,
      );
      expect(ours.map(parse)).toEqual(theirs.map((row) => row.map(parse)));
    }),
    { numRuns: caseCount(150, { quick: 3, ci: 25 }) },
  ),
);

test('minBy and maxBy choose the row that first chooses', () =>
  fc.assert(
    fc.asyncProperty(tables, engines, async (rows, engine) => {
      const program = sales
        .drop('id')
        .dropNulls('n')
        .aggregate((a) => ({
          least: a.minBy((row) => row, 'n'),
          most: a.maxBy((row) => row, 'n'),
          first: a.first(1, 'n'),
          last: a.first(1, desc('n')),
        }))
        .map(({ least, most, first, last }) => [
          [least, most],
          [first[0] ?? null, last[0] ?? null],
        ]);
      const [line] = await linesOf(program, inputOf(rows), engine);
      const [ours, expected] = parse(line) as unknown[];
      expect(ours).toEqual(expected);
    }),
    { numRuns: caseCount(200, { quick: 4, ci: 30 }) },
  ));

const countsOf = (keys: readonly unknown[]) =>
  linesOf(
    fromRows(keys.map((key) => ({ key: key as string | null })))
      .aggregate((a) => ({ n: a.pivot('key', () => a.count()) }))
      .map(({ n }) => n),
  );

test('the properties of a pivot have a fixed order, and equal keys share one', async () => {
  expect(await countsOf(ITEMS.toReversed())).toEqual([
    '{"9":1,"10":1,"":1,"__proto__":1,"constructor":1,"lamp":1,"é":1,"\uff5e":1,"😀":1}',
  ]);
  expect(await countsOf([1, 1n, decimal('1.00'), 1.5, decimal('1.50'), -0, 0, true])).toEqual([
    '{"0":2,"1":3,"1.5":2,"true":1}',
  ]);
  expect(await countsOf([])).toEqual(['{}']);
});

test.each([[Number.NaN], [new Date(0)], [['a']], [{ a: 1 }], ['\ud800']])(
  'a pivot refuses the key %o',
  (key) => expect(countsOf([key])).rejects.toThrow('the key of pivot() cannot be'),
);

test('a pivot takes one aggregate', () => {
  const several = (a: Aggregators<Sale, never>) => ({ n: a.count() }) as never;
  expect(() => sales.aggregate((a) => ({ v: a.pivot('item', several) }))).toThrow(
    'with one aggregate in "a.pivot()"',
  );
});

test('a pivot fails if its keys or its values do not fit in memory', async () => {
  const rows = Array.from({ length: 3000 }, (_, id) => ({ id, shop: 1, item: 'a', n: id % 3 }));
  const run = (program: unknown) =>
    runInMemory(program, inputOf(rows), { hostMemoryBytes: 100_000, splitBytes: 20_000 });
  const tooLarge: Describe[] = [
    (a) => a.pivot('id', (a) => a.count()),
    (a) => a.pivot('id', (a) => a.fold(tally)),
    (a) => a.pivot('item', (a) => a.collect('id')),
  ];
  const error = { code: 'LISPING_E_GROUP_MEMORY' };
  for (const describe of tooLarge) {
    const groups = sales.groupBy('shop');
    await expect(run(groups.aggregate((a) => ({ v: describe(a) })))).rejects.toMatchObject(error);
    await expect(
      run(groups.window((w) => ({ v: w.aggregate(describe, 'all') }))),
    ).rejects.toMatchObject(error);
  }
  await run(sales.aggregate((a) => ({ v: a.pivot('n', (a) => a.countDistinct('item')) })));
});

test('a fold in a pivot cannot modify the rows of a sliding frame', async () => {
  type Box = { n: number };
  // It makes the first row's box its accumulator.
  const merge = (a: Box | null, b: Box | null) =>
    a && b ? Object.assign(a, { n: a.n + b.n }) : (a ?? b);
  const program = fromRows([1, 2, 3, 4].map((id) => ({ id, key: 'k', box: { n: 1 } })))
    .groupBy()
    .sortBy('id')
    .window((w) => ({
      v: w.aggregate(
        (a) =>
          a.pivot('key', (a) =>
            a.fold<Box | null>({
              start: () => null,
              add: (sum, { box }) => merge(sum, box),
              merge,
            }),
          ),
        { rows: 2 },
      ),
    }))
    .map(({ v }) => v.k?.n ?? null);
  expect(await linesOf(program)).toEqual(['1', '2', '3', '3']);
});
