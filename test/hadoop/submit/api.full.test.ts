// Stops the public `submit()` on a real cluster, with a signal or from a callback.
import { createRequire } from 'node:module';
import type * as Lisping from 'lisping';
import { expect, onTestFinished, test, vi } from 'vitest';
import { hadoopCluster } from '../../support/hadoop/index.ts';
import {
  applicationState,
  createFixture,
  JOB_TIMEOUT_MS,
  waitForApplication,
} from '../support/failures/fixture.ts';
import { WORD_COUNT } from '../../support/jobs.ts';
import { useSandbox } from '../../support/lisping.ts';

// A job file needs the built package, whereas vitest would resolve an import to the sources.
const { submit } = createRequire(import.meta.url)('lisping') as typeof Lisping;

const sandbox = useSandbox({ 'job.ts': WORD_COUNT });

const file = sandbox.file('job.ts');

async function setUp(name: string) {
  const fixture = await createFixture(await hadoopCluster(), `lisping-${process.pid}-${name}`);
  vi.stubEnv('HADOOP_USER_NAME', fixture.user);
  onTestFinished(async () => {
    vi.unstubAllEnvs();
    await fixture.cleanup();
  });
  const { input, output, cluster } = fixture;
  return { fixture, options: { input, output, resourceManager: `${cluster.resourceManager}/` } };
}

// The application is killed before it starts a task.
test(
  'aborting kills the application and removes its files',
  { timeout: JOB_TIMEOUT_MS },
  async () => {
    const { fixture, options } = await setUp('abort');
    const stop = new AbortController();
    const error: unknown = await submit(file, {
      ...options,
      signal: stop.signal,
      onNotice: (message) => message.startsWith('YARN accepted') && stop.abort(),
    }).catch((reason: unknown) => reason);
    const application = await waitForApplication(fixture);
    expect(error).toMatchObject({ message: `Interrupted and killed ${application}` });
    expect(await applicationState(fixture, application)).toMatchObject({ finalStatus: 'KILLED' });
    expect(await fixture.hdfs.list(fixture.directory)).toMatchObject([{ path: fixture.input }]);
    expect(await fixture.hdfs.list(fixture.staging)).toEqual([]);
  },
);

test('an exception in a callback stops the submission', async () => {
  const { fixture, options } = await setUp('throw');
  const error = new Error('from the callback');
  const onNotice = (): void => {
    throw error;
  };
  await expect(submit(file, { ...options, onNotice })).rejects.toBe(error);
  expect(await fixture.hdfs.list(fixture.directory)).toMatchObject([{ path: fixture.input }]);
});
