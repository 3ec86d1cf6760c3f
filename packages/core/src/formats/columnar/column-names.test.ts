import { expect, test } from 'vitest';
import { indexByName } from './column-names.ts';

test('finds each of many columns without searching the others', () => {
  const names = Array.from({ length: 200_000 }, (_, at) => `c${at}`);
  const find = indexByName(names, (name) => name);
  expect(names.every((name, at) => find(name) === at)).toBe(true);
});

test('refuses only the name that two columns have', () => {
  const find = indexByName(['a', 'b', 'a', 'dropped'], (name) =>
    name === 'dropped' ? null : name,
  );
  expect(find('b')).toBe(1);
  expect(() => find('a')).toThrow('it has two columns "a"');
});
