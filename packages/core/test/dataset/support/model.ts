// A reference implementation of datasets on arrays. It shares no logic with the real one.
import { isDecimal, type Decimal } from '@lisping/core';
import { DELETE } from '../../../src/dataset/index.ts';

type Selector = string | readonly string[] | { descending: string } | ((row: never) => unknown);
type Context = { counter(name: string): void };
type RowFunction<R> = (row: unknown, context: Context) => R;
type Aggregate = (rows: unknown[]) => unknown;
type Aggregates = (a: typeof AGGREGATORS) => Record<string, Aggregate>;

/** Rows of different types have different texts. */
export function encode(row: unknown): string {
  return JSON.stringify(row, function (this: Record<string, unknown>, name) {
    const value = this[name];
    if (value instanceof Date) return `~m${value.getTime()}`;
    if (typeof value === 'bigint') return `~n${value}`;
    if (isDecimal(value)) return `~d${value.toString()}`;
    if (typeof value === 'string' && value.startsWith('~')) return `~${value}`;
    return Object.is(value, -0) ? '~z-0' : value;
  });
}

const isObject = (value: unknown): value is Record<string, unknown> =>
  value?.constructor === Object;

function get(selector: Selector, row: unknown): unknown {
  if (typeof selector === 'function') return selector(row as never);
  if (typeof selector === 'string') return (row as Record<string, unknown>)[selector];
  if ('descending' in selector) return { descending: get(selector.descending, row) };
  return selector.map((name) => get(name, row));
}

const pick = (names: readonly string[], row: unknown): object =>
  Object.fromEntries(names.map((name) => [name, get(name, row)]));

const TYPES = [undefined, Boolean, Number, Date, String, Array, Object] as unknown[];
const rankOf = (value: unknown): number =>
  TYPES.indexOf(typeof value === 'bigint' ? Number : value?.constructor);

function compare(a: unknown, b: unknown): number {
  const types = rankOf(a) - rankOf(b);
  if (types !== 0) return types;
  if (typeof a === 'string') return Buffer.compare(Buffer.from(a), Buffer.from(b as string));
  if (isObject(a)) return compare(get('descending', b), a['descending']);
  if (!Array.isArray(a) || !Array.isArray(b)) return Number(a! > b!) - Number(a! < b!);
  const orders = a.slice(0, b.length).map((item, at) => compare(item, b[at]));
  return orders.find((order) => order !== 0) ?? a.length - b.length;
}

/**
 * Returns a key in the order that the reference describes for ties: by type, and then by content.
 */
function tieBreakerOf(value: unknown): unknown[] {
  if (value === null || typeof value === 'boolean') return [0, value];
  if (typeof value === 'number') {
    const isCount = Number.isInteger(value) && value < 2 ** 42 && 1 / value > 0;
    return isCount ? [1, value] : [2, new BigUint64Array(Float64Array.of(value).buffer)[0]];
  }
  if (typeof value === 'string') return [3, value];
  if (Array.isArray(value)) return [4, value.map(tieBreakerOf)];
  if (isObject(value)) return [5, Object.values(value).map(tieBreakerOf), Object.keys(value)];
  if (value instanceof Date) return [6, tieBreakerOf(value.getTime())];
  if (typeof value === 'bigint') return [8, ofInteger(value)];
  const [whole, fraction = ''] = (value as Decimal).toString().split('.');
  return [7, fraction.length, ofInteger(BigInt(whole + fraction))];
}

function ofInteger(value: bigint): unknown[] {
  if (Number.isSafeInteger(Number(value))) return tieBreakerOf(Number(value));
  return [9, BigInt.asUintN(42, value), ofInteger(value >> 42n)];
}

/**
 * Of equal rows, `distinct` prefers one of plain scalars, and then the one whose names are
 * smallest.
 */
