import { expect, test } from 'vitest';
import { withSortedProperties } from './property-order.ts';

const areAlike = (a: string, b: string) => withSortedProperties(a) === withSortedProperties(b);

test.each([
  ['a row', '{"n":{"GET":2,"POST":1}}', '{"n":{"POST":1,"GET":2}}'],
  ['a partition', 'day=1: {"a":[1,2],"b":3}', 'day=1: {"b":3,"a":[1,2]}'],
  ['a CSV field', 'ann,"{""a"":1,""b"":2}",7', 'ann,"{""b"":2,""a"":1}",7'],
  ['a list', '[{"a":1,"b":2}]', '[{"b":2,"a":1}]'],
])('ignores the order of properties in %s', (_, a, b) => {
  expect(areAlike(a, b)).toBe(true);
});

test.each([
  ['the order of a list', '{"a":[1,2,3,4]}', '{"a":[1,3,2,4]}'],
  ['the order of fields', '1,2', '2,1'],
  ['the owner of a value', '{"a":{"n":1},"b":{"n":2}}', '{"a":{"n":2},"b":{"n":1}}'],
  ['text before an unclosed bracket', 'a {', 'b {'],
])('does not ignore %s', (_, a, b) => {
  expect(areAlike(a, b)).toBe(false);
});
