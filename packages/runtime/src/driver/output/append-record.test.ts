import { expect, test } from 'vitest';
import { formatRecord, parseRecord } from './append-record.ts';

test.each([
  [{ input: 'p.a.b', rows: 'r-_', command: 'c', time: '5' }, 'p.a.b.~rows=r-_~command=c~time=5'],
  [{ input: 'p.', rows: 'r', command: undefined }, 'p..~rows=r'],
])('%j is stored as %s', (record, text) => {
  expect(formatRecord(record)).toBe(text);
  expect(parseRecord(text)).toEqual(record);
});
