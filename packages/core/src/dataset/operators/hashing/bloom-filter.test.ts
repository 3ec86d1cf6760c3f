import { decimal } from '@lisping/core';
import { expect, test } from 'vitest';
import { BloomFilter } from './bloom-filter.ts';
import { TypedKey } from './typed-key.ts';

const typed = new TypedKey({ forms: 'equal' });
const codeOf = (key: unknown): number => typed.set(key).code();

test.each([
  [[0, -0, 0n, decimal('0.00')]],
  [[-7, -7n, decimal('-7.0')]],
  [[2 ** 40, 2n ** 40n, decimal(2 ** 40)]],
  [[0.5, decimal('0.50')]],
  [[2n ** 70n + 1n, decimal(2n ** 70n + 1n)]],
])('equal keys have one code: %s', (keys) => {
  expect(new Set(keys.map(codeOf)).size).toBe(1);
});

test.each<[string, (n: number) => unknown]>([
  ['consecutive integers', (n) => n - 5000],
  ['multiples of a power of two', (n) => n * 65_536],
  ['large integers', (n) => n * 2 ** 32],
  ['strings', (n) => `customer ${n}`],
])('a filter of %s passes all its keys, and few others', (_, keyAt) => {
  const codes = Array.from({ length: 20_000 }, (_code, n) => codeOf(keyAt(n)));
  const given = codes.filter((_code, n) => n % 2 === 0);
  const filter = BloomFilter.of(Int32Array.from(given));
  expect(given.every((code) => filter.mayContain(code))).toBe(true);
  const falsePositives = codes.filter((code) => filter.mayContain(code)).length - given.length;
  expect(falsePositives).toBeLessThan(0.04 * given.length);
});
