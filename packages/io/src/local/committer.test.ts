// What the local committer cleans up. test/contract.test.ts covers the rest.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { treeOf } from '../../test/support/contract.ts';
import { localFileSystem } from './file-system.ts';

let root: string;
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'lisping-output-'))));
afterEach(() => rmSync(root, { recursive: true }));

const committerOf = (path: string, overwrite = false) =>
  localFileSystem.committer(join(root, path), overwrite);

function createOutput(name: string, text: string): void {
  mkdirSync(join(root, name));
  writeFileSync(join(root, name, 'part-00000'), text);
}

test('an abort removes the parents that the job created', async () => {
  const committer = await committerOf('a/b/out');
  await committer.setupJob();
  await committer.abortJob();
  expect(readdirSync(root)).toEqual([]);
});

test('restores the output after a crash between the two renames of a swap', async () => {
  createOutput('.out.lisping-old', 'old');
  // The next run recovers first, even though it then fails.
  await expect(committerOf('out')).rejects.toMatchObject({ code: 'LISPING_E_OUTPUT_EXISTS' });
  expect(await treeOf(localFileSystem, root)).toEqual({ 'out/part-00000': 'old' });
});

test('removes the backup after a crash that followed both renames', async () => {
  createOutput('.out.lisping-old', 'old');
  createOutput('out', 'new');
  await committerOf('out', true);
  expect(await treeOf(localFileSystem, root)).toEqual({ 'out/part-00000': 'new' });
});

test('removes the workspaces of dead processes, but not those of live ones', async () => {
  const live = await committerOf('out');
  await live.setupJob();
  const dead = live.workspace.replace(`-${process.pid}-`, '-4194400-');
  mkdirSync(dead);
  await committerOf('out');
  expect([dead, live.workspace].map(existsSync)).toEqual([false, true]);
});
