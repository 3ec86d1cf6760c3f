// An update writes the same data files on every host, if it starts from a copy of the same table.
import { randomUUID } from 'node:crypto';
import { cpSync } from 'node:fs';
import { hadoopCluster, installLocalRunner, skipReason } from '@lisping/test-support/hadoop';
import { startSeaweedFs } from '@lisping/test-support/seaweedfs';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { useSandbox, parseJson } from '../support/lisping.ts';
import { startLiveCluster } from '../support/live-cluster.ts';
import { TABLE_JOBS } from '../support/table-jobs.ts';

const sandbox = useSandbox(TABLE_JOBS);

async function lisping(line: string, env: Readonly<Record<string, string>> = {}) {
  const result = await sandbox.lispingWithEnv(env, ...line.split(' '), '--json');
  expect(result, result.stdout).toMatchObject({ code: 0 });
  return parseJson(result);
}

const merging = (table: string, feed = 'second.csv'): string =>
  `merge.mjs --input feed=${feed} --input sales=${table} --output ${table} --update --strict`;

let expected: object;
beforeAll(async () => {
  await lisping('run load.mjs --input both.csv --output original --delta');
  for (const copy of ['local', 'live'])
    cpSync(sandbox.file('original'), sandbox.file(copy), { recursive: true });
  const { parts } = await lisping(`run ${merging('local')}`);
  expected = { parts, commit: { addedFiles: 1, removedFiles: 1, addedRows: 2, removedRows: 1 } };
}, 120_000);

test('on a live cluster', async () => {
  const cluster = await startLiveCluster({ replicas: 1 });
  onTestFinished(() => cluster.stop());
  expect(await lisping(`run ${merging('live')} ${cluster.flags.join(' ')}`)).toMatchObject(
    expected,
  );
});

test('in S3', { tags: ['needs-seaweedfs'] }, async () => {
  const server = await startSeaweedFs();
  onTestFinished(() => server.stop());
  await lisping('run load.mjs --input both.csv --output s3://lake/sales --delta', server.env);
  expect(await lisping(`run ${merging('s3://lake/sales')}`, server.env)).toMatchObject(expected);
});

test.skipIf(skipReason() !== null)('on Hadoop', async () => {
  const cluster = await hadoopCluster();
  const env = {
    HADOOP_CONF_DIR: cluster.conf,
    HADOOP_USER_NAME: cluster.user,
    HADOOP_HOME: sandbox.file('hadoop'),
  };
  installLocalRunner(cluster, env.HADOOP_HOME);
  const home = `update-${randomUUID()}`;
  await lisping(`hdfs mkdir ${home}`, env);
  onTestFinished(async () => {
    await lisping(`hdfs rm --recursive ${home}`, env);
  });
  for (const path of ['original', 'second.csv']) await lisping(`hdfs put ${path} ${home}`, env);
  const line = `submit ${merging(`${home}/original`, `${home}/second.csv`)} --via cli --local-bytes 0`;
  expect(await lisping(line, env)).toMatchObject(expected);

  // Hadoop also reads the version of a time, and loads two tables, one of which gets a new column.
  await lisping(`hdfs put local ${home}`, env);
  const input = `sales=${home}/local@${new Date().toISOString()}`;
  const split = `submit split.mjs --input ${input} --output ${home} --append a --add-columns --via cli`;
  expect(await lisping(split, env)).toMatchObject({
    commits: { copy: { version: '0', addedRows: 3 }, original: { version: '2', addedRows: 3 } },
  });
});
