// Tests planning from a manifest.
import { planSplits } from '@lisping/core';
import { expect, test } from 'vitest';
import { createStores, putBlob, putJob, VERSION } from '../../test/support/fixtures.ts';
import { planJob } from './plan.ts';

const source = { kind: 'url', url: 'hdfs://host/a', version: '1' } as const;

test.each([0, 100])('plans the splits of a local run with splitBytes %i', async (splitBytes) => {
  const stores = createStores();
  const files = [
    { path: 'a', size: 209, blockSize: 50, source },
    { path: 'b.gz', size: 1e12, source },
  ];
  expect(
    await planJob({ ...(await putJob(stores, { files })), splitBytes }, stores, VERSION),
  ).toMatchObject({
    plan: { splits: planSplits(files, splitBytes || null, true) },
  });
});

test('gives a job with a source one empty split', async () => {
  const stores = createStores();
  expect(await planJob(await putJob(stores, { hasSource: true }), stores, VERSION)).toMatchObject({
    plan: { splits: [{ start: 0, length: 0 }] },
  });
});

test('rejects a job that is too large, has unsafe names, or lacks a file', async () => {
  const stores = createStores();
  const spec = await putJob(stores, { files: [{ path: 'a', size: 1e15, source }] });
  const blob = { kind: 'blob', sha256: await putBlob(stores, 'four') } as const;
  const cases = [
    [{ splitBytes: 1 }, '1,000,000,000,000,000 map tasks'],
    [{ splitBytes: 1e11, reduces: 5_000 }, '10,000 map tasks and 5,000 reduce tasks'],
    [{ reduces: 5_001 }, '5,001 reduce tasks, and the limit is 5,000'],
    [{ output: '../x' }, 'malformed name'],
    [{ input: '../primary.json' }, 'malformed name'],
    [{ code: '../primary.json' }, 'malformed name'],
    [{ code: '0'.repeat(64) }, "does not have the job's code"],
    [{ input: spec.code }, 'manifest is malformed'],
    [
      await putJob(stores, { version: '0.9.0' }),
      'submitted with Lisping 0.9.0, but the cluster runs Lisping 1.0.0',
    ],
    [{ input: await putBlob(stores, '{"inputs":[]}') }, 'submitted with an older version'],
    [await putJob(stores, { files: [{ path: 'a', size: 5, source: blob }] }), 'the input a'],
  ] as const;
  for (const [change, message] of cases) {
    expect(await planJob({ ...spec, ...change }, stores, VERSION)).toMatchObject({
      kind: 'plan-failed',
      error: { message: expect.stringContaining(message) },
    });
  }
});
