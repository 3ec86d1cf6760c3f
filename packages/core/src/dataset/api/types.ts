// The interface of datasets, after FlumeJava (Chambers et al., PLDI 2010) and Spark.
import type { ColumnsOfSchema, OutputFormat, Untyped } from '@lisping/core';
import type { Aggregates, Aggregators, KeyColumns, Results, Unused } from './aggregate-types.ts';
import type { RejectedRow } from '../logical/rejected.ts';
import type { RowContext } from './context-types.ts';
import type {
  AnyIfUntyped,
  Column,
  Condition,
  Key,
  Listed,
  Order,
  OrderedKey,
  OtherKey,
} from './key-types.ts';
import type {
  AsOfColumns,
  FreeNames,
  LookupColumns,
  TimeColumn,
  WithLookup,
} from './lookup-types.ts';
import type { ValidIntermediateRow, ValidRow } from './row-types.ts';
import type {
  NewNames,
  UnsortedWindowFunctions,
  WindowColumns,
  WindowFunctions,
  WindowResults,
} from './window-types.ts';

declare const RESULTS: unique symbol;

/**
 * The result of `write()` or `outputs()`, which a job file can export. `R` is its rows, or its
 * members by name.
 */
export interface Output<out R = unknown> {
  /** Tells it from a dataset. */
  readonly kind: 'output';
  /** Only the type checker knows this property. */
  readonly [RESULTS]?: R;
}

/** The rows of each member of `outputs()`. */
export type RowsByName<M> = {
  -readonly [N in keyof M]: M[N] extends Output<infer R>
    ? R
    : M[N] extends Dataset<infer T>
      ? T[]
      : never;
} & {}; // `& {}` makes errors show the plain object

/** The options of a join. */
export interface JoinOptions {
  /**
   * With `true`, every task holds `other` in memory, and the join needs no shuffle. With `false`,
   * both datasets are shuffled. [default: a dataset is broadcast if it turns out to fit in memory]
   */
  broadcast?: boolean;
}

/** The options of `join`, `leftJoin`, `semiJoin` and `antiJoin`. */
export interface JoinCondition<T, U> extends JoinOptions {
  /**
   * Two rows with equal keys match only if they pass this test, as with SQL's `ON`. It runs for
   * each such pair.
   */
  where?: (row: T, other: U) => Condition;
}

/** The last argument of `tryRead()` and `tryMap()`. */
export interface RejectionOptions {
  /**
   * The largest fraction of the rows, from 0 to 1, that may be rejected. With more, the run fails
   * with `LISPING_E_EXPECTATION`. Each line of a rejected CSV record counts as a row.
   * [default: no limit]
   */
  maxRejected?: number;
}

/** The result of `tryRead()` and `tryMap()`. Each input row is in exactly one of the two. */
// An interface would not fit the index signature in `outputs(rows.tryMap(f))`.
export type Separated<T, R> = {
  readonly rows: Dataset<T>;
  /**
   * The run counts them in `lisping.rejected_records`. It stops at the first one if no output uses
   * them, unless there is a `maxRejected`.
   */
  readonly rejected: Dataset<R>;
};

/**
 * The name of a column of `T` that holds a `V`. It wraps `Column`, so that errors list the names
 * and not the alias.
 */
type Name<T, V = Key> = Listed<Column<T, V> & string>;
/**
 * The key of a join. If it were exported from key-types.ts, errors would show its name and not its
 * members.
 */
type JoinKey<T> = Listed<Name<T> | ((row: T) => Key) | readonly Name<T>[] | PairHint<T>>;
/**
 * The only name that the pairs of a join have. It exists to appear in the error about any other.
 */
type PairHint<T> = T extends readonly [unknown, unknown]
  ? 'The rows are pairs, which have no columns: use lookup(), which gives flat rows, or map() them first'
  : never;
/** Rows that have the columns of `T`, with any types, since 1 equals 1n. */
type Columns<T> = { [C in keyof T]: unknown } | null;
/** The columns of a row, or none if the row may have any. */
type KnownColumns<R> = string extends keyof R ? never : keyof R;

/** When `iterate()` ends. */
type Stop<R> =
  | { times: number }
  | {
      maxIterations: number;
      changes: (previous: Dataset<R>, next: Dataset<R>) => Dataset<unknown>;
    };

