// The public `submit()`, as an application calls it. output.test.ts runs a job to its end with it.
import { execFile } from 'node:child_process';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import type * as Lisping from 'lisping';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { hadoopCluster, skipReason, STARTING_MS } from '@lisping/test-support/hadoop';
import {
  applicationState,
  createFixture,
  waitForApplication,
} from '../support/failures/fixture.ts';
import { WORD_COUNT } from '../support/jobs.ts';
import { useSandbox } from '../support/lisping.ts';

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

test('takes a file URL, and rejects a NameNode without a scheme', { tags: 'long' }, async () => {
  const result = submit(pathToFileURL(file), { input: 'a', output: 'z', nameNode: 'namenode' });
  await expect(result).rejects.toMatchObject({
    code: 'LISPING_E_CONFIG',
    message: 'Invalid NameNode URL "namenode"',
  });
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

test('importing the package does not load the Hadoop bridge', { tags: 'long' }, async () => {
  const hooks = `export function load(url, context, next) {
    if (url.includes('/hadoop-bridge/')) throw new Error('loaded the bridge');
    return next(url, context);
  }`;
  const program = `import { register } from 'node:module';
    register(${JSON.stringify(`data:text/javascript,${encodeURIComponent(hooks)}`)});
    const { submit } = await import('lisping');
    await submit().catch((error) => console.log(error.message));`;
  const args = ['--input-type=module', '--eval', program];
  const { stdout } = await promisify(execFile)(process.execPath, args, {
    cwd: import.meta.dirname,
  });
  expect(stdout).toBe('loaded the bridge\n');
});

describe.skipIf(skipReason() !== null)('on a real cluster', { timeout: STARTING_MS }, () => {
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
  test('aborting kills the application and removes its files', async () => {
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
  });

  test('an exception in a callback stops the submission', async () => {
    const { fixture, options } = await setUp('throw');
    const error = new Error('from the callback');
    const onNotice = (): void => {
      throw error;
    };
    await expect(submit(file, { ...options, onNotice })).rejects.toBe(error);
    expect(await fixture.hdfs.list(fixture.directory)).toMatchObject([{ path: fixture.input }]);
  });
});