function preferenceOf(row: unknown): unknown[] {
  const isPlain = (value: unknown): boolean =>
    typeof value === 'bigint'
      ? BigInt(Number(value)) !== value
      : !Object.is(value, -0) && !Array.isArray(value) && !isObject(value);
  if (!isObject(row)) return [!isPlain(row)];
  return Object.values(row).every(isPlain) ? [false, Object.keys(row)] : [true];
}

function sorted(rows: unknown[], order: Selector[]): unknown[] {
  const keyed = rows.map((row) => ({
    row,
    key: [...order.map((by) => get(by, row)), tieBreakerOf(row)],
  }));
  return keyed.sort((a, b) => compare(a.key, b.key)).map(({ row }) => row);
}

/**
 * Replaces -0 by 0. With `byValue`, it also sorts the properties, and gives all integers one type.
 */
function normal(value: unknown, byValue = false): unknown {
  if (Array.isArray(value)) return value.map((item) => normal(item, byValue));
  if (byValue && Number.isInteger(value)) return BigInt(value as number);
  // The keys have no other Decimals.
  if (byValue && isDecimal(value)) return BigInt(value.toString());
  if (!isObject(value)) return value === 0 ? 0 : value;
  const names = Object.keys(value).sort((a, b) => (byValue ? compare(a, b) : 0));
  return Object.fromEntries(names.map((name) => [name, normal(value[name], byValue)]));
}

/**
 * Of equal values, returns the one whose names are smallest, and which has numbers before bigints
 * before Decimals.
 */
function preferred(values: unknown[]): unknown {
  const namesOf = (value: unknown): string[] => (isObject(value) ? Object.keys(value) : []);
  const typesOf = (value: unknown): unknown => {
    if (isDecimal(value)) return 2;
    if (typeof value !== 'object' || value === null) return typeof value === 'bigint' ? 1 : 0;
    if (Array.isArray(value)) return value.map(typesOf);
    return namesOf(value)
      .sort(compare)
      .map((name) => typesOf(get(name, value)));
  };
  return sorted(values, [namesOf, typesOf])[0] ?? null;
}

const extreme = (at: 0 | -1) => (values: unknown[]) => {
  const best = values.sort(compare).at(at);
  return preferred(values.filter((value) => compare(value, best) === 0));
};

type AsOf = { at: string; from: string; until?: string };

function validAt(at: unknown, periods: unknown[], { from, until }: AsOf): unknown[] {
  if (at === null) return [];
  const begun = periods.filter(
    (each) => get(from, each) !== null && compare(get(from, each), at) <= 0,
  );
  if (until !== undefined)
    return begun.filter((each) => get(until, each) === null || compare(at, get(until, each)) < 0);
  return begun.filter((each) =>
    begun.every((other) => compare(get(from, other), get(from, each)) <= 0),
  );
}

function grouped(rows: unknown[], keyOf: (row: unknown) => unknown): unknown[][] {
  return [...Map.groupBy(rows, (row) => encode(normal(keyOf(row), true))).values()];
}

/** Every double is a multiple of 2^-1074, and parsing a decimal rounds once. */
function exactSum(values: unknown[]): number {
  const scaled = (value: number, bits: bigint): bigint =>
    Number.isInteger(value) ? BigInt(value) << bits : scaled(value * 2, bits - 1n);
  const total = values.reduce((sum: bigint, value) => sum + scaled(Number(value), 1074n), 0n);
  return Number(`${total * 5n ** 1074n}e-1074`);
}

function checkedSum(values: unknown[]): number {
  const total = exactSum(values);
  if (!values.every(Number.isSafeInteger)) return total;
  const exact = values.reduce((sum: bigint, value) => sum + BigInt(Number(value)), 0n);
  if (exact !== BigInt(total)) throw new RoundedSumError();
  return total;
}

function quantileOf(values: number[], q: number): number | null {
  const position = (values.sort((a, b) => a - b).length - 1) * q;
  const [low, high] = [values[Math.floor(position)], values[Math.ceil(position)]];
  if (low === undefined || high === undefined) return null;
  return low === high ? low : low * (1 - (position % 1)) + high * (position % 1);
}

