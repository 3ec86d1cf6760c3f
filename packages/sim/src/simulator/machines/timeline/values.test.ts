import { expect, test } from 'vitest';
import { formatValue } from './values.ts';

const log = Array.from({ length: 40 }, (_, index) => index);
const fields = Object.fromEntries(log.map((index) => [`k${index}`, 0]));
const text = 'a'.repeat(100);

test.each<[string, unknown, unknown]>([
  ['{term: 2, log: [… 40 items, 7]}', { term: 2, log: [...log, 7] }, { term: 1, log }],
  ['[… 20 items, -1, 21, 22, … 17 items]', log.with(20, -1), log],
  ['[… 34 items, 34]', log.slice(0, 35), log],
  ['Map [… 39 items, [39, 0]]', new Map(log.with(39, 0).entries()), new Map(log.entries())],
  [
    '{k0: 0, k1: 0, k2: 0, k3: 0, k30: 1, old: (removed), … 35 fields}',
    { ...fields, k30: 1 },
    { ...fields, old: 1 },
  ],
  ['"…aaaaaaaab"', `${text}b`, text],
  ['vote {term: 2}', { kind: 'vote', term: 2 }, { kind: 'vote', term: 1 }],
])('%s', (expected, value, previous) => {
  expect(formatValue(value, previous)).toBe(expected);
});