/**
 * A lazy, unordered collection of rows. A job file that exports one writes it as JSON Lines.
 *
 * A row is a string, number, bigint, Decimal, boolean, Date, Uint8Array or null, or an array or
 * plain object of these. A function may run more than once for a row, so it must be pure and must
 * not modify the row. The output then does not depend on the engine, the workers, the memory or the
 * splits.
 *
 * A function that throws fails the run with `LISPING_E_JOB_THREW`. An invalid row or key fails it
 * with `LISPING_E_ROW` or `LISPING_E_KEY`. The compiler rejects a result that has `undefined`, a
 * promise, a Set or methods.
 *
 * @example
 * export default read('log', lines())
 *   .flatMap((line) => line.split(' '))
 *   .groupBy((word) => word)
 *   .aggregate((a) => ({ n: a.count() }))
 *   .sortBy(desc('n'))
 *   .limit(10);
 */
export interface Dataset<out T> {
  /**
   * Replaces each row.
   *
   * @example
   * fromRows([{ price: 5, units: 3 }]).map((sale) => ({
   *   ...sale,
   *   amount: sale.price * sale.units,
   * }));
   * // => { price: 5, units: 3, amount: 15 }
   */
  map<U>(f: (row: T, context: RowContext) => U & ValidIntermediateRow<U, T>): Dataset<U>;
  /**
   * Replaces each row that passes `test` by the result of `change`, and keeps the others, as SQL's
   * `UPDATE … WHERE` does. With `--update`, Delta Lake and Iceberg keep the files in which no row
   * passes.
   *
   * The run fails with `LISPING_E_JOB_SHAPE` if `test` returns a truthy value other than `true`.
   *
   * @example
   * fromRows([{ amount: 5 }, { amount: -2 }]).updateWhere(
   *   (sale) => sale.amount < 0,
   *   (sale) => ({ ...sale, amount: 0 }),
   * );
   * // => { amount: 5 }
   * // => { amount: 0 }
   */
  updateWhere(
    test: (row: T, context: RowContext) => boolean | null | undefined,
    change: (row: T, context: RowContext) => T,
  ): Dataset<T>;
  /**
   * Removes the rows that pass `test`, as SQL's `DELETE … WHERE` does. It is `filter` with the
   * opposite test. `--update` accepts it, and Delta Lake and Iceberg keep the files in which no row
   * passes.
   *
   * The run fails with `LISPING_E_JOB_SHAPE` if `test` returns a truthy value other than `true`.
   *
   * @example
   * const sales = fromRows([{ shop: 1, amount: 5 }, { shop: 2, amount: 15 }]);
   * sales.deleteWhere((sale) => sale.shop === 2);
   * // => { shop: 1, amount: 5 }
   */
  deleteWhere(test: (row: T, context: RowContext) => boolean | null | undefined): Dataset<T>;
  /**
   * Removes the rows that have a match in `other`, as SQL's `DELETE … WHERE key IN (…)` does. It
   * gives the rows of `antiJoin`, so a row with a null in its key stays. `--update` accepts it, and
   * Delta Lake and Iceberg keep the files without a match.
   *
   * @example
   * const sales = fromRows([
   *   { shop: 1, amount: 5 },
   *   { shop: 2, amount: 15 },
   *   { shop: null, amount: 9 },
   * ]);
   * const closed = fromRows([{ id: 2 }, { id: null }]);
   * sales.deleteMatching(closed, 'shop', 'id');
   * // => { shop: 1, amount: 5 }
   * // => { shop: null, amount: 9 }
   */
  deleteMatching<U, const K extends JoinKey<T>>(
    other: Dataset<U>,
    key: K,
    otherKey: OtherKey<U, T, K> | JoinOptions,
    options?: JoinOptions,
  ): Dataset<T>;
  /** @remarks For a key that both datasets have. */
  deleteMatching<U, const K extends JoinKey<T | U>>(other: Dataset<U>, key: K): Dataset<T>;
  /**
   * Replaces each row by any number of rows. `f` returns an array, or is a generator.
   *
   * @example
   * fromRows(['to be']).flatMap((line) => line.split(' '));
   * // => 'to'
   * // => 'be'
   */
  flatMap<U = Untyped>(
    f: (row: T, context: RowContext) => Iterable<U & ValidIntermediateRow<U, T>> & object,
  ): Dataset<U>;
  /**
   * Like `map`, but a row for which `f` throws goes to `rejected`. As with `cache`, the results are
   * stored, so `f` runs once per row. An error that is not about the row, such as a missing
   * parameter, still fails the run.
   *
   * @example
   * const { rows, rejected } = fromRows(['https://example.com/a', 'oops']).tryMap(
   *   (page) => new URL(page).host,
   * );
   * rows.union(rejected.select('row'));
   * // => 'example.com'
   * // => { row: 'oops' }
   */
  tryMap<U>(
    f: (row: T, context: RowContext) => U & ValidRow<U, T>,
    options?: RejectionOptions,
  ): Separated<U, RejectedRow<T>>;
  /** With a type guard, the result has the narrower type. */
  filter<U extends T>(f: (row: T, context: RowContext) => row is U): Dataset<U>;
  /**
   * Keeps the rows for which `f` is truthy. To test for null, use `dropNulls`, which also narrows
   * the type.
   *
   * @example
   * fromRows([{ amount: 5 }, { amount: 15 }]).filter((sale) => sale.amount > 10);
   * // => { amount: 15 }
   */
  filter(f: (row: T, context: RowContext) => Condition): Dataset<T>;
  /**
   * Removes the rows in which any of these columns is null or undefined, as SQL's
   * `WHERE … IS NOT NULL` and Spark's `dropna` do. It is a `filter` that also removes null from the
   * types of these columns. NaN and empty strings stay.
   *
   * @throws `LISPING_E_JOB_SHAPE` without a name.
   * @example
   * fromRows([{ id: 1, tip: 0 }, { id: 2, tip: null }]).dropNulls('tip');
   * // => { id: 1, tip: 0 }
   */
  dropNulls<C extends Name<T, unknown>>(
    column: C,
    ...others: C[]
  ): Dataset<Flat<T & Record<C, {}>> & AnyIfUntyped<T>>;
  /**
   * Keeps these columns, in this order. Directly after a `read` with a schema, no others are
   * parsed.
   *
   * @example
   * fromRows([{ id: 7, shop: 1, amount: 5 }]).select('amount', 'shop');
   * // => { amount: 5, shop: 1 }
   */
  select<C extends Name<T, unknown>>(...columns: C[]): Dataset<{ [N in C]: T[N & keyof T] }>;
  /**
   * Removes these columns, which every row must have. Directly after a `read` with a schema, they
   * are not parsed.
   *
   * @example
   * fromRows([{ id: 7, shop: 1, amount: 5 }]).drop('id');
   * // => { shop: 1, amount: 5 }
   */
  drop<C extends Name<T, unknown>>(
    ...columns: C[]
  ): Dataset<{ [N in keyof T as Exclude<N, C>]: T[N] } & AnyIfUntyped<T>>;
  /**
   * Returns the same rows, and fails the run with `LISPING_E_EXPECTATION` if `test` is false for
   * more than the fraction `maxFailed` of them, which is 0 by default. Nothing is then committed.
   * The error has `name`, the count, and up to five of the rows. It takes a pass over all rows,
   * which consecutive calls share.
   *
   * @example
   * fromRows([5, -2]).expect('amounts are positive', (amount) => amount > 0, {
   *   maxFailed: 0.5,
   * });
   * // => 5
   * // => -2
   */
  expect(
    name: string,
    test: (row: T, context: RowContext) => Condition,
    options?: { maxFailed?: number },
  ): Dataset<T>;
  /**
   * Like `expect`, with the rule that no two rows have equal keys. The key is given as for `join`.
   * As in SQL, a key that is or contains null equals no other. It takes a shuffle of all rows.
   *
   * @example
   * fromRows([{ shop: 1, id: 7 }, { shop: 2, id: 7 }]).expectUnique(['shop', 'id']);
   * // => { shop: 1, id: 7 }
   * // => { shop: 2, id: 7 }
   */
  expectUnique<const K extends JoinKey<T>>(key: K): Dataset<T>;
  /**
   * Returns the same rows, and fails the run with `LISPING_E_EXPECTATION` if there are fewer than
   * `min` or more than `max`. Nothing is then committed, so an empty or short delivery cannot
   * replace a table. It throws `LISPING_E_JOB_SHAPE` if neither bound is given, if one is not an
   * integer of at least 0, or if `min` exceeds `max`.
   *
   * @example
   * fromRows([{ id: 7 }]).expectCount({ min: 1 });
   * // => { id: 7 }
   */
  expectCount(options: { min?: number; max?: number }): Dataset<T>;
  /**
   * Keeps the rows of about this `fraction` of the keys, which are chosen by their hashes. Rows
   * with equal keys stay together, also in two datasets with the same `seed`, so a join of two
   * samples finds all its matches. A smaller fraction gives a subset of a larger one. `by` is the
   * key, and another `seed`, a string or a number, chooses other keys.
   *
   * @example
   * fromRows([{ shop: 1 }, { shop: 1 }, { shop: 2 }, { shop: 2 }]).sample(0.5, {
   *   by: 'shop',
   * });
   * // => { shop: 1 }
   * // => { shop: 1 }
   */
  sample<K extends JoinKey<T>>(
    fraction: number,
    options: { by: K; seed?: string | number },
  ): Dataset<T>;
  /**
   * Computes the rows once, and stores them for all uses of the result. Without it, each use
   * repeats the steps since the last shuffle. It costs a pass, so it pays if those steps are slow.
   *
   * @example
   * const hosts = fromRows(['https://example.com/a'])
   *   .map((page) => new URL(page).host)
   *   .cache();
   * hosts.crossJoin(hosts.aggregate((a) => ({ n: a.count() })));
   * // => ['example.com', { n: 1 }]
   */
  cache(): Dataset<T>;
  /**
   * The rows of both, including duplicates.
   *
   * @example
   * fromRows(['Oslo']).union(fromRows(['Rome']));
   * // => 'Oslo'
   * // => 'Rome'
   */
  union<U>(other: Dataset<U>): Dataset<T | U>;
  /**
   * Removes duplicates. It compares by value, so 1 equals 1n and null equals null, and it ignores
   * the order of properties. Of equal rows, every run keeps the same one.
   *
   * @example
   * fromRows(['Oslo', 'Rome', 'Oslo']).distinct();
   * // => 'Oslo'
   * // => 'Rome'
   */
  distinct(): Dataset<T>;
  /**
   * The distinct rows that `other` has too. Rows are compared as by `distinct`, so null equals
   * null. Both datasets must have the same columns, in any order.
   *
   * @example
   * fromRows(['Oslo', 'Rome', 'Oslo']).intersect(fromRows(['Oslo', 'Lyon']));
   * // => 'Oslo'
   */
  intersect<U extends Columns<T>>(other: Dataset<U>): Dataset<T>;
  /**
   * The distinct rows that `other` lacks, compared as by `intersect`. For two versions of a table,
   * `today.except(yesterday)` gives the new and the changed rows.
   *
   * @example
   * const today = fromRows([{ id: 1, tip: null }, { id: 2, tip: 3 }]);
   * const yesterday = fromRows([{ id: 1, tip: null }, { id: 2, tip: 0 }]);
   * today.except(yesterday);
   * // => { id: 2, tip: 3 }
   */
  except<U extends Columns<T>>(other: Dataset<U>): Dataset<T>;

