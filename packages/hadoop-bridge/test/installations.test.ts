// Finding the daemons and the Streaming jar, with one small case for each kind of installation.
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, normalize } from 'node:path';
import { localConfiguration, nameNodeUrls, resourceManagerList } from '@lisping/storage/hdfs';
import { describe, expect, test } from 'vitest';
import { readClusterConfig } from '../src/submit/cluster-config.ts';
import type { Properties } from '../src/submit/http/job-xml.ts';
import { findRoute } from '../src/submit/route.ts';
import { findLocalJar } from '../src/submit/streaming-jar.ts';
import { createResourceManager } from '../src/yarn/resource-manager.ts';
import { clientFiles } from './support/client-files.ts';
import { serveStub } from './support/stub-server.ts';
import { temporaryDirectory } from './support/temporary-directory.ts';

const SINGLE_NODE = { 'fs.defaultFS': 'hdfs://localhost:9000', 'mapreduce.framework.name': 'yarn' };
const RM = 'yarn.resourcemanager';

test.each<[string, Properties, string]>([
  [
    "Apache's single node",
    SINGLE_NODE,
    'http://localhost:9870 http://localhost:8088 http://localhost:19888',
  ],
  [
    'a copy of the default values',
    { ...SINGLE_NODE, [`${RM}.webapp.address`]: '${yarn.resourcemanager.hostname}:8089' },
    'http://localhost:9870 http://localhost:8089 http://localhost:19888',
  ],
  [
    'an old tutorial with only RPC addresses',
    {
      'fs.default.name': 'nn:9000',
      [`${RM}.address`]: 'rm:8050',
      'mapreduce.jobhistory.address': 'jhs:10020',
    },
    'http://nn:9870 http://rm:8088 http://jhs:19888',
  ],
  [
    'containers that listen on every interface',
    {
      'fs.defaultFS': 'hdfs://nn',
      'dfs.namenode.rpc-address': '0.0.0.0:8020',
      'dfs.namenode.http-address': '0.0.0.0:50070',
      [`${RM}.hostname`]: 'rm',
      [`${RM}.address`]: '0.0.0.0:8032',
      'mapreduce.jobhistory.address': 'localhost:10020',
    },
    'http://nn:50070 http://rm:8088 http://rm:19888',
  ],
  [
    'files with unused settings of another cluster',
    {
      'fs.defaultFS': 'hdfs://nn',
      'dfs.namenode.rpc-address': 'old:8020',
      [`${RM}.address`]: 'rm:8032',
      [`${RM}.hostname`]: 'old',
      [`${RM}.ha.rm-ids`]: 'a',
      [`${RM}.hostname.a`]: 'old',
    },
    'http://nn:9870 http://rm:8088 http://rm:19888',
  ],
  [
    'a federation',
    {
      'fs.defaultFS': 'hdfs://nn:8020',
      'dfs.namenode.rpc-address.one': 'nn:8020',
      'dfs.namenode.http-address.one': 'nn:50070',
      [`${RM}.webapp.address`]: 'rm',
    },
    'http://nn:50070 http://rm:8088 http://rm:19888',
  ],
  [
    'a managed cluster with high availability and TLS',
    {
      'fs.defaultFS': 'hdfs://prod',
      'dfs.http.policy': 'HTTPS_ONLY',
      'dfs.ha.namenodes.prod': 'a,b',
      'dfs.namenode.https-address': '0.0.0.0:50470',
      'dfs.namenode.rpc-address.prod.a': 'a:8020',
      'dfs.namenode.rpc-address.prod.b': 'b:8020',
      'yarn.http.policy': 'HTTPS_ONLY',
      [`${RM}.hostname`]: 'a',
      [`${RM}.ha.enabled`]: 'true',
      [`${RM}.ha.rm-ids`]: 'a,b',
      [`${RM}.address.a`]: 'a:8032',
      [`${RM}.hostname.b`]: 'b',
      'mapreduce.jobhistory.http.policy': 'HTTPS_ONLY',
      'mapreduce.jobhistory.address': 'c:10020',
    },
    'https://a:50470,https://b:50470 https://a:8090,https://b:8090 https://c:19890',
  ],
])('finds the NameNode, the ResourceManager and the history server of %s', (_, files, expected) => {
  const configuration = localConfiguration(clientFiles(files));
  const resourceManager = resourceManagerList(configuration) ?? '';
  const { historyServer } = readClusterConfig(configuration, resourceManager);
  expect([nameNodeUrls(configuration, null), resourceManager, historyServer].join(' ')).toBe(
    expected,
  );
});

