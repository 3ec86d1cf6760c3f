import { expect, test } from 'vitest';
import { assertShippable } from './node-archive.ts';

const NODE = {
  platform: 'linux',
  arch: 'x64',
  execPath: '/opt/bin/node',
  config: { variables: { node_shared: false } },
} as const;

test('only a binary for Linux can be shipped', () => {
  expect(() => assertShippable({ ...NODE, platform: 'linux', arch: 'arm64' })).not.toThrow();
  expect(() => assertShippable({ ...NODE, platform: 'darwin', arch: 'arm64' })).toThrow(
    'darwin-arm64',
  );
  expect(() => assertShippable({ ...NODE, platform: 'win32', arch: 'x64' })).toThrow('win32-x64');
});

test('a binary that needs libnode cannot be shipped', () => {
  const config = { variables: { node_shared: true } };
  expect(() => assertShippable({ ...NODE, config })).toThrow(
    '/opt/bin/node needs the shared library libnode',
  );
});
