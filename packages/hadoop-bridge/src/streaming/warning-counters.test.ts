import { CounterSet } from '@lisping/core';
import { expect, test } from 'vitest';
import { packWarnings, unpackWarnings } from './warning-counters.ts';

test('keeps the descriptions of two kinds of warning that share a code', () => {
  const counters = new CounterSet();
  counters.warn('LISPING_W_UNBUNDLED.file', () => ({ message: 'a file '.repeat(30) }));
  counters.warn('LISPING_W_UNBUNDLED.module', () => ({ message: 'a module' }));
  const totals = counters.snapshot();
  expect(unpackWarnings(packWarnings(totals, { kind: 'map', task: 0 }, 60))).toEqual(totals);
});
