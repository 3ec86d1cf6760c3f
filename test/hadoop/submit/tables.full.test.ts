// Loads into a Delta Lake table with a job on YARN. engines/update.hadoop.test.ts uses the local
// runner.
import { randomUUID } from 'node:crypto';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import { expect, onTestFinished, test } from 'vitest';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { useSandbox } from '../../support/lisping.ts';
import { SECOND_DAY, tableCommands } from '../../support/table-commands.ts';
import { AFTER, TABLE_JOBS } from '../../support/table-jobs.ts';

const sandbox = useSandbox(TABLE_JOBS);
const { load } = tableCommands(sandbox);

test(
  'a daily load through `submit` writes the files of a local run into HDFS',
  { timeout: JOB_TIMEOUT_MS },
  async () => {
    const cluster = await hadoopCluster();
    const onHadoop = tableCommands(sandbox, {
      HADOOP_CONF_DIR: cluster.conf,
      HADOOP_USER_NAME: cluster.user,
    });
    const home = `tables-${randomUUID()}`;
    await onHadoop.lisping('hdfs', 'mkdir', home);
    onTestFinished(async () => {
      await onHadoop.lisping('hdfs', 'rm', '--recursive', home);
    });
    await onHadoop.lisping('hdfs', 'put', 'second.csv', home);
    const table = `hdfs:///user/${cluster.user}/${home}/sales`;
    await onHadoop.load('both.csv', table, '--delta');
    const flags = [
      '--via=http',
      '--local-bytes=0',
      `--input=feed=${home}/second.csv`,
      `--output=${home}/sales`,
      ...SECOND_DAY,
    ];
    const { parts } = await load('second.csv', 'local', '--delta');
    expect(await onHadoop.lisping('submit', 'load.mjs', ...flags)).toMatchObject({
      parts,
      passes: [{ ranOn: 'yarn' }],
      commit: { version: '1', addedFiles: 1, removedFiles: 1 },
    });
    expect(await onHadoop.list(table)).toBe(AFTER);
  },
);
