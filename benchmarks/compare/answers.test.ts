import { expect, test } from 'vitest';
import { isSameTable } from './answers.ts';

const EXPECTED = 'A\t1995-03-05\t0\t406181.0111\nB\t1995-03-06\t305\t0.3\n';

test.each([
  ['305', '305.00', true],
  ['0.3', String(0.1 + 0.2), true],
  ['406181.0111', '406181.0112', false],
  ['305', '306', false],
  ['03-05', '03-04', false],
  ['\t0\t', '\t\t', false],
  ['\nB', '\tB', false],
  ['0.3\n', '0.3\nC\n', false],
])('an answer with %j replaced by %j is the same: %s', (before, after, isSame) => {
  expect(isSameTable(EXPECTED, EXPECTED.replace(before, after))).toBe(isSame);
});
