// The options of the public `submit()`, which it checks before it contacts a cluster.
import { createRequire } from 'node:module';
import type * as Lisping from 'lisping';
import { expect, test } from 'vitest';
import { variations } from '../../support/cases.ts';
import { WORD_COUNT } from '../../support/jobs.ts';
import { useSandbox } from '../../support/lisping.ts';

// A job file needs the built package, whereas vitest would resolve an import to the sources.
const { job, submit } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const sandbox = useSandbox({ 'job.ts': WORD_COUNT });

const file = sandbox.file('job.ts');
const valid = { input: 'in', output: 'out', resourceManager: 'http://127.0.0.1:1' };

test.each([
  [{ overwritePartitions: 'dynamic' }, 'must be "written", "all", or an array'],
  [{ output: undefined }, '"output" is required'],
  [{ resourceManager: 'rm:8088' }, '"resourceManager" must be http://HOST:PORT'],
  [{ resourceManager: 'http://rm:99999' }, '"resourceManager" must be http://HOST:PORT'],
  [{ resourceManager: ['http://a', 'http://b'] }, 'separated by commas'],
  [{ properties: { a: 1 } }, '"properties" must be an object whose values are strings'],
])('rejects the options %j', async (options, message) => {
  await expect(submit(file, { ...valid, ...options } as never)).rejects.toMatchObject({
    code: 'LISPING_E_USAGE',
    message: expect.stringContaining(message),
  });
});

test.each([
  { output: 'file:///out' },
  // Inputs are checked only after the job file has been evaluated, which is slow.
  ...variations([{ input: ['in,FILE:/in'] }, { input: { a: 'file:///in' } }]),
])('does not take the URL in %j for a path in HDFS', async (options) => {
  await expect(submit(file, { ...valid, ...options })).rejects.toThrow('cannot use a file:// URL');
});

test('rejects a job object', async () => {
  const result = submit(job({ map() {} }) as never, valid);
  await expect(result).rejects.toMatchObject({ code: 'LISPING_E_JOB_SHAPE' });
});

test('rejects with the reason of an aborted signal as the cause', async () => {
  await expect(submit(file, { ...valid, signal: AbortSignal.abort('late') })).rejects.toMatchObject(
    {
      code: 'LISPING_E_INTERRUPTED',
      message: 'Interrupted before YARN accepted the job',
      cause: 'late',
    },
  );
});
