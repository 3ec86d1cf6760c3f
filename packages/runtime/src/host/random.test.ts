import { describe, expect, test } from 'vitest';
import { Draws, mixKey } from './random.ts';

describe('Draws', () => {
  test('a draw does not depend on earlier draws', () => {
    const draws = new Draws('seed', 'purpose');
    const first = draws.bits(42);
    for (let i = 0; i < 100; i++) draws.bits(i);
    expect(draws.bits(42)).toBe(first);
    expect(new Draws('seed', 'purpose').bits(42)).toBe(first);
  });

  test('draws differ by seed and purpose, even if their concatenations are equal', () => {
    const all = [
      new Draws('ab', 'cd'),
      new Draws('abc', 'd'),
      new Draws('ab', 'c'),
      new Draws('abab', ''),
      new Draws('ab', ''),
    ].map((draws) => draws.bits(1));
    expect(new Set(all).size).toBe(all.length);
  });

  test('below() is uniform', () => {
    const draws = new Draws('seed', 'even');
    const counts = new Array<number>(10).fill(0);
    for (let i = 0; i < 100_000; i++) {
      const at = draws.below(10, mixKey(7, i));
      counts[at] = (counts[at] ?? 0) + 1;
    }
    for (const count of counts) expect(Math.abs(count - 10_000)).toBeLessThan(500);
  });

  test('between() includes both bounds', () => {
    const draws = new Draws('seed', 'limits');
    const seen = new Set<number>();
    for (let i = 0; i < 1000; i++) seen.add(draws.between(3, 5, i));
    expect([...seen].sort((a, b) => a - b)).toEqual([3, 4, 5]);
  });
});
