// Compares random programs on random rows with a reference implementation, and with themselves on
// other engines, with and without the optimizer. FC_RUNS sets the number of cases.
import { crc32 } from 'node:zlib';
import { decimal } from '@lisping/core';
import type { OperatorSummary } from '@lisping/runtime/driver';
import { csv, jsonLines, parquet } from '@lisping/core/formats';
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import type { Scalar } from '../../src/dataset/api/key-types.ts';
import {
  DELETE,
  desc,
  fromRows,
  outputs,
  read,
  tryRead,
  type Aggregators,
  type Dataset,
  type JoinCondition,
  type JoinOptions,
  type Key,
  type RowContext,
  type SortKey,
} from '../../src/dataset/index.ts';
import type { Node } from '../../src/dataset/logical/nodes.ts';
import { functionsOf, PARENT_USES } from '../../src/dataset/logical/parent-uses.ts';
import { nodesOf, parentsOf } from '../../src/dataset/logical/traverse.ts';
import {
  BrokenRuleError,
  encode,
  Model,
  NotConvergedError,
  RoundedSumError,
  TooManyRowsError,
} from './support/model.ts';
import { parquetFile } from './support/parquet-file.ts';
import { planOf, rewrite } from './support/plans.ts';
import { runInMemory } from './support/run-in-memory.ts';

/** Every dataset has these rows, so that any operator can follow any other. */
type Row = { k: Scalar; s: Scalar; n: number | null; hash: number };
type Rows = Dataset<Row>;

const hashOf = (value: unknown): number => crc32(encode(value));
/** Turns any result into a row that depends on all of it. */
const rowFrom = (result: unknown, from?: Partial<Row> | null): Row => {
  const { k = null, s = null, n = null } = from ?? {};
  return { k, s, n, hash: hashOf(result) };
};
const fromPair = (pair: (Row | null)[]): Row => rowFrom(pair, { ...pair[0], ...pair[1] });
// These leave columns unused. The last one also passes its row to a helper.
const fromSome = ([a, b]: (Row | null)[]): Row => ({
  k: a?.k ?? null,
  s: b ? b.s : 'none',
  n: null,
  hash: a ? a.hash : 7,
});
const merged = ([a, b]: (Row | null)[]): Row => ({ ...EMPTY, ...a, ...b, n: 1 });
const EMPTY: Row = { k: null, s: null, n: null, hash: 0 };
const isOdd = (row: Row): boolean => row.hash % 2 === 1;

/** Filters without a context, which a reader can ask about the values of one column. */
const FILTERS: ((row: Row) => boolean)[] = [
  (r) => r.n !== null && r.n > 0,
  (r) => r.n === null,
  ({ s }) => s !== 'a',
  (r) => hashOf(r.k) % 3 > 0,
  (r) => r.k === null || r.hash > 1,
  (r) => r.hash % 2 === 0 && r.s !== null,
  ({ hash, n }) => hash < 3 && n !== 1,
  (r) => r.hash === 1,
];

type KeyFunction = (row: Row) => Key;
const KEYS: KeyFunction[] = [(r) => r.k, (r) => r.n, (r) => [r.s, [r.k]], (r) => r.hash % 2];
const ORDERS: ('k' | 's' | 'n' | { descending: 'k' | 's' | 'n' } | ((r: Row) => SortKey))[][] = [
  ['k'],
  ['s', desc('n')],
  [desc('s'), 'n'],
  [desc('k')],
  [(r) => desc([r.s, r.k].slice(r.hash % 3)), 'n'],
  [(r) => [desc(r.k), r.s]],
  [],
];
/**
 * Keys within a block of 64, at its ends, in far blocks and in none. Several are equal to others.
 */
const BLOCK_KEYS = [
  ...[0, 63, 64, 2 ** 32 + 64, 2 ** 53 - 1].flatMap((n) => [n, BigInt(n), decimal(n)]),
  -0,
  1,
  65,
  -1,
  0.5,
  2n ** 53n,
  '64',
  null,
];
const allAggregates = (a: Aggregators<Row, null>) => ({
  count: a.count(),
  odd: a.count((row) => row.hash % 2 === 1),
  n: a.sum('n'),
  mean: a.mean((row) => row.n),
  s: a.min('s'),
  max: a.max('k'),
  least: a.min('n'),
  kinds: a.countDistinct('k'),
  pairs: a.approxCountDistinct((row) => [row.s, row.k]),
  third: a.quantile('n', 0.3),
  top: a.approxQuantile('n', 1),
  all: a.collect('k'),
  first: a.first(2, desc('s')),
  cheapest: a.minBy('s', 'n'),
  dearest: a.maxBy((row) => [row.hash], 'k'),
  table: a.pivot(
    (row) => (row.n === null ? null : `h${row.hash % 3}`),
    (b) => b.max('s'),
  ),
  fold: a.fold({
    start: () => ({ sum: 0n }),
    add: (total, row) => Object.assign(total, { sum: total.sum + BigInt(hashOf(row)) }),
    merge: (left, right) => ({ sum: left.sum + right.sum }),
  }),
});

