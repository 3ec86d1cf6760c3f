// The small decisions of a submission: its paths, queue and route, the files that it ships, and
// what it tells the user.
import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createWarning, LispingError, type ErrorCode } from '@lisping/core';
import { resolveSettings, type PassPlan, type RunSummary } from '@lisping/runtime/driver';
import { hdfsFileSystem, webHdfs } from '@lisping/storage/hdfs';
import {
  asLocation,
  contentOf,
  DEFAULT_NAMING,
  fileAt,
  localFile,
  localFileSystem,
} from '@lisping/storage/io';
import { describe, expect, onTestFinished, test } from 'vitest';
import { storePart } from '../src/streaming/store-part.ts';
import { belongsOnClient } from '../src/submit/client-passes.ts';
import type { Context } from '../src/submit/context.ts';
import { toClusterPath, toClusterPaths } from '../src/submit/hdfs-location.ts';
import { interruptionError, type Interruption } from '../src/submit/interruption.ts';
import { shipNode } from '../src/submit/node-archive.ts';
import { openInS3 } from '../src/submit/output/destinations.ts';
import { withPlaces } from '../src/submit/result.ts';
import { canFallBackToCommand, findRoute } from '../src/submit/route.ts';
import { assertRouteServesS3 } from '../src/submit/s3.ts';
import { prepareSideFiles } from '../src/submit/side-files.ts';
import { checkQueue } from '../src/submit/yarn-checks.ts';
import { StubHdfs } from './support/stub-hdfs.ts';
import { serveStub } from './support/stub-server.ts';
import { temporaryDirectory } from './support/temporary-directory.ts';

async function startHdfs() {
  const stub = new StubHdfs();
  const hdfs = webHdfs({ nameNodes: [await serveStub((request) => stub.answer(request))] });
  onTestFinished(() => hdfs.close());
  return { stub, hdfs };
}

describe('a path', () => {
  const home = { user: 'ann', fileSystem: 'hdfs://nn:8020', nameNodes: ['http://nn:9870'] };

  test.each([
    ['in/*.txt', '/user/ann/in/*.txt'],
    ['HDFS:///a//b/', '/a/b'],
    ['hdfs://nn:8020', '/'],
    ['sales@2026-03-01T12:00Z', '/user/ann/sales@2026-03-01T12:00Z'],
  ])('%s is %s', (given, path) => {
    expect(toClusterPath(given, home)).toBe(path);
  });

  test.each(['hdfs://other/a', 'hdfs://nn:9000/a', 'file:///a'])('%s is refused', (given) => {
    expect(() => toClusterPath(given, home)).toThrow('is not on this cluster');
  });

  test("may name any host if the cluster's file system is unknown, and be a list", () => {
    const paths = toClusterPaths(['hdfs://other/a,/{b,c}'], { ...home, fileSystem: 'hdfs://' });
    expect(paths).toEqual(['/a', '/{b,c}']);
  });

  test('in S3 rules out the hadoop command, wherever it is given', () => {
    const plain = { inputs: [asLocation('/a')], output: '/b', settings: resolveSettings() };
    expect(() => assertRouteServesS3('cli', plain)).not.toThrow();
    for (const change of [
      { output: 's3://bucket/b' },
      { inputs: [asLocation('/a,s3://bucket/a')] },
      { inputs: [asLocation('name=s3://bucket/a')] },
      { settings: resolveSettings({ files: { side: 's3://bucket/c' } }) },
    ]) {
      expect(() => assertRouteServesS3('cli', { ...plain, ...change })).toThrow('s3://');
      expect(() => assertRouteServesS3(null, { ...plain, ...change })).not.toThrow();
    }
  });
});

test('a queue must exist and run, unless the cluster chooses it or lists none', () => {
  const etl = { name: 'etl', path: 'root.etl', isRunning: true };
  const queues = [etl, { name: 'default', path: 'root.default', isRunning: false }];
  for (const name of ['etl', 'root.etl', null]) expect(() => checkQueue(name, [etl])).not.toThrow();
  for (const unlisted of [null, []]) expect(() => checkQueue('any', unlisted)).not.toThrow();
  expect(() => checkQueue(null, queues)).toThrow('Queue "default" is stopped');
  expect(() => checkQueue('other', queues)).toThrow(
    expect.objectContaining({ hint: 'Choose one with --queue: etl.' }),
  );
});