  /**
   * Groups by an object with these columns, or by the result of a function, which may be any `Key`.
   * Null is a key like any other. The keys 1 and 1n form one group, and every run gives it the same
   * one of the two.
   *
   * @example
   * fromRows(['2026-03-01', '2026-03-15'])
   *   .groupBy((day) => day.slice(0, 7))
   *   .aggregate((a) => ({ n: a.count() }));
   * // => { key: '2026-03', n: 2 }
   */
  groupBy<const K extends Key = never, C extends Name<T> | KeyFunction<T, K> = never>(
    key: C | KeyFunction<T, K>,
    ...columns: [K] extends [never] ? C[] : []
  ): GroupsBy<T, K, C>;
  /**
   * Without a key, all rows form one group, as with SQL's `OVER (ORDER BY …)`. No column is added,
   * and `groupBy().aggregate(…)` equals `aggregate(…)`. One task handles a `window`, `limit` or
   * `flatMapGroups` of this group, so it uses only one core.
   *
   * @example
   * fromRows([{ amount: 5 }, { amount: 8 }])
   *   .groupBy()
   *   .sortBy(desc('amount'))
   *   .window((w) => ({ n: w.rowNumber() }));
   * // => { amount: 8, n: 1 }
   * // => { amount: 5, n: 2 }
   */
  groupBy(): Groups<{}, T, {}, null>;
  /**
   * Gives exactly one row, even if the dataset is empty.
   *
   * @example
   * fromRows([{ amount: 5 }, { amount: 15 }]).aggregate((a) => ({
   *   n: a.count(),
   *   total: a.sum('amount'),
   * }));
   * // => { n: 2, total: 20 }
   */
  aggregate<A extends Aggregates>(f: (a: Aggregators<T, null>) => A): Dataset<Results<{}, A>>;

