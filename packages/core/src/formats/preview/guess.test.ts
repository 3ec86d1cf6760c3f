// Tests the guess between types that accept the same text.
import { expect, test } from 'vitest';
import { guessFromText } from './guess.ts';

test.each([
  [['1.50', '0.30000000000000004'], 'number'],
  [['1.50', '90071992547409.93'], 'decimal(38,2)'],
  [['t', 'f'], 'boolean'],
  [['f'], 'string'],
  [['1', '0'], 'int'],
  [['999999999999999.99'], 'decimal(38,2)'],
])('guesses a type in which a copy of %j keeps its values', (texts, type) => {
  expect(guessFromText(texts)).toBe(type);
});
