// Tests where the strings of JSON text end.
import { expect, test } from 'vitest';
import { findJsonTokens, JSON_STRING_OR_NUMBER } from './json-tokens.ts';

test('a string ends at its first unescaped quote, or with the text', () => {
  const tokens = ['""', String.raw`"\\"`, '-1e3', String.raw`"\\\"2"`, '"cut 3'];
  expect(findJsonTokens(tokens.join(), JSON_STRING_OR_NUMBER)).toEqual(tokens);
});

test('a string may have millions of escapes', () => {
  const tokens = findJsonTokens(`["${'\\n'.repeat(6e6)}",1]`, JSON_STRING_OR_NUMBER);
  expect(tokens.map(({ length }) => length)).toEqual([12_000_002, 1]);
});