  /**
   * Gives `[row, otherRow]` for each pair with equal keys. A key is a column, a list of columns or
   * a function. A list is an array, so it also matches a column that holds one. As in SQL, a key
   * that is or contains null, also in a field of an object, matches nothing. Keys of different
   * types never match, so the run stops with `LISPING_W_JOIN_KEY_TYPES` if one side has a type of
   * key that the other never has. Numbers and bigints are one type.
   *
   * If both datasets have the key, the second one may be left out, as in
   * `sales.join(offers, 'shop', { where })`. This holds for all joins but `lookup` and `merge`.
   *
   * The rows of `other` that share a key are buffered, and spill to disk if they do not fit in
   * memory. The rows of this dataset are streamed.
   *
   * @example
   * const sales = fromRows([{ shop: 1, amount: 5 }, { shop: 2, amount: 15 }]);
   * const shops = fromRows([{ id: 1, town: 'Oslo' }, { id: 3, town: 'Rome' }]);
   * sales.join(shops, 'shop', 'id');
   * // => [{ shop: 1, amount: 5 }, { id: 1, town: 'Oslo' }]
   */
  join<U, const K extends JoinKey<T>>(
    other: Dataset<U>,
    key: K,
    otherKey: OtherKey<U, T, K> | JoinCondition<T, U>,
    options?: JoinCondition<T, U>,
  ): Dataset<[T, U]>;
  /** @remarks For a key that both datasets have. */
  join<U, const K extends JoinKey<T | U>>(other: Dataset<U>, key: K): Dataset<[T, U]>;
  /**
   * Like `join`, and also gives `[row, null]` for a row without a match.
   *
   * @example
   * const sales = fromRows([{ shop: 1, amount: 5 }, { shop: 2, amount: 15 }]);
   * const shops = fromRows([{ id: 1, town: 'Oslo' }, { id: 3, town: 'Rome' }]);
   * sales.leftJoin(shops, 'shop', 'id');
   * // => [{ shop: 1, amount: 5 }, { id: 1, town: 'Oslo' }]
   * // => [{ shop: 2, amount: 15 }, null]
   */
  leftJoin<U, const K extends JoinKey<T>>(
    other: Dataset<U>,
    key: K,
    otherKey: OtherKey<U, T, K> | JoinCondition<T, U>,
    options?: JoinCondition<T, U>,
  ): Dataset<[T, U | null]>;
  /** @remarks For a key that both datasets have. */
  leftJoin<U, const K extends JoinKey<T | U>>(other: Dataset<U>, key: K): Dataset<[T, U | null]>;
  /**
   * Like `leftJoin`, and also gives `[null, otherRow]` for a row of `other` without a match.
   *
   * @example
   * const sales = fromRows([{ shop: 1, amount: 5 }, { shop: 2, amount: 15 }]);
   * const shops = fromRows([{ id: 1, town: 'Oslo' }, { id: 3, town: 'Rome' }]);
   * sales.fullJoin(shops, 'shop', 'id');
   * // => [{ shop: 1, amount: 5 }, { id: 1, town: 'Oslo' }]
   * // => [{ shop: 2, amount: 15 }, null]
   * // => [null, { id: 3, town: 'Rome' }]
   */
  fullJoin<U, const K extends JoinKey<T>>(
    other: Dataset<U>,
    key: K,
    otherKey: OtherKey<U, T, K>,
  ): Dataset<[T | null, U | null]>;
  /** @remarks For a key that both datasets have. */
  fullJoin<U, const K extends JoinKey<T | U>>(
    other: Dataset<U>,
    key: K,
  ): Dataset<[T | null, U | null]>;
  /**
   * Keeps the rows that have a match, once each.
   *
   * @example
   * const sales = fromRows([{ shop: 1, amount: 5 }, { shop: 2, amount: 15 }]);
   * const shops = fromRows([{ id: 1, town: 'Oslo' }, { id: 3, town: 'Rome' }]);
   * sales.semiJoin(shops, 'shop', 'id');
   * // => { shop: 1, amount: 5 }
   */
  semiJoin<U, const K extends JoinKey<T>>(
    other: Dataset<U>,
    key: K,
    otherKey: OtherKey<U, T, K> | JoinCondition<T, U>,
    options?: JoinCondition<T, U>,
  ): Dataset<T>;
  /** @remarks For a key that both datasets have. */
  semiJoin<U, const K extends JoinKey<T | U>>(other: Dataset<U>, key: K): Dataset<T>;
  /**
   * Keeps the rows that have no match. A row whose key is or contains null matches nothing, so it
   * is kept, as with SQL's `NOT EXISTS` and unlike `NOT IN`.
   *
   * @example
   * const sales = fromRows([
   *   { shop: 1, amount: 5 },
   *   { shop: 2, amount: 15 },
   *   { shop: null, amount: 9 },
   * ]);
   * const shops = fromRows([
   *   { id: 1, town: 'Oslo' },
   *   { id: 3, town: 'Rome' },
   * ]);
   * sales.antiJoin(shops, 'shop', 'id');
   * // => { shop: 2, amount: 15 }
   * // => { shop: null, amount: 9 }
   */
  antiJoin<U, const K extends JoinKey<T>>(
    other: Dataset<U>,
    key: K,
    otherKey: OtherKey<U, T, K> | JoinCondition<T, U>,
    options?: JoinCondition<T, U>,
  ): Dataset<T>;
  /** @remarks For a key that both datasets have. */
  antiJoin<U, const K extends JoinKey<T | U>>(other: Dataset<U>, key: K): Dataset<T>;
  /**
   * The many-to-one join. Every row stays exactly once, and gains the listed columns of its match
   * in `other`, or those of an object under its new names. Without a match they are null. Keys are
   * given as for `join`.
   *
   * With `asOf`, a match must also be valid at the row's time, as in SQL's ASOF join. That means
   * `from <= at < until`, where a null `until` is open. Without `until`, the match is the one with
   * the greatest `from <= at`. A null `at` or `from` matches nothing. The periods of one key must
   * fit in memory. Strings are compared as ISO 8601 times, in UTC unless they have a zone. Any
   * other string fails the run with `LISPING_E_KEY`.
   *
   * The run fails with `LISPING_E_LOOKUP` if a row has several matches, or with `required` if it
   * has none, and with `LISPING_E_JOB_SHAPE` if a row already has one of the names.
   *
   * @example
   * const sales = fromRows([{ shop: 1, amount: 5 }, { shop: 2, amount: 15 }]);
   * const shops = fromRows([{ id: 1, town: 'Oslo' }, { id: 3, town: 'Rome' }]);
   * sales.lookup(shops, 'shop', 'id', ['town']);
   * // => { shop: 1, amount: 5, town: 'Oslo' }
   * // => { shop: 2, amount: 15, town: null }
   * @example
   * const orders = fromRows([
   *   { item: 7, day: '2026-02-15' },
   *   { item: 7, day: '2026-03-01' },
   * ]);
   * const prices = fromRows([
   *   { id: 7, since: '2026-01-01', price: 10 },
   *   { id: 7, since: '2026-03-01', price: 12 },
   * ]);
   * orders.lookup(
   *   prices,
   *   'item',
   *   'id',
   *   { paid: 'price' },
   *   { asOf: { at: 'day', from: 'since' }, required: true },
   * );
   * // => { item: 7, day: '2026-02-15', paid: 10 }
   * // => { item: 7, day: '2026-03-01', paid: 12 }
   */
  lookup<
    U,
    const K extends JoinKey<T>,
    const C extends LookupColumns<U>,
    const Required extends boolean = false,
    const At extends TimeColumn<T> = never,
  >(
    other: Dataset<U>,
    key: K,
    otherKey: OtherKey<U, T, K>,
    columns: C & FreeNames<T, U, C>,
    options?: JoinOptions & { required?: Required; asOf?: AsOfColumns<T, U, At> },
  ): Dataset<WithLookup<T, U, C, Required> & AnyIfUntyped<T>>;
  /**
   * Applies changes by key, as SQL's MERGE does. A change replaces each row with its key, or is
   * added if there is none. All other rows stay. Keys are given as for `join`.
   *
   * With `resolve`, that function decides. It is called for each row with the change's key, or once
   * with null if there is none. It returns the new row, or `DELETE` to remove the old one. To
   * ignore a change, it returns the old row, which is null if there is none.
   *
   * The run fails with `LISPING_E_MERGE` if two changes have one key, if a change's key has a null,
   * or if `resolve` returns undefined, returns null for a row that exists, or inserts a row under
   * another key than its change's. It stops with `LISPING_W_TIED_CHANGES` if the changes come from
   * a `groupBy(key).sortBy(…).limit(n)` that must choose between rows with equal sort keys, which
   * differ in a column that reaches the table.
   *
   * @example
   * const shops = fromRows([{ id: 1, town: 'Oslo' }, { id: 3, town: 'Rome' }]);
   * const changes = fromRows([{ id: 3, town: 'Milan' }, { id: 4, town: 'Lyon' }]);
   * shops.merge(changes, 'id', 'id');
   * // => { id: 1, town: 'Oslo' }
   * // => { id: 3, town: 'Milan' }
   * // => { id: 4, town: 'Lyon' }
   */
  merge<U, const K extends JoinKey<T>, R extends {} | null = U & {}>(
    changes: Dataset<U>,
    key: K,
    changesKey: OtherKey<U, T, K>,
    resolve?: (row: T | null, change: U) => R & ValidRow<Exclude<R, symbol>, T | U>,
  ): Dataset<T | Exclude<R, symbol | null>>;
  /**
   * Pairs each row with each row of `small`, which is broadcast. This is how a total reaches every
   * row.
   *
   * @example
   * const sales = fromRows([
   *   { shop: 1, amount: 5 },
   *   { shop: 2, amount: 15 },
   * ]);
   * const total = sales.aggregate((a) => ({ all: a.sum('amount') }));
   * sales
   *   .crossJoin(total)
   *   .map(([sale, { all }]) => ({ shop: sale.shop, share: sale.amount / all }));
   * // => { shop: 1, share: 0.25 }
   * // => { shop: 2, share: 0.75 }
   */
  crossJoin<U>(small: Dataset<U>): Dataset<[T, U]>;

