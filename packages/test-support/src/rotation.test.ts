import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { subsetOfCommit } from './rotation.ts';

test('the commit selects the subset, which is the first outside a checkout', () => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-rotation-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  expect(subsetOfCommit(10, directory)).toBe(0);
  execFileSync('git', ['init', '--quiet'], { cwd: directory });
  writeFileSync(join(directory, '.git/HEAD'), `0000002f${'a'.repeat(32)}\n`); // 47
  expect(subsetOfCommit(10, directory)).toBe(7);
});
