// `lisping init` under unusual conditions. Each call packs Lisping, which takes seconds.
import { readdirSync, readFileSync, watch } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, onTestFinished, test } from 'vitest';
import { createSandbox, type Sandbox } from '../support/lisping.ts';
import { mountSmallDisk, unmount } from '../support/small-disk.ts';

function emptySandbox(): Sandbox {
  const sandbox = createSandbox({});
  onTestFinished(() => sandbox.remove());
  return sandbox;
}

test('notes characters that break `npm test`, also in a parent directory', async () => {
  const { code, stdout } = await emptySandbox().lisping('init', 'a#1/b?%\\:');
  expect(code).toBe(0);
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
    /Note .*contains "#", "\?", "%", "\\", ":"\. Move the project/,
  );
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
