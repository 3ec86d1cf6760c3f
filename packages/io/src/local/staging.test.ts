// What the local staging area cleans up. test/contract.test.ts covers the rest.
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { localFileSystem } from './file-system.ts';

let root: string;
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'lisping-output-'))));
afterEach(() => rmSync(root, { recursive: true }));

test('removes the parents that it has created', async () => {
  const staging = await localFileSystem.stage(join(root, 'a/b/out'));
  await staging.discard();
  expect(readdirSync(root)).toEqual([]);
});

test('removes the workspaces of dead processes, but not those of live ones', async () => {
  const live = await localFileSystem.stage(join(root, 'out'));
  const dead = live.workspace.replace(`-${process.pid}-`, '-4194400-');
  mkdirSync(dead);
  await localFileSystem.stage(join(root, 'out'));
  expect([dead, live.workspace].map(existsSync)).toEqual([false, true]);
});

test('stages next to the target of a symbolic link, and refuses a broken one', async () => {
  symlinkSync('lake/sales', join(root, 'link'));
  await expect(localFileSystem.stage(join(root, 'link'))).rejects.toThrow('symbolic link');
  mkdirSync(join(root, 'lake/sales'), { recursive: true });
  const { workspace } = await localFileSystem.stage(join(root, 'link'));
  expect(dirname(workspace)).toMatch(/\/lake$/);
});