interface Operands {
  readonly rows: Rows;
  readonly other: Rows;
  /** Chooses among the variants of an operator. */
  readonly pick: <T>(options: readonly T[]) => T;
  /** Counts a call, and returns the result. */
  readonly counted: <T>(context: RowContext, result: T) => T;
  readonly body: (current: Rows) => Rows;
}

const CONDITIONS: JoinCondition<Row, Row>[] = [
  {},
  { where: (row, other) => row.hash <= other.hash },
  {},
  { where: ({ n }, other) => isOdd(other) || n === null },
];

function joining(
  method: 'join' | 'leftJoin' | 'fullJoin' | 'semiJoin' | 'antiJoin' | 'deleteMatching',
) {
  return ({ rows, other, pick }: Operands): Rows => {
    const key = pick(['k', 'k', ['k', 's'], ...KEYS]) as KeyFunction;
    const otherKey = key.length === 1 && pick([false, false, true]) ? KEYS[0]! : key;
    const strategy = pick<JoinOptions>([{}, { broadcast: true }, {}, { broadcast: false }, {}]);
    const condition = method === 'deleteMatching' ? {} : pick(CONDITIONS);
    const options = method === 'fullJoin' ? {} : { ...strategy, ...condition };
    if (method === 'semiJoin' || method === 'antiJoin' || method === 'deleteMatching')
      return rows[method as 'semiJoin'](other, key, otherKey, options);
    return rows[method as 'leftJoin'](other, key, otherKey, options).map(
      pick([fromPair, fromSome, merged, fromSome]),
    );
  };
}

