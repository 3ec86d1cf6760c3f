// The types of windows.
import type { Decimal } from '@lisping/core';
import type { Duration } from '@lisping/core/formats';
import type { Aggregator, Aggregators, SumOf } from './aggregate-types.ts';
import type { Numeric, TypeOf, Value } from './key-types.ts';
import type { ValidRow } from './row-types.ts';

/** Checks the result of a function. A column is part of a row already. */
type ValidResult<T, V> = ValidRow<V extends (row: never) => infer R ? R : never, T>;

/** One column that `window()` adds. */
export interface WindowColumn<R> {
  /** Carries the type of the column. It does not exist at run time. */
  readonly value?: R;
}

export type WindowColumns = Record<string, WindowColumn<unknown>>;
/**
 * Rejects a window column whose name the row already has. The strings appear in the compiler's
 * error. The conditional type is indexed by `names`, because TypeScript would not evaluate a bare
 * one in a generic function.
 */
export type NewNames<T> = (T extends readonly unknown[]
  ? {
      names: unknown extends T
        ? unknown
        : Record<string, 'The row must be an object: map() the pairs of a join first'>;
    }
  : { names: { [N in keyof T]?: 'This name is already a column of the row' } })['names'];
export type WindowResults<W> = {
  [N in keyof W]: W[N] extends WindowColumn<infer R> ? R : never;
} & {};

/**
 * The rows of its group over which `w.aggregate()` computes the value of a row.
 *
 * - `{ rows: 6 }` is the row and the six before it.
 * - `{ range: { days: 6 } }` or `{ range: 100 }` is the rows whose sort key is at most that much
 *   before the row's. It includes the later rows with the same key, as SQL's `RANGE` does. It needs
 *   one sort key, and counts days and months in UTC. The rows whose key is null form one frame.
 * - `{ range: Infinity }` is the rows so far and the later rows with the same key, for any order.
 * - `{ rows: [3, 3] }` and `{ range: [{ days: 2 }, { days: 7 }] }` give the extent before the row
 *   and the extent after it. `Infinity` reaches the first or the last row of the group. In a range,
 *   0 reaches the rows with the same key, for any order.
 * - A negative extent lies on the other side of the row: `{ rows: [3, -1] }` is the three rows
 *   before it, and `{ rows: [-1, 3] }` is the three after it. A frame that ends before it starts is
 *   refused. So is `[-3, 3]`, which is how Spark writes `[3, 3]`.
 * - `'all'` is the whole group, which may be larger than memory.
 */
export type Frame =
  | { readonly rows: number | readonly [before: number, after: number] }
  | {
      readonly range:
        Duration | Numeric | readonly [before: Duration | Numeric, after: Duration | Numeric];
    }
  | 'all';

/** What `window()` can add to the rows of a group that has no order. */
export interface UnsortedWindowFunctions<T> {
  aggregate<R>(f: (a: Aggregators<T, never>) => Aggregator<R>, frame: 'all'): WindowColumn<R>;
}

/**
 * What `window()` can add to each row of a sorted group. A `value` is the name of a column or a
 * function of the row. Rows that `sortBy` does not tell apart are in the order of their encoded
 * bytes.
 *
 * @example
 * orders
 *   .groupBy('customer')
 *   .sortBy('day')
 *   .window((w) => ({ n: w.rowNumber(), spent: w.sum('total') }));
 */
