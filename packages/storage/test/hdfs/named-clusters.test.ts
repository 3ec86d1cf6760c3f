// Only a cluster that the user has named gets a token or a ticket.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { FileSystems } from '@lisping/storage/io';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { createHdfsResolver, hdfsConnector } from '../../src/hdfs/index.ts';
import { areNamed, type NamedClusters } from '../../src/hdfs/client/named-clusters.ts';
import { serve } from './support/serve.ts';

const TOKEN = Buffer.from('\x02id\x06secret\x12WEBHDFS delegation\x07nn:8020').toString(
  'base64url',
);
const NOT_FOUND = '{"RemoteException":{"exception":"FileNotFoundException","message":"None"}}';

const properties = Object.entries({
  'fs.defaultFS': 'hdfs://prod',
  'dfs.http.policy': 'HTTPS_ONLY',
  'dfs.nameservices': 'prod,archive',
  'dfs.ha.namenodes.prod': 'a,b',
  'dfs.namenode.rpc-address.prod.a': 'nn1:8020',
  'dfs.namenode.rpc-address.prod.b': 'nn2:8020',
  'dfs.namenode.rpc-address.archive': 'old:8020',
}).map(([name, value]) => `<property><name>${name}</name><value>${value}</value></property>`);

const environment = { HADOOP_CONF_DIR: '' };
beforeAll(() => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-named-clusters-'));
  environment.HADOOP_CONF_DIR = directory;
  writeFileSync(
    join(directory, 'core-site.xml'),
    `<configuration>${properties.join('')}</configuration>`,
  );
  return () => rmSync(directory, { recursive: true });
});

const NAMED_BY = {
  nothing: {},
  flag: { nameNode: 'https://nn:9871' },
  path: { namedOrigins: ['webhdfs://nn:9870'] },
  configuration: { environment },
} satisfies Record<string, Partial<NamedClusters>>;

test.each<[keyof typeof NAMED_BY, string, boolean]>([
  ['nothing', 'hdfs://other:8020', false],
  ['flag', 'hdfs://prod', true], // the NameNode of the flag serves it
  ['flag', 'swebhdfs://NN', true],
  ['flag', 'webhdfs://nn:9871', false],
  ['flag', 'swebhdfs://nn:4444', false],
  ['path', 'hdfs://nn:8020', true],
  ['path', 'webhdfs://nn.example.com:9870', false],
  ['configuration', 'hdfs://prod', true],
  ['configuration', 'hdfs://archive', true],
  ['configuration', 'hdfs://nn2:8020', true],
  ['configuration', 'swebhdfs://nn2', true],
  ['configuration', 'webhdfs://nn2', false],
  ['configuration', 'hdfs://other', false],
])('named by %s, %s gets credentials: %s', (source, origin, expected) => {
  const clusters = { nameNode: undefined, namedOrigins: [], environment: {}, ...NAMED_BY[source] };
  const { nameNodes } = createHdfsResolver(clusters)(`${origin}/`).options;
  expect(areNamed(nameNodes, clusters)).toBe(expected);
});

function connect(namedOrigins: readonly string[]): FileSystems {
  const environment = { LISPING_HDFS_TOKEN: TOKEN };
  const files = new FileSystems(
    hdfsConnector({ nameNode: undefined, namedOrigins, environment, onWait() {} }),
  );
  onTestFinished(() => files.close());
  return files;
}

test.each([true, false])(
  'the token is sent and delegated if the cluster is named: %s',
  async (isNamed) => {
    const requests: string[] = [];
    const url = await serve((request) => {
      requests.push(request);
      return [404, NOT_FOUND];
    });
    const origin = url.replace('http', 'webhdfs');
    const files = connect(isNamed ? [origin] : []);
    expect(await files.status(`${origin}/a`)).toBeNull();
    // The first two are for /isActive and /jmx.
    expect(requests.map((request) => request.includes(TOKEN))).toEqual([false, false, isNamed]);
    expect((await files.delegate([`${origin}/a`])) !== null).toBe(isNamed);
  },
);

test('if an unnamed cluster asks for authentication, the error says how to name it', async () => {
  const origin = (await serve(() => [401, ''])).replace('http', 'webhdfs');
  await expect(connect([]).status(`${origin}/a`)).rejects.toMatchObject({
    code: 'LISPING_E_HDFS_DENIED',
    hint: expect.stringContaining('--namenode'),
  });
});