const OPERATORS = {
  map: ({ rows, counted }) => rows.map((row, c) => counted(c, rowFrom(row, { ...row, k: row.s }))),
  reorder: ({ rows }) =>
    rows.map(({ k, s, n, hash }) => (hash % 2 ? { k, s, n, hash: 0 } : { s, k, n, hash: 0 })),
  filter: ({ rows, counted }) => rows.filter((row, c) => counted(c, hashOf(row) % 4 > 0)),
  flatMap: ({ rows, counted }) =>
    rows.flatMap(function* (row, c) {
      yield* counted(c, [row, rowFrom(row, { ...row, s: row.k })].slice(hashOf(row) % 3));
    }),
  narrow: ({ rows }) => rows.map(({ s, hash }) => ({ k: s, s, n: null, hash })),
  spread: ({ rows }) => rows.map((row) => ({ ...row, k: row.n })),
  odd: ({ rows, counted }) => rows.filter((row, c) => counted(c, isOdd(row))),
  where: ({ rows, pick }) => rows.filter(pick(FILTERS)),
  dropNulls: ({ rows, pick }) =>
    rows.dropNulls('n', ...pick<('k' | 's')[]>([[], ['s'], ['k', 's']])),
  deleteWhere: ({ rows, pick }) => rows.deleteWhere(pick(FILTERS)),
  updateWhere: ({ rows, pick, counted }) =>
    rows.updateWhere(pick(FILTERS), (row, c) => counted(c, { ...row, k: row.n })),
  moveWhere: ({ rows }) =>
    rows.updateWhere(
      (row) => row.hash % 2 === 0,
      (row) => ({ ...row, k: row.s, s: row.k }),
    ),
  select: ({ rows }) => rows.select('hash', 'n', 'k', 's'),
  drop: ({ rows }) => rows.map((row) => ({ extra: row.s, ...row })).drop('extra'),
  spreadOf: ({ rows }) =>
    rows
      .groupBy('s', 'k')
      .aggregate((a) => ({ deviation: a.stddev((row) => row.hash % 5), hash: a.count() }))
      .map(({ deviation, ...row }) => ({ ...row, n: deviation && Number(deviation.toFixed(9)) })),
  expect: ({ rows, pick, counted }) =>
    rows
      .expect('most', (row, c) => counted(c, hashOf(row) % 4 > 0), {
        maxFailed: pick([0.5, 0.75, 1]),
      })
      .expect('all', (row) => hashOf(row) % 50 > 0),
  expectCount: ({ rows, pick }) => rows.expectCount(pick([{ min: 1 }, { max: 20 }])),
  expectUnique: ({ rows, pick }) =>
    pick([rows, rows.groupBy('k').sortBy('s').limit(1), rows.distinct()]).expectUnique(
      pick<KeyFunction | ['k', 's', 'n', 'hash']>([KEYS[0]!, ['k', 's', 'n', 'hash']]),
    ),
  lookup: ({ rows, other, pick }) => {
    const unique = other.groupBy('k').sortBy('s').limit(1);
    const options = pick([{}, { broadcast: true }, {}, { broadcast: false }, { required: true }]);
    return rows
      .lookup(pick([unique, unique, unique, other]), 'k', 'k', { t: 's', m: 'n' }, options)
      .map(
        pick<(row: Row & { t: Scalar }) => Row>([
          (row) => rowFrom(row, row),
          ({ t, hash }) => ({ ...EMPTY, s: t, hash }),
          ({ k }) => ({ ...EMPTY, k }),
        ]),
      );
  },
  lookupAsOf: ({ rows, other, pick }) => {
    const periods = other.map(({ k, s, n, hash }) => ({
      k,
      s,
      n,
      end: hash % 4 ? (hash % 4) - 1 : null,
    }));
    const unique = periods.groupBy('k', 'n').sortBy('s').limit(1);
    const asOf = { at: 'n', from: 'n', ...pick([{}, { until: 'end' } as const]) } as const;
    const options = pick([{}, { broadcast: true }, {}, { broadcast: false }, { required: true }]);
    return rows
      .lookup(pick([unique, unique, unique, periods]), 'k', 'k', { t: 's' }, { ...options, asOf })
      .map(({ k, t, hash }) => ({ k, s: t, n: null, hash }));
  },
  merge: ({ rows, other, pick }) => {
    const valid = other
      .filter(({ k }) => k !== null)
      .groupBy('k')
      .sortBy('s')
      .limit(1);
    const resolve = pick<
      ((row: Row | null, change: Row) => Row | typeof DELETE | null) | undefined
    >([
      undefined,
      (row, change) => fromPair([row, change]),
      (row, change) => ({ ...fromPair([row, change]), k: row === null ? change.k : null }),
      (row, change) => (isOdd(change) ? DELETE : (row ?? change)),
      (row, change) => (isOdd(change) ? null : (row ?? change)),
    ]);
    return rows.merge(pick([valid, valid, valid, other]), 'k', 'k', resolve);
  },
  union: ({ rows, other }) => rows.union(other),
  distinct: ({ rows }) => rows.distinct(),
  intersect: ({ rows, other, pick }) => rows.intersect(pick([other, rows.filter(isOdd)])),
  except: ({ rows, other, pick }) => rows.except(pick([other, rows.filter(isOdd)])),
  sortBy: ({ rows, pick }) => rows.sortBy(...pick(ORDERS)),
  limit: ({ rows, pick }) => rows.sortBy(...pick(ORDERS)).limit(pick([3, 1, 0, 10])),
  aggregate: ({ rows }) => rows.aggregate(allAggregates).map((row) => rowFrom(row, row)),
  byColumns: ({ rows }) =>
    rows.groupBy('s', 'k').aggregate((a) => ({ n: a.sum('n'), hash: a.count() })),
  byOneColumn: ({ rows, pick }) =>
    rows
      .flatMap((row) =>
        [0, 1, 2].map((at) => ({
          ...row,
          id: BLOCK_KEYS[hashOf([row, at]) % BLOCK_KEYS.length] ?? null,
        })),
      )
      .groupBy(pick(['id', 'id', 'k'] as const))
      .aggregate((a) => ({ n: a.mean('n'), s: a.min('s'), hash: a.count() }))
      .map((row) => rowFrom(row, row)),
  byFunction: ({ rows, pick, counted }) =>
    rows
      .groupBy(pick(KEYS))
      .aggregate(allAggregates)
      .map((row, c) => counted(c, rowFrom(row, { ...row, k: row.max }))),
  byObject: ({ rows }) =>
    rows
      .groupBy(({ k, s, hash }) => (hash % 2 ? { k, s } : { s, k }))
      .aggregate((a) => ({ n: a.mean('n'), hash: a.max('hash') })),
  flatMapGroups: ({ rows, pick, counted }) =>
    rows
      .groupBy(pick<(row: Row) => Key>([...KEYS, ({ k }) => ({ k })]))
      .sortBy(...pick(ORDERS))
      .flatMapGroups((key, group, c) => {
        const [head] = pick([false, true]) ? [group[Symbol.iterator]().next().value as Row] : [];
        const all = head ? [head] : [...group];
        return counted(c, all).map((row, at) => rowFrom([key, at, row], row));
      }),
  cache: ({ rows }) => rows.cache(),
  tryMap: ({ rows, pick, counted }) => {
    const tried = rows.tryMap(({ k, hash }, c) => {
      if (counted(c, hash % 3 === 0)) throw new Error(`Rejected ${hash}`);
      return { k, s: k, n: null, hash };
    });
    const rejected = tried.rejected.map(({ row, reason }) => rowFrom([row, reason], row));
    return pick<Rows>([tried.rows, rejected, rejected.union(tried.rows)]);
  },
  sample: ({ rows, pick }) =>
    rows.sample(pick([1, 1, 1, 0]), { by: pick<'k' | ['s', 'n']>(['k', ['s', 'n']]) }),
  groupLimit: ({ rows, pick }) =>
    rows
      .groupBy(pick(KEYS))
      .sortBy(...pick(ORDERS))
      .limit(pick([1, 2, 0])),
  window: ({ rows, pick }) =>
    rows
      .groupBy(pick(KEYS))
      .sortBy(...pick(ORDERS))
      .window((w) => ({
        at: w.rowNumber(),
        rank: w.rank(),
        dense: w.denseRank(),
        share: w.percentRank(),
        third: w.ntile(3),
        before: w.lag('k'),
        after: w.lead((row) => [row.s], 2),
        total: w.sum('n'),
        last: w.fill('k'),
        peak: w.aggregate((a) => a.max('k'), { rows: 2 }),
        near: w.aggregate((a) => a.countDistinct('k'), { rows: [1, 2] }),
        size: w.aggregate((a) => a.count(), 'all'),
      }))
      .map((row) => rowFrom(row, row)),
  oneGroup: ({ rows, pick }) => {
    const all = rows.groupBy();
    const sorted = all.sortBy(...pick(ORDERS));
    return pick<Dataset<Partial<Row>>>([
      sorted.window((w) => ({ at: w.rowNumber(), rank: w.rank() })),
      sorted.limit(2),
      sorted.flatMapGroups((key, group) => [{ hash: hashOf([key, ...group]) }]),
      all.aggregate((a) => ({ n: a.count() })),
    ]).map((row) => rowFrom(row, row));
  },
  join: joining('join'),
  leftJoin: joining('leftJoin'),
  fullJoin: joining('fullJoin'),
  semiJoin: joining('semiJoin'),
  antiJoin: joining('antiJoin'),
  deleteMatching: joining('deleteMatching'),
  crossJoin: ({ rows, other, pick }) => {
    const total = other.aggregate((a) => ({ n: a.sum('n'), hash: a.count() }));
    return rows.crossJoin(pick([other, total as Rows])).map(fromPair);
  },
  repeat: ({ rows, body, pick }) => rows.iterate(body, { times: pick([2, 1, 0, 3]) }),
  converge: ({ rows, body, pick }) =>
    rows.iterate(body, {
      maxIterations: pick([3, 2, 1]),
      changes: pick<(previous: Rows, next: Rows) => Rows>([
        (previous, next) =>
          next.antiJoin(
            previous,
            (r) => encode(r.k),
            (r) => encode(r.k),
          ),
        (previous, next) => previous.antiJoin(next, 'hash', 'hash').semiJoin(rows, 'hash', 'hash'),
      ]),
    }),
} satisfies Record<string, (operands: Operands) => Rows>;

