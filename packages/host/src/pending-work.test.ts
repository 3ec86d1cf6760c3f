import { mkdtempSync, rmSync, stat, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { watchTask } from './pending-work.ts';

test("a file request that starts while a module is loaded is not the job's", () => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-pending-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const library = join(directory, 'library.cjs');
  writeFileSync(library, "require('node:fs').stat('.', () => {});");
  const finish = watchTask();
  createRequire(library)(library);
  stat('.', () => {});
  expect(finish()?.message).toBe('The job finished with 1 pending timer or callback');
});