  /**
   * Orders the rows across all parts of the output. Their encoded bytes break ties. If neither an
   * output nor `limit` uses the order, the run warns with `LISPING_W_SORT_IGNORED`.
   *
   * @example
   * fromRows([
   *   { shop: 1, amount: 5 },
   *   { shop: 1, amount: 8 },
   * ]).sortBy('shop', desc('amount'));
   * // => { shop: 1, amount: 8 }
   * // => { shop: 1, amount: 5 }
   */
  sortBy<O extends Order<T>>(...order: O): Sorted<T>;

  /**
   * Applies `step` repeatedly. `stop` is `{ times }` for a fixed number of rounds, or
   * `{ maxIterations, changes }` to go on until `changes(previous, next)` is empty. `step` and
   * `changes` only describe a round, and are called once. What does not depend on `current` is
   * computed once.
   *
   * Reaching `maxIterations` fails the run with `LISPING_E_ITERATIONS`.
   *
   * @example
   * fromRows([{ n: 40 }]).iterate(
   *   (current) => current.map(({ n }) => ({ n: n % 2 === 0 ? n / 2 : n })),
   *   {
   *     maxIterations: 50,
   *     changes: (previous, next) => next.antiJoin(previous, 'n', 'n'),
   *   },
   * );
   * // => { n: 5 }
   */
  iterate<R>(
    this: Dataset<R>,
    step: (current: Dataset<R>) => Dataset<NoInfer<R>>,
    stop: Stop<R>,
  ): Dataset<R>;