describe('the route', () => {
  const serveConfiguration = (site: Record<string, string>): Promise<string> =>
    serveStub(() => [
      200,
      {
        properties: Object.entries(site).map(([key, value]) => ({ key, value })),
        'application-id': 'application_1_1',
        'maximum-resource-capability': { memory: 1 },
      },
    ]);

  /** Returns the variables of a machine with the hadoop command and a configuration. */
  function installHadoop(site: Record<string, string>): NodeJS.ProcessEnv {
    const directory = temporaryDirectory();
    const elements = Object.entries(site).map(
      ([name, value]) => `<property name="${name}" value="${value}"/>`,
    );
    writeFileSync(
      join(directory, 'core-site.xml'),
      `<configuration>${elements.join('')}</configuration>`,
    );
    writeFileSync(join(directory, 'hadoop'), '', { mode: 0o755 });
    return { PATH: directory, HADOOP_CONF_DIR: directory };
  }

  const GIVEN = { via: null, nameNodes: [], user: 'ann', properties: {}, environment: {} };
  const SITE = { 'fs.defaultFS': 'hdfs://a:8020', 'dfs.namenode.http-address': 'a:9870' };

  test.each<[string | null, ErrorCode, boolean]>([
    [null, 'LISPING_E_NETWORK', true],
    ['http://rm', 'LISPING_E_NETWORK', false],
    ['http://rm', 'LISPING_E_YARN', true],
    [null, 'LISPING_E_KERBEROS', false],
    [null, 'LISPING_E_INTERRUPTED', false],
  ])('with the ResourceManager %s falls back after %s: %s', (resourceManager, code, fallsBack) => {
    expect(canFallBackToCommand({ resourceManager }, new LispingError(code, ''))).toBe(fallsBack);
  });

  test('is the hadoop command if no ResourceManager is known, and needs one of the two', async () => {
    const given = { ...GIVEN, resourceManager: null };
    const environment = installHadoop(SITE);
    expect(await findRoute({ ...given, environment })).toMatchObject({ via: 'cli' });
    await expect(findRoute(given)).rejects.toThrow('No cluster is configured');
    await expect(findRoute({ ...given, via: 'cli' })).rejects.toThrow('Cannot find the hadoop');
  });

  test("is HTTP if that works, with the job's properties over the cluster's", async () => {
    const resourceManager = await serveConfiguration({ ...SITE, 'mapreduce.am.max-attempts': '3' });
    const properties = { 'mapreduce.am.max-attempts': '4' };
    const environment = installHadoop(SITE);
    expect(await findRoute({ ...GIVEN, resourceManager, properties, environment })).toMatchObject({
      via: 'http',
      user: 'ann',
      nameNodes: ['http://a:9870'],
      cluster: { masterAttempts: 4 },
      warning: null,
    });
  });

  test('refuses viewfs even with a NameNode, unless the job names another default', async () => {
    const resourceManager = await serveConfiguration({ ...SITE, 'fs.defaultFS': 'viewfs://all' });
    const given = { ...GIVEN, resourceManager };
    for (const nameNodes of [[], [await serveConfiguration(SITE)]])
      await expect(findRoute({ ...given, nameNodes })).rejects.toThrow('does not support viewfs');
    const properties = { 'fs.defaultFS': 'hdfs://a:8020' };
    expect(await findRoute({ ...given, properties })).toMatchObject({
      nameNodes: ['http://a:9870'],
    });
  });

  test('refuses a hadoop command of another cluster', async () => {
    const resourceManager = await serveConfiguration(SITE);
    const environment = installHadoop({ 'fs.defaultFS': 'hdfs://b:8020' });
    await expect(findRoute({ ...GIVEN, via: 'cli', resourceManager, environment })).rejects.toThrow(
      'The hadoop command uses hdfs://b:8020, but the given ResourceManager uses hdfs://a:8020',
    );
  });

  test.each([
    ['hdfs://a:8020', expect.stringContaining('serves hdfs://b:8020')],
    ['hdfs://b:8020', null],
    ['hdfs://nameservice', null],
  ])('uses only the given NameNode, and may warn if the cluster has %s', async (own, warning) => {
    const resourceManager = await serveConfiguration({ 'fs.defaultFS': own });
    const nameNodes = [await serveConfiguration({ 'fs.defaultFS': 'hdfs://b:8020' })];
    const route = await findRoute({ ...GIVEN, resourceManager, nameNodes });
    expect(route).toMatchObject({ nameNodes, warning });
  });
});

