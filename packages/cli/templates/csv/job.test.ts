// Tests the job's output, and that it stays the same on a cluster and under faults.
import { run } from 'lisping';
import 'lisping/vitest';
import { expect, test } from 'vitest';

// These paths are relative to the project's directory, in which `npm test` runs.
const job = 'job.ts';
const input = 'input';

test('adds up the revenue, without canceled and invalid orders', async () => {
  const result = await run(job, { input });
  const rows: string[] = [];
  for await (const pair of result) rows.push(pair.flat().join(' | '));
  expect(rows).toMatchInlineSnapshot(`
    [
      "north | 2026-01 | 79.90",
      "north | 2026-02 | 95.50",
      "south | 2026-01 | 115.00",
      "south | 2026-02 | 53.60",
      "west | 2026-01 | 30.50",
      "west | 2026-02 | 50.90",
    ]
  `);
  expect(result.counters).toMatchObject({ 'invalid orders': 1 });
});

test('does not depend on splits, retries or the order of values', async () => {
  await expect(job).toPassCheck({ input, strict: true });
});

test('gives the same output under crashes, network partitions and full disks', async () => {
  // Small splits turn the small input into several tasks.
  await expect(job).toSurviveFaults({ input, splitBytes: 200, reduces: 3 });
});
