import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { makeJobDirectory } from '@lisping/runtime/bundle/evaluate';
import { job } from '@lisping/core';
import { withSettings } from '@lisping/runtime/driver';
import { writeError } from '@lisping/storage/io';
import { beforeEach, expect, test, vi } from 'vitest';
import { run } from './run.ts';

const VARIABLE = process.platform === 'win32' ? 'TEMP' : 'TMPDIR';
const NAMES_VARIABLE = { hint: expect.stringContaining(`Set ${VARIABLE}`) };
let root: string;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'lisping-test-'));
  vi.stubEnv(VARIABLE, root);
  return () => {
    vi.unstubAllEnvs();
    rmSync(root, { recursive: true, force: true });
  };
});

/** Deletes the directory of its own run, so that the next write fails. */
const deleting = job({
  source: ['a'],
  map: () => rmSync(root, { recursive: true, force: true }),
  reduce() {},
});

test('names the variable if the temporary directory is missing', async () => {
  rmSync(root, { recursive: true });
  await expect(run(deleting, withSettings({}))).rejects.toMatchObject(NAMES_VARIABLE);
  expect(makeJobDirectory).toThrow(expect.objectContaining(NAMES_VARIABLE));
});

test('names the variable if a later write fails', async () => {
  const full = Object.assign(new Error('full'), { code: 'ENOSPC' });
  expect(writeError(join(makeJobDirectory(), 'copy'), full)).toMatchObject(NAMES_VARIABLE);
  await expect(run(deleting, withSettings({}))).rejects.toMatchObject(NAMES_VARIABLE);
});

test('does not name the variable for an output in the temporary directory', async () => {
  const output = join(root, 'run');
  await expect(run(deleting, withSettings({ output }))).rejects.toMatchObject({
    message: `Cannot write ${output} (ENOENT)`,
    hint: expect.not.stringContaining(VARIABLE),
  });
});