test('a side file is linked if it is in HDFS under a plain path, and otherwise uploaded', async () => {
  const locations = ['hdfs:///a=1/b.csv', 'hdfs:///a,b', 'hdfs:///a b', 's3://bucket/a', '/local'];
  const files = locations.map((location) => ({ location, path: location, size: 1, version: '' }));
  const fileSystem = {
    ...localFileSystem,
    read: () => contentOf('x')(),
  };
  const prepared = await prepareSideFiles(fileSystem, Object.fromEntries(files.entries()));
  const [linked, ...uploaded] = Object.values(prepared.linkNames);
  expect(prepared.links).toEqual([{ name: linked, path: '/a=1/b.csv' }]);
  expect(prepared.files.map(({ name }) => name)).toEqual([...new Set(uploaded)]);
  expect(uploaded).toHaveLength(4);
});

test('Node is shipped as an archive that tar reads, once for each binary', async () => {
  const { execPath } = process;
  onTestFinished(() => {
    process.execPath = execPath;
  });
  const { stub, hdfs } = await startHdfs();
  const ship = async (binary: string) => {
    process.execPath = join(temporaryDirectory(), 'node');
    writeFileSync(process.execPath, binary);
    const { path } = await shipNode(hdfs, 'ann', new AbortController().signal);
    return { path, ...stub.stat(path) };
  };
  const first = await ship('one');
  expect(await ship('one')).toEqual(first);
  expect((await ship('two')).path).not.toBe(first.path);
  const unpacked = execFileSync('tar', ['-xzOf', '-', 'bin/node'], { input: first.bytes! });
  expect(unpacked.toString()).toBe('one');
});

test('a task uploads its part to S3, and leaves the receipt in HDFS', async () => {
  const path = join(temporaryDirectory(), 'part');
  writeFileSync(path, 'rows');
  const created: Record<string, unknown> = {};
  const receipt = { key: 'key', uploadId: 'id', etags: [], size: 4, token: 'token' };
  await storePart(localFile(path, path), 3, {
    writesArchives: false,
    naming: { ...DEFAULT_NAMING, suffix: '.csv' },
    s3: { directory: 's3://bucket/out', bucket: { upload: async (key) => ({ ...receipt, key }) } },
    async create(name, content) {
      for await (const chunk of content())
        created[name] = JSON.parse(Buffer.from(chunk).toString());
    },
  });
  expect(created).toEqual({
    'part-00003.csv': { ...receipt, key: 's3://bucket/out/part-00003.csv' },
  });
});

test('the receipt of an archived file has its records, which the client cannot read before the commit', async () => {
  const path = join(temporaryDirectory(), 'part');
  const index = JSON.stringify([['day=1', '.parquet', 4, 7]]);
  writeFileSync(path, `rows${index}${String(index.length).padStart(10, '0')}`);
  const receipt = { key: 'key', uploadId: 'id', etags: [], size: 4, token: 'token' };
  const created: unknown[] = [];
  await storePart(localFile(path, path), 0, {
    writesArchives: true,
    naming: DEFAULT_NAMING,
    s3: { directory: 's3://bucket/out', bucket: { upload: async () => receipt } },
    async create(_, content) {
      for await (const chunk of content()) created.push(JSON.parse(Buffer.from(chunk).toString()));
    },
  });
  expect(created).toEqual([{ ...receipt, records: 7 }]);
});

