// Tests the job's output, and that it stays the same on a cluster and under faults.
import { run } from 'lisping';
import 'lisping/vitest';
import { expect, test } from 'vitest';

// These paths are relative to the project's directory, in which `npm test` runs.
const job = 'job.ts';
const input = 'input';

test('joins each order with its customer', async () => {
  const result = await run(job, { input });
  const rows: string[] = [];
  for await (const pair of result) rows.push(pair.flat().join(' | '));
  expect(rows).toMatchInlineSnapshot(`
    [
      "1002 | 2026-01-05 | 26.00 | Ada Okafor | NG",
      "1006 | 2026-01-23 | 89.00 | Ada Okafor | NG",
      "1001 | 2026-01-05 | 34.90 | Berg & Sons, Ltd. | SE",
      "1004 | 2026-01-12 | 30.50 | Berg & Sons, Ltd. | SE",
      "1007 | 2026-01-30 | 32.00 | Berg & Sons, Ltd. | SE",
      "1003 | 2026-01-09 | 22.00 | Chloé Martin | FR",
    ]
  `);
  expect(result.counters).toMatchObject({ 'orders of unknown customers': 1 });
});

test('does not depend on splits, retries or the order of values', async () => {
  await expect(job).toPassCheck({ input, strict: true });
});

test('gives the same output under crashes, network partitions and full disks', async () => {
  // Small splits turn the small input into several tasks.
  await expect(job).toSurviveFaults({ input, splitBytes: 200, reduces: 3 });
});
