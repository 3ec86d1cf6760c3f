// Each file in testdata/plans has a program and its `lisping explain`, so that a changed plan shows
// in a diff. To re-record them:
//   REWRITE=1 npm test -- golden-plans
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { createSandbox } from '../support/lisping.ts';

const DIRECTORY = new URL('./testdata/plans/', import.meta.url);
const DIVIDER = '\n----\n';

test.each(readdirSync(DIRECTORY))('%s has its recorded plan', async (name) => {
  const file = new URL(name, DIRECTORY);
  const [program = '', recorded] = readFileSync(file, 'utf8').split(DIVIDER);
  const sandbox = createSandbox({ 'job.mjs': program });
  onTestFinished(() => sandbox.remove());
  const { code, stdout, stderr } = await sandbox.lisping('explain', 'job.mjs');
  expect(code, stderr).toBe(0);
  if (process.env['REWRITE'] === '1') writeFileSync(file, program + DIVIDER + stdout);
  else expect(stdout).toBe(recorded);
});
