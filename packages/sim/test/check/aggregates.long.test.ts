// `check` tests the functions that `minBy`, `maxBy` and `pivot` take.
import type { Aggregator, Aggregators } from '@lisping/core/dataset';
import { expect, test } from 'vitest';
import { audit, failureOf, table } from './support/audit.ts';

type Row = { id: number; group: number };
type Describe = (a: Aggregators<Row, never>) => Aggregator<unknown>;

const check = (describe: Describe) =>
  audit(() =>
    table()
      .filter(({ group }) => group < 20)
      .groupBy('group')
      .aggregate((a) => ({ v: describe(a) })),
  );

const third = ({ id }: Row): number => id % 3;
const counting = {
  start: (): number => 0,
  add: (n: number): number => n + 1,
  merge: (left: number, right: number): number => left + right,
};
const pivotOfFold =
  (fold: Partial<typeof counting>): Describe =>
  (a) =>
    a.pivot(third, (a) => a.fold({ ...counting, ...fold }));

test.each<[string, Describe, RegExp]>([
  ['a random value', (a) => a.minBy(() => Math.random(), 'id'), /Math.random/],
  ['the clock in an order', (a) => a.maxBy('id', () => Date.now()), /the clock/],
  ['an order that modifies its row', (a) => a.maxBy('id', (row) => row.id++), /^purity: /],
  [
    'a random key',
    (a) =>
      a.pivot(
        () => Math.random() < 0.5,
        (a) => a.count(),
      ),
    /Math.random/,
  ],
  ['the clock in a pivot', (a) => a.pivot(third, (a) => a.max(() => Date.now())), /the clock/],
  ['a start that is not neutral', pivotOfFold({ start: () => 1 }), /^fold: /],
  ['a merge that loses its left side', pivotOfFold({ merge: (_, n) => n }), /^fold: /],
  ['a merge that loses its right side', pivotOfFold({ merge: (n) => n }), /^fold: /],
])('fails for %s', async (_, describe, failure) => {
  expect(failureOf(await check(describe))).toMatch(failure);
});

test.each<[string, Describe]>([
  ['an order with ties', (a) => a.maxBy((row) => row.id, third)],
  ['a right fold in a pivot', pivotOfFold({})],
])('passes %s', async (_, describe) => {
  const { properties } = await check(describe);
  expect(properties.filter(({ status }) => status === 'failed' || status === 'warning')).toEqual(
    [],
  );
});