/** The model is exact only for small integers. */
function deviationOf(values: unknown[]): number | null {
  const { length } = values;
  const squares = (values as number[]).flatMap((a) =>
    (values as number[]).map((b) => (a - b) ** 2),
  );
  return length < 2 ? null : Math.sqrt(exactSum(squares) / (2 * length * (length - 1)));
}

const ofValues =
  (f: Aggregate) =>
  (selector: Selector): Aggregate =>
  (rows) =>
    f(rows.map((row) => normal(get(selector, row))).filter((value) => value !== null));

const extremeBy =
  (orderOf: (by: string) => Selector) => (value: Selector, by: string) => (rows: unknown[]) => {
    const [best] = sorted(
      rows.filter((row) => get(by, row) !== null),
      [orderOf(by)],
    );
    return best === undefined ? null : get(value, best);
  };

function pivot(key: Selector, describe: (a: never) => Aggregate): Aggregate {
  return (rows) => {
    const keyed = rows.filter((row) => get(key, row) !== null);
    const cells = [...Map.groupBy(keyed, (row) => String(get(key, row)))];
    const inner = describe(AGGREGATORS as never);
    return Object.fromEntries(
      cells.sort(([a], [b]) => compare(a, b)).map(([name, own]) => [name, inner(own)]),
    );
  };
}

const AGGREGATORS = {
  minBy: extremeBy((by) => by),
  maxBy: extremeBy((by) => ({ descending: by })),
  pivot,
  count: (where?: (row: unknown) => boolean) => (rows: unknown[]) =>
    rows.filter((row) => where?.(row) ?? true).length,
  sum: ofValues(checkedSum),
  mean: ofValues((values) => (values.length === 0 ? null : exactSum(values) / values.length)),
  stddev: ofValues(deviationOf),
  // The values stay as they are, so -0 is not normalized.
  collect: (selector: Selector) => (rows: unknown[]) => {
    const values = rows.map((row) => get(selector, row)).filter((value) => value !== null);
    return sorted(values, [(value) => value]);
  },
  min: ofValues(extreme(0)),
  max: ofValues(extreme(-1)),
  countDistinct: ofValues((values) => grouped(values, (value) => value).length),
  // A group is too small for the estimate to differ.
  approxCountDistinct: ofValues((values) => grouped(values, (value) => value).length),
  quantile: (selector: Selector, q: number) =>
    ofValues((values) => quantileOf(values as number[], q))(selector),
  // Only the extremes are exact.
  approxQuantile: (selector: Selector, q: 0 | 1) => ofValues(extreme(q === 0 ? 0 : -1))(selector),
  first:
    (n: number, ...order: Selector[]) =>
    (rows: unknown[]) =>
      sorted(rows, order).slice(0, n),
  fold:
    (fold: { start(): unknown; add(sum: unknown, row: unknown): unknown }) => (rows: unknown[]) =>
      rows.reduce((sum, row) => fold.add(sum, row), fold.start()),
};

const resultsOf = (f: Aggregates, rows: unknown[]): object =>
  Object.fromEntries(Object.entries(f(AGGREGATORS)).map(([name, each]) => [name, each(rows)]));

type WindowColumn = (at: number) => unknown;