/** `from` and `other` count back from the latest dataset. Only a loop has a body. */
interface Step {
  readonly operator: keyof typeof OPERATORS;
  readonly from: number;
  readonly other: number;
  readonly variant: number;
  readonly body: readonly Step[];
}

const NAMES = Object.keys(OPERATORS) as Step['operator'][];
const stepOf = (operator: Step['operator'], variant = 0): Step => ({
  operator,
  from: 0,
  other: 0,
  variant,
  body: [],
});

const back = (datasets: readonly Rows[], n: number): Rows =>
  datasets.at(-1 - (n % datasets.length))!;

/** Returns the given datasets, and then the result of each step. */
function apply(steps: readonly Step[], given: readonly Rows[], path = 'step'): Rows[] {
  const datasets = [...given];
  for (const [at, { operator, from, other, variant, body }] of steps.entries()) {
    const name = `${path}-${at}`;
    const rows = OPERATORS[operator]({
      rows: back(datasets, from),
      other: back(datasets, other),
      pick: (options) => options[hashOf([variant, options.length]) % options.length]!,
      counted: (context, result) => (context.counter(name), result),
      body: (current) => apply(body, [...datasets, current], name).at(-1)!,
    });
    datasets.push(rows);
  }
  return datasets;
}

const latest = fc.oneof({ arbitrary: fc.constant(0), weight: 2 }, fc.nat(6));
function stepsOf(depth: number): fc.Arbitrary<Step[]> {
  const isLoop = (name: string): boolean => name === 'repeat' || name === 'converge';
  const step = (loops: boolean) =>
    fc.record({
      operator: fc.constantFrom(...NAMES.filter((name) => isLoop(name) === loops)),
      from: latest,
      other: fc.nat(6),
      variant: fc.nat(99),
      body: loops ? stepsOf(depth + 1) : fc.constant([]),
    });
  const joins = step(false).chain((each) =>
    fc
      .constantFrom('join', 'join', 'leftJoin', 'semiJoin', 'antiJoin')
      .map((operator) => ({ ...each, operator })),
  );
  const any = fc.oneof(
    { arbitrary: joins, weight: depth === 0 ? 2 : 1 },
    { arbitrary: step(false), weight: depth === 0 ? 6 : 3 },
    ...(depth < 2 ? [step(true)] : []),
  );
  return fc.array(any, { maxLength: depth === 0 ? 7 : 3 });
}

