import { compileProgram, decimal } from '@lisping/core';
import { csv } from '@lisping/formats';
import { expect, test } from 'vitest';
import { read } from '../src/index.ts';
import { analyzer, HOST_WITHOUT_FILES } from './support/run-in-memory.ts';

const bills = read('bills', csv({ header: true, schema: { id: 'int', vat: 'decimal(4,3)?' } }));
const money = decimal;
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
  [
    'the rows of a group',
    bills.groupBy('id').flatMapGroups((_, rows) => [...rows].filter((b) => b.vat === money(0))),
    true,
  ],
  ['a computed value and a constant', bills.filter((b) => b.vat?.round(2) === ZERO), true],
  ['an argument of a helper', bills.filter((b) => isFree(b.vat)), true],
  ['the result of compare()', bills.filter((b) => b.vat?.compare(money(0)) === 0), false],
  ['a default with itself', bills.filter((b) => (b.vat ?? ZERO) === ZERO), false],
  ['a column and null', bills.filter((b) => b.vat === null), false],
])('equality of %s', (_, program, warns) => {
  const { warnings } = compileProgram(program, { ...HOST_WITHOUT_FILES, analyzer }).facts;
  expect(warnings.map(({ code }) => code)).toEqual(warns ? ['LISPING_W_DECIMAL_EQUALITY'] : []);
});
