// Tests planning from a manifest.
import { expect, test } from 'vitest';
import { createStores, putBlob, putJob, VERSION } from '../../../test/cluster/support/fixtures.ts';
import { planJob } from './plan.ts';

const source = { kind: 'url', url: 'hdfs://host/a', version: '1' } as const;

test("adopts the manifest's splits", async () => {
  const stores = createStores();
  const splits = [
    { file: 0, start: 200, length: 9 },
    { file: 0, start: 0, length: 200 },
  ];
  const spec = await putJob(stores, { files: [{ path: 'a', size: 209, source }], splits });
  expect(await planJob(spec, stores, VERSION)).toMatchObject({ plan: { splits } });
});

test('rejects a job that is too large, has unsafe names, or lacks a file', async () => {
  const stores = createStores();
  const files = [{ path: 'a', size: 10, source }];
  const withSplits = (length: number, split = { file: 0, start: 0, length: 1 }) =>
    putJob(stores, { files, splits: Array.from({ length }, () => split) });
  const spec = await withSplits(10_000);
  const blob = { kind: 'blob', sha256: await putBlob(stores, 'four') } as const;
  const cases = [
    [await withSplits(1, { file: 0, start: 5, length: 6 }), "a split is not in the job's input"],
    [await withSplits(1, { file: 1, start: 0, length: 0 }), "a split is not in the job's input"],
    [{ reduces: 5_000 }, '10,000 map tasks and 5,000 reduce tasks'],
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
    [await putJob(stores, { files: [{ path: 'a', size: 5, source: blob }] }), 'the input a'],
  ] as const;
  for (const [change, message] of cases) {
    expect(await planJob({ ...spec, ...change }, stores, VERSION)).toMatchObject({
      kind: 'plan-failed',
      error: { message: expect.stringContaining(message) },
    });
  }
});