  /**
   * Chooses the format of the output. `partitionBy` writes Hive's `column=value/` directories, and
   * leaves those columns out of the files. As in Hive, `/` is `%2F`, a date at UTC midnight is
   * `2026-03-02`, and null is `__HIVE_DEFAULT_PARTITION__`. An empty string would be read back as
   * null, so it is an error.
   *
   * @example
   * fromRows([{ shop: 1, amount: 5 }]).write(
   *   parquet({ schema: { amount: 'number' } }),
   *   { partitionBy: ['shop'] },
   * );
   * // => { shop: 1, amount: 5 } // in the directory shop=1/
   */
  write<R, Partition extends keyof R & string = never>(
    this: Dataset<R>,
    format: OutputFormat<NoInfer<R>> &
      NoInfer<ColumnsOfSchema<Exclude<KnownColumns<R>, Partition>>>,
    options?: { partitionBy?: readonly Partition[] },
  ): Output<R[]>;
}

/**
 * `map`, `updateWhere`, `deleteWhere`, `flatMap`, `filter`, `dropNulls`, `sample`, `select`, `drop`
 * and the expectations keep the order until it is written. Nothing else does.
 */
export type Sorted<T> = Dataset<T> & {
  /**
   * Keeps the first `n` rows.
   *
   * @example
   * fromRows([{ amount: 5 }, { amount: 15 }, { amount: 8 }])
   *   .sortBy(desc('amount'))
   *   .limit(1);
   * // => { amount: 15 }
   */
  limit(n: number): Sorted<T>;
};

