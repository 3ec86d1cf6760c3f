import { expect, test } from 'vitest';
import { findFirstDifference } from './first-difference.ts';

test.each([
  ['abc', 'abc', null],
  ['abc', 'xbc', 0],
  ['abc', 'ab', 2],
  ['ab', 'abc', 2],
])('the runs %s and %s first differ at %s', (first, second, index) => {
  expect(findFirstDifference(first.split(''), second.split(''))).toBe(index);
});
