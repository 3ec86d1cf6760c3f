import type { Decimal, Untyped } from '@lisping/core';
import { expectTypeOf, test } from 'vitest';
import { fromRows, type Dataset } from '../index.ts';

interface Sale {
  id: number;
  user: string;
  size: 'S' | 'M' | null;
  points: number | null;
  price: Decimal;
  paid: boolean;
  isNew: boolean | null;
  at: Date;
  place: { town: string };
}

const sales = fromRows<Sale>([]);
const byUser = sales.groupBy('user');
const untyped = fromRows<Untyped>([]);

test('minBy and maxBy have the type of the value, and are null if no row may remain', () => {
  const best = byUser.aggregate((a) => ({
    place: a.maxBy('place', 'at'),
    id: a.minBy('id', 'points'),
    pair: a.maxBy(
      (row) => ({ id: row.id }),
      (row) => [row.points, row.id],
    ),
  }));
  expectTypeOf(best).toEqualTypeOf<
    Dataset<{ user: string; place: { town: string }; id: number | null; pair: { id: number } }>
  >();
  expectTypeOf(sales.aggregate((a) => ({ id: a.minBy('id', 'at') }))).toEqualTypeOf<
    Dataset<{ id: number | null }>
  >();
  // @ts-expect-error An object has no order.
  sales.aggregate((a) => ({ id: a.minBy('id', 'place') }));
  // @ts-expect-error A row cannot hold undefined.
  sales.aggregate((a) => ({ id: a.minBy((row) => row.user.at(0), 'id') }));
});

test('a pivot has a property for each key', () => {
  const pivots = sales.aggregate((a) => ({
    users: a.pivot('user', (a) => a.max('id')),
    ids: a.pivot('points', (a) => a.count()),
    sizes: a.pivot('size', (a) => a.pivot('paid', (a) => a.sum('price'))),
  }));
  expectTypeOf(pivots).toEqualTypeOf<
    Dataset<{
      users: Record<string, number>;
      ids: Record<string, number>;
      sizes: Partial<Record<'S' | 'M', { true?: Decimal; false?: Decimal }>>;
    }>
  >();
  untyped.aggregate((a) => ({ n: a.pivot('k', (a) => a.maxBy('x', 'y')) })).map((row) => row.n.k);
  byUser.sortBy('id').aggregate((a) => ({ all: a.pivot('size', (a) => a.collect('place')) }));
  // @ts-expect-error Without an order, objects cannot be collected.
  byUser.aggregate((a) => ({ all: a.pivot('size', (a) => a.collect('place')) }));
  // @ts-expect-error A Date cannot name a property.
  sales.aggregate((a) => ({ n: a.pivot('at', (a) => a.count()) }));
  // @ts-expect-error A pivot has one aggregate.
  sales.aggregate((a) => ({ n: a.pivot('user', (a) => ({ n: a.count() })) }));
});

test('count takes a test, and no values', () => {
  sales.aggregate((a) => ({
    column: a.count('points'),
    test: a.count((row) => row.paid && row.points !== null),
    orNull: a.count((row) => row.isNew),
    guarded: a.count((row) => row.points && row.user && row.paid),
    match: a.count((row) => row.user.match(/a/)),
    one: a.count((row) => (row.paid ? 1 : null)),
    // @ts-expect-error It would leave out the zeros.
    numbers: a.count((row) => (row.paid ? row.points : null)),
    // @ts-expect-error It would leave out the empty strings.
    strings: a.count((row) => row.paid && row.user),
  }));
  untyped.aggregate((a) => ({ n: a.count((row) => (row.paid ? row.points : null)) }));
});

test('a count of distinct values refuses false in place of null', () => {
  sales.aggregate((a) => ({
    column: a.countDistinct('paid'),
    booleans: a.countDistinct((row) => row.paid && row.isNew),
    mixed: a.countDistinct((row) => (row.id > 1 ? row.paid : row.user)),
    orNull: a.approxCountDistinct((row) => (row.paid ? row.user : null)),
    // @ts-expect-error It would count false.
    exact: a.countDistinct((row) => row.paid && row.user),
    // @ts-expect-error It would count false.
    estimate: a.approxCountDistinct((row) => row.isNew && row.id),
  }));
  untyped.aggregate((a) => ({ n: a.countDistinct((row) => row.paid && row.user) }));
  untyped.aggregate((a) => ({ n: a.countDistinct((row) => row.id > 1 && row.user) }));
});

test('a generic function can use them', () => {
  const summarize = <T extends Sale, K extends string>(rows: Dataset<T>, keyOf: (row: T) => K) =>
    rows.aggregate((a) => ({
      paid: a.count((row) => row.paid),
      known: a.count('points'),
      users: a.countDistinct('user'),
      ids: a.countDistinct((row) => row.id),
      keys: a.countDistinct(keyOf),
      last: a.maxBy('id', 'at'),
      byKey: a.pivot(keyOf, (a) => a.count()),
    }));
  summarize(sales, (row) => row.user);
});
