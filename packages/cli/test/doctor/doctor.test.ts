// `lisping doctor` reports each failed check with a hint, and still runs the independent checks.
import { createServer } from 'node:http';
import { webHdfs, type Hdfs } from '@lisping/hdfs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  hadoopCluster,
  skipReason,
  STARTING_MS,
  type HadoopCluster,
} from '@lisping/test-support/hadoop';
import { listen } from '../support/listen.ts';
import { parseJson, createSandbox, type ProcessResult, type Sandbox } from '../support/lisping.ts';

const sandbox: Sandbox = createSandbox({
  'word.ts': `import { job } from 'lisping';
export default job({ map(line: string, emit) { emit(line); } });
`,
  'broken.ts': 'export default job({ map( });\n',
});
afterAll(() => sandbox.remove());

/** Returns the state of each check, by name. */
function states(result: ProcessResult): Record<string, string> {
  const checks = parseJson(result)['checks'] as { name: string; state: string }[];
  return Object.fromEntries(checks.map(({ name, state }) => [name, state]));
}

describe('without a cluster', () => {
  const nowhere = { HADOOP_CONF_DIR: '', HADOOP_HOME: '', PATH: '/nowhere', LISPING_NAMENODE: '' };

  test('explains how to specify a cluster', { tags: 'long' }, async () => {
    const result = await sandbox.lispingWithEnv(nowhere, 'doctor', 'word.ts', '--json');
    expect(result).toMatchObject({ code: 2, stderr: '' });
    expect(states(result)).toMatchObject({ node: 'ok', job: 'ok', route: 'failed' });
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_CONFIG', hint: expect.stringMatching(/--resource-manager/) },
    });
  });

  test('checks a configured metastore, and goes on', { tags: 'long' }, async () => {
    const env = { ...nowhere, LISPING_CATALOG: 'thrift://127.0.0.1:1' };
    const result = await sandbox.lispingWithEnv(env, 'doctor', '--json');
    expect(states(result)).toMatchObject({ metastore: 'failed', route: 'failed' });
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_CONFIG', message: expect.stringContaining('thrift://127.0.0.1:1') },
    });
  });

  test('reports a compile error in the job with its location', { tags: 'long' }, async () => {
    const result = await sandbox.lispingWithEnv(nowhere, 'doctor', 'broken.ts');
    expect(result.code).toBe(2);
    expect(result.stdout).toMatch(/✗ job .*\n +broken\.ts:1:27\n/);
    expect(result.stdout).toMatch(/✗ route/);
  });

  test('reports a 401 as a failed login, not as a wrong port', { tags: 'long' }, async () => {
    const gateway = createServer((_, response) => response.writeHead(401).end());
    const site = ['--resource-manager', `http://127.0.0.1:${await listen(gateway)}`];
    const result = await sandbox.lispingWithEnv(nowhere, 'doctor', ...site, '--json');
    expect(parseJson(result)).toMatchObject({
      error: { message: expect.stringContaining('requires authentication') },
    });
  });

  test('exits with 4 if the ResourceManager is unreachable', async () => {
    const down = ['--resource-manager', 'http://127.0.0.1:1'];
    const result = await sandbox.lispingWithEnv(nowhere, 'doctor', ...down, '--json');
    expect(result.code).toBe(4);
    expect(states(result)).toMatchObject({ 'resource-manager': 'failed', nodes: 'skipped' });
    expect(parseJson(result)).toMatchObject({ error: { code: 'LISPING_E_NETWORK' } });
  });
});

describe.skipIf(skipReason() !== null)('on a real cluster', () => {
  let cluster: HadoopCluster;
  let hdfs: Hdfs;
  // Other test files use the cluster at the same time, so these tests have a user whose files are all theirs.
  const user = `doctor-${process.pid}`;
  const home = `/user/${user}`;
  const staging = `/tmp/hadoop-yarn/staging/${user}`;

  beforeAll(async () => {
    cluster = await hadoopCluster();
    hdfs = webHdfs({ nameNodes: [cluster.nameNode], user: cluster.user });
    await hdfs.mkdirs(home, '777');
  }, STARTING_MS);
  afterAll(async () => {
    for (const path of [home, staging]) await hdfs.delete(path, { recursive: true });
    await hdfs.close();
  });

  async function doctor(
    environment: Readonly<Record<string, string>>,
    ...args: readonly string[]
  ): Promise<ProcessResult> {
    const site = ['--resource-manager', cluster.resourceManager, '--json'];
    return await sandbox.lispingWithEnv(
      { HADOOP_USER_NAME: user, ...environment },
      'doctor',
      ...args,
      ...site,
    );
  }

  test('passes every check and leaves no files in HDFS', { timeout: 120_000 }, async () => {
    const result = await doctor({}, 'word.ts', '--output', `new-${process.pid}`);
    expect(result).toMatchObject({ code: 0, stderr: '' });
    expect(new Set(Object.values(states(result)))).toEqual(new Set(['ok']));
    expect(result.stdout).toContain(`Node ${process.version} on `);
    expect(await hdfs.list(home)).toEqual([]);
    expect(await hdfs.list(`${staging}/.staging`)).toEqual([]);
  });

  test('Ctrl-C kills the trial job and removes its files', { timeout: 120_000 }, async () => {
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
    expect(await hdfs.list(home)).toEqual([]);
    const answer = await fetch(`${cluster.resourceManager}/ws/v1/cluster/apps/${id}/state`);
    expect(await answer.json()).toEqual({ state: 'KILLED' });
  });

  test('explains how to create a missing home directory', async () => {
    const result = await doctor({ HADOOP_USER_NAME: 'new-user' });
    expect(result.code).toBe(4);
    expect(states(result)).toMatchObject({
      namenode: 'ok',
      permissions: 'failed',
      datanode: 'skipped',
      'node-on-cluster': 'skipped',
    });
    const hint = /hdfs dfs -mkdir -p \/user\/new-user/;
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_HDFS_DENIED', hint: expect.stringMatching(hint) },
    });
  });

  test('distinguishes unreachable DataNodes from an unreachable NameNode', async () => {
    const result = await doctor({ LISPING_HDFS_HOSTS: '127.0.0.1=127.0.0.1:9' }, '--no-trial');
    expect(result.code).toBe(4);
    expect(states(result)).toMatchObject({ permissions: 'ok', datanode: 'failed' });
    const hint = /LISPING_HDFS_HOSTS/;
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_NETWORK', hint: expect.stringMatching(hint) },
    });
  });

  test('checks the queue, the input and the output independently', async () => {
    const flags = ['--queue', 'nowhere', '--input', '/no/such', '--output', '/user'];
    const result = await doctor({}, ...flags, '--no-trial');
    expect(result.code).toBe(4);
    expect(states(result)).toMatchObject({
      queue: 'failed',
      input: 'failed',
      output: 'failed',
      datanode: 'ok',
    });
    expect(parseJson(result)).toMatchObject({ error: { hint: expect.stringMatching(/default/) } });
  });

  test("detects a NameNode's address passed as --resource-manager", async () => {
    const wrong = ['doctor', '--no-trial', '--json', '--resource-manager', cluster.nameNode];
    const result = await sandbox.lispingWithEnv({ HADOOP_HOME: '', PATH: '/nowhere' }, ...wrong);
    expect(result.code).toBe(4);
    expect(parseJson(result)).toMatchObject({
      error: { code: 'LISPING_E_YARN', hint: expect.stringMatching(/8088/) },
    });
  });
});