function windowOf(group: unknown[], order: Selector[]) {
  const keyAt = (at: number): unknown[] => order.map((by) => get(by, group[at]));
  const firstPeer = (at: number): number =>
    group.findIndex((_, other) => compare(keyAt(other), keyAt(at)) === 0);
  const valueAt = (selector: Selector, at: number): unknown =>
    at in group ? get(selector, group[at]) : null;
  return {
    rowNumber: (): WindowColumn => (at) => at + 1,
    rank: (): WindowColumn => (at) => firstPeer(at) + 1,
    denseRank: (): WindowColumn => (at) =>
      new Set(group.slice(0, at + 1).map((_, each) => firstPeer(each))).size,
    percentRank: (): WindowColumn => (at) => (at === 0 ? 0 : firstPeer(at) / (group.length - 1)),
    // Dealing the rows out in turn gives each bucket its size.
    ntile:
      (n: number): WindowColumn =>
      (at) =>
        group.map((_, each) => (each % n) + 1).sort((a, b) => a - b)[at],
    lag:
      (selector: Selector, offset = 1): WindowColumn =>
      (at) =>
        valueAt(selector, at - offset),
    lead:
      (selector: Selector, offset = 1): WindowColumn =>
      (at) =>
        valueAt(selector, at + offset),
    sum:
      (selector: Selector): WindowColumn =>
      (at) =>
        AGGREGATORS.sum(selector)(group.slice(0, at + 1)),
    fill:
      (selector: Selector): WindowColumn =>
      (at) =>
        group
          .slice(0, at + 1)
          .map((row) => get(selector, row))
          .findLast((value) => value !== null) ?? null,
    aggregate:
      (
        f: (a: typeof AGGREGATORS) => Aggregate,
        frame: 'all' | { rows: number | number[] },
      ): WindowColumn =>
      (at) => {
        const [before = 0, after = 0] =
          frame === 'all' ? [Infinity, Infinity] : [frame.rows].flat();
        return f(AGGREGATORS)(group.slice(Math.max(0, at - before), at + after + 1));
      },
  };
}

function matches(row: unknown, others: unknown[], key: Selector, otherKey: Selector): unknown[] {
  const value = get(key, row);
  if ([value].flat(9).includes(null)) return [];
  return others.filter((other) => compare(value, get(otherKey, other)) === 0);
}

export class TooManyRowsError extends Error {}
export class NotConvergedError extends Error {}
export class RoundedSumError extends Error {}
export class BrokenRuleError extends Error {}

/**
 * A dataset. It computes its rows when they are needed, and again only if a loop has changed them.
 */
export class Model {
  /** Whether the order of the rows must reach the output. */
  isSorted = false;
  readonly #context: Context;
  readonly #compute: () => unknown[];
  readonly #dependents: Model[] = [];
  #rows: unknown[] | undefined;

