// An update writes the same data files on every host, if it starts from a copy of the same table.
import { startSeaweedFs } from '../support/seaweedfs.ts';
import { expect, onTestFinished, test } from 'vitest';
import { startLiveCluster } from '../support/live-cluster.ts';
import { merging, useUpdate } from './update.ts';

const { lisping, expected } = useUpdate();

test('on a live cluster', async () => {
  const cluster = await startLiveCluster({ replicas: 1 });
  onTestFinished(() => cluster.stop());
  expect(await lisping(`run ${merging('live')} ${cluster.flags.join(' ')}`)).toMatchObject(
    expected(),
  );
});

test('in S3', { tags: ['needs-seaweedfs'] }, async () => {
  const server = await startSeaweedFs();
  onTestFinished(() => server.stop());
  await lisping('run load.mjs --input both.csv --output s3://lake/sales --delta', server.env);
  expect(await lisping(`run ${merging('s3://lake/sales')}`, server.env)).toMatchObject(expected());
});
