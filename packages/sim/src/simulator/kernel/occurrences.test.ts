import { expect, test } from 'vitest';
import { Occurrences } from './occurrences.ts';

test('counts per key, also after the table has grown', () => {
  const occurrences = new Occurrences();
  for (let round = 0; round < 3; round++) {
    const counts = Array.from({ length: 20_000 }, (_, key) => occurrences.next(key, ~key, 0));
    expect(new Set(counts)).toEqual(new Set([round]));
  }
  occurrences.clear();
  expect(occurrences.next(5, ~5, 0)).toBe(0);
});

test('keeps a key that recurs within a period, and expires one that does not', () => {
  const minutes = (count: number): number => count * 60e6;
  const occurrences = new Occurrences();
  const next = (now: number): number => occurrences.next(7, 8, now);
  expect([next(minutes(4)), next(minutes(6)), next(minutes(11))]).toEqual([0, 1, 2]);
  expect(occurrences.next(1, 2, minutes(26))).toBe(0);
  expect(next(minutes(26))).toBe(0);
});