  constructor(context: Context, compute: () => unknown[]) {
    [this.#context, this.#compute] = [context, compute];
  }

  rows(): unknown[] {
    if ((this.#rows ??= this.#compute()).length > 300) throw new TooManyRowsError();
    return this.#rows;
  }

  map = (f: RowFunction<unknown>) => this.flatMap((row, context) => [f(row, context)]);
  filter = (f: RowFunction<boolean>) => this.flatMap((row, c) => (f(row, c) ? [row] : []));
  dropNulls = (...names: string[]) =>
    this.filter((row) => names.every((name) => get(name, row) !== null));
  deleteWhere = (f: RowFunction<boolean>) => this.filter((row, c) => !f(row, c));
  updateWhere = (test: RowFunction<boolean>, change: RowFunction<unknown>) =>
    this.map((row, c) => (test(row, c) ? change(row, c) : row));
  select = (...names: string[]) => this.map((row) => pick(names, row));
  drop = (...names: string[]) =>
    this.map((row) =>
      pick(
        Object.keys(row as object).filter((name) => !names.includes(name)),
        row,
      ),
    );
  expect = (_name: string, test: RowFunction<boolean>, { maxFailed = 0 } = {}) =>
    this.#ordered(this.isSorted, (rows) => {
      if (rows.filter((row) => !test(row, this.#context)).length > maxFailed * rows.length)
        throw new BrokenRuleError();
      return rows;
    });
  expectCount = ({ min = 0, max = Infinity }) =>
    this.#ordered(this.isSorted, (rows) => {
      if (rows.length < min || rows.length > max) throw new BrokenRuleError();
      return rows;
    });
  expectUnique = (key: Selector) =>
    this.#ordered(this.isSorted, (rows) => {
      if (rows.some((row) => matches(row, rows, key, key).length > 1)) throw new BrokenRuleError();
      return rows;
    });
  flatMap = (f: RowFunction<Iterable<unknown>>) =>
    this.#ordered(this.isSorted, (rows) => rows.flatMap((row) => [...f(row, this.#context)]));
  sortBy = (...order: Selector[]) => this.#ordered(true, (rows) => sorted(rows, order));
  limit = (n: number) => this.#ordered(true, (rows) => rows.slice(0, n));
  cache = () => this.#derive([], (rows) => rows);
  /** The place of a rejected row is not modeled. */
  tryMap = (f: RowFunction<unknown>) => {
    const outcomes = this.cache().map((row, context) => {
      try {
        return { results: [f(row, context)], rejected: [] };
      } catch (error) {
        return { results: [], rejected: [{ row, reason: (error as Error).message }] };
      }
    });
    const all = (name: string): Model => outcomes.flatMap((each) => get(name, each) as unknown[]);
    return { rows: all('results'), rejected: all('rejected') };
  };
  /** The hash is not modeled, so only all or none of the rows can be chosen. */
  sample = (fraction: 0 | 1) => this.filter(() => fraction === 1);
  union = (other: Model) => this.#derive([other], (rows) => [...rows, ...other.rows()]);
  aggregate = (f: Aggregates) => this.#derive([], (rows) => [resultsOf(f, rows)]);
  distinct = () =>
    this.#derive([], (rows) =>
      grouped(sorted(rows, [preferenceOf]), (row) => row).map(([row]) => row),
    );
  intersect = (other: Model) => this.#comparedWith(other, true);
  except = (other: Model) => this.#comparedWith(other, false);

  join = this.#joining((row, found) => found.map((other) => [row, other]));
  leftJoin = this.#joining((row, found) => (found[0] ? found : [null]).map((each) => [row, each]));
  semiJoin = this.#joining((row, found) => (found[0] ? [row] : []));
  antiJoin = this.#joining((row, found) => (found[0] ? [] : [row]));
  deleteMatching = this.antiJoin;
  lookup = (
    other: Model,
    key: Selector,
    otherKey: Selector,
    columns: Record<string, string>,
    { required = false, asOf }: { required?: boolean; asOf?: AsOf },
  ) =>
    this.#joining((row, ofKey) => {
      const found = asOf ? validAt(get(asOf.at, row), ofKey, asOf) : ofKey;
      if (found.length > 1 || (required && found.length === 0)) throw new BrokenRuleError();
      const added = Object.entries(columns).map(([name, source]) => [
        name,
        found[0] ? get(source, found[0]) : null,
      ]);
      return [{ ...(row as object), ...Object.fromEntries(added) }];
    })(other, key, otherKey);
  merge = (
    other: Model,
    key: Selector,
    otherKey: Selector,
    resolve = (_: unknown, change: unknown) => change,
  ) =>
    this.#derive([other], (rows) => {
      const changes = other.rows();
      // A change with a null in its key does not even match itself.
      if (changes.some((change) => matches(change, changes, otherKey, otherKey).length !== 1))
        throw new BrokenRuleError();
      const resolved = changes.flatMap((change) => {
        const found = matches(change, rows, otherKey, key);
        const updated = found.map((row) => resolve(row, change));
        if (updated.includes(null)) throw new BrokenRuleError();
        if (found.length > 0) return updated;
        const inserted = resolve(null, change) ?? DELETE;
        if (inserted !== DELETE && matches(change, [inserted], otherKey, key).length === 0)
          throw new BrokenRuleError();
        return [inserted];
      });
      const untouched = rows.filter((row) => matches(row, changes, key, otherKey).length === 0);
      return [...untouched, ...resolved.filter((row) => row !== DELETE)];
    });
  crossJoin = (other: Model) => this.join(other, [], []);
  fullJoin = (other: Model, key: Selector, otherKey: Selector): Model =>
    this.leftJoin(other, key, otherKey).union(
      other.antiJoin(this, otherKey, key).map((row) => [null, row]),
    );

  groupBy(...by: Selector[]) {
    const keyOf = (row: unknown): unknown =>
      normal(typeof by[0] === 'function' ? get(by[0], row) : pick(by as string[], row));
    const groups = (order: Selector[]) => ({
      sortBy: (...within: Selector[]) => groups(within),
      aggregate: (f: Aggregates) =>
        by.length === 0
          ? this.aggregate(f)
          : this.#derive([], (rows) =>
              grouped(rows, keyOf).map((group) => {
                const key = preferred(group.map(keyOf));
                return { ...(isObject(key) ? key : { key }), ...resultsOf(f, group) };
              }),
            ),
      limit: (n: number) =>
        this.#derive([], (rows) =>
          grouped(sorted(rows, order), keyOf).flatMap((group) => group.slice(0, n)),
        ),
      window: (f: (w: ReturnType<typeof windowOf>) => Record<string, WindowColumn>) =>
        this.#derive([], (rows) =>
          grouped(sorted(rows, order), keyOf).flatMap((group) => {
            const columns = Object.entries(f(windowOf(group, order)));
            return group.map((row, at) => ({
              ...(row as object),
              ...Object.fromEntries(columns.map(([name, valueAt]) => [name, valueAt(at)])),
            }));
          }),
        ),
      flatMapGroups: (f: (key: unknown, rows: unknown[], context: Context) => unknown[]) =>
        this.#derive([], (rows) =>
          grouped(sorted(rows, order), keyOf).flatMap((group) => [
            ...f(keyOf(group[0]), group, this.#context),
          ]),
        ),
    });
    return groups([]);
  }

  iterate(
    step: (current: Model) => Model,
    stop: { times?: number; maxIterations?: number; changes?: (a: Model, b: Model) => Model },
  ): Model {
    let carried: unknown[] = [];
    const current = new Model(this.#context, () => carried);
    const next = step(current);
    const changes = stop.changes?.(current, next);
    return this.#derive(changes ? [next, changes] : [next], (rows) => {
      for (let round = 0; round < (stop.times ?? stop.maxIterations!); round++) {
        carried = rows;
        current.#invalidate();
        rows = next.rows();
        if (changes?.rows().length === 0) return rows;
      }
      if (changes) throw new NotConvergedError();
      return rows;
    });
  }

  #invalidate(): void {
    if (this.#rows === undefined) return;
    this.#rows = undefined;
    for (const dependent of this.#dependents) dependent.#invalidate();
  }

  #derive(others: Model[], f: (rows: unknown[]) => unknown[]): Model {
    const derived = new Model(this.#context, () => f(this.rows()));
    for (const parent of [this, ...others]) parent.#dependents.push(derived);
    return derived;
  }

  #ordered(isSorted: boolean, f: (rows: unknown[]) => unknown[]): Model {
    return Object.assign(this.#derive([], f), { isSorted });
  }

  #joining(f: (row: unknown, found: unknown[]) => unknown[]) {
    type Options = { where?: (row: unknown, other: unknown) => boolean };
    return (other: Model, key: Selector, otherKey: Selector, { where }: Options = {}): Model =>
      this.#derive([other], (rows) => {
        const others = other.rows();
        return rows.flatMap((row) => {
          const ofKey = matches(row, others, key, otherKey);
          return f(
            row,
            ofKey.filter((each) => where?.(row, each) ?? true),
          );
        });
      });
  }

  #comparedWith(other: Model, keepsShared: boolean): Model {
    return this.distinct().#derive([other], (rows) => {
      const others = new Set(other.rows().map((row) => encode(normal(row, true))));
      return rows.filter((row) => others.has(encode(normal(row, true))) === keepsShared);
    });
  }
}
