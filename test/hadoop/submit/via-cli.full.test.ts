// If YARN's REST API rejects submissions, `lisping submit` falls back to the local hadoop command.
// Errors and Ctrl-C must behave as they do over HTTP. Every job here gets there by that fallback,
// and has to override hostile site defaults.
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { hadoopCluster, STARTING_MS, type HadoopCluster } from '../../support/hadoop/index.ts';
import {
  waitForApplication,
  poll,
  createFixture,
  applicationState,
  JOB_TIMEOUT_MS,
  waitForState,
  type Fixture,
} from '../support/failures/fixture.ts';
import { startReadOnlyProxy, startTcpProxy } from '../support/failures/stub-servers.ts';
import { configurationWith, HOSTILE_DEFAULTS } from '../support/client-configuration.ts';
import { jobFile, WORD_COUNT } from '../../support/jobs.ts';
import { parseJson, createSandbox, type Sandbox } from '../../support/lisping.ts';

const FILES = {
  'good.ts': WORD_COUNT,
  'jobs/bad.ts': `import { refuse } from '../lib/refuse.ts';\n${jobFile('map: refuse, reduce() {},')}`,
  'lib/refuse.ts': `export function refuse(line, emit) {
  if (line === 'one two') throw new Error('not for us');
  emit(line, 1);
}`,
  'slow.ts': jobFile(
    `map() { Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 60_000); },`,
  ),
};

describe('through the hadoop command', () => {
  let cluster: HadoopCluster;

  beforeAll(async () => {
    cluster = await hadoopCluster();
  }, STARTING_MS);

  test(
    'does not fall back to a command that targets another cluster',
    { timeout: JOB_TIMEOUT_MS },
    async () => {
      await withFixture('other', async (fixture, submit) => {
        const unreachable = await submit('good.ts', '--resource-manager', 'http://127.0.0.1:1')
          .result;
        expect(parseJson(unreachable)).toMatchObject({ error: { code: 'LISPING_E_NETWORK' } });
        const other = {
          'fs.defaultFS': 'hdfs://127.0.0.2:8020',
          'dfs.namenode.http-address': '127.0.0.2:9870',
        };
        const elsewhere = await submit.configured(other, 'good.ts').result;
        expect(parseJson(elsewhere)).toMatchObject({
          error: {
            code: 'LISPING_E_CONFIG',
            message: expect.stringMatching(/hadoop command uses hdfs:\/\/127\.0\.0\.2:8020/),
          },
        });
        await expect(fixture.hdfs.status(fixture.output)).rejects.toMatchObject({
          code: 'LISPING_E_HDFS_MISSING',
        });
      });
    },
  );

  test(
    'falls back automatically, and reports a failed task with its location and record',
    { timeout: JOB_TIMEOUT_MS },
    async () => {
      await withFixture('bad', async (fixture, submit) => {
        const result = await submit('jobs/bad.ts', '--property', 'mapreduce.map.maxattempts=1')
          .result;
        expect(result.code).toBe(1);
        expect(parseJson(result)).toMatchObject({
          error: {
            code: 'LISPING_E_JOB_THREW',
            message: expect.stringMatching(/not for us; map task 0 of .* failed after 1 attempt/),
            where: { file: 'lib/refuse.ts', line: 2 },
            record: { offset: 4, text: 'one two' },
          },
        });
        await expect(fixture.hdfs.status(fixture.output)).rejects.toMatchObject({
          code: 'LISPING_E_HDFS_MISSING',
        });
      });
    },
  );

  test('Ctrl-C kills the job', { timeout: JOB_TIMEOUT_MS }, async () => {
    await withFixture('slow', async (fixture, submit) => {
      const { process: child, result } = submit('slow.ts');
      const application = await waitUntilRunning(fixture);
      child.kill('SIGINT');
      expect(await result).toMatchObject({ code: 130 });
      expect(await applicationState(fixture, application)).toMatchObject({ finalStatus: 'KILLED' });
      expect(await fixture.hdfs.list(fixture.staging)).toEqual([]);
    });
  });

  // This test differs from the previous one only in the moment of the signal.
  test(
    'Ctrl-C kills the job even before the command has printed the application ID',
    { timeout: JOB_TIMEOUT_MS },
    async () => {
      await withFixture('early', async (fixture, submit) => {
        const { process: child, result } = submit('slow.ts');
        const application = await waitForApplication(fixture);
        child.kill('SIGINT');
        expect(await result).toMatchObject({ code: 130 });
        expect(await applicationState(fixture, application)).toMatchObject({
          finalStatus: 'KILLED',
        });
      });
    },
  );

  test(
    'losing the connection is not reported as a job failure',
    { timeout: JOB_TIMEOUT_MS },
    async () => {
      await withFixture('lost', async (fixture, submit) => {
        const { address, close, requestCount } = await startTcpProxy(withRpcAddress(fixture));
        // Once the ApplicationMaster is up, the command polls only the master. Delay its start.
        const isReady = barrier(fixture);
        const properties = [
          `yarn.resourcemanager.address=${new URL(address).host}`,
          // The default retries would take many minutes.
          'yarn.resourcemanager.connect.max-wait.ms=2000',
          'yarn.resourcemanager.connect.retry-interval.ms=500',
          'ipc.client.connect.max.retries=1',
          'yarn.app.mapreduce.client.max-retries=1',
          'yarn.app.mapreduce.client.job.max-retries=0',
          `yarn.app.mapreduce.am.command-opts=-Xmx300m ${isReady.waiting}`,
        ];
        const flags = properties.flatMap((each) => ['--property', each]);
        const { process: child, result } = submit.asText('good.ts', ...flags);
        await waitForStderr(child, /YARN accepted/);
        const application = await waitForApplication(fixture);
        // If the first few RPCs fail, the command deletes the job's files. Wait until it is
        // polling.
        const before = requestCount();
        await poll(() => requestCount() > before + 10 || undefined);
        close();
        expect((await result).stderr).toMatch(/may\s+still\s+be\s+running[^]*LISPING_E_NETWORK/);
        isReady.open();
        await waitForState(fixture, application, 'FINISHED');
        expect(await applicationState(fixture, application)).toMatchObject({
          finalStatus: 'SUCCEEDED',
        });
        expect(await submit('good.ts').result).toMatchObject({ code: 0 });
        const names = (await fixture.hdfs.list(fixture.output)).map(({ path }) => path);
        expect(names).toContain(`${fixture.output}/_SUCCESS`);
        expect(names).toContain(`${fixture.output}/part-00000`);
      });
    },
  );

  test(
    'an external kill is not reported as a job failure',
    { timeout: JOB_TIMEOUT_MS },
    async () => {
      await withFixture('killed', async (fixture, submit) => {
        const { result } = submit('slow.ts');
        await kill(fixture, await waitUntilRunning(fixture));
        expect(await result).toMatchObject({ code: 4 });
        expect(parseJson(await result)).toMatchObject({
          error: { code: 'LISPING_E_YARN', message: expect.stringMatching(/was killed/) },
        });
      });
    },
  );

  interface Submit {
    (job: string, ...flags: readonly string[]): ReturnType<Sandbox['start']>;
    /** Submits without --json. */
    asText(job: string, ...flags: readonly string[]): ReturnType<Sandbox['start']>;
    /** Submits with these properties added to the cluster's configuration files. */
    configured(
      properties: Readonly<Record<string, string>>,
      job: string,
    ): ReturnType<Sandbox['start']>;
  }

  async function withFixture(
    name: string,
    body: (fixture: Fixture, submit: Submit) => Promise<void>,
  ): Promise<void> {
    const fixture = await createFixture(cluster, `lisping-${process.pid}-${name}`);
    const sandbox = createSandbox(FILES);
    const [home = ''] = cluster.command.split('/bin/');
    const environment = {
      HADOOP_HOME: home,
      HADOOP_CONF_DIR: configurationWith(cluster.conf, sandbox, HOSTILE_DEFAULTS),
      HADOOP_USER_NAME: fixture.user,
    };
    try {
      const url = await startReadOnlyProxy(fixture);
      const asText: Submit['asText'] = (job, ...flags) => {
        const paths = ['--input', fixture.input, '--output', fixture.output];
        const site = flags.includes('--resource-manager') ? [] : ['--resource-manager', url];
        return sandbox.startWithEnv(environment, 'submit', job, ...paths, ...site, ...flags);
      };
      const submit = (job: string, ...flags: readonly string[]): ReturnType<Sandbox['start']> =>
        asText(job, '--json', ...flags);
      const configured: Submit['configured'] = (properties, job) => {
        environment.HADOOP_CONF_DIR = configurationWith(cluster.conf, sandbox, properties);
        return submit(job);
      };
      await body(fixture, Object.assign(submit, { asText, configured }));
    } finally {
      await fixture.cleanup();
      sandbox.remove();
    }
  }
});