/** Merges an intersection into one object type, which is easier to read in an error. */
type Flat<T> = { [N in keyof T]: T[N] } & {};

type KeyFunction<T, K> = (row: T) => K;
/**
 * The result of `groupBy()`, where `C` is a key function or the names of columns. After a
 * misspelled name, TypeScript infers the whole constraint for `C`, which has both. The last branch
 * handles that: the key has every column and reserves no name, so that the next steps add no errors
 * to the first.
 */
type GroupsBy<T, K, C> = [Extract<C, string>] extends [never]
  ? Groups<K, T>
  : [C] extends [string]
    ? Groups<{ [N in C]: T[N & keyof T] }, T>
    : Groups<T, T, {}>;

/**
 * The result of `groupBy()`. An aggregate cannot have the name of a column of the key. `Empty` is
 * what `min` or `mean` adds to its type for an empty group: null without a key, and otherwise
 * nothing.
 */
export interface Groups<K, T, Taken = KeyColumns<K>, Empty = never, Collected = OrderedKey> {
  /**
   * Gives one row per key: `{ ...key, ...aggregates }` if the key is an object, or else
   * `{ key, ...aggregates }`.
   *
   * @example
   * fromRows([{ shop: 1 }, { shop: 1 }, { shop: 2 }])
   *   .groupBy('shop')
   *   .aggregate((a) => ({ n: a.count() }));
   * // => { shop: 1, n: 2 }
   * // => { shop: 2, n: 1 }
   */
  aggregate<A extends Aggregates & Unused<Taken>>(
    f: (a: Aggregators<T, Empty, Collected>) => A,
  ): Dataset<Results<KeyColumns<K>, A>>;
  /**
   * Orders the rows within each group. In `aggregate`, only `collect` and `first` use that order. A
   * second call replaces the first, with a warning.
   *
   * @example
   * fromRows([
   *   { shop: 1, amount: 5 },
   *   { shop: 1, amount: 8 },
   * ])
   *   .groupBy('shop')
   *   .sortBy(desc('amount'))
   *   .limit(1);
   * // => { shop: 1, amount: 8 }
   */
  sortBy<O extends Order<T>>(...order: O): SortedGroups<K, T, Empty>;
  /**
   * Adds aggregates of the whole group to each of its rows. All other window columns need `sortBy`.
   *
   * @example
   * fromRows([
   *   { shop: 1, amount: 5 },
   *   { shop: 1, amount: 8 },
   * ])
   *   .groupBy('shop')
   *   .window((w) => ({ total: w.aggregate((a) => a.sum('amount'), 'all') }));
   * // => { shop: 1, amount: 5, total: 13 }
   * // => { shop: 1, amount: 8, total: 13 }
   */
  window<W extends WindowColumns & NewNames<T>>(
    f: (w: UnsortedWindowFunctions<T>) => W,
  ): Dataset<T & WindowResults<W>>;
  /**
   * Calls `f` for each key. `rows` is an iterator, with helpers such as `toArray()`. It can be
   * iterated once, in the order of `sortBy` and then of the encoded bytes.
   *
   * @example
   * const visits = fromRows([
   *   { user: 1, at: 2, page: 'cart' },
   *   { user: 1, at: 1, page: 'home' },
   * ]);
   * visits
   *   .groupBy('user')
   *   .sortBy('at')
   *   .flatMapGroups(function* ({ user }, rows) {
   *     yield { user, path: rows.map((visit) => visit.page).toArray() };
   *   });
   * // => { user: 1, path: ['home', 'cart'] }
   */
  flatMapGroups<U = Untyped>(
    f: (
      key: K,
      rows: IteratorObject<T, undefined>,
      context: RowContext,
    ) => Iterable<U & ValidIntermediateRow<U, T>> & object,
  ): Dataset<U>;
}

