import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { listShippedFiles } from './shipped-files.ts';

test("leaves out an editor's and a desktop's files", () => {
  const root = mkdtempSync(join(tmpdir(), 'lisping-shipped-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const guide = join(root, 'docs/guide');
  mkdirSync(guide, { recursive: true });
  const strays = ['.a.md.swp', 'a.md~', '#a.md#', 'a.md.bak', 'a.md___jb_tmp___', 'Thumbs.db'];
  for (const name of ['a.md', ...strays]) writeFileSync(join(guide, name), '');
  symlinkSync('ann@laptop.1234', join(guide, '.#a.md'));
  expect(listShippedFiles(root, ['docs'])).toEqual(['docs/guide/a.md']);
});
