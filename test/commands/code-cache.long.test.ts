// The code cache of the executable and of the library, which must never change what a command does.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { BIN, createSandbox, type Sandbox } from '../support/lisping.ts';

/** It holds enough memory for the worker to force a garbage collection, which sets a V8 flag. */
const JOB = `import { job } from 'lisping/job';
const ballast = Buffer.alloc(200_000_000);
export default job({ map: (line, emit) => emit(line, ballast.length) });`;

let sandbox: Sandbox;
beforeEach(() => void (sandbox = createSandbox({ 'job.ts': JOB, 'in.txt': 'a\n' })));
afterEach(() => sandbox.remove());

function entries(): string[] {
  const directory = sandbox.file('cache/lisping/code');
  return readdirSync(directory).map((name) => join(directory, name));
}

/** A replaced entry has another inode. */
const inodes = (): number[] => entries().map((path) => statSync(path).ino);

async function expectRunToSucceed(): Promise<void> {
  const args = ['run', 'job.ts', '--input', 'in.txt', '--output', '-', '--quiet'];
  const result = await sandbox.startWithEnv({ XDG_CACHE_HOME: sandbox.file('cache') }, ...args)
    .result;
  expect(result).toMatchObject({ code: 0, stdout: 'a\t200000000\n', stderr: '' });
}

function version(bin = BIN, ...nodeFlags: string[]): string {
  const env = { ...process.env, XDG_CACHE_HOME: sandbox.file('cache') };
  return execFileSync(process.execPath, [...nodeFlags, bin, '--version'], {
    env,
    encoding: 'utf8',
  });
}

/**
 * Changes the first word that `--version` prints, in source code or bytecode of the same length.
 */
function capitalize(path: string): void {
  const text = readFileSync(path, 'latin1');
  expect(text).toContain('lisping ');
  writeFileSync(path, text.replaceAll('lisping ', 'Lisping '), 'latin1');
}

test('concurrent runs leave one entry per kind of thread, which a later run accepts', async () => {
  await Promise.all([expectRunToSucceed(), expectRunToSucceed()]);
  const written = inodes();
  expect(written).toHaveLength(2);
  await expectRunToSucceed();
  expect(inodes()).toEqual(written);
});

test('an application that imports Lisping has one entry, whatever its arguments', () => {
  const env = { ...process.env, XDG_CACHE_HOME: sandbox.file('cache') };
  const application = sandbox.file('application.mjs');
  writeFileSync(
    application,
    `import '${new URL('../dist/bundle/index.js', pathToFileURL(BIN)).href}';`,
  );
  execFileSync(process.execPath, [application, 'monday.csv'], { env });
  const written = inodes();
  expect(written).toHaveLength(1);
  execFileSync(process.execPath, [application, 'tuesday.csv'], { env });
  expect(inodes()).toEqual(written);
});

test('bytecode for other source code of the same length is ignored', () => {
  for (const path of ['bin', 'dist/bundle', 'dist/index.js', 'package.json']) {
    cpSync(join(dirname(BIN), '..', path), sandbox.file(`copy/${path}`), { recursive: true });
  }
  const bin = sandbox.file('copy/bin/lisping.js');
  expect(version(bin)).toMatch(/^lisping /);
  expect(entries()).toHaveLength(1);
  capitalize(sandbox.file('copy/dist/bundle/main.script.js'));
  expect(version(bin)).toMatch(/^Lisping /);
});

test.each<[string, (path: string) => void]>([
  ['changed bytes', capitalize],
  ['a missing end', (path) => writeFileSync(path, readFileSync(path).subarray(0, -100))],
  ['only zeros', (path) => writeFileSync(path, Buffer.alloc(4096))],
  ['bytecode for other V8 flags', () => version(BIN, '--expose-gc')],
])('an entry with %s is ignored and replaced', (_, corrupt) => {
  const expected = version();
  for (const path of entries()) corrupt(path);
  const corrupted = inodes();
  expect(version()).toBe(expected);
  expect(inodes()).not.toEqual(corrupted);
});

// File modes do not stop root, so these two tests use a path of the wrong type.
test('a run succeeds if the cache directory cannot be created', async () => {
  writeFileSync(sandbox.file('cache'), '');
  await expectRunToSucceed();
});

test('a command succeeds, and leaves no temporary file, if its entry cannot be written', () => {
  const expected = version();
  const paths = entries();
  expect(paths).toHaveLength(1);
  for (const path of paths) {
    rmSync(path);
    mkdirSync(path);
  }
  expect(version()).toBe(expected);
  expect(entries()).toEqual(paths);
});

test('a directory that other users can write is not used', () => {
  mkdirSync(sandbox.file('cache/lisping/code'), { recursive: true });
  chmodSync(sandbox.file('cache/lisping/code'), 0o777);
  version();
  expect(entries()).toEqual([]);
});
