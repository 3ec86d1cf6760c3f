// A user's test that runs in a realm of its own, as under Jest. package.long.test.ts runs it with
// the installed tarball.
import { runInThisContext } from 'node:vm';
import { fromRows } from 'lisping';
import { expect, test } from 'vitest';

test('Lisping is evaluated in the realm of the test', () => {
  expect(runInThisContext('Function')).not.toBe(Function);
  expect(fromRows).toBeInstanceOf(Function);
});
