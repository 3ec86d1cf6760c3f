// The arguments of operators, as data. The user's functions are the only code in a plan.
import type { MethodCall } from './call.ts';

/** A user-defined function of a row. The plan does not know its parameter types. */
export type RowFunction = (row: never, context: never) => unknown;

/** Selects a value from a row: either a column name or a function of the row. */
export type Selector = string | RowFunction;

/** Returns true if `value` is the result of `desc()`, which wraps a column name or a sort key. */
export function isDescending(value: unknown): value is { readonly descending: unknown } {
  return typeof value === 'object' && value !== null && 'descending' in value;
}

/** Returns true if `value` is the result of `nullsLast()`. */
export function isNullsLast(value: unknown): value is { readonly nullsLast: unknown } {
  return typeof value === 'object' && value !== null && 'nullsLast' in value;
}

/** Returns the argument of `desc()` or `nullsLast()`, or any other value as it is. */
export function unwrapSortKey(value: unknown): unknown {
  if (isDescending(value)) return value.descending;
  return isNullsLast(value) ? value.nullsLast : value;
}

export interface SortColumn {
  readonly selector: Selector;
  readonly isDescending: boolean;
  /** Set for an ascending column whose nulls come last. */
  readonly isNullsLast?: boolean;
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

/** A user-defined function of a row from each side of a join. */
export type PairFunction = (row: unknown, other: unknown) => unknown;

/** The columns of a lookup as of a time. `at` belongs to the row, and the others to its match. */
export interface AsOf {
  readonly at: string;
  readonly from: string;
  readonly until: string | null;
}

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
