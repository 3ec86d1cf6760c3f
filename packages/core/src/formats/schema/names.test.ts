// Matching many names. A search of one list for each item of the other would take minutes here.
import { expect, test } from 'vitest';
import { findByName, positionIgnoringCase, positionOf } from './name-index.ts';
import { findNearName, matchName } from './names.ts';

const names = Array.from({ length: 30_000 }, (_, at) => `c${at}`);

test('matches each column with a name in another case', () => {
  const declared = names.map((name) => name.toUpperCase());
  const matched = declared.map((name) => matchName(names, { name, path: name }, declared, 'f'));
  expect(matched.join()).toBe(names.join());
});

test.each([3, 100])('finds the first of two equal names among %d others', (count) => {
  const all = ['A', 'a', ...names.slice(0, count), 'a'];
  const columns = all.map((name) => ({ name }));
  expect([positionOf(all, 'a'), positionOf(all, 'b')]).toEqual([1, -1]);
  expect(findByName(columns, 'a')).toBe(columns[1]);
  expect(positionIgnoringCase(columns, 'a')).toBe(0);
});

test('suggests a name beside a very long one', () => {
  expect(findNearName(['x'.repeat(1_000_000), 'price'], 'pirce')).toBe('price');
});
