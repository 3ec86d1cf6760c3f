// What a job takes from the client's files, from the ResourceManager and from the flags.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { read } from '@lisping/core/dataset';
import { lines, parquet } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { readSettings } from '../src/streaming/program.ts';
import type { Properties } from '../src/submit/http/job-xml.ts';
import { resolveJobConfiguration } from '../src/submit/job-configuration.ts';
import { findRoute } from '../src/submit/route.ts';
import { checkQueue } from '../src/submit/yarn-checks.ts';
import { clientFiles } from './support/client-files.ts';
import { StubCluster } from './support/stub-cluster.ts';

function resolve(client: Properties, remote: Properties = {}, properties: Properties = {}) {
  const environment = { ...clientFiles(client), TEAM: 'sales' };
  const options = { resourceManager: 'http://rm:8088', properties, environment };
  const resolved = resolveJobConfiguration(new Map(Object.entries(remote)), options);
  return { ...resolved, values: Object.fromEntries(resolved.configuration) };
}

test("a flag wins over the client's files, and those over the ResourceManager", () => {
  const { values } = resolve(
    { a: 'client', b: 'client' },
    { a: 'rm', b: 'rm', c: 'rm' },
    { a: 'flag' },
  );
  expect(values).toEqual({ a: 'flag', b: 'client', c: 'rm' });
});

test('variables are expanded from all sources for the client, but not in job.xml', () => {
  const a = '${env.TEAM} ${db.password} ${of.rm} ${of.flag}';
  const { values, inherited } = resolve(
    { a, 'db.password': '1' },
    { 'of.rm': '2' },
    { 'of.flag': '3' },
  );
  expect(values['a']).toBe('sales 1 2 3');
  expect(inherited).toEqual({ a });
});

test.each([
  ['mapreduce.application.framework.path', '/${hdp.version}/a.tgz', 'ResourceManager'],
  ['mapreduce.map.java.opts', '-Xmx4g -Dv=${hdp.version}', 'client'],
  ['yarn.app.mapreduce.am.env', 'A=${HADOOP_HOME}', 'client'],
])('%s=%s has the value of the %s', (name, value, source) => {
  const { values } = resolve({ [name]: value }, { [name]: 'remote' });
  expect(values[name]).toBe(source === 'client' ? value : 'remote');
});

test.each([
  'mapreduce.output.fileoutputformat.compress',
  'mapred.output.compress',
  'textinputformat.record.delimiter',
  'map.output.key.field.separator',
  'mapreduce.map.skip.maxrecords',
  'hadoop.security.group.mapping.ldap.bind.password',
  'fs.s3a.bucket.b.secret.key',
  'fs.s3a.session.token',
  'fs.s3n.awsSecretAccessKey',
  'fs.azure.account.key.shop.dfs.core.windows.net',
  'fs.azure.account.oauth2.client.secret.shop.dfs.core.windows.net',
  'ssl.keystore.pass',
  'hadoop.zk.auth',
  'site.PIN',
  'site.listed',
])('%s stays out of job.xml', (name) => {
  const remote = {
    'hadoop.security.sensitive-config-keys': 'other$\n (?i)pin$',
    'mapreduce.job.redacted-properties': 'site.listed',
  };
  expect(resolve({ [name]: 'x' }, remote).inherited).toEqual({});
});

test('job.xml gets the properties that only resemble reserved or secret ones', () => {
  const client = {
    'mapred.child.java.opts': '-Xmx1g',
    'hadoop.security.key.provider.path': 'kms://http@kms/kms',
    'hadoop.security.credential.provider.path': 'jceks://hdfs/a.jceks',
    'dfs.block.access.token.enable': 'true',
    'dfs.ha.namenodes.turkey': 'a,b',
  };
  const remote = { 'hadoop.security.sensitive-config-keys': '******' };
  expect(resolve(client, remote).inherited).toEqual(client);
});

test('a pattern for secrets that cannot be applied is refused', () => {
  const client = { 'hadoop.security.sensitive-config-keys': 'a++' };
  expect(() => resolve(client)).toThrow('Unsupported pattern "a++"');
});

