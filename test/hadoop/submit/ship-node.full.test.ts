// Runs jobs whose tasks cannot load the system's libatomic, because an empty file of that name
// comes first on their library path.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import { createFixture, JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { ONE_ATTEMPT } from '../support/failures/failure-case.ts';
import { WORD_COUNT } from '../../support/jobs.ts';
import { parseJson, useSandbox } from '../../support/lisping.ts';

const sandbox = useSandbox({ 'job.ts': WORD_COUNT, 'lib/libatomic.so.1': '' });

/** Runs the command as a new user, and returns the output of `--json`. */
async function runWithoutLibatomic(name: string, ...args: string[]): Promise<unknown> {
  const cluster = await hadoopCluster();
  const fixture = await createFixture(cluster, `${name}-${process.pid}`);
  const [installation = ''] = cluster.command.split('/bin/');
  const { hdfs, user, input, output } = fixture;
  try {
    await hdfs.mkdirs(`/user/${user}`, '777');
    fixture.onCleanup(() => hdfs.delete(`/user/${user}`, { recursive: true }));
    const result = await sandbox.startWithEnv(
      { HADOOP_USER_NAME: user, HADOOP_CONF_DIR: cluster.conf, HADOOP_HOME: installation },
      ...args,
      `--input=${input}`,
      `--output=${output}`,
      `--property=mapreduce.admin.user.env=LD_LIBRARY_PATH=${sandbox.path}/lib`,
      '--json',
      ...ONE_ATTEMPT,
    ).result;
    return { exit: result.code, ...parseJson(result) };
  } finally {
    await fixture.cleanup();
  }
}

test.concurrent.for(['http', 'cli'])(
  'a job with --ship-node succeeds via %s',
  { timeout: JOB_TIMEOUT_MS },
  async (via) => {
    const args = ['submit', 'job.ts', '--ship-node', '--via', via];
    expect(await runWithoutLibatomic(`ship-${via}`, ...args)).toMatchObject({ exit: 0, via });
  },
);

test.concurrent('doctor names the library', { timeout: JOB_TIMEOUT_MS }, async ({ skip }) => {
  skip(!readFileSync('/proc/self/maps', 'utf8').includes('libatomic'), 'Node needs no libatomic');
  expect(await runWithoutLibatomic('ship-doctor', 'doctor', 'job.ts')).toMatchObject({
    checks: expect.arrayContaining([
      expect.objectContaining({
        name: 'node-on-cluster',
        detail: expect.stringContaining('needs the shared library libatomic.so.1'),
      }),
    ]),
  });
});
