// The types of the columns that `lookup()` adds or compares.
import type { Column, Listed, Numeric } from './key-types.ts';

/** A list of columns of `U`, or an object from new names to such columns. */
export type LookupColumns<U> = Listed<
  | readonly (Column<U, unknown> & string)[]
  | { readonly [name: string]: Column<U, unknown> & string }
>;

/** The columns that `C` adds, with their types in `U`. */
type Added<U, C> = C extends readonly string[]
  ? { [N in C[number]]: U[N & keyof U] }
  : { -readonly [N in keyof C]: U[C[N] & keyof U] };

/**
 * Checks that the rows `T` do not already have the columns that `C` adds. It is `unknown` if they
 * do not, and otherwise a sentence that appears in the compiler's error. After a misspelled column,
 * TypeScript infers the whole constraint for `C`. The check is then skipped, so that the error is
 * about the spelling.
 */
export type FreeNames<T, U, C> = (T extends readonly unknown[]
  ? { verdict: 'The row must be an object: map() the pairs of a join first' }
  : {
      verdict: LookupColumns<U> extends C
        ? unknown
        : Verdict<keyof T & keyof Added<U, C> & string, T, C>;
    })['verdict'];

/**
 * The error text for the `Taken` names, or `unknown`. A row with an index signature is checked only
 * at run time.
 */
type Verdict<Taken extends string, T, C> = [Taken] extends [never]
  ? unknown
  : string extends keyof T
    ? unknown
    : `The row already has the column "${Taken}": give the new one another name, as in { other: '${C extends readonly string[] ? Taken : C[Taken & keyof C] & string}' }`;

/** A row with the added columns, which may be null unless a match is `Required`. */
export type WithLookup<T, U, C, Required> = T extends unknown
  ? Flat<T & { [N in keyof Added<U, C>]: Added<U, C>[N] | (Required extends true ? never : null) }>
  : never;

type Flat<T> = { [N in keyof T]: T[N] } & {};

/** The columns of `T` that can be the time of a lookup. */
export type TimeColumn<T> = Listed<
  Column<T, string | null> | Column<T, Numeric | null> | Column<T, Date | null>
>;

/** The option `asOf`. The columns of the match must have the type of the row's column `At`. */
export interface AsOfColumns<T, U, At> {
  /** The row's time. */
  at: At;
  /** The first time at which a match is valid. */
  from: Listed<Column<U, Comparable<T[At & keyof T]> | null> | SameTypeHint<At>>;
  /**
   * The first time at which a match is no longer valid. [default: it is valid until the next `from`
   * of its key]
   */
  until?: Listed<Column<U, Comparable<T[At & keyof T]> | null> | SameTypeHint<At>>;
}

type Comparable<V> = V extends string ? string : V extends Numeric ? Numeric : V;
/** This name exists only to appear in the error about a column of another type. */
type SameTypeHint<At> = `a column with the type of ${At & string}`;
