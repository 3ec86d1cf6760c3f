// Runs jobs on a cluster of their own, with Hadoop's default container sizes, and both of its
// limits on memory.
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

const root = fileURLToPath(new URL('../..', import.meta.url));

test("jobs fit YARN's default limit on virtual memory", { timeout: 900_000 }, async () => {
  const args = ['--import=tsx', 'tools/fidelity/src/on-clusters.ts', 'default-memory'];
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd: root });
  expect(stdout).toBe('default-memory: equal\n');
});
