// The command line runs the same simulation as tools/scripts/golden.mjs, which checks all golden
// hashes.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { lispingJson, ROOT } from '@lisping/test-support/cli';

test('the command line gives the recorded hash for a golden seed', () => {
  const file = join(ROOT, 'packages/sim/testdata/simulator/golden-hashes.json');
  const [run] = JSON.parse(readFileSync(file, 'utf8'));
  const flags = ['--replicas', run.replicas, '--reduces', run.reduces, '--fail-rate', run.faults];
  const { traceHash } = lispingJson('sim', ...flags.map(String), '--seed', run.seed);
  expect(traceHash).toBe(run.traceHash);
});
