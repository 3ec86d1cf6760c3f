// Compares joins with a condition, set operations and `nullsLast` with DuckDB.
import { jsonLines } from '@lisping/core/formats';
import { caseCount } from '@lisping/test-support/cases';
import { duckdb } from '@lisping/test-support/duckdb';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  desc,
  fromRows,
  nullsLast,
  read,
  type Dataset,
  type JoinOptions,
} from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

type Row = { k: number | null; n: number | null; s: string | null };

const format = jsonLines({ schema: { k: 'int?', n: 'int?', s: 'string?' } });
const a = read('a', format);
const b = read('b', format);

const small = fc.option(fc.integer({ min: -1, max: 2 }), { freq: 4 });
const table = fc.array(
  fc.record({ k: small, n: small, s: fc.option(fc.constantFrom('', 'a', 'é'), { freq: 4 }) }),
  { minLength: 1, maxLength: 40, size: 'max' },
);

/** Checks that a program gives the rows of a query on the tables `a` and `b`. */
function compare(
  program: (options: JoinOptions) => Dataset<unknown>,
  query: string,
  { isOrdered = false } = {},
) {
  const strategy = fc.constantFrom<JoinOptions>({}, { broadcast: true }, { broadcast: false });
  const settings = fc.record({ optimize: fc.boolean(), splitBytes: fc.constantFrom(200, 20_000) });
  const property = fc.asyncProperty(
    table,
    table,
    strategy,
    settings,
    async (left, other, options, run) => {
      const fileOf = (rows: Row[]) => [rows.map((row) => JSON.stringify(row)).join('\n')];
      const valuesOf = (rows: Row[]) =>
        rows
          .map(({ k, n, s }) => `(${k}::int, ${n}::int, ${s === null ? s : `'${s}'`}::text)`)
          .join();
      const inputs = { a: fileOf(left), ...(/\bb\b/.test(query) && { b: fileOf(other) }) };
      const { parts } = await runInMemory(program(options), inputs, run);
      const actual = Object.values(parts).join('').split('\n').slice(0, -1);
      const tables = `with a(k, n, s) as (values ${valuesOf(left)}), b(k, n, s) as (values ${valuesOf(other)})`;
      const expected = (await duckdb(`${tables} ${query}`)).map((row) => JSON.stringify(row));
      expect(isOrdered ? actual : actual.toSorted()).toEqual(
        isOrdered ? expected : expected.toSorted(),
      );
    },
  );
  return fc.assert(property, { numRuns: caseCount(60, { quick: 10, ci: 20 }) });
}

const where = (row: Row, other: Row) => row.n !== null && other.n !== null && row.n < other.n;
const ON = 'on a.k = b.k and a.n < b.n';
const asList = ({ k, n, s }: Row) => [k, n, s];

test('an inner join with a condition', () =>
  compare(
    (options) => a.join(b, 'k', { ...options, where }).map(([row, other]) => [row.s, other.s]),
    `select a.s, b.s from a join b ${ON}`,
  ));

test('a left join keeps a row that no pair satisfies', () =>
  compare(
    (options) =>
      a
        .leftJoin(b, 'k', 'k', { ...options, where })
        .map(([row, other]) => [row.k, other && other.s]),
    `select a.k, b.s from a left join b ${ON}`,
  ));

test.each(['semi', 'anti'] as const)('a %s join with a condition', (type) =>
  compare(
    (options) => a[`${type}Join`](b, 'k', { ...options, where }).map(({ s }) => [s]),
    `select a.s from a ${type} join b ${ON}`,
  ),
);

test.each(['except', 'intersect'] as const)(
  '%s takes nulls as equal, in any order of columns',
  (method) =>
    compare(
      () => a[method](b.select('s', 'k', 'n')).map(({ k }) => [k]),
      `select k from (select * from a ${method} select * from b)`,
    ),
);

test('nullsLast() sorts by a column or by a value', () =>
  compare(
    () => a.sortBy(nullsLast('s'), (row) => [desc(row.k), nullsLast(row.n)]).map(asList),
    'select * from a order by s nulls last, k desc nulls last, n nulls last',
    { isOrdered: true },
  ));

test('nullsLast() orders the rows of a group', () =>
  compare(
    () => a.groupBy('k').sortBy(nullsLast('n'), nullsLast('s')).limit(2).map(asList),
    'select * from a qualify row_number() over (partition by k order by n nulls last, s nulls last) <= 2',
  ));

test.each([true, false])(
  'a condition that throws fails a semi join, with broadcast: %s',
  async (broadcast) => {
    const others = fromRows([
      { k: 1, n: 0 },
      { k: 1, n: 1 },
    ]);
    const program = fromRows([{ k: 1 }]).semiJoin(others, 'k', {
      broadcast,
      where: (_, { n }) => n === 0 || expect.unreachable(),
    });
    await expect(runInMemory(program)).rejects.toThrow(/^semiJoin\(\) threw .*"n": ?1/);
  },
);

/** Hides the types of a dataset's methods, as JavaScript does. */
const untyped = (rows: object) =>
  rows as Record<'filter' | 'cache' | 'join' | 'limit', (...args: unknown[]) => unknown>;

test.each<[string, () => unknown]>([
  ['filter() takes only one argument, got 2', () => untyped(a).filter(Boolean, 1)],
  ['cache() takes no argument', () => untyped(a).cache('disk')],
  ['join() takes at most 4 arguments', () => untyped(a).join(b, 'k', 'k', {}, 'left')],
  ['limit() takes only one argument', () => untyped(a.groupBy('k').sortBy('n')).limit(1, 2)],
  ['only one desc() or nullsLast()', () => a.sortBy(desc(nullsLast('n') as never))],
  ['"where"', () => a.deleteMatching(b, 'k', { where } as JoinOptions)],
])('a wrong call fails with: %s', (message, call) => {
  expect(call).toThrow(message);
});
