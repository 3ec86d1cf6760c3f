import { compileProgram, decimal, type Decimal } from '@lisping/core';
import { csv } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { read } from '../../src/dataset/index.ts';
import { analyzer, HOST_WITHOUT_FILES } from './support/run-in-memory.ts';

const bills = read(
  'bills',
  csv({
    header: true,
    schema: { id: 'int', vat: 'decimal(4,3)?', net: 'decimal(9,2)', due: 'date', units: 'bigint?' },
  }),
);
const pairs = bills.crossJoin(bills);
const sums = bills
  .groupBy('id')
  .aggregate((a) => ({ vat: a.sum('vat'), units: a.sum('units'), ids: a.sum('id') }));
const money = decimal;
const isEqual = (a: Decimal | null, b: Decimal | null): boolean => String(a) === String(b);
const ZERO = decimal(0);
const isFree = (vat: unknown): boolean => vat === money(0);

test.each<[string, unknown, boolean]>([
  [
    'a column and a call',
    bills.aggregate((a) => ({ n: a.count((b) => b.vat === money(0)) })),
    true,
  ],
  ['a call and a computed value', bills.filter((b) => money('0.2') !== b.vat?.round(1)), true],
  ['a column and a constant', bills.map(({ vat }) => vat === ZERO), true],
  ['a column and its text', bills.filter((b) => (b.net as unknown) !== '5.00'), true],
  ['a column and an empty text', bills.filter((b) => (b.net as unknown) !== ''), false],
  ['a column and a number', bills.filter((b) => (b.net as unknown) !== 5), true],
  [
    'the rows of a group',
    bills.groupBy('id').flatMapGroups((_, rows) => [...rows].filter((b) => b.vat === money(0))),
    true,
  ],
  ['a computed value and a constant', bills.filter((b) => b.vat?.round(2) === ZERO), true],
  ['an argument of a helper', bills.filter((b) => isFree(b.vat)), true],
  ['two columns', pairs.filter(([a, b]) => a.vat !== b.vat), true],
  [
    'two columns after a map',
    pairs.map(([a, b]) => ({ ...a, old: b.vat })).filter((b) => b.vat !== b.old),
    true,
  ],
  [
    'two nulls beside compare()',
    pairs.filter(([{ vat: a }, { vat: b }]) =>
      a === null || b === null ? a === b : a.compare(b) === 0,
    ),
    false,
  ],
  [
    'two nulls beside a helper',
    bills.filter((b) => b.vat === b.net || isEqual(b.vat, b.net)),
    false,
  ],
  [
    'two columns beside arithmetic',
    bills.map((b) => (b.net === b.vat ? null : b.net.minus(b.vat ?? 0))),
    true,
  ],
  [
    'two columns beside another compare()',
    bills.filter((b) => b.net !== b.vat && b.net.compare(0) > 0),
    true,
  ],
  [
    'two sums',
    bills
      .aggregate((a) => ({ net: a.sum('net'), vat: a.sum((b) => b.vat) }))
      .filter((total) => total.net !== total.vat),
    true,
  ],
  [
    'a column and its previous value',
    bills
      .groupBy('id')
      .sortBy('due')
      .window((w) => ({ before: w.lag('net') }))
      .filter((b) => b.net !== b.before),
    true,
  ],
  [
    'two columns that a map has made numbers',
    pairs
      .map(([a, b]) => ({ ...a, net: a.net.toNumber(), vat: b.net.toNumber() }))
      .filter((b) => b.net !== b.vat),
    false,
  ],
  [
    'two columns that are each tested',
    bills.filter((b) => b.net !== b.vat && b.net.compare(0) > 0 && b.vat?.compare(0) === 1),
    true,
  ],
  [
    'two columns that are also printed',
    bills.map((b) => [b.net.toString(), String(b.vat), String(b.net === b.vat)]),
    true,
  ],
  [
    'two nulls beside a tolerance',
    pairs.filter(([{ vat: a }, { vat: b }]) => (a && b ? a.minus(b).compare('0.01') > 0 : a !== b)),
    false,
  ],
  ['a column and a sum', bills.filter((b) => b.net.plus(1) !== b.vat), true],
  // oxlint-disable-next-line no-constant-binary-expression -- the mistake under test
  ['a column and a new Date', bills.filter((b) => b.due === new Date(0)), true],
  [
    'two Dates beside their order',
    pairs.filter(([a, b]) => (a.due < b.due ? a.id > 0 : a.due === b.due)),
    true,
  ],
  ['two Dates', pairs.filter(([a, b]) => a.due === b.due), true],
  ['the order of two Dates', pairs.filter(([a, b]) => a.due <= b.due), false],
  ['the times of two Dates', pairs.filter(([a, b]) => a.due.getTime() === b.due.getTime()), false],
  ['the result of compare()', bills.filter((b) => b.vat?.compare(money(0)) === 0), false],
  ['a default with itself', bills.filter((b) => (b.vat ?? ZERO) === ZERO), false],
  [
    'two columns of which one is null',
    pairs.filter(([{ vat: a }, { vat: b }]) => {
      if (a === null || b === null) return a !== b;
      const gap = a.minus(b);
      return gap.compare(0) !== 0;
    }),
    false,
  ],
  [
    'two columns after a return for two values',
    pairs.filter(([{ vat: a }, { vat: b }]) => {
      const hasBoth = !!a && b !== null;
      if (hasBoth) return Math.abs(a.toNumber() - b.toNumber()) > 1;
      return a !== b;
    }),
    false,
  ],
  [
    'two columns of which neither is null',
    pairs.filter(([a, b]) => a.vat !== null && b.vat !== null && a.vat !== b.vat),
    true,
  ],
  [
    'two columns of which one may be null',
    pairs.filter(([a, b]) => (a.vat === null || a.id > 0) && a.vat !== b.vat),
    true,
  ],
  [
    'two columns if a third is null',
    pairs.filter(([a, b]) => a.units === null && a.vat !== b.vat),
    true,
  ],
  ['a sum of Decimals and 0', sums.filter((row) => row.vat !== 0), true],
  ['a sum of bigints and 0', sums.filter(({ units }) => units === 0), true],
  ['a sum and 0 beside the sum', sums.map(({ vat }) => ({ vat, isSettled: vat === 0 })), true],
  [
    'a running sum and 0',
    bills
      .groupBy('id')
      .sortBy('due')
      .window((w) => ({ sum: w.sum('vat') }))
      .filter(({ sum }) => sum !== 0),
    true,
  ],
  ['a sum of numbers and 0', sums.filter((row) => row.ids !== 0), false],
  [
    'a sum and 0 before its method',
    sums.map(({ vat }) => (vat === 0 ? '0' : vat.toFixed(2))),
    false,
  ],
  ['a sum and 0 before its use', sums.map(({ units }) => (units === 0 ? 0n : units)), false],
  [
    'a sum and 0 in a constant before its method',
    sums.map(({ vat }) => {
      const isEmpty = vat === 0;
      return isEmpty ? '' : vat.toFixed(2);
    }),
    false,
  ],
  ['a sum and both zeros', sums.filter(({ units }) => units === 0n || units === 0), false],
  // oxlint-disable-next-line eqeqeq -- the loose operator compares a bigint by its value
  ['a sum and 0 with ==', sums.filter(({ units }) => units == 0), false],
  [
    'the hints for a sum',
    sums.filter((row) => money(row.vat).compare(0) === 0 && BigInt(row.units) === 0n),
    false,
  ],
  ['two bigints', pairs.filter(([a, b]) => a.units === b.units), false],
  ['a column and null', bills.filter((b) => b.vat === null), false],
])('equality of %s', (_, program, warns) => {
  const { warnings } = compileProgram(program, { ...HOST_WITHOUT_FILES, analyzer }).facts;
  expect(warnings.map(({ code }) => code)).toEqual(warns ? ['LISPING_W_DECIMAL_EQUALITY'] : []);
});
