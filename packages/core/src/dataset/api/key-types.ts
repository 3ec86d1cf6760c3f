// The types of keys, and of the ways to get a key from a row.
import type { Decimal, Untyped } from '@lisping/core';

export type Numeric = number | bigint | Decimal;
export type Scalar = string | Numeric | boolean | Date | null;

/**
 * Keys compare by value: numbers, bigints and Decimals by their exact values, so 1 equals 1n,
 * strings by their UTF-8 bytes, arrays by element, and null first. Plain objects are equal if their
 * fields are, in any order, and cannot be sorted. Other types never equal each other, so 1 is not
 * '1'. NaN, an invalid Date and undefined are errors.
 */
export type Key = Scalar | readonly [] | readonly Key[] | { readonly [field: string]: Key };
/** A key that can be sorted: it has no plain object. */
export type OrderedKey = Scalar | readonly [] | readonly OrderedKey[];

/** Makes an error list the members of a union, and not the name of its alias. */
export type Listed<Union> = [Union][0];

/**
 * The names of the columns that hold a `V`. Only objects have columns: the pairs of a join do not.
 *
 * In a generic function, TypeScript defers a conditional type. It does evaluate a distributive one
 * with the constraint of its parameter if that is the operand of `keyof` or of an index. So these
 * types have that form.
 */
export type Column<T, V = Key> = Listed<keyof ColumnsOf<T, V> & string>;
type ColumnsOf<T, V> = T extends Scalar | readonly unknown[]
  ? ColumnsOfNonObject<T>
  : { [C in keyof T & string as NameOf<C, T[C], V> | GenericNameOf<C, T[C], V>]: unknown };
/** `any` takes both branches of `ColumnsOf`, and may have any column. */
type ColumnsOfNonObject<T> = unknown extends T ? Record<string, unknown> : {};
/**
 * The name `C` if its column holds a `V`. For a column that may also be undefined, it is a sentence
 * instead, which the compiler shows among the valid names when it rejects `C`.
 */
type NameOf<C extends string, Actual, V> = [Actual] extends [V]
  ? C
  : [Actual] extends [V | undefined]
    ? `${C} may be undefined: use ?? null`
    : never;
/**
 * Like `NameOf`, but it also resolves for a column whose own type is generic, as in
 * `{ id: T['id'] }`.
 */
type GenericNameOf<C extends string, Actual, V> = C &
  keyof (Actual extends V ? Record<C, unknown> : {});

export type Value<T, V> = Column<T, V> | ((row: T) => V);
/** What a function, a name or a list of names gives for a row. A list gives an array. */
export type TypeOf<T, S> = S extends string
  ? T[S & keyof T]
  : S extends (row: never) => infer V
    ? V
    : { [I in keyof S]: T[S[I] & keyof T] };
/**
 * The other side of a join must give a key of the same shape as `K` gives for `T`. Any part may be
 * null.
 */
export type OtherKey<U, T, K> = (T extends unknown
  ? { key: SameKey<U, TypeOf<T, K>> }
  : never)['key'];
type SameKey<U, K> = [K] extends [Scalar]
  ? Column<U, Like<K>> | ((row: U) => Like<K>)
  : Value<U, Like<K>> | SameColumns<U, K> | ArrayColumn<U, K>;
/**
 * The columns that hold an array with the items of `K`, and whose length TypeScript does not know.
 */
type ArrayColumn<U, K> = K extends readonly (infer Item)[]
  ? OfAnyLength<U, Column<U, readonly (Widen<Item> | null)[] | null>>
  : never;
type OfAnyLength<U, C> = C extends keyof U
  ? number extends (U[C] & readonly unknown[])['length']
    ? C
    : never
  : never;
type SameColumns<U, K> = K extends readonly Key[]
  ? { readonly [I in keyof K]: Column<U, Like<K[I]>> }
  : never;
/** The keys that can be compared with `K`. For example, `Like<'a'>` is `string | null`. */
type Like<K> =
  null | (K extends readonly Key[] ? { readonly [I in keyof K]: Widen<K[I]> | null } : Widen<K>);
type Widen<K> = K extends string
  ? string
  : K extends Numeric
    ? Numeric
    : K extends boolean
      ? boolean
      : K extends Date | null | readonly unknown[]
        ? K
        : { readonly [Field in keyof K]: Like<K[Field]> };

/** The result of `desc()`. */
export interface Descending<K = OrderedKey> {
  /** The column or the value whose order is reversed. */
  readonly descending: K;
}
/** The result of `nullsLast()`. */
export interface NullsLast<K = OrderedKey> {
  /** The column or the value whose nulls come last. */
  readonly nullsLast: K;
}
/** A key in which any part may be wrapped in `desc()` or `nullsLast()`. */
export type SortKey = Scalar | Descending | NullsLast | readonly SortKey[];
/** Each part breaks the ties of those before it. */
export type Order<T> = (
  | Column<T, OrderedKey>
  | Descending<Column<T, OrderedKey>>
  | NullsLast<Column<T, OrderedKey>>
  | ((row: T) => SortKey)
)[];

/**
 * Intersected with a type that is derived from the rows `T`, it leaves rows without a type as they
 * are. No row is a symbol, so only `any` takes the first branch.
 */
export type AnyIfUntyped<T> = T extends symbol ? Untyped : unknown;

/**
 * The result of a test, which passes if it is truthy. A promise and a Decimal are refused, because
 * they are always truthy, even a Decimal of 0.
 */
export type Condition =
  | string
  | number
  | bigint
  | boolean
  | null
  | undefined
  | (object & { readonly then?: never; readonly dividedBy?: never });
