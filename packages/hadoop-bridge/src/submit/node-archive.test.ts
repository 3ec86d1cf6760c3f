import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { assertShippable, packNode } from './node-archive.ts';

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

test('the shipped libatomic is only a fallback', { tags: 'needs-proc' }, async ({ skip }) => {
  skip(!readFileSync('/proc/self/maps', 'utf8').includes('libatomic'), 'Node needs no libatomic');
  const directory = mkdtempSync(join(tmpdir(), 'lisping node-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  execFileSync('tar', ['-xf', '-', '-C', directory], { input: (await packNode('ann')).tar });
  const loadsShippedCopy = (env: NodeJS.ProcessEnv): boolean =>
    execFileSync(join(directory, 'bin/start'), ['-p', 'fs.readFileSync("/proc/self/maps") + ""'], {
      env: { ...process.env, ...env },
    }).includes(join(directory, 'lib/libatomic.so.1'));
  expect(loadsShippedCopy({})).toBe(false);

  const broken = join(directory, 'broken');
  mkdirSync(broken);
  writeFileSync(join(broken, 'libatomic.so.1'), '');
  expect(loadsShippedCopy({ LD_LIBRARY_PATH: broken })).toBe(true);
});