export interface WindowFunctions<T> {
  /**
   * The position of the row in its group, from 1.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 5 }, { x: 8 }])
   *   .groupBy()
   *   .sortBy('x')
   *   .window((w) => ({ n: w.rowNumber() }));
   * // => { x: 5, n: 1 }
   * // => { x: 5, n: 2 }
   * // => { x: 8, n: 3 }
   */
  rowNumber(): WindowColumn<number>;
  /**
   * The position of the first row with the same sort key, as in 1, 1, 3.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 5 }, { x: 8 }])
   *   .groupBy()
   *   .sortBy('x')
   *   .window((w) => ({ rank: w.rank() }));
   * // => { x: 5, rank: 1 }
   * // => { x: 5, rank: 1 }
   * // => { x: 8, rank: 3 }
   */
  rank(): WindowColumn<number>;
  /**
   * The position of the row's sort key among the distinct ones, as in 1, 1, 2.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 5 }, { x: 8 }])
   *   .groupBy()
   *   .sortBy('x')
   *   .window((w) => ({ rank: w.denseRank() }));
   * // => { x: 5, rank: 1 }
   * // => { x: 5, rank: 1 }
   * // => { x: 8, rank: 2 }
   */
  denseRank(): WindowColumn<number>;
  /**
   * The rank as a fraction from 0 to 1: `(rank - 1) / (rows - 1)`, or 0 in a group of one row. The
   * group may be larger than memory.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 8 }, { x: 9 }])
   *   .groupBy()
   *   .sortBy('x')
   *   .window((w) => ({ share: w.percentRank() }));
   * // => { x: 5, share: 0 }
   * // => { x: 8, share: 0.5 }
   * // => { x: 9, share: 1 }
   */
  percentRank(): WindowColumn<number>;
  /**
   * Divides the rows of the group into `n` buckets, and gives the row's bucket, from 1. If the rows
   * do not divide evenly, the first buckets have one more. As in SQL, rows with the same sort key
   * may be in different buckets. The group may be larger than memory.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 8 }, { x: 9 }])
   *   .groupBy()
   *   .sortBy('x')
   *   .window((w) => ({ half: w.ntile(2) }));
   * // => { x: 5, half: 1 }
   * // => { x: 8, half: 1 }
   * // => { x: 9, half: 2 }
   */
  ntile(n: number): WindowColumn<number>;
  /**
   * The value of the row that is `offset` rows earlier, or null if there is none. The default
   * `offset` is 1.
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
   *   .window((w) => ({ previous: w.lag('amount') }));
   * // => { shop: 1, amount: 5, previous: null }
   * // => { shop: 1, amount: 8, previous: 5 }
   * // => { shop: 2, amount: 6, previous: null }
   */
  lag<V extends Value<T, unknown>>(
    value: V & ValidResult<T, V>,
    offset?: number,
  ): WindowColumn<TypeOf<T, V> | null>;
  /**
   * The value of the row that is `offset` rows later, or null if there is none. The default
   * `offset` is 1.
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
   *   .window((w) => ({ next: w.lead('amount') }));
   * // => { shop: 1, amount: 5, next: 8 }
   * // => { shop: 1, amount: 8, next: null }
   * // => { shop: 2, amount: 6, next: null }
   */
  lead<V extends Value<T, unknown>>(
    value: V & ValidResult<T, V>,
    offset?: number,
  ): WindowColumn<TypeOf<T, V> | null>;
  /**
   * The last value so far that is not null, or null if there is none.
   *
   * @example
   * const readings = fromRows([
   *   { hour: 1, temp: 5 },
   *   { hour: 2, temp: null },
   * ]);
   * readings
   *   .groupBy()
   *   .sortBy('hour')
   *   .window((w) => ({ last: w.fill('temp') }));
   * // => { hour: 1, temp: 5, last: 5 }
   * // => { hour: 2, temp: null, last: 5 }
   */
  fill<V extends Value<T, unknown>>(value: V & ValidResult<T, V>): WindowColumn<TypeOf<T, V>>;
  /**
   * Any aggregate over a {@link Frame}. The default frame is the rows so far, as for `sum`.
   *
   * A frame without rows gives what an empty dataset gives, such as 0 for `count` and `sum`, and
   * null for `mean`.
   *
   * The time for a row does not grow with the frame, except for `collect`, `quantile`, and a
   * `countDistinct` inside a `pivot`. If a frame of `rows` or a `range` does not fit in memory, the
   * run fails with `LISPING_E_GROUP_MEMORY`.
   *
   * @example
   * const sales = fromRows([
   *   { day: '2026-03-01', amount: 5 },
   *   { day: '2026-03-02', amount: 8 },
   *   { day: '2026-03-08', amount: 2 },
   * ]);
   * sales
   *   .groupBy()
   *   .sortBy('day')
   *   .window((w) => ({ week: w.aggregate((a) => a.sum('amount'), { range: { days: 6 } }) }));
   * // => { day: '2026-03-01', amount: 5, week: 5 }
   * // => { day: '2026-03-02', amount: 8, week: 13 }
   * // => { day: '2026-03-08', amount: 2, week: 10 }
   */
  aggregate<R>(
    f: (a: Aggregators<T, never, unknown>) => Aggregator<R>,
    frame?: Frame,
  ): WindowColumn<R>;
  /**
   * The sum over the rows up to and including this one, as exact as that of `aggregate`. Later rows
   * with the same sort key are left out, as with `ROWS UNBOUNDED PRECEDING` in SQL. With
   * `decimal(0)` as `zero`, it is always a Decimal.
   *
   * @example
   * fromRows([{ x: 5 }, { x: 5 }, { x: 8 }])
   *   .groupBy()
   *   .sortBy('x')
   *   .window((w) => ({ soFar: w.sum('x') }));
   * // => { x: 5, soFar: 5 }
   * // => { x: 5, soFar: 10 }
   * // => { x: 8, soFar: 18 }
   */
  sum<V extends Value<T, Numeric | null>, Zero extends Decimal & TypeOf<T, V> = never>(
    value: V,
    zero?: Zero,
  ): WindowColumn<SumOf<TypeOf<T, V>, Zero>>;
}
