// `lisping init`. tools/test/package.test.ts installs and tests the projects that it writes.
import { readdirSync, readFileSync, watch } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { createSandbox, useSandbox, parseJson, type Sandbox } from '../support/lisping.ts';
import { mountSmallDisk, unmount } from '../support/small-disk.ts';

function emptySandbox(): Sandbox {
  const sandbox = createSandbox({});
  onTestFinished(() => sandbox.remove());
  return sandbox;
}

test('creates missing directories, derives a package name, and quotes the next steps', async () => {
  const sandbox = emptySandbox();
  const result = await sandbox.lisping('init', 'jobs/_Café (2026)', '--template', 'job');
  expect(result).toMatchObject({ code: 0, stderr: '' });
  expect(result.stdout).toContain("cd 'jobs/_Café (2026)'\n    npm install\n");
  const read = (name: string) => readFileSync(sandbox.file(`jobs/_Café (2026)/${name}`), 'utf8');
  expect(JSON.parse(read('package.json'))).toMatchObject({ name: 'cafe-2026' });
  expect(read('README.md')).toMatch(/^# cafe-2026\n/);
  expect(read('job.ts')).toContain("name: 'word-count'");
});

test('fills the current directory, and lists the files under --json', async () => {
  const sandbox = emptySandbox();
  const json = parseJson(await sandbox.lisping('init', '.', '--json'));
  const files = sandbox.listFiles().filter((path) => path !== 'input' && path !== 'vendor');
  expect(json).toMatchObject({
    directory: sandbox.path,
    template: 'dataset',
    files,
    notes: [],
  });
  expect(files).toEqual(expect.arrayContaining(['.gitignore', 'job.ts', 'vendor/lisping.tgz']));
});

test('notes characters that break `npm test`, also in a parent directory', async () => {
  const { code, stdout } = await emptySandbox().lisping('init', 'a#1/b?%\\:');
  expect(code).toBe(0);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /Note .*contains "#", "\?", "%", "\\", ":"\. Move the project/,
  );
});

const occupied = useSandbox({ 'full/.env': 'mine', file: 'mine' });

test.each([
  [['full'], '"full" is not empty: it contains .env'],
  [['file'], '"file" is not a directory'],
  [['file/below'], 'Cannot write file/below (ENOTDIR)'],
  [[''], 'unset shell variable'],
  [['new', '--template', 'wordcount'], 'dataset, job'],
])('refuses %j and changes nothing', async (args, message) => {
  const result = await occupied.lisping('init', ...args);
  expect(result).toMatchObject({ code: 2, stdout: '' });
  expect(result.stderr).toContain(message);
  expect(occupied.listFiles()).toEqual(['file', 'full', 'full/.env']);
});

test('leaves nothing behind on a full disk', { tags: 'needs-mount' }, async () => {
  const sandbox = emptySandbox();
  const disk = sandbox.file('disk');
  mountSmallDisk(disk, 128 * 1024);
  onTestFinished(() => unmount(disk));
  for (const directory of ['disk', 'disk/new/project']) {
    const result = await sandbox.lisping('init', directory);
    expect(result.stderr).toContain('LISPING_E_DISK_FULL');
    expect(readdirSync(disk)).toEqual([]);
  }
});

test('finishes the project if Ctrl-C arrives while it is written', async () => {
  const sandbox = emptySandbox();
  const { process, result } = sandbox.start('init', '.');
  const watcher = watch(sandbox.path).once('change', () => process.kill('SIGINT'));
  await result;
  watcher.close();
  // The tarball is written last, and a truncated one does not decompress.
  expect(() => gunzipSync(readFileSync(sandbox.file('vendor/lisping.tgz')))).not.toThrow();
});
