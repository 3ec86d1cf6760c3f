// The commands with input, side files and output on a real SeaweedFS.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { s3Connector, type S3FileSystem } from '@lisping/storage/s3';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { startProxy, startSeaweedFs, type S3Server } from '../support/seaweedfs.ts';
import { contentOf, treeOf } from '../../packages/storage/test/io/support/contract.ts';
import { jobFile } from '../support/jobs.ts';
import { useSandbox, parseJson, type ProcessResult } from '../support/lisping.ts';
import { startLiveCluster } from '../support/live-cluster.ts';

const OBJECTS = {
  'sales/1.csv': 'day,item,n\nmon,axe,1\na/b é,axe,2\nmon,axe,4\n',
  'sales/2.csv': 'day,item,n\nmon,rope,8\n',
  'sales/notes.txt': 'not a table',
  'unit.txt': 'kg',
};
const PARTITIONED = {
  _SUCCESS: '',
  'day=a%2Fb é/part-00000': 'axe,2\n',
  'day=mon/part-00000': 'axe,5\nrope,8\n',
};
const sandbox = useSandbox({
  'table.ts': `import { csv, read } from 'lisping';
export default read('sales', csv({ header: true, schema: { day: 'string', item: 'string', n: 'int' } }))
  .groupBy('day', 'item')
  .aggregate((a) => ({ n: a.sum('n') }))
  .write(csv({ schema: { item: 'string', n: 'int' } }), { partitionBy: ['day'] });`,
  // It writes the side file, and any of the credentials that its environment has.
  'job.ts': jobFile(
    `map(line, emit, context) {
      const secrets = Object.keys(process.env).filter((name) => /^aws.(access|secret)/i.test(name));
      emit(line, readFileSync(context.file('unit'), 'utf8') + secrets);
    }`,
    `import { readFileSync } from 'node:fs';`,
  ),
});
const TABLE = ['table.ts', '--input', 's3://lake/sales/*.csv'];
const JOB = ['job.ts', '--input', 's3://lake/sales/2.csv', '--file', 'unit=s3://lake/unit.txt'];
const JOB_OUTPUT = { _SUCCESS: '', 'part-00000': 'day,item,n\tkg\nmon,rope,8\tkg\n' };

test('`submit --via cli` refuses S3', async () => {
  const result = await sandbox.lisping('submit', ...TABLE, '--output', 'out', '--via', 'cli');
  expect(result).toMatchObject({ code: 2, stderr: expect.stringContaining('Cannot use s3://') });
});

