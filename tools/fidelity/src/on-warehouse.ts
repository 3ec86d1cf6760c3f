// The case `warehouse` of `npm run soak -- clusters`. On YARN, `submit` joins an ORC table with a
// text table, both by name, and loads one day into a third. The client is killed between its commit
// and the partition's registration. The same command must then complete the load, with the parts of
// a local run.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import {
  freePorts,
  publishMetastore,
  startCluster,
  startMetastore,
  type HadoopCluster,
} from '@lisping/test-support/hadoop';
import { createShop } from '@lisping/test-support/shop';
import { partsIn } from './case-runner.ts';
import { lisping, scratch } from './cluster-client.ts';

const DAY = '2026-03-01';

const PROGRAM = `import { hive, read } from 'lisping';
const shops = read('shops', hive({ schema: { shop: 'string', city: 'string' } }));
export default read('sales', hive({ schema: { shop: 'string', amount: 'decimal(9,2)', dt: 'string' } }))
  .filter((sale) => sale.dt === '${DAY}')
  .join(shops, 'shop', 'shop')
  .map(([sale, { city }]) => ({ ...sale, shop: city + ' ' + sale.shop }))
  .groupBy('shop', 'dt')
  .aggregate((a) => ({ total: a.sum('amount') }))
  .write(hive({ schema: { shop: 'string', total: 'decimal(18,2)' } }), { partitionBy: ['dt'] });
`;

const JOB = [
  'daily.ts',
  '--input=sales=table://shop.sales',
  '--input=shops=table://shop.shops',
  '--reduces=2',
];
const SUBMIT = [
  'submit',
  ...JOB,
  '--output=table://shop.totals',
  `--overwrite-partitions=dt=${DAY}`,
  '--local-bytes=0',
];

export async function loadWarehouse(secure: boolean): Promise<void> {
  const { cluster } = await startCluster({ secure });
  const metastore = await startMetastore({ secure });
  publishMetastore(metastore, cluster);
  const { totals } = await createShop(cluster, metastore);
  const partition = `${metastore.warehouse}/shop.db/totals/dt=${DAY}`;
  writeFileSync(join(scratch, 'daily.ts'), PROGRAM);

  const local = await lisping(cluster, 'run', ...JOB, '--output=totals-local');
  assert.equal(local.error, undefined);
  const expected = partsIn(join(scratch, 'totals-local', `dt=${DAY}`)).files;
  const assertSameParts = async (copy: string): Promise<void> => {
    assert.equal((await lisping(cluster, 'hdfs', 'get', partition, copy)).error, undefined);
    assert.deepEqual(partsIn(join(scratch, copy)).files, expected);
  };

  await submitUntilRegistration(cluster, new URL(metastore.uri));
  await assertSameParts('totals-committed');
  assert.deepEqual(await totals.listPartitions(), []);

  const { error, counters, warnings } = await lisping(cluster, ...SUBMIT);
  assert.equal(error, undefined);
  assert.deepEqual({ counters, warnings }, { counters: local.counters, warnings: [] });
  await assertSameParts('totals-registered');
  const registered = (await totals.listPartitions()).map(({ values, location }) => ({
    values,
    location,
  }));
  assert.deepEqual(registered, [{ values: [DAY], location: partition }]);
}

/**
 * Submits through a proxy of the metastore, which kills the client instead of forwarding its call
 * to add partitions.
 */
async function submitUntilRegistration(cluster: HadoopCluster, metastore: URL): Promise<void> {
  const kill = new AbortController();
  const proxy = createServer((client) => {
    const server = connect(Number(metastore.port), metastore.hostname);
    server.on('error', () => client.destroy()).pipe(client);
    client.on('error', () => server.destroy()).on('close', () => server.destroy());
    client.on('data', (chunk) => {
      if (chunk.includes('add_partitions')) kill.abort();
      if (!kill.signal.aborted) server.write(chunk);
    });
  });
  const [port] = await freePorts(1);
  await once(proxy.listen(port, '127.0.0.1'), 'listening');
  const variables = { LISPING_CATALOG: `thrift://${metastore.hostname}:${port}` };
  try {
    const printed = await lisping({ ...cluster, variables, signal: kill.signal }, ...SUBMIT);
    assert.fail(`The client ended before it was killed: ${JSON.stringify(printed)}`);
  } catch (error) {
    if (!kill.signal.aborted) throw error;
  } finally {
    proxy.close();
  }
}
