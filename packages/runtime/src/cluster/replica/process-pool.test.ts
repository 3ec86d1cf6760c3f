// The number of task processes that a replica keeps.
import { mkdtempSync, readdirSync, realpathSync, rmSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { HOST_MODULE } from '../task/messages.ts';
import { ProcessPool } from './process-pool.ts';
import type { TaskProcess } from './task-process.ts';

test('idle processes make room for other jobs, and end when the replica drains', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] }); // no idle timeout
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'lisping-test-')));
  const cleanups: Promise<void>[] = [];
  const pool = new ProcessPool(root, { slots: 2, taskMemoryMiB: 64 }, (end) => cleanups.push(end));
  onTestFinished(() => {
    vi.useRealTimers();
    pool.close();
    rmSync(root, { recursive: true });
  });
  const take = (job: string, isTraced = false): Promise<TaskProcess> =>
    pool.take({
      job,
      isTraced,
      install: (directory) =>
        writeFile(join(directory, HOST_MODULE), 'setInterval(() => {}, 1000)'),
    });
  const remaining = async (): Promise<string[]> => {
    await Promise.all(cleanups);
    return readdirSync(root);
  };
  for (const job of ['a', 'b', 'a', 'c']) pool.release(await take(job), true);
  expect(await remaining()).toEqual(['process-0', 'process-2']);
  const traced = await take('c', true);
  expect(await remaining()).toEqual(['process-2', 'process-3']);
  pool.release(traced, true);
  const [busy, idle] = [await take('c'), await take('c')];
  pool.release(idle, true);
  pool.drain();
  expect(await remaining()).toEqual(['process-2']);
  pool.release(busy, true);
  expect(await remaining()).toEqual([]);
});
