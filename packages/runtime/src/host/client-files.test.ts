import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { digestOfPath, isOnlyOnClient } from './client-files.ts';

const ofClient = new Set(
  ['lists/a.txt', '../b.txt', resolve('/no/c.txt'), 'package.json'].map(digestOfPath),
);

test.each([
  ['./lists/a.txt', true],
  ['../b.txt', true],
  ['/no/c.txt', true],
  ['lists/other.txt', false],
  ['package.json', false],
])('only the client has %s: %s', (path, isLost) => {
  expect(isOnlyOnClient(path, ofClient)).toBe(isLost);
  expect(isOnlyOnClient(resolve(path), ofClient)).toBe(isLost);
});
