// An update writes the same data files on Hadoop's local runner as on the local engine.
import { randomUUID } from 'node:crypto';
import { hadoopCluster, installLocalRunner } from '../support/hadoop/index.ts';
import { expect, onTestFinished, test } from 'vitest';
import { merging, useUpdate } from './update.ts';

const { sandbox, lisping, expected } = useUpdate();

test('on Hadoop', async () => {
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
  expect(await lisping(line, env)).toMatchObject(expected());

  // Hadoop also reads the version of a time, and loads two tables, one of which gets a new column.
  await lisping(`hdfs put local ${home}`, env);
  const input = `sales=${home}/local@${new Date().toISOString()}`;
  const split = `submit split.mjs --input ${input} --output ${home} --append a --add-columns --via cli`;
  expect(await lisping(split, env)).toMatchObject({
    commits: { copy: { version: '0', addedRows: 3 }, original: { version: '2', addedRows: 3 } },
  });
});
