import { expect, test } from 'vitest';
import { assertShippable } from './node-archive.ts';

test('only a binary for Linux can be shipped', () => {
  expect(() => assertShippable({ platform: 'linux', arch: 'arm64' })).not.toThrow();
  expect(() => assertShippable({ platform: 'darwin', arch: 'arm64' })).toThrow('darwin-arm64');
  expect(() => assertShippable({ platform: 'win32', arch: 'x64' })).toThrow('win32-x64');
});
