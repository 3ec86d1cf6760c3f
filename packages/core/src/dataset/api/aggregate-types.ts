// The types of aggregates.
import type { Decimal } from '@lisping/core';
import type {
  Column,
  Condition,
  Key,
  Listed,
  Numeric,
  Order,
  OrderedKey,
  Scalar,
  TypeOf,
  Value,
} from './key-types.ts';
import type { ValidRow } from './row-types.ts';

/** One column of the result of `aggregate()`. */
export interface Aggregator<R> {
  /** Carries the type of the column. It does not exist at run time. */
  readonly result?: R;
}

export type Aggregates = Record<string, Aggregator<unknown>>;
/**
 * The columns that a group's key gives to its row. A key of the type `Key` may be an object, and
 * then gives no `key`.
 */
export type KeyColumns<K> = [K] extends [Scalar | readonly Key[]]
  ? { key: K }
  : [Key] extends [K]
    ? { key: Scalar | readonly Key[] | undefined }
    : K;
/**
 * Rejects an aggregate that has the name of a key column. The string appears in the compiler's
 * error. If the compiler does not know the names of the key, only the run checks them.
 */
export type Unused<K> = {
  [N in keyof K]?: string extends N ? unknown : 'This name is already a column of the key';
};
/**
 * A row of the result of `aggregate()`: the key columns `K`, and the value of each aggregate in
 * `A`.
 */
export type Results<K, A> = {
  [N in keyof K | keyof A]: N extends keyof K
    ? K[N]
    : A[N & keyof A] extends Aggregator<infer R>
      ? R
      : never;
} & {};

/**
 * The type of a sum of `V`. Null becomes 0, the sum of no values. If `decimal(0)` is passed as
 * `Zero`, it is Decimal.
 */
export type SumOf<V, Zero> = [Zero] extends [never] ? Total<V> : Decimal;
type Total<V> = V extends null | 0 ? 0 : V extends number ? number : V extends bigint ? bigint : V;

/**
 * A number or null. The name of a column of Decimals or bigints is listed in the error, followed by
 * the `Remedy`.
 */
type NumberValue<T, Remedy extends string> = Listed<
  Value<T, number | null> | `${Column<T, bigint | Decimal | null>} ${Remedy}`
>;
type QuantileRemedy =
  'holds Decimals or bigints: convert them, as in (row) => row.price.toNumber()';

/** What `V` returns, if it is a function and not the name of a column. */
type Returned<V> = V extends (row: never) => infer R ? R : never;

// The next two types refuse an argument by intersecting it with a sentence, which appears in the
// compiler's error. They are indexed by `verdict`, so that a generic function can use them.

/**
 * Refuses a function whose results `R` are numbers or strings. SQL counts 0 and '', whereas a test
 * fails for them. The literals that `row.price && row.paid` and `row.paid ? 1 : null` give are
 * allowed.
 */
type OnlyTest<R> = NoInfer<
  ([R] extends [Exclude<Condition, string | number | bigint> | 0 | 1 | 0n | '']
    ? { verdict: unknown }
    : {
        verdict: 'count() takes a test: write (row) => row.paid && row.points !== null';
      })['verdict']
>;

/** Refuses a function that gives `false` but never `true`, as `row.paid && row.user` does. */
type WithoutFalse<V> = NoInfer<
  (true extends Returned<V>
    ? { verdict: unknown }
    : false extends Returned<V>
      ? { verdict: 'false would count as a value: write (row) => (row.paid ? row.user : null)' }
      : { verdict: unknown })['verdict']
>;

/** The result of a pivot with the keys `K`. If their type lists them, each may be absent. */
type Pivoted<K, R> = [K] extends [string | boolean]
  ? string extends K
    ? Record<string, R>
    : { [Name in `${K}`]?: R }
  : Record<string, R>;

/**
 * What `aggregate()` can compute. A `value` is the name of a column or a function of the row. As in
 * SQL, nulls are ignored. No result depends on the order in which the rows arrive.
 *
 * @typeParam Empty - `null` if there may be no rows.
 * @typeParam Collected - What `collect` takes. If the rows have an order, it is any value.
 * @example
 * sales.groupBy('shop').aggregate((a) => ({
 *   total: a.sum('amount'),
 *   best: a.first(3, desc('amount')),
 * }));
 */
