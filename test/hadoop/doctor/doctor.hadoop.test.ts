// On a real cluster, `lisping doctor` reports each failed check with a hint. These tests start no
// trial job.
import { expect, test } from 'vitest';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import { states, useDoctor } from '../support/doctor.ts';
import { parseJson, useSandbox } from '../../support/lisping.ts';

const sandbox = useSandbox({});
const { doctor } = useDoctor(sandbox, 'doctor');

test('explains how to create a missing home directory', async () => {
  const result = await doctor({ HADOOP_USER_NAME: 'new-user' });
  expect(result.code).toBe(4);
  expect(states(result)).toMatchObject({
    namenode: 'ok',
    permissions: 'failed',
    datanode: 'skipped',
    'node-on-cluster': 'skipped',
  });
  const hint = /hdfs dfs -mkdir -p \/user\/new-user/;
  expect(parseJson(result)).toMatchObject({
    error: { code: 'LISPING_E_HDFS_DENIED', hint: expect.stringMatching(hint) },
  });
});

test('distinguishes unreachable DataNodes from an unreachable NameNode', async () => {
  const result = await doctor({ LISPING_HDFS_HOSTS: '127.0.0.1=127.0.0.1:9' }, '--no-trial');
  expect(result.code).toBe(4);
  expect(states(result)).toMatchObject({ permissions: 'ok', datanode: 'failed' });
  const hint = /LISPING_HDFS_HOSTS/;
  expect(parseJson(result)).toMatchObject({
    error: { code: 'LISPING_E_NETWORK', hint: expect.stringMatching(hint) },
  });
});

test('checks the queue, the input and the output independently', async () => {
  const flags = ['--queue', 'nowhere', '--input', '/no/such', '--output', '/user'];
  const result = await doctor({}, ...flags, '--no-trial');
  expect(result.code).toBe(4);
  expect(states(result)).toMatchObject({
    queue: 'failed',
    input: 'failed',
    output: 'failed',
    datanode: 'ok',
  });
  expect(parseJson(result)).toMatchObject({ error: { hint: expect.stringMatching(/default/) } });
});

test("detects a NameNode's address passed as --resource-manager", async () => {
  const cluster = await hadoopCluster();
  const wrong = ['doctor', '--no-trial', '--json', '--resource-manager', cluster.nameNode];
  const result = await sandbox.lispingWithEnv({ HADOOP_HOME: '', PATH: '/nowhere' }, ...wrong);
  expect(result.code).toBe(4);
  expect(parseJson(result)).toMatchObject({
    error: { code: 'LISPING_E_YARN', hint: expect.stringMatching(/8088/) },
  });
});