// Most values come from short lists, so that keys are often equal.
const often = <T>(values: readonly T[], others: fc.Arbitrary<T>): fc.Arbitrary<T | null> =>
  fc.oneof(fc.constant(values[0]!), fc.constantFrom(...values), fc.option(others, { freq: 2 }));
const unit = fc.constantFrom(...Array.from('a~ \t\n\r"\\,/%\0\x0e\x10\x11\x7fé\u2028\uffff😀'));
const VALUES = {
  string: often(['a', '', 'a\t', '~n1', '\uffff', '😀'], fc.string({ unit, maxLength: 3 })),
  number: often(
    [1, 0, -0, -1, 0.1, 2 ** 53 - 1, 1e200, -1e200],
    fc.double({ min: -1e20, max: 1e20, noNaN: true }),
  ),
  bigint: often([1n, 0n, -9n, -10n, 2n ** 64n], fc.bigInt()),
  date: often([new Date(1), new Date(0), new Date(-86_400_000)], fc.date({ noInvalidDate: true })),
  boolean: often([true], fc.boolean()),
};
const numeric = fc.constantFrom(1, 1n, 2 ** 64, 2n ** 64n, 2n ** 64n + 1n);
const tableOf = (k: fc.Arbitrary<Scalar>): fc.Arbitrary<Row[]> =>
  fc.array(
    fc.record(
      { k, s: VALUES.string, n: VALUES.number, hash: fc.nat(3) },
      { noNullPrototype: true },
    ),
    { maxLength: 16, size: 'max' },
  );
/**
 * Parquet has no larger integers than 64 bits, and the writer's dictionary does not tell -0 from 0.
 */
function storable({ k, s, n, hash }: Row): Row {
  const stored = typeof k === 'bigint' ? BigInt.asIntN(64, k) : k;
  return { k: stored === 0 ? 0 : stored, s, n: n === 0 ? 0 : n, hash };
}
const layouts = fc.record({
  groupRows: fc.constantFrom(100, 7, 3),
  pageBytes: fc.constantFrom(1000, 40, 16, 1),
  inDictionary: fc.subarray(['k', 's', 'n', 'hash']),
});
const engines = fc.record({
  splitBytes: fc.option(fc.integer({ min: 100, max: 900 }), { freq: 3 }),
  memoryBytes: fc.constantFrom(100_000, 3000, 1500, 1),
  parallelism: fc.integer({ min: 1, max: 3 }),
  // A table takes about 250 bytes for each row, and may take half of this.
  // A smaller task gets only a filter.
  taskMemoryBytes: fc.constantFrom(1e6, 6000, 4000, 2000, 600),
  isRemote: fc.boolean(),
});
const tables = (Object.keys(VALUES) as (keyof typeof VALUES)[]).map((type) =>
  fc.record({
    type: fc.constant(type),
    inCsv: tableOf(VALUES[type]),
    inJson: tableOf(VALUES[type]),
    inParquet: tableOf(VALUES[type]).map((rows) => rows.map(storable)),
    inProgram: tableOf(
      fc.oneof<fc.Arbitrary<Scalar>[]>(VALUES[type], numeric, ...Object.values(VALUES)),
    ),
  }),
);
/**
 * Only the first steps after a read give tests to its reader, so many programs begin with some that
 * can.
 */
const beginnings = fc.array(
  fc.record({
    operator: fc.constantFrom(
      'where',
      'where',
      'deleteWhere',
      'dropNulls',
      'semiJoin',
      'join',
      'antiJoin',
      'select',
      'lookup',
      'lookupAsOf',
    ),
    from: fc.constant(0),
    other: fc.nat(6),
    variant: fc.nat(99),
    body: fc.constant([]),
  }),
  { maxLength: 2 },
);
/** Most operators need whole rows, so many programs end with some that do not. */
const endings = fc
  .shuffledSubarray(['odd', 'spread', 'narrow', 'byOneColumn', 'byColumns'] as const)
  .map((names) => names.map((operator) => stepOf(operator)));
