// The upkeep of a Delta Lake table in HDFS.
import { randomUUID } from 'node:crypto';
import { hadoopCluster } from '../support/hadoop/index.ts';
import { onTestFinished, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { keepTable, useVariables } from '../support/upkeep.ts';

const sandbox = useSandbox({});

test('Delta Lake in HDFS', async () => {
  const { conf, user } = await hadoopCluster();
  useVariables({ HADOOP_CONF_DIR: conf, HADOOP_USER_NAME: user });
  const lake = `hdfs:///user/${user}/upkeep-${randomUUID()}`;
  onTestFinished(async () => {
    await sandbox.lispingWithEnv(
      { HADOOP_CONF_DIR: conf, HADOOP_USER_NAME: user },
      'hdfs',
      'rm',
      '--recursive',
      lake,
    );
  });
  await keepTable(lake, `${lake}/good`);
});
