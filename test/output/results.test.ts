// The results of `run()` without an output: they stay readable, and hold no file descriptors.
import { readdirSync, statSync } from 'node:fs';
import { scratch } from '../support/cli.ts';
import { fromRows, outputs, run } from 'lisping';
import { expect, onTestFinished, test, vi } from 'vitest';

const rows = fromRows([1, 2]);

/**
 * Counts the open sockets and files with content. Other descriptors belong to the pool of worker
 * threads, whose size varies.
 */
function countDescriptors(): number {
  return readdirSync('/proc/self/fd')
    .map((fd) => statSync(`/proc/self/fd/${fd}`, { throwIfNoEntry: false }))
    .filter(
      (stats) => stats !== undefined && (stats.isSocket() || (stats.isFile() && stats.size > 0)),
    ).length;
}

test('descriptors do not grow with the number of runs', { tags: ['needs-proc'] }, async () => {
  // Other test files of this process leave unread results. A temporary directory of its own keeps
  // this test out of their store.
  vi.stubEnv('TMPDIR', scratch());
  onTestFinished(() => {
    vi.unstubAllEnvs();
  });
  const first = await run(rows);
  const before = countDescriptors();
  await Array.fromAsync(await run(rows));
  await run(outputs({ rows }));
  const unread = await run(rows);
  const abandoned = await run(rows);
  await abandoned[Symbol.asyncIterator]().next();
  await expect.poll(countDescriptors).toBeLessThanOrEqual(before);
  for (const results of [first, unread, abandoned]) results[Symbol.dispose]();
  await expect.poll(countDescriptors).toBeLessThan(before);
});

test('large results outlast those of an earlier run', async () => {
  const texts = [200_000, 100_000, 300_000, 1].map((length) => 'x'.repeat(length));
  const earlier = await run(rows);
  const later = await run(fromRows(texts));
  expect(await Array.fromAsync(earlier)).toEqual([1, 2]);
  expect(await Array.fromAsync(later)).toEqual(texts);
});