const single = (authority: string) => ({ 'fs.defaultFS': `hdfs://${authority}` });
const service = (host: string) => ({
  ...single('ns'),
  'dfs.namenode.rpc-address.ns.a': `${host}:8020`,
});

test.each<[Properties, Properties, boolean]>([
  [{}, single('nn'), true],
  [single('nn:8020'), single('nn'), true],
  [service('nn'), service('nn'), true],
  [service('nn'), single('nn'), true],
  [service('nn'), single('ns'), true],
  [{ ...single('alias'), 'yarn.resourcemanager.hostname': 'rm' }, single('nn'), true],
  [single('nn.prod'), single('nn.test'), false],
  [service('nn.prod'), service('nn.test'), false],
])('the files %j apply to a cluster with %j: %s', (client, remote, applies) => {
  const { values, inherited, warning } = resolve({ ...client, a: '1' }, remote);
  expect(['a' in values, 'a' in inherited, warning === null]).toEqual([applies, applies, applies]);
});

test('a configured queue is refused if it is stopped, and left to YARN if it is unknown', () => {
  const queues = [{ name: 'etl', path: 'root.etl', isRunning: false }];
  expect(() => checkQueue(null, queues, 'etl')).toThrow('Queue "etl" is stopped');
  expect(() => checkQueue(null, queues, 'ann')).not.toThrow();
});

describe('a submission', () => {
  const CLIENT = {
    'mapred.job.queue.name': 'etl',
    'mapreduce.job.tags': 'nightly',
    'mapreduce.job.acl-view-job': ' analysts',
    'mapreduce.fileoutputcommitter.algorithm.version': '2',
    'fs.permissions.umask-mode': '077',
    'dfs.replication': '2',
  };

  async function submit(flags: { queue?: string; properties?: Properties }) {
    const cluster = await StubCluster.start({ '/in/1': 'a\n' });
    cluster.configuration.set('fs.permissions.umask-mode', '022');
    // Tasks write Parquet through their own HDFS client.
    const program = read('in', lines())
      .map((line) => ({ line }))
      .write(parquet({ schema: { line: 'string' } }));
    await cluster.submit(program, { ...flags, environment: clientFiles(CLIENT) }).result;
    const [application = expect.unreachable()] = cluster.applications;
    return { ...application, hdfs: cluster.hdfs };
  }

  test("has the client's settings, unless Lisping has its own", async () => {
    const { body, properties, cache, hdfs } = await submit({});
    expect(body).toMatchObject({
      queue: 'etl',
      'application-tags': { tag: ['nightly'] },
      'am-container-spec': { 'application-acls': { entry: [{ value: ' analysts' }] } },
    });
    expect(properties).toMatchObject({
      'mapreduce.job.queuename': 'etl',
      'mapreduce.fileoutputcommitter.algorithm.version': '1',
      'fs.permissions.umask-mode': '077',
      'dfs.replication': '2',
    });
    const settings = readSettings(cache.get('lisping-job.mjs') ?? expect.unreachable());
    expect(settings.hdfs).toMatchObject({ umask: '077', replication: '2' });
    expect(hdfs.stat('/out')?.permission).toBe('700');
  });

  test('prefers the flags', async () => {
    const { body, properties } = await submit({
      queue: 'default',
      properties: { 'dfs.replication': '5' },
    });
    expect(body).toMatchObject({ queue: 'default' });
    expect(properties).toMatchObject({
      'mapreduce.job.queuename': 'default',
      'dfs.replication': '5',
    });
  });

  test('through the hadoop command refuses only a property that Lisping cannot override', async () => {
    const { route } = await StubCluster.start();
    const find = (client: Properties) => {
      const { HADOOP_CONF_DIR } = clientFiles(client);
      writeFileSync(join(HADOOP_CONF_DIR, 'hadoop'), '', { mode: 0o755 });
      return findRoute({
        ...route,
        via: 'cli',
        environment: { HADOOP_CONF_DIR, PATH: HADOOP_CONF_DIR },
      });
    };
    await expect(find({ 'textinputformat.record.delimiter': ';' })).rejects.toThrow(
      'would take textinputformat.record.delimiter',
    );
    expect(await find({ 'mapreduce.output.fileoutputformat.compress': 'true' })).toMatchObject({
      via: 'cli',
    });
  });
});