const cases = fc.record({
  steps: fc.tuple(beginnings, stepsOf(0), endings).map((parts): Step[] => parts.flat()),
  sinks: fc.array(fc.record({ from: latest, isPartitioned: fc.nat(3).map((n) => n === 3) }), {
    minLength: 1,
    maxLength: 3,
  }),
  tables: fc.oneof(...tables),
  layout: layouts,
  /** The format of the table that the first step reads. */
  first: fc.constantFrom('parquet', 'parquet', 'csv'),
  reduces: fc.constantFrom(undefined, 2, 3, 8),
  parts: fc.constantFrom(undefined, undefined, 2),
  fixedTableBytes: fc.constantFrom(1e6, 6000, 3000, 1500),
  engine: engines,
});
type Case = typeof cases extends fc.Arbitrary<infer T> ? T : never;

/** The first line of the input of `tryRead`. */
const INVALID_LINE = '{"k":';

function jsonField(value: Scalar): string {
  if (Object.is(value, -0)) return '-0';
  // Plain digits would spell an integer that the number only approximates.
  if (typeof value === 'number' && Math.abs(value) >= 2 ** 53) return value.toExponential();
  return typeof value === 'bigint' ? String(value) : JSON.stringify(value);
}

function csvField(value: Scalar): string {
  if (typeof value === 'string') return `"${value.replaceAll('"', '""')}"`;
  return jsonField(value);
}

/** The lines of each directory. Only those of a sorted dataset keep their order. */
function linesOf(files: [path: string, text: string][], isSorted: (path: string) => boolean) {
  const lines: Record<string, string[]> = {};
  for (const [path, text] of files.filter(([, each]) => each !== ''))
    (lines[path.replace(/part-\d+$/, '')] ??= []).push(...text.split('\n').slice(0, -1));
  for (const [path, list] of Object.entries(lines)) if (!isSorted(path)) list.sort();
  return lines;
}

function runModel({ steps, sinks, first, tables: { inCsv, inJson, inParquet, inProgram } }: Case) {
  const counters: Record<string, number> = {};
  const context = { counter: (name: string) => void (counters[name] = (counters[name] ?? 0) + 1) };
  const tried = [...inJson, rowFrom(['dirty', 0, INVALID_LINE, 'Invalid JSON'])];
  const last = first === 'csv' ? [inParquet, inCsv] : [inCsv, inParquet];
  const sources = [inProgram, tried, inJson, ...last].map((rows) => new Model(context, () => rows));
  const datasets = apply(steps, sources as never); // a model has the methods of a dataset
  const results = sinks.map(({ from }) => back(datasets, from) as unknown as Model);
  const files = results.flatMap((result, at) =>
    (result.rows() as Row[]).map((row): [string, string] => {
      const { hash, ...rest } = row;
      if (sinks[at]!.isPartitioned) return [`${at}/hash=${hash}/`, `${encode(rest)}\n`];
      return [`${at}/`, `${encode(row)}\n`];
    }),
  );
  const isSorted = (path: string): boolean => results[Number(path[0])]!.isSorted;
  return { lines: linesOf(files, isSorted), isSorted, counters };
}

/** Returns the runs of a case: without the optimizer, with it, and with it on another engine. */
function runsOf({ steps, sinks, first, layout, tables: given, engine, ...sizes }: Case) {
  const schema = { k: `${given.type}?`, s: 'string?', n: 'number?', hash: 'int' } as const;
  const tried = tryRead('dirty', jsonLines({ schema }));
  // A row whose key is null may hold the sum of the others by chance.
  const inCsv = read('csv', csv({ schema, header: true, nulls: ['null'], footerLines: 0 }));
  const inParquet = read('parquet', parquet({ schema }));
  const datasets = apply(steps, [
    fromRows(given.inProgram),
    tried.rows.union(tried.rejected.map((record) => rowFrom(Object.values(record)))),
    read('json', jsonLines({ schema })),
    ...(first === 'csv' ? [inParquet, inCsv] : [inCsv, inParquet]),
  ]);
  const format = {
    openOutput: () => ({ header: '', format: (row: unknown) => `${encode(row)}\n` }),
  };
  const written = sinks.map(({ from, isPartitioned }) =>
    back(datasets, from).write(format, { partitionBy: isPartitioned ? ['hash'] : [] }),
  );
  const program = outputs(Object.fromEntries(written.entries()));
  const records = given.inCsv.map((row) => `${Object.values(row).map(csvField).join()}\n`);
  const objects = given.inJson.map(
    (row) =>
      `{${Object.entries(row)
        .map(([name, value]) => `"${name}":${jsonField(value)}`)
        .join()}}\n`,
  );
  const inputs = {
    dirty: [{ path: 'dirty', bytes: Buffer.from(`${INVALID_LINE}\n${objects.join('')}`) }],
    csv: [`k,s,n,hash\n${records.join('')}`],
    parquet: [
      parquetFile(
        given.inParquet,
        { k: given.type, s: 'string', n: 'number', hash: 'int' },
        layout,
      ),
    ],
    json: [objects.slice(0, 5).join(''), objects.slice(5).join('')],
  };
  // The size of a split is the user's choice, and decides whether a written join needs one more
  // shuffle.
  const onlyPruning = { optimize: true, splitBytes: engine.splitBytes };
  // With 8 reduce tasks, even these few rows then have hot keys.
  const hotKeyMinimums = { inputBytes: 0, rows: 1 };
  return [{}, onlyPruning, { ...engine, optimize: true }].map(
    (each) => () => runInMemory(program, inputs, { ...each, ...sizes, hotKeyMinimums }),
  );
}

