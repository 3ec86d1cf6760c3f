// The delegation tokens of a pipeline, of a failed job and of a rejected application, and a ticket
// that is lost during a job, on a cluster with Kerberos.
import { rmSync } from 'node:fs';
import { expect, test } from 'vitest';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import { JOB_TIMEOUT_MS, poll } from '../support/failures/fixture.ts';
import { parseJson } from '../../support/lisping.ts';
import { useTokenRecorder } from '../support/token-recorder.ts';

const { home, sandbox, environment, succeed, submit, validity, expectCanceledByYarn } =
  useTokenRecorder('passes');

test(
  'a pipeline gives the bytes of a local run, with a token for each pass',
  { timeout: JOB_TIMEOUT_MS },
  async () => {
    const result = await submit('pipeline.ts', 'in/a', 'piped', '--fetch', 'piped');
    expect(parseJson(result)).toMatchObject({ via: 'http', warnings: [] });
    await succeed('run', 'pipeline.ts', '--input', 'in/a', '--output', 'piped-locally');
    expect(sandbox.readDirectory('piped')).toEqual(sandbox.readDirectory('piped-locally'));
    await expectCanceledByYarn(3);
  },
);

test('explains a mapper that throws', { timeout: JOB_TIMEOUT_MS }, async () => {
  const oneAttempt = ['--property', 'mapreduce.map.maxattempts=1'];
  expect(parseJson(await submit('bad.ts', 'in/a', 'bad', ...oneAttempt))).toMatchObject({
    error: {
      code: 'LISPING_E_JOB_THREW',
      where: { file: 'bad.ts', line: 4 },
      record: { input: `${home}/in/a`, offset: 4, text: 'one two' },
    },
  });
  await expectCanceledByYarn(2);
});

test(
  'cancels the token of an application that YARN rejects',
  { timeout: JOB_TIMEOUT_MS },
  async () => {
    const renewer = ['--property', 'yarn.resourcemanager.principal=bob'];
    expect(parseJson(await submit('count.ts', 'in', 'rejected', ...renewer))).toMatchObject({
      error: { code: 'LISPING_E_YARN', hint: expect.stringContaining('could not renew') },
    });
    expect(await validity()).toEqual([false, false]);
  },
);

test(
  'reads the counters of a job that outlasts the ticket',
  { timeout: JOB_TIMEOUT_MS },
  async () => {
    const { kerberos, resourceManager } = await hadoopCluster({ secure: true });
    const login = await kerberos.logIn('ann');
    const paths = ['--input', `${home}/in/a`, '--output', `${home}/outlasted`];
    const command = ['submit', 'count.ts', '--resource-manager', resourceManager, ...paths];
    const running = sandbox.startWithEnv({ ...environment(), ...login }, ...command);
    let progress = '';
    running.process.stderr!.on('data', (chunk: Buffer) => {
      progress += chunk.toString();
    });
    await poll(() => progress.includes('YARN accepted') || undefined);
    rmSync(login.KRB5CCNAME.replace('FILE:', ''));
    const { code, stdout } = await running.result;
    expect(code, progress).toBe(0);
    expect(stdout).toContain('Input  2 records');
    expect(stdout).not.toContain('LISPING_W_NO_COUNTERS');
  },
);
