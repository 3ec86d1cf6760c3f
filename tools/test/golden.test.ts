// Checks the golden hashes on the current Node. .ci/run repeats the check on newer versions.
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lispingJson, ROOT } from '@lisping/test-support/cli';

test('the golden seeds give the recorded hashes', { tags: 'long' }, () => {
  const { status, stdout, stderr } = spawnSync(
    process.execPath,
    [join(ROOT, 'tools/scripts/golden.mjs')],
    {
      encoding: 'utf8',
    },
  );
  expect(status, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/^([1-9]\d*) of \1 hashes match/);
});

test('the command line gives the recorded hash for a golden seed', { tags: 'long' }, () => {
  const file = join(ROOT, 'packages/sim/testdata/golden-hashes.json');
  const [run] = JSON.parse(readFileSync(file, 'utf8'));
  const flags = ['--replicas', run.replicas, '--reduces', run.reduces, '--fail-rate', run.faults];
  const { traceHash } = lispingJson('sim', ...flags.map(String), '--seed', run.seed);
  expect(traceHash).toBe(run.traceHash);
});
