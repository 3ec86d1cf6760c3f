import { expect, test } from 'vitest';
import { formatCount, plural, quoteRecord, shellQuote } from './strings.ts';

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

test.each([
  ['a "b" ', String.raw`"a \"b\" "`],
  [String.raw`{"order":"10\"09"}`, String.raw`{"order":"10\"09"}`],
  ['["a",1]', '["a",1]'],
  ['[INFO] ', '"[INFO] "'],
  ['[INFO]\tup', String.raw`"[INFO]\tup"`],
])('quoteRecord() escapes %j at most once', (text, quoted) => {
  expect(quoteRecord(text)).toBe(quoted);
});
