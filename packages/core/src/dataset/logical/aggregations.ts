// The columns of an `aggregate`, as data.
import type { Order, Selector } from './expressions.ts';

/** The user's functions in `a.fold()`. */
export interface CustomFold {
  readonly start: () => unknown;
  readonly add: (total: unknown, row: unknown) => unknown;
  readonly merge: (left: unknown, right: unknown) => unknown;
}

/** The `value` of the row with the smallest or the largest `by`. */
export interface ExtremeBy {
  readonly kind: 'minBy' | 'maxBy';
  readonly value: Selector;
  readonly by: Selector;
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
  | ExtremeBy
  /** `inner` is computed for the rows of each key. */
  | { readonly kind: 'pivot'; readonly key: Selector; readonly inner: Aggregation }
  /**
   * `fold` is bound to the user's object, which hides its source. `unbound` has the functions as
   * they were passed.
   */
  | { readonly kind: 'fold'; readonly fold: CustomFold; readonly unbound: CustomFold };