/**
 * A random program may produce no rows, sort to no effect, drop rejected rows, or join keys of
 * different types.
 */
const EXPECTED_WARNINGS = new Set([
  'LISPING_W_TIED_CHANGES',
  'LISPING_W_EMPTY_OUTPUT',
  'LISPING_W_SORT_IGNORED',
  'LISPING_W_REJECTED_UNUSED',
  'LISPING_W_ALL_REJECTED',
  'LISPING_W_JOIN_KEY_TYPES',
]);

/** Every strategy counts the same rows, where it knows them. */
function expectSameRows(
  actual: readonly OperatorSummary[],
  exact: readonly OperatorSummary[],
): void {
  const knownIn = (own: readonly OperatorSummary[], other: readonly OperatorSummary[]) =>
    own.map(({ unmatched, ...counts }, at) => {
      if (counts.droppedEarly !== undefined || other[at]?.droppedEarly !== undefined)
        return counts.name;
      const isKnown = (side: number): boolean =>
        unmatched?.[side]?.rows !== null && other[at]?.unmatched?.[side]?.rows !== null;
      return { ...counts, unmatched: unmatched?.filter((_, side) => isKnown(side)) };
    });
  expect(knownIn(actual, exact)).toEqual(knownIn(exact, actual));
}

async function check(given: Case): Promise<void> {
  let expected: ReturnType<typeof runModel>;
  try {
    expected = runModel(given);
  } catch (error) {
    fc.pre(!(error instanceof TooManyRowsError));
    const faults = [NotConvergedError, RoundedSumError, BrokenRuleError];
    if (!faults.some((fault) => error instanceof fault)) throw error;
    // A program may have several faults, and its passes need not run in the model's order.
    const code = expect.toBeOneOf([
      'LISPING_E_ITERATIONS',
      'LISPING_E_SUM',
      'LISPING_E_EXPECTATION',
      'LISPING_E_LOOKUP',
      'LISPING_E_MERGE',
    ]);
    for (const run of runsOf(given)) await expect(run()).rejects.toMatchObject({ code });
    return;
  }
  const runs = [];
  for (const run of runsOf(given)) runs.push(await run());
  const [exact = [], ...others] = runs.map(({ summary }) => summary.operators);
  for (const operators of others) expectSameRows(operators, exact);
  const [exactMapped, ...otherMapped] = runs.map(({ summary }) =>
    (summary.passOperators ?? [])
      .filter(({ name }) => name === 'map' || name === 'flatMap')
      .reduce((sum, { rowsIn, rowsOut }) => sum + (rowsIn ?? 0) + (rowsOut ?? 0), 0),
  );
  for (const mapped of otherMapped) expect(mapped).toBe(exactMapped);
  const [plain, optimized, onOtherEngine] = runs.map((run) => {
    const { parts, mapOnly, joined, summary } = run;
    const files = Object.entries(parts);
    expect(linesOf(files, expected.isSorted)).toEqual(expected.lines);
    const counters = Object.entries(summary.counters).filter(([name]) => name.startsWith('step'));
    expect(Object.fromEntries(counters)).toEqual(expected.counters);
    expect(summary.warnings.filter(({ code }) => !EXPECTED_WARNINGS.has(code))).toEqual([]);
    // The splits divide the output of a pass without a shuffle.
    const isMapOnly = ([path]: [string, string]): boolean => mapOnly.includes(path.charAt(0));
    const bytesOf = (some: typeof files) => [
      some.filter((file) => !isMapOnly(file)),
      linesOf(some.filter(isMapOnly), () => true),
    ];
    const unjoined = files.filter(([path]) => !joined.includes(path.charAt(0)));
    return { all: bytesOf(files), unjoined: bytesOf(unjoined) };
  });
  expect(onOtherEngine?.all).toEqual(optimized?.all);
  // The plain plan may order and divide the rows of a join differently.
  expect(plain?.unjoined).toEqual(optimized?.unjoined);
}

test(
  'a program gives the rows and counters of the model, and the same bytes on any engine',
  () =>
    fc.assert(fc.asyncProperty(fc.noBias(cases), check), {
      numRuns: caseCount(115, { quick: 5, ci: 55 }),
    }),
  0,
);

