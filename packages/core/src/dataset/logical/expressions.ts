// The arguments of operators, as data. The user's functions are the only code in a plan.
import type { Duration } from '@lisping/core/formats';
import type { MethodCall } from './call.ts';

/** A user-defined function of a row. The plan does not know its parameter types. */
export type RowFunction = (row: never, context: never) => unknown;

/** Selects a value from a row: either a column name or a function of the row. */
export type Selector = string | RowFunction;

/** Returns true if `value` is the result of `desc()`, which wraps a column name or a sort key. */
export function isDescending(value: unknown): value is { readonly descending: unknown } {
  return typeof value === 'object' && value !== null && 'descending' in value;
}

export interface SortColumn {
  readonly selector: Selector;
  readonly isDescending: boolean;
}

/**
 * The arguments of one `sortBy`. Rules never copy this object, so orders can be compared by
 * identity.
 */
export interface Order {
  readonly call: MethodCall;
  readonly columns: readonly SortColumn[];
}

/** The arguments of one `groupBy`. */
export interface GroupKey {
  readonly call: MethodCall;
  readonly by: readonly string[] | RowFunction;
}

/**
 * Returns true for the key of a `groupBy()` without arguments, which puts all rows into one group.
 */
export function isEmptyKey({ by }: GroupKey): boolean {
  return typeof by !== 'function' && by.length === 0;
}

/** Selects the join key of a row. A list of selectors produces an array key. */
export type JoinKey = Selector | readonly Selector[];

/** The function of a `merge`. It returns the row that a change leaves, or null for none. */
export type Resolve = (row: unknown, change: unknown) => unknown;

/** The user's functions in `a.fold()`. */
export interface CustomFold {
  readonly start: () => unknown;
  readonly add: (total: unknown, row: unknown) => unknown;
  readonly merge: (left: unknown, right: unknown) => unknown;
}

/** One column of an `aggregate`, such as `a.sum('price')`. */
export type Aggregation =
  /** A column counts where it is not null, and a function where it is true. */
  | { readonly kind: 'count'; readonly where: Selector | null }
  /** With `isDecimal`, the user has passed `decimal(0)`, so even an empty sum is a Decimal. */
  | { readonly kind: 'sum'; readonly value: Selector; readonly isDecimal: boolean }
  | { readonly kind: 'min' | 'max' | 'stddev'; readonly value: Selector }
  /** `order` is that of the group's rows. Without one, the values themselves are sorted. */
  | { readonly kind: 'collect'; readonly value: Selector; readonly order: Order | null }
  /** With `places`, the mean is a Decimal. */
  | { readonly kind: 'mean'; readonly value: Selector; readonly places: number | null }
  | { readonly kind: 'countDistinct' | 'approxCountDistinct'; readonly value: Selector }
  | { readonly kind: 'quantile' | 'approxQuantile'; readonly value: Selector; readonly q: number }
  | { readonly kind: 'first'; readonly n: number; readonly order: Order }
  /**
   * `fold` is bound to the user's object, which hides its source. `unbound` has the functions as
   * they were passed.
   */
  | { readonly kind: 'fold'; readonly fold: CustomFold; readonly unbound: CustomFold };

/** One column of a `window`, such as `w.lag('day')`. */
export type WindowColumn =
  | { readonly kind: 'rowNumber' | 'rank' | 'denseRank'; readonly value?: never }
  | { readonly kind: 'lag' | 'lead'; readonly value: Selector; readonly offset: number }
  | { readonly kind: 'fill'; readonly value: Selector }
  | { readonly kind: 'aggregate'; readonly aggregation: Aggregation; readonly frame: WindowFrame };

/** The rows of its group that a window column aggregates for a row. */
export type WindowFrame =
  | { readonly kind: 'all' }
  /** The rows up to this one. With `hasTies`, also the later rows that have its sort key. */
  | { readonly kind: 'soFar'; readonly hasTies: boolean }
  | { readonly kind: 'rows'; readonly preceding: number }
  | RangeFrame;

export interface RangeFrame {
  readonly kind: 'range';
  readonly key: SortColumn;
  /** A duration, or the text of a number, which keeps a bigint or a Decimal exact. */
  readonly width: Duration | string;
}

/** The columns of a lookup as of a time. `at` belongs to the row, and the others to its match. */
export interface AsOf {
  readonly at: string;
  readonly from: string;
  readonly until: string | null;
}

export type GroupFunction = (key: unknown, rows: Iterable<unknown>, context: unknown) => unknown;

/**
 * The operation applied to the rows of each sorted group: `flatMapGroups`, `limit`, `window` or
 * `expectUnique`.
 */
export type GroupBody =
  | { readonly kind: 'function'; readonly f: GroupFunction }
  /**
   * `warnOfTiedChanges` sets `changeIndex` if the rows become the changes of a merge. It is the
   * position of this limit in `ProgramFacts.changeColumns`.
   */
  | { readonly kind: 'limit'; readonly n: number; readonly changeIndex?: number }
  | { readonly kind: 'duplicates' }
  | { readonly kind: 'window'; readonly columns: Readonly<Record<string, WindowColumn>> };

interface BaseExpectation<Kind extends string> {
  readonly kind: Kind;
  readonly call: MethodCall;
  /** The largest fraction of the rows that may break the rule. */
  readonly limit: number;
}

/** The rule of an `expect()`: `f` is true for a row. */
interface TestExpectation extends BaseExpectation<'test'> {
  readonly name: string;
  readonly f: RowFunction;
}

/** The rule of a `maxRejected`: an outcome of `tryRead` or `tryMap` is not a rejection. */
interface AcceptedExpectation extends BaseExpectation<'accepted'> {
  /**
   * True for CSV, where each line of a rejected record counts as a row: two stray quotes merge all
   * rows between them.
   */
  readonly countsLines: boolean;
}

/** The rule of an `expectUnique()`: no other row has the row's key. */
interface UniqueExpectation extends BaseExpectation<'unique'> {
  readonly key: GroupKey;
}

/**
 * The rule of an `expectCount()`: the number of rows is from `min` to `max`, which may be infinite.
 */
export interface CountExpectation {
  readonly kind: 'count';
  readonly call: MethodCall;
  readonly min: number;
  readonly max: number;
}

/** A rule that one row can be tested against by itself. */
export type RowExpectation = TestExpectation | AcceptedExpectation;
/** A rule that limits the fraction of the rows that break it. */
export type FractionExpectation = RowExpectation | UniqueExpectation;
export type Expectation = FractionExpectation | CountExpectation;

/** A column that a `lookup` adds: its new name, and its name in the other dataset. */
export interface LookupColumn {
  readonly name: string;
  readonly source: string;
}

/**
 * The result with which the function of `merge()` deletes the matched row. For a change without a
 * match, it inserts nothing.
 *
 * @example
 * const shops = fromRows([{ id: 1, town: 'Oslo' }, { id: 3, town: 'Rome' }]);
 * const feed = fromRows([{ id: 3, isClosed: true }]);
 * shops.merge(feed, 'id', 'id', (shop, { isClosed }) => (isClosed ? DELETE : shop));
 * // => { id: 1, town: 'Oslo' }
 */
export const DELETE: unique symbol = Symbol.for('lisping.DELETE');