/** Returns the fixture with the ResourceManager's RPC address in place of its web address. */
function withRpcAddress(fixture: Fixture): Fixture {
  const site = readFileSync(`${fixture.cluster.conf}/yarn-site.xml`, 'utf8');
  const address = /<name>yarn\.resourcemanager\.address<\/name><value>([^<]*)/.exec(site)?.[1];
  return { ...fixture, cluster: { ...fixture.cluster, resourceManager: `http://${address}` } };
}

/** `waiting` is a shell snippet that blocks until `open()` is called, for at most two minutes. */
function barrier(fixture: Fixture): { readonly waiting: string; readonly open: () => void } {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-barrier-'));
  const file = join(directory, 'open');
  fixture.onCleanup(async () => await rm(directory, { recursive: true }));
  return {
    waiting: `$(for i in $(seq 240); do test -e ${file} && break; sleep 0.5; done)`,
    open: () => writeFileSync(file, ''),
  };
}

async function waitForStderr(child: ChildProcess, what: RegExp): Promise<void> {
  let text = '';
  await new Promise<void>((resolve) => {
    child.stderr?.on('data', (chunk: Buffer) => {
      text += chunk.toString();
      if (what.test(text)) resolve();
    });
  });
}

async function waitUntilRunning(fixture: Fixture): Promise<string> {
  const application = await waitForApplication(fixture);
  await waitForState(fixture, application, 'RUNNING');
  return application;
}

async function kill({ cluster, user }: Fixture, application: string): Promise<void> {
  const path = `/ws/v1/cluster/apps/${application}/state?user.name=${user}`;
  await fetch(cluster.resourceManager + path, {
    method: 'PUT',
    headers: { 'Content-Type': 'application/json' },
    body: '{"state":"KILLED"}',
  });
}
