// The delegation tokens of a pipeline, of a failed job and of a rejected application, on a cluster
// with Kerberos.
import { expect, test } from 'vitest';
import { JOB_TIMEOUT_MS } from '../support/failures/fixture.ts';
import { parseJson } from '../../support/lisping.ts';
import { useTokenRecorder } from '../support/token-recorder.ts';

const { home, sandbox, succeed, submit, validity, expectCanceledByYarn } =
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