describe('files that name no ResourceManager', () => {
  function route(files: Properties, { hasCommand }: { hasCommand: boolean }) {
    const directory = temporaryDirectory();
    if (hasCommand) writeFileSync(join(directory, 'hadoop'), '', { mode: 0o755 });
    const environment = { ...clientFiles(files), PATH: directory };
    return findRoute({
      via: null,
      resourceManager: null,
      nameNodes: [],
      user: 'ann',
      properties: {},
      environment,
    });
  }

  /**
   * Starts a single node's ResourceManager, and returns a client's files that have only its port.
   */
  async function startLocal(ofClient: string): Promise<Properties> {
    const reply = {
      properties: [{ key: 'fs.defaultFS', value: SINGLE_NODE['fs.defaultFS'] }],
      'application-id': 'application_1_1',
      'maximum-resource-capability': { memory: 2048 },
    };
    const { port } = new URL(await serveStub(() => [200, reply]));
    return {
      ...SINGLE_NODE,
      'fs.defaultFS': ofClient,
      [`${RM}.webapp.address`]: `0.0.0.0:${port}`,
    };
  }

  test('use the local one if it has their file system', async () => {
    const files = await startLocal('hdfs://127.0.0.1:9000');
    expect(await route(files, { hasCommand: true })).toMatchObject({ via: 'http' });
  });

  test.each(['hdfs://elsewhere:9000', 'hdfs://localhost:8020'])(
    'refuse it for %s',
    async (ofClient) => {
      const files = await startLocal(ofClient);
      for (const hasCommand of [false, true])
        await expect(route(files, { hasCommand })).rejects.toThrow('belongs to another cluster');
    },
  );

  test('fall back to the hadoop command if it does not answer', async () => {
    const files = { ...SINGLE_NODE, [`${RM}.webapp.address`]: '0.0.0.0:1' };
    expect(await route(files, { hasCommand: true })).toMatchObject({ via: 'cli' });
    await expect(route(files, { hasCommand: false })).rejects.toMatchObject({
      hint: expect.stringContaining('assumed this machine'),
    });
  });

  test('assume none unless they run jobs on YARN', async () => {
    const files = { ...SINGLE_NODE, 'mapreduce.framework.name': 'local' };
    await expect(route(files, { hasCommand: false })).rejects.toMatchObject({
      hint: expect.stringMatching(/or set yarn.resourcemanager.hostname in yarn-site.xml.$/),
    });
  });
});

test('a failed TLS handshake has its own hint, also with high availability', async () => {
  const url = (await serveStub(() => [200])).replace('http:', 'https:');
  for (const resourceManager of [url, `https://127.0.0.1:1,${url}`]) {
    const yarn = createResourceManager({ resourceManager, user: 'ann' });
    await expect(yarn.configuration()).rejects.toMatchObject({
      hint: expect.stringContaining('NODE_EXTRA_CA_CERTS'),
    });
  }
});

// In each installation, Hadoop's home is the directory `hadoop`.
describe.each([
  [
    "Apache's archive",
    'hadoop/share/hadoop/common/*',
    'hadoop/share/hadoop/tools/lib/hadoop-streaming-3.4.2.jar',
  ],
  ['Bigtop', 'hadoop/.//*', 'hadoop/tools/lib/hadoop-streaming-3.3.6.jar'],
  ['EMR or Dataproc', 'hadoop/.//*', 'hadoop/hadoop-streaming.jar'],
  ['Cloudera', 'hadoop/.//*', 'hadoop-mapreduce/hadoop-streaming.jar'],
])('the Streaming jar of %s', (_, classPath, jar) => {
  test('is on the class path of a task without HADOOP_MAPRED_HOME', () => {
    const entries = readClusterConfig(null, 'http://rm')
      .taskClassPath.split(',')
      .map((entry) => normalize(entry.replace('$HADOOP_COMMON_HOME', 'hadoop')));
    expect(entries).toContainEqual(expect.toBeOneOf([jar, `${dirname(jar)}/*`]));
  });

  test('is found for the hadoop command', () => {
    const root = temporaryDirectory();
    const find = () => normalize(findLocalJar(`${root}/conf:${root}/${classPath}\n`));
    for (const each of ['hadoop', dirname(jar)]) mkdirSync(join(root, each), { recursive: true });
    writeFileSync(join(root, jar.replace('.jar', '-tests.jar')), '');
    expect(find).toThrow('Cannot find the Hadoop Streaming jar');
    writeFileSync(join(root, jar), '');
    expect(find()).toBe(join(root, jar));
  });
});

test('HADOOP_STREAMING_JAR may be a path that only the nodes have, but not a directory', () => {
  const read = (path: string) =>
    readClusterConfig(null, 'http://rm', { HADOOP_STREAMING_JAR: path });
  expect(read('/nowhere/streaming.jar').taskClassPath).toContain(',/nowhere/streaming.jar,');
  expect(() => read(temporaryDirectory())).toThrow('(HADOOP_STREAMING_JAR): EISDIR');
  expect(() => read('mistyped.jar')).toThrow('(HADOOP_STREAMING_JAR): ENOENT');
});