// The few random programs of a quick run miss most operators, so each operator also runs on fixed
// rows.
test.each(NAMES)('%s agrees with the model after a sort, and with unused columns', async (name) => {
  const rows = [3, 1, 4, 0, 5, 2].map((n) => ({
    k: n,
    s: 'ab'.charAt(n % 3),
    n: n - 2 || null,
    hash: n % 4,
  }));
  const programs: Step['operator'][][] = [
    ['sortBy', name],
    [name, 'narrow'],
    [name, 'byColumns'],
  ];
  for (const operators of programs) {
    await check({
      steps: operators.map((operator) => stepOf(operator)),
      sinks: [{ from: 0, isPartitioned: false }],
      tables: { type: 'number', inCsv: rows, inJson: [], inParquet: [], inProgram: [] },
      layout: { groupRows: 100, pageBytes: 1000, inDictionary: [] },
      first: 'csv',
      reduces: undefined,
      parts: undefined,
      fixedTableBytes: 1e6,
      engine: {
        splitBytes: null,
        memoryBytes: 1500,
        parallelism: 2,
        taskMemoryBytes: 1e6,
        isRemote: false,
      },
    });
  }
});

describe('OPERATORS', () => {
  const source = read('t', jsonLines<Row>()).union(fromRows<Row>([]));
  const groups = source.groupBy('k').sortBy('s');
  const variants = (): Rows[] =>
    NAMES.flatMap((name) =>
      Array.from({ length: 4 }, (_, variant) => apply([stepOf(name, variant)], [source]).at(-1)!),
    );
  const builtNodes = (): Node[] => nodesOf(variants().flatMap(planOf));
  const missing = <T>(all: readonly T[], found: readonly T[]): T[] =>
    all.filter((each) => !found.includes(each));

  /** Returns every value in the arguments of a node, at any depth. */
  function valuesIn(node: Node): unknown[] {
    const skipped: unknown[] = [...parentsOf(node), 'format' in node && node.format];
    const visit = (value: unknown): unknown[] =>
      typeof value === 'object' && value !== null
        ? [value, ...missing(Object.values(value), skipped).flatMap(visit)]
        : [value];
    return visit(node);
  }

  test('calls every method of a dataset and of its groups', () => {
    const unused = [source, groups].flatMap((owner) => {
      const prototype = Object.getPrototypeOf(owner) as Record<string, () => unknown>;
      const names = missing(Object.getOwnPropertyNames(prototype), [
        'constructor',
        'asOutput',
        'write',
      ]);
      const spies = names.map((name) => vi.spyOn(prototype, name));
      variants();
      const uncalled = names.filter((_, at) => spies[at]?.mock.calls.length === 0);
      vi.restoreAllMocks();
      return uncalled;
    });
    expect(unused, 'Add these to OPERATORS, and to the model').toEqual([]);
  });

  test('has every kind of node', () => {
    const nodes = [...builtNodes(), ...nodesOf(variants().flatMap((each) => rewrite(each)))];
    // Only the planner and `--update` create these kinds.
    const later = [
      'search',
      'sample',
      'trial',
      'exactTrial',
      'joinKeys',
      'runtimeFilter',
      'copy',
      'joinSample',
      'byteOrder',
    ];
    expect(missing(Object.keys(PARENT_USES), [...nodes.map(({ kind }) => kind), ...later])).toEqual(
      [],
    );
  });

  test('has every aggregate and window function', () => {
    const nodes = builtNodes();
    const expectAllUsed = (methods: object, columns: Record<string, { kind: string }>[]) => {
      const used = columns.flatMap((each) => Object.values(each).map(({ kind }) => kind));
      expect(
        missing(Object.keys(methods), used),
        'Add these to OPERATORS, and to the model',
      ).toEqual([]);
      return {};
    };
    const aggregates = nodes.flatMap((node) => (node.kind === 'aggregate' ? [node.columns] : []));
    const windows = nodes.flatMap((node) =>
      node.kind === 'flatMapGroups' && node.body.kind === 'window' ? [node.body.columns] : [],
    );
    groups.aggregate((a) => expectAllUsed(a, aggregates));
    // `w.sum` is an aggregate over the rows so far.
    groups.window((w) => expectAllUsed(w, [...windows, { sum: { kind: 'sum' } }]));
    expect.assertions(2);
  });

  test('passes no function that PARENT_USES omits', () => {
    for (const node of builtNodes()) {
      // A fold also holds bound copies of its functions.
      const passed = valuesIn(node).filter(
        (f) => typeof f === 'function' && !f.name.startsWith('bound '),
      );
      const listed = functionsOf(node).map(({ f }) => f);
      expect(missing(passed, listed).map(String), `The entry for ${node.kind}`).toEqual([]);
    }
  });
});