export interface Aggregators<T, Empty, Collected = OrderedKey> {
  /**
   * The number of rows. With the name of a column, it counts the values that are not null. With a
   * function, it counts the rows for which that is true. To count the values of some rows, write
   * the test `row.paid && row.points !== null`. A function that gives the values is a type error.
   *
   * @example
   * fromRows([5, 8, 15]).aggregate((a) => ({
   *   all: a.count(),
   *   large: a.count((amount) => amount > 10),
   * }));
   * // => { all: 3, large: 1 }
   */
  count<R extends Condition = boolean>(
    where?: Column<T, unknown> | (((row: T) => R) & OnlyTest<R>),
  ): Aggregator<number>;
  /**
   * The exact sum, in the type of the values, or the number 0 if there are none. A sum of
   * fractional numbers is rounded once. A sum of safe integers that would be rounded fails the run
   * with `LISPING_E_SUM`. NaN and infinities fail it with `LISPING_E_VALUE`. Safe integers may be
   * mixed with bigints and Decimals.
   *
   * For Decimals, pass `decimal(0)` as `zero`. The sum is then always a Decimal, also if there are
   * no values.
   *
   * @example
   * fromRows([{ x: decimal('0.1') }, { x: decimal('0.2') }]).aggregate((a) => ({
   *   total: a.sum('x', decimal(0)),
   * }));
   * // => { total: decimal('0.3') }
   */
  sum<V extends Value<T, Numeric | null>, Zero extends Decimal & TypeOf<T, V> = never>(
    value: V,
    zero?: Zero,
  ): Aggregator<SumOf<TypeOf<T, V> | Empty, Zero>>;
  /**
   * The mean of Decimals, bigints or safe integers: their exact sum, divided by their count and
   * rounded to `places` digits as by `dividedBy`. It is null if there are no values.
   *
   * @example
   * fromRows([{ x: 1 }, { x: 2 }, { x: 2 }]).aggregate((a) => ({
   *   mean: a.mean('x', 2),
   * }));
   * // => { mean: decimal('1.67') }
   */
  mean<V extends Value<T, Numeric | null>>(
    value: V,
    places: number,
  ): Aggregator<Decimal | (TypeOf<T, V> & null) | Empty>;
  /**
   * The sum of numbers divided by their count, or null if there are none.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 8 }, { x: null }]).aggregate((a) => ({
   *   mean: a.mean('x'),
   * }));
   * // => { mean: 6.5 }
   */
  mean<
    V extends NumberValue<
      T,
      `holds Decimals or bigints: pass the places, as in a.mean('price', 2)`
    >,
  >(
    value: V,
  ): Aggregator<number | (TypeOf<T, V> & null) | Empty>;
  /**
   * The standard deviation of a sample, or null for fewer than two values. It is computed exactly
   * and then rounded, so it stays accurate for large values that differ little.
   *
   * @example
   * fromRows([{ x: 2 }, { x: 5 }, { x: 8 }]).aggregate((a) => ({
   *   spread: a.stddev('x'),
   * }));
   * // => { spread: 3 }
   */
  stddev<V extends Value<T, Numeric | null>>(value: V): Aggregator<number | null>;
  /**
   * The values as an array, with duplicates. After `groupBy().sortBy()`, they are in the order of
   * their rows. Otherwise they are sorted as keys are, and so cannot be objects. Those of one group
   * must fit in memory, or the run fails with `LISPING_E_GROUP_MEMORY`.
   *
   * @example
   * fromRows([{ x: 8 }, { x: 5 }, { x: null }, { x: 5 }]).aggregate((a) => ({
   *   all: a.collect('x'),
   * }));
   * // => { all: [5, 5, 8] }
   */
  collect<V extends Value<T, Collected>>(value: V): Aggregator<NonNullable<TypeOf<T, V>>[]>;
  /**
   * The smallest value in the order of keys, or null if there are none. If a number and a bigint
   * tie, as 1 and 1n do, the result is the number.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 8 }, { x: null }]).aggregate((a) => ({
   *   smallest: a.min('x'),
   * }));
   * // => { smallest: 5 }
   */
  min<V extends Value<T, Scalar>>(value: V): Aggregator<TypeOf<T, V> | Empty>;
  /**
   * The largest value in the order of keys, or null if there are none. If a number and a bigint
   * tie, as 1 and 1n do, the result is the number.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 8 }, { x: null }]).aggregate((a) => ({
   *   largest: a.max('x'),
   * }));
   * // => { largest: 8 }
   */
  max<V extends Value<T, Scalar>>(value: V): Aggregator<TypeOf<T, V> | Empty>;
  /**
   * The `value` of the row with the smallest `by`, which may be a null value. Rows whose `by` is
   * null are ignored, and the result is null if no row remains. Ties are broken as in
   * `first(1, by)`, and not by the order of the group. So several calls with the same `by` choose
   * the same row.
   *
   * @example
   * fromRows([{ id: 1, x: 8 }, { id: 2, x: 5 }, { id: 3, x: null }]).aggregate((a) => ({
   *   cheapest: a.minBy('id', 'x'),
   * }));
   * // => { cheapest: 2 }
   */
  minBy<V extends Value<T, unknown>, By extends Value<T, OrderedKey>>(
    value: V & ValidRow<Returned<V>, T>,
    by: By,
  ): Aggregator<TypeOf<T, V> | (TypeOf<T, By> & null) | Empty>;
  /**
   * The `value` of the row with the largest `by`. Nulls and ties are treated as in `minBy`. To
   * decide the ties yourself, return an array from `by`, as in `(row) => [row.x, row.id]`. An
   * array is never null, so return null yourself for a row that must be ignored.
   *
   * @example
   * fromRows([{ id: 1, x: 8 }, { id: 2, x: 5 }, { id: 3, x: null }]).aggregate((a) => ({
   *   dearest: a.maxBy('id', 'x'),
   * }));
   * // => { dearest: 1 }
   */
  maxBy<V extends Value<T, unknown>, By extends Value<T, OrderedKey>>(
    value: V & ValidRow<Returned<V>, T>,
    by: By,
  ): Aggregator<TypeOf<T, V> | (TypeOf<T, By> & null) | Empty>;
  /**
   * The number of distinct values, which are equal as keys are. Those of one group must fit in
   * memory, or the run fails with `LISPING_E_GROUP_MEMORY`. To leave a row out, return null, as in
   * `row.paid ? row.user : null`. `row.paid && row.user` is a type error, since `false` is a value.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 5 }, { x: 8 }, { x: null }]).aggregate((a) => ({
   *   n: a.countDistinct('x'),
   * }));
   * // => { n: 2 }
   */
  countDistinct<V extends Value<T, Key>>(value: V & WithoutFalse<V>): Aggregator<number>;
  /**
   * An estimate of `countDistinct` from a HyperLogLog sketch of at most 16 KiB. The standard error
   * is 0.8%, so 99 of 100 results are within 2.1%. Up to 1,024 distinct values are counted exactly.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 5 }, { x: 8 }]).aggregate((a) => ({
   *   n: a.approxCountDistinct('x'),
   * }));
   * // => { n: 2 }
   */
  approxCountDistinct<V extends Value<T, Key>>(value: V & WithoutFalse<V>): Aggregator<number>;
  /**
   * The value below which the share `q` of the numbers lie, or null if there are none. 0.5 gives
   * the median. Between two values it interpolates, as `quantile_cont` does in DuckDB. The numbers
   * of one group must fit in memory, or the run fails with `LISPING_E_GROUP_MEMORY`.
   *
   * @example
   * fromRows([{ x: 1 }, { x: 2 }, { x: 3 }, { x: 90 }]).aggregate((a) => ({
   *   median: a.quantile('x', 0.5),
   * }));
   * // => { median: 2.5 }
   */
  quantile<V extends NumberValue<T, QuantileRemedy>>(
    value: V,
    q: number,
  ): Aggregator<number | (TypeOf<T, V> & null) | Empty>;
  /**
   * An estimate of `quantile` from a DDSketch. Each of the two values between which it interpolates
   * is within 0.8% of the true one. The smallest and the largest value are exact.
   *
   * @example
   * fromRows([{ x: 1 }, { x: 50 }, { x: 90 }]).aggregate((a) => ({
   *   median: a.approxQuantile('x', 0.5),
   * }));
   * // => { median: 50.25 }
   */
  approxQuantile<V extends NumberValue<T, QuantileRemedy>>(
    value: V,
    q: number,
  ): Aggregator<number | (TypeOf<T, V> & null) | Empty>;
  /**
   * An array of the first `n` rows in this order, with ties as in `sortBy`. The default is the
   * order of `groupBy().sortBy()`. For one value, as SQL's `FIRST` gives, use `minBy`.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 15 }, { x: 8 }]).aggregate((a) => ({
   *   top: a.first(2, desc('x')),
   * }));
   * // => { top: [{ x: 15 }, { x: 8 }] }
   */
  first<O extends Order<T>>(n: number, ...order: O): Aggregator<T[]>;
  /**
   * An object with one property for each `key` that the group has. Its value is the aggregate that
   * `f` describes, over the rows with that key. Rows whose key is null are ignored.
   *
   * A property's name is the text of its key, so 1 and '1' share a property. The names are sorted
   * as strings, except that JavaScript puts names such as '9' and '10' first, in numeric order. The
   * keys of one group must fit in memory, or the run fails with `LISPING_E_GROUP_MEMORY`.
   *
   * @example
   * fromRows([
   *   { item: 'rope', x: 5 },
   *   { item: 'lamp', x: 8 },
   *   { item: 'rope', x: 2 },
   * ]).aggregate((a) => ({
   *   sold: a.pivot('item', (a) => a.sum('x')),
   * }));
   * // => { sold: { lamp: 8, rope: 7 } }
   */
  pivot<K extends Value<T, Exclude<Scalar, Date>>, R>(
    key: K & WithoutFalse<K>,
    f: (a: Aggregators<T, never, Collected>) => Aggregator<R>,
  ): Aggregator<Pivoted<NonNullable<TypeOf<T, K>>, R>>;
  /**
   * A fold of your own, such as a sketch. Its accumulator must be a valid row. `add` and `merge`
   * may modify their first argument. The order and grouping of rows must not matter, which
   * `lisping check` tests. In a window, the rows come in their order, only a frame of `rows` or a
   * `range` calls `merge`, and `lisping check` does not test it.
   *
   * @example
   * fromRows(['to', 'question']).aggregate((a) => ({
   *   longest: a.fold({
   *     start: () => 0,
   *     add: (most, word) => Math.max(most, word.length),
   *     merge: Math.max,
   *   }),
   * }));
   * // => { longest: 8 }
   */
  fold<A>(fold: {
    start(): A & ValidRow<A, T | T[]>;
    add(sum: A, row: T): A;
    merge(a: A, b: A): A;
  }): Aggregator<A>;
}
