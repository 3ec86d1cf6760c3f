// Type tests: the compiler rejects a result that cannot be a row, and accepts every result that
// can.
import type { Decimal } from '@lisping/core';
import { expectTypeOf } from 'vitest';
import { DELETE, fromRows, type Dataset, type Key } from '../index.ts';

interface Order {
  id: number;
  note?: string;
}
interface Tree {
  name: string;
  parent: Tree | null;
  children: Tree[];
}
type Json = string | number | null | Json[] | { [name: string]: Json };
type Growing<T> = { value: T; next: Growing<T[]> | null };
type Any = ReturnType<typeof JSON.parse>;

declare const orders: Dataset<Order>;
declare function make<T>(): T;
declare function identity<T>(value: T): T;
declare function rowOf<T>(dataset: Dataset<T>): T;
const groups = orders.groupBy('id').sortBy('id');

// @ts-expect-error The note may be undefined.
orders.map((order) => ({ note: order.note?.trim() }));
// @ts-expect-error The row may be undefined.
orders.map((order) => order.note);
// @ts-expect-error The function returns nothing.
orders.map(() => {});
// @ts-expect-error An item may be undefined.
orders.map((order) => [order.id, order.note]);
// @ts-expect-error An item of a tuple may be undefined.
orders.map((order) => [order.id, order.note] as const);
// @ts-expect-error A promise is no row.
orders.map((order) => Promise.resolve(order));
// @ts-expect-error An optional property is checked too.
orders.tryMap(make<{ ids?: Set<number> }>);
// @ts-expect-error An object with methods is no row.
orders.map(() => /a/);
// @ts-expect-error The result of tryMap is stored.
orders.tryMap(() => ({ pattern: /a/ }));
// @ts-expect-error A symbol is no row.
orders.map(() => DELETE);
// @ts-expect-error The note may be undefined.
orders.tryMap(({ note }) => ({ note }));
// @ts-expect-error The note may be undefined.
orders.flatMap(({ note }) => [{ note }]);
// @ts-expect-error A Map is no row.
groups.flatMapGroups(() => [new Map()]);
// @ts-expect-error The note may be undefined.
orders.merge(orders, 'id', 'id', (old, { id }) => ({ id, note: old?.note }));
// @ts-expect-error The note may be undefined.
groups.window((w) => ({ last: w.lag(({ note }) => note) }));
// @ts-expect-error The note may be undefined.
groups.window((w) => ({ next: w.lead(({ note }) => note) }));
orders.aggregate((a) => ({
  // @ts-expect-error The state of a fold is a row.
  s: a.fold({ start: () => new Set(), add: (s) => s, merge: (s) => s }),
}));
// @ts-expect-error The note is undefined.
fromRows([{ note: undefined }]);
// @ts-expect-error The key may be undefined.
orders.groupBy(({ note }) => ({ note }));

orders.map((order) => ({ ...order, note: order.note ?? null }));
orders.map(({ id }) => (id > 1 ? { a: 1 } : { b: 2 }));
orders.map(make<{ tree: Tree; json: Json; growing: Growing<1>; key: Key }>);
orders.map(make<{ a: Any; b: unknown; c: object; d: {}; e: never[]; f?: Any; g?: never }>);
orders.map(make<{ a: Decimal; b: Date; c: Uint8Array; d: string & { brand: symbol } }>);
orders.map(make<{ a?: string | undefined; b: [1, 2?]; c: Record<string, 1 | undefined> }>);
orders.map(make<{ a: Iterable<string>; b: ArrayLike<1>; toString(): string; onEnd?(): void }>);
orders.map(make<{ a: Record<string, Any>; b: { then: Any }; c: [1?, 2?] }>);
make<Dataset<{ note: string | undefined }>>().map((row) => ({ ...row, n: 1 }));
orders.map(({ id }) => ({ ids: new Set([id]) })).map(({ ids }) => ids.size);
orders.flatMap(() => [[/a/]]);
groups.flatMapGroups(() => [{ pattern: /a/ }]);
fromRows([]);
fromRows([{ a: 1 }, { b: 2 }, null]);

// The check does not change what is inferred.
expectTypeOf(rowOf(orders.map(identity))).toEqualTypeOf<Order>();
expectTypeOf(rowOf(orders.map(() => 1))).toEqualTypeOf<number>();
expectTypeOf(rowOf(fromRows([1, 2]))).toEqualTypeOf<number>();
expectTypeOf(rowOf(orders.map(make<Any>))).toBeAny();
expectTypeOf(rowOf(orders.map(make<unknown>))).toBeUnknown();
expectTypeOf(rowOf(orders.map(make<Order | null>))).toEqualTypeOf<Order | null>();
orders.map(({ id }) => ['a', id]) satisfies Dataset<['a', number]>;

export function generic<T, U, O extends Order, N extends keyof T>(
  rows: Dataset<T>,
  some: Dataset<O>,
  f: (row: T) => U,
  name: N,
): void {
  rows.map(f) satisfies Dataset<U>;
  rows.map<U>(f);
  rows.map(() => 1);
  rows.map((row) => ({ row, inner: { values: [f(row)] } }));
  rows.map((row) => ({ ...row, n: 1 }));
  rows.map((row) => row[name]);
  rows.map((row) => f(row) ?? null);
  rows.map((row) => (row ? { a: row } : { b: 1 }));
  rows.map(make<Partial<T> | Omit<O, 'id'> | Record<N, U>>);
  rows.tryMap(f).rows satisfies Dataset<U>;
  rows.flatMap(function* (row) {
    yield f(row);
  }) satisfies Dataset<U>;
  rows.groupBy(() => 1).flatMapGroups((_, all) => all) satisfies Dataset<T>;
  rows.aggregate((a) => ({ all: a.fold({ start: make<U>, add: (s) => s, merge: (s) => s }) }));
  groups.window((w) => ({ last: w.lag(make<U>) }));
  some.map(({ id, ...rest }) => ({ id, rest }));
  some.merge(orders, 'id', 'id', (old, change) =>
    change.id > 1 ? DELETE : old,
  ) satisfies Dataset<O>;
  orders.map(make<{ value: U }>);
  fromRows(make<T[]>()) satisfies Dataset<T>;
}
