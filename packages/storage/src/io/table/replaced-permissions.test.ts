import { chmodSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { contentOf } from '../file-system.ts';
import { createAtomicFile } from '../local/atomic-file.ts';
import { localFileSystem } from '../local/file-system.ts';
import { narrowMode } from '../permissions.ts';
import { keepingPermissions } from './replaced-permissions.ts';

let root: string;
beforeEach(() => void (root = mkdtempSync(join(tmpdir(), 'lisping-permissions-'))));
afterEach(() => rmSync(root, { recursive: true }));

const modeOf = (path: string): number => statSync(path).mode & 0o777;

function createFile(path: string, mode: number): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, 'row');
  chmodSync(path, mode);
}

test('another group gets only what all users had', () => {
  const current = { mode: 0o664, group: 'staff' };
  expect(narrowMode(current, { mode: 0o660, group: 'staff' })).toBe(0o660);
  expect(narrowMode(current, { mode: 0o660, group: 'payroll' })).toBe(0o600);
  expect(narrowMode(current, { mode: 0o664, group: 'payroll' })).toBe(0o644);
});

describe.skipIf(process.platform === 'win32')('on the local disk', () => {
  // The new files start with the mode 644.
  test.each<[string, Record<string, number>, Record<string, number>]>([
    ['all parts of a directory', { a: 0o640, b: 0o604 }, { a: 0o600, c: 0o600 }],
    ['its own member', { 'x/a': 0o600, 'y/a': 0o666 }, { 'x/a': 0o600, 'y/a': 0o644 }],
    ['a partition of another name', { 'day=1/a': 0o600 }, { 'day=2/a': 0o600 }],
    ['no hidden file', { _note: 0o600, a: 0o644 }, { a: 0o644 }],
    ['nothing in an empty directory', {}, { a: 0o644 }],
  ])('a staged file is limited by %s', async (_, old, expected) => {
    const output = join(root, 'out');
    for (const [path, mode] of Object.entries(old)) createFile(join(output, path), mode);
    const staging = await localFileSystem.stage(output);
    const added = Object.keys(expected);
    for (const name of added) {
      await staging.add({ name, content: contentOf('') });
      chmodSync(join(staging.directory, name), 0o644);
    }
    const removed = Object.keys(old);
    const changes = { removed, files: [...removed, ...added] };
    let modes: number[] = [];
    await keepingPermissions(localFileSystem, { output, staging, changes }, async () => {
      modes = added.map((name) => modeOf(join(staging.directory, name)));
    });
    await staging.discard();
    expect(modes).toEqual(Object.values(expected));
  });

  // prettier-ignore
  test.each<[string, Record<string, number>, output: string, added: string, number]>([
    ['the widest file', { 'd=1/a': 0o640, 'd=2/a': 0o600 }, '', 'd=3/a', 0o640],
    ['no file, if one is public', { 'd=1/a': 0o644, 'd=2/a': 0o600 }, '', 'd=3/a', 0o644],
    ['the files of other months', { 'm=1/d=1/a': 0o600, 'm=2/d=1/_SUCCESS': 0o644 }, '', 'm=2/d=2/a', 0o600],
    ['no file outside the partitions', { 'd=1/a': 0o600, notes: 0o644, 'x/a': 0o644 }, '', 'd=2/a', 0o600],
    ['its own member', { 'x/d=1/a': 0o600, 'y/d=1/a': 0o644 }, '', 'x/d=2/a', 0o600],
    ['the table around the output', { 'd=1/a': 0o600 }, 'd=2', 'a', 0o600],
  ])('a new partition is limited by %s', async (_, old, inner, name, expected) => {
    for (const [path, mode] of Object.entries(old)) createFile(join(root, 'out', path), mode);
    const output = join(root, 'out', inner);
    const staging = await localFileSystem.stage(output);
    await staging.add({ name, content: contentOf('row') });
    chmodSync(join(staging.directory, name), 0o644);
    const changes = { removed: [], files: [name] };
    let mode = 0;
    await keepingPermissions(localFileSystem, { output, staging, changes }, async () => {
      mode = modeOf(join(staging.directory, name));
    });
    await staging.discard();
    expect(mode).toBe(expected);
  });

  test('a report is as private as the one that it replaces', () => {
    const path = join(root, 'report.html');
    createFile(path, 0o600);
    createFile(`${path}.partial`, 0o644);
    createAtomicFile(path, 'report').finish();
    expect(modeOf(path)).toBe(0o600);
  });
});