test('the client takes over the uploads that have receipts, to complete or abort them', async () => {
  const { stub, hdfs } = await startHdfs();
  const files = hdfsFileSystem(hdfs);
  const receipt = '{"key":"a"}';
  const uploads: unknown[] = [];
  const staging = { directory: 's3://b/out', addUpload: (each: unknown) => uploads.push(each) };
  const context = {
    fileSystems: files,
    connectToS3: async () => ({ stage: async () => staging }),
  };
  const destination = await openInS3(context as unknown as Context, {
    // it reads no other member
    location: staging.directory,
    isLakeTable: false,
    workspace: '/run',
    taskOutput: '/run/output',
  });
  const path = '/run/output/day=1/part-00000';
  const commit = async (text: string): Promise<void> => {
    stub.write(path, text);
    await destination.beforeCommit([fileAt(path, (await files.status(path))!)]);
  };
  await destination.beforeAbort();
  for (let length = 0; length < receipt.length; length++)
    await expect(commit(receipt.slice(0, length))).rejects.toThrow('is incomplete');
  await commit(receipt);
  await destination.beforeAbort();
  expect(uploads).toEqual([{ key: 'a' }, { key: 'a' }]);
});

test.each([
  [{}, true],
  [{ step: 0 }, false],
  [{ kind: 'job' }, false],
  [{ isTentative: true }, false],
  [{ sideFiles: { side: { size: 1 } } }, false],
])('a pass of 10 bytes with %j runs on a client that takes 10: %s', (change, runsThere) => {
  const plan = { step: 1, kind: 'dataset', files: [{ size: 10 }], sideFiles: {}, ...change };
  // The function reads no other member.
  expect(belongsOnClient(plan as unknown as PassPlan, 10)).toBe(runsThere);
});

test.each<[Interruption, boolean, string, string]>([
  [{ kind: 'killed', isCleanedUp: true, resumeHint: null }, false, 'and killed a', 'was deleted'],
  [{ kind: 'killed', isCleanedUp: false, resumeHint: null }, false, 'and killed a', 'may remain'],
  [{ kind: 'killed', isCleanedUp: false, resumeHint: 'Resume' }, true, 'during pass', 'Resume'],
  [{ kind: 'not killed', reason: 'No', resumeHint: 'Resume' }, false, 'running: No', 'a`.\nResume'],
  [{ kind: 'succeeded', output: '/out' }, true, 'after the job had', 'lisping hdfs get'],
  [{ kind: 'succeeded', output: 's3://b/out' }, false, 'after a had', 'is in s3://b/out'],
])('the interruption %j (on the client: %s) says "%s"', (interruption, isOnClient, what, hint) => {
  const clientPass = isOnClient ? { name: 'sort', index: 1 } : null;
  expect(interruptionError(interruption, { application: 'a', clientPass })).toMatchObject({
    message: expect.stringContaining(what),
    hint: expect.stringContaining(hint),
  });
});

test('a warning without its description names the logs of the application that has it', () => {
  const warning = { ...createWarning('LISPING_W_ENVIRONMENT', ''), pass: { index: 1, round: 2 } };
  const passes = [
    { index: 0, round: 2 },
    { index: 1, round: 1 },
    { index: 1, round: 2, trial: 'abandoned' },
    { index: 1, round: 2 },
    { index: 2 },
  ];
  const summary = { passes, warnings: [warning, { ...warning, isSummary: true }] };
  const places = ['a', 'b', 'c', 'd', null].map(
    (application) => ({ ranOn: 'yarn', application, reused: false }) as const,
  );
  // It reads no other member.
  const { warnings, applications } = withPlaces(summary as unknown as RunSummary, places);
  expect(warnings.map(({ hint }) => hint.match(/-applicationId \w+/g))).toEqual([
    null,
    ['-applicationId d'],
  ]);
  expect(applications).toEqual(['a', 'b', 'c', 'd']);
});
