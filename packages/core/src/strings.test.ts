import { expect, test } from 'vitest';
import { formatCount, plural, shellQuote } from './strings.ts';

test.each([
  ['999', formatCount(999)],
  ['1,234,567', formatCount(1_234_567)],
  ['1 crash', plural(1, 'crash', 'crashes')],
  ['2,000 crashes', plural(2000, 'crash', 'crashes')],
])('formats %s', (expected, actual) => {
  expect(actual).toBe(expected);
});

test.each([
  ['plain-1.ts', 'plain-1.ts'],
  ['two words', "'two words'"],
  ["it's", String.raw`'it'\''s'`],
  ['*', "'*'"],
  ['', "''"],
])('shellQuote(%j)', (text, expected) => {
  expect(shellQuote(text)).toBe(expected);
});
