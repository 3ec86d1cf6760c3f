// What a submission does on a self-made cluster, whose files name few addresses, and whose queue
// may have no room.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { read } from '@lisping/core/dataset';
import { lines, parquet } from '@lisping/core/formats';
import { webHdfs } from '@lisping/storage/hdfs';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import type { Check } from '../src/doctor/check.ts';
import { checkCluster } from '../src/doctor/doctor.ts';
import { readSettings } from '../src/streaming/program.ts';
import type { Properties } from '../src/submit/http/job-xml.ts';
import { StubCluster } from './support/stub-cluster.ts';
import type { StubReply } from './support/stub-server.ts';
import { temporaryDirectory } from './support/temporary-directory.ts';

const LENGTHS = read('in', lines()).map((line) => ({ length: line.length }));

test('the hint for an unreachable NameNode names the port of Hadoop 2', async () => {
  const hdfs = webHdfs({ nameNodes: ['http://127.0.0.1:1'], retry: { maxAttempts: 1 } });
  onTestFinished(() => hdfs.close());
  await expect(hdfs.status('/')).rejects.toMatchObject({ hint: expect.stringContaining('50070') });
});

describe('the NameNode of the tasks', () => {
  const HA = {
    'dfs.ha.namenodes.nn': 'a',
    'dfs.namenode.rpc-address.nn.a': 'a:8020',
  };

  /** Submits a job that names the NameNode, and returns the addresses that its tasks get. */
  async function submitWith(site: Properties) {
    const cluster = await StubCluster.start({ '/in/a': 'a' });
    cluster.configuration.delete('dfs.namenode.http-address');
    for (const [name, value] of Object.entries(site)) cluster.configuration.set(name, value);
    // The tasks must not run, since most of the addresses do not exist.
    cluster.onRunning = (application) => {
      application.status = { state: 'KILLED', finalStatus: 'KILLED' };
    };
    const program = LENGTHS.write(parquet({ schema: { length: 'int' } }));
    const { result } = cluster.submit(program, { nameNodes: [cluster.url] });
    await expect(result).rejects.toThrow('was killed');
    const bundle = cluster.applications[0]?.cache.get('lisping-job.mjs') ?? expect.unreachable();
    return { named: cluster.url, ofTasks: readSettings(bundle).hdfs?.nameNodes };
  }

  test.each<Properties>([
    {},
    HA,
    { 'dfs.namenode.http-address.other': 'other:50070' },
    { 'dfs.namenode.https-address': 'nn:50470' },
  ])('is the named one if the site has only %j', async (site) => {
    const { named, ofTasks } = await submitWith(site);
    expect(ofTasks?.[0]).toBe(named);
  });

  test('falls back to the default port, in case the named one is a tunnel', async () => {
    const { named, ofTasks } = await submitWith({});
    expect(ofTasks).toEqual([named, 'http://nn:9870']);
  });

  test.each<[string, Properties]>([
    ['http://nn:50070', { 'dfs.namenode.http-address': '0.0.0.0:50070' }],
    ['http://a:50070', { ...HA, 'dfs.namenode.http-address': '0.0.0.0:50070' }],
    ['http://web:1234', { ...HA, 'dfs.namenode.http-address.nn.a': 'web:1234' }],
  ])('is %s if the site has %j', async (url, site) => {
    expect((await submitWith(site)).ofTasks).toEqual([url]);
  });
});

test('a submission without ACLs has no list of them', async () => {
  const cluster = await StubCluster.start({ '/in/a': 'a' });
  await cluster.submit(LENGTHS).result;
  const [application = expect.unreachable()] = cluster.applications;
  expect(application.body['am-container-spec']).not.toHaveProperty('application-acls');
});

/** Returns the options for a `hadoop` command that prints some lines, and fails after `end`. */
function stubCommand(...printed: string[]) {
  const directory = temporaryDirectory();
  const script = `#!/bin/sh
echo '${['Submitted application application_1_1', ...printed].join('\n')}'
until [ -e '${directory}/end' ] || [ ! -d '${directory}' ]; do sleep 0.05; done
echo 'Job job_1_1 failed with state KILLED'
exit 1`;
  writeFileSync(join(directory, 'hadoop'), script, { mode: 0o755 });
  vi.stubEnv('HADOOP_STREAMING_JAR', '/nowhere/hadoop-streaming.jar');
  onTestFinished(() => void vi.unstubAllEnvs());
  return {
    options: { via: 'cli', environment: { PATH: directory } } as const,
    end: () => writeFileSync(join(directory, 'end'), ''),
  };
}