describe('on SeaweedFS', { tags: ['needs-seaweedfs'] }, () => {
  let server: S3Server;
  let files: S3FileSystem;
  beforeAll(async () => {
    server = await startSeaweedFs();
    files = await s3Connector({ environment: server.env, onWait() {} })('s3://lake', null);
    for (const [key, body] of Object.entries(OBJECTS))
      await server.fetch(key, { method: 'PUT', body });
  }, 180_000);
  afterAll(() => Promise.all([files.close?.(), server.stop()]));

  const expectNoSecrets = (text: string): void =>
    expect(server.secrets.filter((secret) => text.includes(secret))).toEqual([]);
  const lisping = async (env: object, ...args: string[]): Promise<ProcessResult> => {
    const result = await sandbox.lispingWithEnv(
      { ...server.env, ...env, LISPING_DEBUG: '1' },
      ...args,
      '--json',
    );
    expectNoSecrets(result.stdout + result.stderr);
    return result;
  };
  const succeed = async (...args: string[]): Promise<Record<string, unknown>> => {
    const result = await lisping({}, ...args);
    expect(result.code, result.stdout + result.stderr).toBe(0);
    return parseJson(result);
  };
  /** Runs a command with an output in S3, and returns the files of that. */
  const outputOf = async (name: string, ...args: string[]): Promise<Record<string, string>> => {
    await succeed(...args, '--output', `s3://lake/${name}`);
    expect(await server.pending(`${name}/`)).toEqual([]);
    return await treeOf(files, `s3://lake/${name}`);
  };

  test.each(['run', 'sim'])(
    '`%s` reads and writes S3, and hides the credentials',
    async (command) => {
      const flags = ['--report', 'report.html', ...(command === 'sim' ? ['--schedules', '2'] : [])];
      expect(await outputOf(`${command}-job`, command, ...JOB, ...flags)).toEqual(JOB_OUTPUT);
      expectNoSecrets(readFileSync(sandbox.file('report.html'), 'utf8'));
      expect(await outputOf(`${command}-table`, command, ...TABLE, ...flags)).toEqual(PARTITIONED);
    },
  );

  test('`check` and `head` read S3', async () => {
    expect(JSON.stringify(await succeed('head', 's3://lake/sales/2.csv'))).toContain('rope');
    expect(await succeed('check', ...TABLE, '--no-types')).toMatchObject({ verdict: 'passed' });
  });

  test('`repair` undoes the commit of a killed client, and lists its uploads', async () => {
    await server.fetch('killed/day=mon/part-00000', { method: 'PUT', body: 'old,1' });
    const { env } = await startProxy(server, async ({ line }, forward) => {
      if (!/^POST .*day.*uploadId/.test(line)) return await forward();
      if (line.includes('mon')) await forward().then(() => client.process.kill('SIGKILL'));
      return null;
    });
    const load = ['run', ...TABLE, '--overwrite-partitions', 'written'];
    const client = sandbox.startWithEnv(env, ...load, '--output', 's3://lake/killed');
    expect((await client.result).signal).toBe('SIGKILL');
    expect(await server.pending('killed/')).toHaveLength(1);
    expect(parseJson(await lisping({}, 'head', 's3://lake/killed'))['error']).toMatchObject({
      hint: expect.stringContaining('\nlisping repair s3://lake/killed'),
    });
    const repaired = await succeed('repair', 's3://lake/killed');
    expect(repaired).toMatchObject({
      recovery: 'undone',
      workspaces: [{ location: expect.stringContaining('/part-') }],
    });
    const [flag = ''] = /--delete-workspace=[^'"]+/.exec(JSON.stringify(repaired)) ?? [];
    await succeed('repair', 's3://lake/killed', flag);
    expect(await treeOf(files, 's3://lake/killed')).toEqual({ 'day=mon/part-00000': 'old,1' });
    expect(await outputOf('killed', ...load)).toEqual(PARTITIONED);
  });

  test.each([
    [
      'a wrong secret',
      { AWS_SECRET_ACCESS_KEY: 'x' },
      'lake/sales',
      'S3_DENIED',
      'SignatureDoesNotMatch',
    ],
    ['an unknown key', { AWS_ACCESS_KEY_ID: 'x' }, 'lake/sales', 'S3_DENIED', 'InvalidAccessKeyId'],
    ['a missing bucket', {}, 'pond/sales', 'S3_BUCKET', 'Bucket not found: pond'],
    ['a missing object', {}, 'lake/sale', 'INPUT_MISSING', '/sale in s3://lake'],
  ])('reports %s', async (_what, env, path, code, message) => {
    const result = await lisping(
      env,
      'run',
      'table.ts',
      '--input',
      `s3://${path}`,
      '--output',
      'out',
    );
    expect(parseJson(result)['error']).toMatchObject({
      code: `LISPING_E_${code}`,
      message: expect.stringContaining(message),
    });
  });

  test('fails, and leaves no output, if an object is replaced during the run', async () => {
    await files.create('s3://lake/changing', contentOf('day,item,n\nmon,axe,1\n'));
    const { env } = await startProxy(server, async ({ line }, forward) => {
      if (line.startsWith('GET /lake/changing'))
        await files.create('s3://lake/changing', contentOf('day,item,n\nmon,axe,2\n'));
      return await forward();
    });
    const paths = ['--input', 's3://lake/changing', '--output', 's3://lake/changed'];
    expect(parseJson(await lisping(env, 'run', 'table.ts', ...paths))['error']).toMatchObject({
      code: 'LISPING_E_INPUT_CHANGED',
      message: expect.stringContaining('/changing changed'),
    });
    expect(await files.status('s3://lake/changed')).toBeNull();
  });

  test('replicas get the credentials from the primary, also after its restart, and no disk has them', async () => {
    const cluster = await startLiveCluster({ replicas: 0 });
    onTestFinished(() => cluster.stop());
    const client = sandbox.startWithEnv(
      server.env,
      'run',
      ...TABLE,
      ...cluster.flags,
      '--output',
      's3://lake/live',
    );
    // The job waits for a replica.
    await new Promise<void>((resolve) =>
      client.process.stderr!.on(
        'data',
        (text) => String(text).includes('lisping replica') && resolve(),
      ),
    );
    await cluster.primary.kill();
    const { dataDir } = cluster.primary;
    const stored = readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
      .map((name) => join(dataDir, name))
      .filter((path) => statSync(path).isFile());
    expect(stored.filter((path) => path.includes('/credentials/'))).toHaveLength(1);
    for (const path of stored) expectNoSecrets(readFileSync(path, 'latin1'));
    await cluster.primary.start();
    const replica = await cluster.addReplica();
    expect(await client.result).toMatchObject({ code: 0 });
    expect(await treeOf(files, 's3://lake/live')).toEqual(PARTITIONED);
    expect(await outputOf('live-job', 'run', ...JOB, ...cluster.flags)).toEqual(JOB_OUTPUT);
    expectNoSecrets(JSON.stringify([cluster.primary.events, replica.events]));
  });
});
