// The trial job of `lisping doctor` leaves nothing on the cluster. The docs' test also runs a trial
// job.
import { expect, test } from 'vitest';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import { states, useDoctor } from '../support/doctor.ts';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { WORD_COUNT } from '../../support/jobs.ts';
import { useSandbox } from '../../support/lisping.ts';

const sandbox = useSandbox({ 'word.ts': WORD_COUNT });
const { user, doctor, listFiles } = useDoctor(sandbox, 'trial');

test('passes every check and leaves no files in HDFS', { timeout: JOB_TIMEOUT_MS }, async () => {
  const result = await doctor({}, 'word.ts', '--output', `new-${process.pid}`);
  expect(result).toMatchObject({ code: 0, stderr: '' });
  expect(new Set(Object.values(states(result)))).toEqual(new Set(['ok']));
  expect(result.stdout).toContain(`Node ${process.version} on `);
  expect(await listFiles.home()).toEqual([]);
  expect(await listFiles.staging()).toEqual([]);
});

test('Ctrl-C kills the trial job and removes its files', { timeout: JOB_TIMEOUT_MS }, async () => {
  const cluster = await hadoopCluster();
  const started = sandbox.startWithEnv(
    { HADOOP_USER_NAME: user },
    'doctor',
    '--resource-manager',
    cluster.resourceManager,
  );
  const accepted = new Promise<string>((resolve) => {
    started.process.stderr?.on('data', (chunk: Buffer) => {
      const [id] = /(?<=YARN accepted )application_\d+_\d+/.exec(chunk.toString()) ?? [];
      if (id !== undefined) resolve(id);
    });
  });
  const id = await accepted;
  started.process.kill('SIGINT');
  expect((await started.result).code).toBe(130);
  expect(await listFiles.home()).toEqual([]);
  const answer = await fetch(`${cluster.resourceManager}/ws/v1/cluster/apps/${id}/state`);
  expect(await answer.json()).toEqual({ state: 'KILLED' });
});
