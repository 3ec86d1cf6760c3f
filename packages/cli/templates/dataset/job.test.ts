// Tests the job's output, and that it stays the same on a cluster and under faults.
import { run } from 'lisping';
import 'lisping/vitest';
import { expect, test } from 'vitest';

// These paths are relative to the project's directory, in which `npm test` runs.
const job = 'job.ts';
const input = 'input';

test('adds up the revenue of each country, without canceled orders', async () => {
  const rows: string[] = [];
  for await (const row of await run(job, { input })) rows.push(JSON.stringify(row));
  expect(rows).toMatchInlineSnapshot(`
    [
      "{"country":"SE","orders":4,"revenue":"140.75"}",
      "{"country":"NG","orders":3,"revenue":"124.75"}",
      "{"country":"FR","orders":3,"revenue":"54"}",
    ]
  `);
});

test('does not depend on splits, retries or the order of rows', async () => {
  await expect(job).toPassCheck({ input, strict: true });
});

test('gives the same output under crashes, network partitions and full disks', async () => {
  // Small splits turn the small input into several tasks.
  await expect(job).toSurviveFaults({ input, splitBytes: 200, reduces: 3 });
});