/** The result of `groupBy().sortBy()`. A group may be larger than memory. */
export interface SortedGroups<K, T, Empty = never> extends Groups<
  K,
  T,
  KeyColumns<K>,
  Empty,
  unknown
> {
  /**
   * Keeps the first `n` rows of each group. Their encoded bytes break ties.
   *
   * @example
   * fromRows([
   *   { id: 1, at: 5 },
   *   { id: 1, at: 8 },
   *   { id: 2, at: 6 },
   * ])
   *   .groupBy('id')
   *   .sortBy(desc('at'))
   *   .limit(1);
   * // => { id: 1, at: 8 }
   * // => { id: 2, at: 6 }
   */
  limit(n: number): Dataset<T>;
  /**
   * Adds columns to each row, which must be an object. Their values depend on its position in its
   * group.
   *
   * @example
   * const sales = fromRows([
   *   { shop: 1, amount: 5 },
   *   { shop: 1, amount: 8 },
   *   { shop: 2, amount: 6 },
   * ]);
   * sales
   *   .groupBy('shop')
   *   .sortBy('amount')
   *   .window((w) => ({ n: w.rowNumber() }));
   * // => { shop: 1, amount: 5, n: 1 }
   * // => { shop: 1, amount: 8, n: 2 }
   * // => { shop: 2, amount: 6, n: 1 }
   */
  window<W extends WindowColumns & NewNames<T>>(
    f: (w: WindowFunctions<T>) => W,
  ): Dataset<T & WindowResults<W>>;
}
