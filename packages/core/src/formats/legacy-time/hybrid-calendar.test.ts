import { expect, test } from 'vitest';
import { parseDay } from '../types/time-text.ts';
import { fromHybridDay, toHybridDay } from './hybrid-calendar.ts';

// The numbers are `java.sql.Date.valueOf(day).getTime()` in UTC, in days.
test.each([
  ['0001-01-01', -719_164],
  ['1000-01-01', -354_280],
  ['1500-02-28', -171_597],
  ['1500-03-01', -171_595],
  ['1582-10-04', -141_428],
  ['1582-10-15', -141_427],
  ['1970-01-01', 0],
])('Java stores %s as %i', (day, stored) => {
  expect(toHybridDay(parseDay(day))).toBe(stored);
  expect(fromHybridDay(stored)).toBe(parseDay(day));
});

test('a Julian leap day becomes March 1', () => {
  expect(fromHybridDay(-171_596)).toBe(parseDay('1500-03-01'));
});

test.each(['1582-10-05', '1582-10-14'])('the hybrid calendar lacks %s', (day) => {
  expect(toHybridDay(parseDay(day))).toBeUndefined();
});
