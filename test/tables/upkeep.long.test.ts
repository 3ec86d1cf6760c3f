// The upkeep of an Iceberg table, and of a Delta Lake table in S3.
import { startLakePeers } from '../support/lake.ts';
import { startSeaweedFs } from '../support/seaweedfs.ts';
import { expect, onTestFinished, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { keepTable, useVariables } from '../support/upkeep.ts';

const sandbox = useSandbox({});

test('Iceberg', { tags: ['needs-lake-peers'] }, async () => {
  const peers = await startLakePeers(sandbox.path);
  onTestFinished(() => peers.stop());
  useVariables(peers.env);
  await keepTable('table://shop', 'table://shop.good');
  expect(
    await peers.run(
      "result = catalog.load_table('shop.good').scan('id = 1').to_arrow().to_pylist()",
    ),
  ).toEqual([{ id: 1, points: [{ x: 1, y: null }], note: null }]);
});

test('Delta Lake in S3', { tags: ['needs-seaweedfs'] }, async () => {
  const server = await startSeaweedFs();
  onTestFinished(() => server.stop());
  useVariables(server.env);
  await keepTable('s3://lake/kept', 's3://lake/kept/good');
});