describe('a single node of 3,072 MB', () => {
  const NODE = { activeNodes: 1, unhealthyNodes: 0, lostNodes: 0, availableMB: 1, totalMB: 3072 };

  async function startSmall(): Promise<StubCluster> {
    const cluster = await StubCluster.start({ '/in/a': 'a' });
    cluster.intercept = ({ path }) =>
      path === '/ws/v1/cluster/metrics' ? [200, { clusterMetrics: NODE }] : undefined;
    return cluster;
  }

  test('runs a job without reduce tasks, whatever their size', async () => {
    const cluster = await startSmall();
    await cluster.submit(LENGTHS, { properties: { 'mapreduce.reduce.memory.mb': '2048' } }).result;
    expect(cluster.applications[0]?.properties['mapreduce.map.java.opts']).toContain('-Xmx200m');
  });

  test.each(['http', 'cli'])('refuses a larger task via %s, and leaves nothing', async (via) => {
    const cluster = await startSmall();
    const { result } = cluster.submit(LENGTHS, {
      ...(via === 'cli' && stubCommand().options),
      properties: { 'mapreduce.map.memory.mb': '2048' },
    });
    await expect(result).rejects.toThrow('does not fit beside the application master');
    expect([cluster.applications, cluster.remains()]).toEqual([[], []]);
  });

  test.each([
    ['ok', {}],
    ['warning', { 'mapreduce.reduce.memory.mb': '2048' }],
    ['failed', { 'mapreduce.map.memory.mb': '2048' }],
  ])("has the state %s in doctor's check of the nodes with %j", async (state, properties) => {
    const cluster = await startSmall();
    const checks: Check[] = [];
    const onCheck = (check: Check) => checks.push(check);
    const options = { inputs: [], output: null, trial: false, onCheck, onEvent() {} };
    await checkCluster({ ...cluster.route, ...options, properties }).done;
    expect(checks.find(({ name }) => name === 'nodes')).toMatchObject({ state });
  });
});

describe('a job that waits', () => {
  const STATUS = /\/apps\/application_[\d_]+$/;
  const QUEUED: StubReply = [
    200,
    { app: { state: 'ACCEPTED', finalStatus: 'UNDEFINED', diagnostics: 'No room', queue: 'etl' } },
  ];

  function explanations({ events }: StubCluster, subject = 'still waiting'): string[] {
    const notes = events.flatMap((event) => (event.kind === 'note' ? [event.text] : []));
    return notes.filter((text) => text.includes(subject));
  }

  test.each([
    [50, []],
    [70, ['application_1_1 is still waiting to start. YARN says: No room']],
  ])('%i s over HTTP has the notes %j, and then runs', async (seconds, notes) => {
    const cluster = await StubCluster.start({ '/in/a': 'a' });
    const until = performance.now() + seconds * 1000;
    cluster.intercept = ({ path }) =>
      STATUS.test(path) && performance.now() < until ? QUEUED : undefined;
    await cluster.submit(LENGTHS).result;
    expect(explanations(cluster)).toEqual(notes);
  });

  test.each<[string, StubReply]>([
    ['YARN says: No room', QUEUED],
    ['`yarn application -status application_1_1`', [403]],
  ])('behind the hadoop command has the note: %s', async (note, reply) => {
    const cluster = await StubCluster.start({ '/in/a': 'a' });
    cluster.intercept = ({ path }) => (STATUS.test(path) ? reply : undefined);
    const command = stubCommand();
    const { result } = cluster.submit(LENGTHS, command.options);
    await expect.poll(() => explanations(cluster)).not.toEqual([]);
    command.end();
    await expect(result).rejects.toThrow('was killed');
    expect(explanations(cluster)).toEqual([expect.stringContaining(note)]);
  });

  const RUNNING = { state: 'RUNNING', finalStatus: 'UNDEFINED', queue: 'etl' };
  const ALONE: StubReply = [200, { app: { ...RUNNING, runningContainers: 1, allocatedMB: 2048 } }];
  const SIZES = [expect.stringMatching(/holds 2048 MB .* request 2503 MB/)];

  test('for a task over HTTP has one note with the sizes, and then runs', async () => {
    const cluster = await StubCluster.start({ '/in/a': 'a' });
    const until = performance.now() + 70_000;
    cluster.intercept = ({ path }) =>
      STATUS.test(path) && performance.now() < until ? ALONE : undefined;
    await cluster.submit(LENGTHS).result;
    expect(explanations(cluster, 'no container')).toEqual(SIZES);
  });

  test('for a task behind the hadoop command has one note with the sizes', async () => {
    const cluster = await StubCluster.start({ '/in/a': 'a' });
    cluster.intercept = ({ path }) => (STATUS.test(path) ? ALONE : undefined);
    const command = stubCommand('INFO  map 0% reduce 0%');
    const { result } = cluster.submit(LENGTHS, command.options);
    await expect.poll(() => explanations(cluster, 'no container')).toEqual(SIZES);
    command.end();
    await expect(result).rejects.toThrow('was killed');
  });
});
