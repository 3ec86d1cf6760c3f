import { setImmediate } from 'node:timers/promises';
import { DEFAULT_NAMING, FileSystems } from '@lisping/storage/io';
import { expect, it } from 'vitest';
import { CONCURRENCY } from './commit.ts';
import { PartStager } from './part-stager.ts';

/** Returns a stager whose uploads end when the test says so. */
function createStager() {
  const files = new FileSystems(() => expect.unreachable());
  const uploads: { resolve: () => void; reject: (error: Error) => void }[] = [];
  const commitTask = () =>
    new Promise<void>((resolve, reject) => uploads.push({ resolve, reject }));
  const stager = new PartStager({
    files,
    committer: { namingOf: () => DEFAULT_NAMING, commitTask },
  });
  const start = (task: number): Promise<void> => {
    const part = {
      file: files.memory.add('', new Uint8Array()),
      summary: { records: 0, sha256: '' },
    };
    return stager.start({ directory: '', writesArchives: false }, part, task);
  };
  return { stager, uploads, start };
}

const isPending = (promise: Promise<void>) =>
  Promise.race([promise.then(() => false), setImmediate(true)]);

it('makes a task wait while the storage is busy', async () => {
  const { uploads, start } = createStager();
  for (let task = 0; task < CONCURRENCY; task++) await start(task);
  const next = start(CONCURRENCY);
  expect(await isPending(next)).toBe(true);
  uploads[1]?.resolve();
  await next;
  expect(uploads).toHaveLength(CONCURRENCY + 1);
});

it('throws the error of an earlier part', async () => {
  const { stager, uploads, start } = createStager();
  await start(0);
  uploads[0]?.reject(new Error('full'));
  await expect(stager.flush()).rejects.toThrow('full');
  await expect(start(1)).rejects.toThrow('full');
});

it('waits for running uploads when it stops, and starts no more', async () => {
  const { stager, uploads, start } = createStager();
  await start(0);
  const stopping = stager.stop();
  expect(await isPending(stopping)).toBe(true);
  uploads[0]?.resolve();
  await stopping;
  await expect(start(1)).rejects.toThrow('The run has ended');
  expect(uploads).toHaveLength(1);
});
