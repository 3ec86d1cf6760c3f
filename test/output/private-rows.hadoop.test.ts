// The new files of a table in HDFS are as private as its other files.
import { randomUUID } from 'node:crypto';
import { hdfsFileSystem, webHdfs } from '@lisping/storage/hdfs';
import { hadoopCluster } from '../support/hadoop/index.ts';
import { onTestFinished, test } from 'vitest';
import { keepPrivate } from './support/private-rows.ts';
import { useVariables } from '../support/upkeep.ts';

test.each(['directory', 'Delta Lake'] as const)('private rows stay private: %s', async (kind) => {
  const { conf, user, nameNode } = await hadoopCluster();
  useVariables({ HADOOP_CONF_DIR: conf, HADOOP_USER_NAME: user });
  const files = hdfsFileSystem(webHdfs({ nameNodes: [nameNode], user }));
  const output = `hdfs:///user/${user}/private-${randomUUID()}`;
  onTestFinished(async () => {
    await files.delete(output);
    await files.close?.();
  });
  await keepPrivate(files, { kind, output });
});
