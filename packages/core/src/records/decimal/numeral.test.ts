// The limit on the digits of a number, and the cost of zeros.
import { expect, test } from 'vitest';
import { decimal, fromUnscaled, parseDecimal } from './decimal.ts';
import { NUMBER_DIGITS_MAX } from './numeral.ts';

const ZEROS = '0'.repeat(1_000_000);

test.each([
  ['leading zeros', `-${ZEROS}1.5`, '-1.5'],
  ['trailing zeros', `1.5${ZEROS}e1`, '15'],
  ['only zeros', `-.${ZEROS}`, '0'],
  ['digits and a letter', `${ZEROS}x`, undefined],
  ['zeros before the point', `1${ZEROS}`, undefined],
  ['zeros after the point', `0.${ZEROS}1`, undefined],
])('parses a million characters with %s', (_, text, expected) => {
  expect(parseDecimal(text)?.toString()).toBe(expected);
});

test('counts the digits on both sides of the point', () => {
  const longest = `1.${'7'.repeat(NUMBER_DIGITS_MAX - 1)}`;
  expect(decimal(`0${longest}0`).toString()).toBe(longest);
  expect(() => decimal(`1${longest}`)).toThrow('exceeds the limit of 10,000 digits');
});

test('drops the zeros of a computed value at once', () => {
  expect(fromUnscaled(10n ** 200_001n, 200_000).toString()).toBe('10');
});
