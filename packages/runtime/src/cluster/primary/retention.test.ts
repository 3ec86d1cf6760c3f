// Tests which files the primary deletes.
import { readdirSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { sha256Of } from '@lisping/runtime/bundle';
import { expect, test } from 'vitest';
import {
  createStores,
  putBlob,
  putJob,
  putOutput,
  VERSION,
} from '../../../test/cluster/support/fixtures.ts';
import { planJob } from './plan.ts';
import { sweep } from './retention.ts';

const CUTOFF = Date.UTC(2001, 0);

/** Stores a job that reads a blob and a part, and an unused blob and output. All are expired. */
async function createExpiredFiles() {
  const stores = createStores();
  const unused = await putBlob(stores, 'unused');
  for (const job of ['job', 'previous', 'unfetched']) await putOutput(stores, job, 'a');
  const spec = await putJob(stores, {
    files: [
      {
        path: 'a',
        size: 1,
        source: { kind: 'part', job: 'previous', name: 'part-00000', sha256: sha256Of('a') },
      },
      { path: 'b', size: 1, source: { kind: 'blob', sha256: await putBlob(stores, 'b') } },
    ],
  });
  for (const { directory } of [stores.blobs, stores.outputs]) {
    for (const name of readdirSync(directory)) utimesSync(join(directory, name), 1, 1);
  }
  return { stores, spec, unused };
}

test('deletes expired files', async () => {
  const { stores } = await createExpiredFiles();
  expect(await sweep(stores, [], CUTOFF)).toEqual({ blobs: 4, outputs: 3 });
  expect(readdirSync(stores.blobs.directory)).toEqual([]);
  expect(readdirSync(stores.outputs.directory)).toEqual([]);
});

test("keeps a running job's files however old they are, and for a full period after it", async () => {
  const { stores, spec, unused } = await createExpiredFiles();
  expect(await sweep(stores, [spec], Infinity)).toEqual({ blobs: 1, outputs: 1 });
  expect(readdirSync(stores.blobs.directory)).not.toContain(unused);
  expect(readdirSync(stores.outputs.directory)).toEqual(['job', 'previous']);
  expect(await sweep(stores, [], CUTOFF)).toEqual({ blobs: 0, outputs: 0 });
});

test('keeps the input of a job that is planned but not yet journaled', async () => {
  const { stores, spec } = await createExpiredFiles();
  await planJob(spec, stores, VERSION);
  await sweep(stores, [], CUTOFF);
  expect(await planJob(spec, stores, VERSION)).toMatchObject({ kind: 'planned' });
});
