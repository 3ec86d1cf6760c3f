// The checks of `lisping doctor` on a stub cluster, without the trial job.
import { expect, test } from 'vitest';
import type { Check } from '../src/doctor/check.ts';
import { checkCluster } from '../src/doctor/doctor.ts';
import { checkNodes } from '../src/doctor/yarn-checks.ts';
import { createResourceManager } from '../src/yarn/resource-manager.ts';
import { STAGING, StubCluster } from './support/stub-cluster.ts';
import { serveStub } from './support/stub-server.ts';

/** Returns the state of each check, by its name. */
async function examine(cluster: StubCluster, output: string) {
  const checks: Check[] = [];
  const onCheck = (check: Check) => checks.push(check);
  const options = { inputs: ['/in'], output, trial: false, onCheck, onEvent() {} };
  await checkCluster({ ...cluster.route, ...options }).done;
  return Object.fromEntries(checks.map(({ name, state }) => [name, state]));
}

const HEALTHY = {
  'resource-manager': 'ok',
  nodes: 'ok',
  queue: 'ok',
  route: 'ok',
  'history-server': 'ok',
  namenode: 'ok',
  permissions: 'ok',
  datanode: 'ok',
  input: 'ok',
  output: 'ok',
  'node-on-cluster': 'skipped',
};

test('passes a healthy cluster, and leaves no files', async () => {
  const cluster = await StubCluster.start({ '/in/a': 'a' });
  expect(await examine(cluster, '/out')).toEqual(HEALTHY);
  const names = ['/', '/user/ann', STAGING].flatMap((directory) => cluster.hdfs.list(directory));
  expect(names).toEqual(['in', 'tmp', 'user']);
});

test('a failure skips only the checks that depend on it', async () => {
  const cluster = await StubCluster.start({ '/in/a': 'a' });
  cluster.hdfs.readOnly.add(STAGING);
  cluster.intercept = ({ path, query }) =>
    path.endsWith('/history/info') || query.get('op') === 'OPEN' ? [404] : undefined;
  expect(await examine(cluster, '/in')).toEqual({
    ...HEALTHY,
    'history-server': 'failed',
    permissions: 'failed',
    datanode: 'skipped',
    input: 'failed',
    output: 'failed',
  });
});

test('warns of a missing history server', async () => {
  const cluster = await StubCluster.start({ '/in/a': 'a' });
  cluster.intercept = ({ path }) => (path.endsWith('/history/info') ? 'cut' : undefined);
  expect(await examine(cluster, '/out')).toEqual({ ...HEALTHY, 'history-server': 'warning' });
});

test('fails without an active node, and warns of lost nodes and of a full cluster', async () => {
  const check = async (changes: object) => {
    const nodes = { activeNodes: 2, unhealthyNodes: 0, lostNodes: 0 };
    const clusterMetrics = { ...nodes, availableMB: 1, totalMB: 9, ...changes };
    const resourceManager = await serveStub(() => [200, { clusterMetrics }]);
    return await checkNodes(createResourceManager({ resourceManager, user: 'ann' }));
  };
  expect(await check({})).toBe('2 active, 1 of 9 MB free');
  await expect(check({ activeNodes: 0 })).rejects.toThrow('No NodeManager is active');
  for (const changes of [{ lostNodes: 1 }, { unhealthyNodes: 1 }, { availableMB: 0 }])
    expect(await check(changes)).toHaveProperty('hint');
});
