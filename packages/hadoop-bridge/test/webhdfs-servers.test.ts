// How the HDFS clients and a submission treat the peculiarities of Hadoop's servers. Each group
// names the source in Hadoop that its stub follows.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { job } from '@lisping/core';
import { download, hdfsFileSystem, selectClient, webHdfs, type Hdfs } from '@lisping/storage/hdfs';
import { findFiles, toLocation } from '@lisping/storage/io';
import { describe, expect, onTestFinished, test } from 'vitest';
import { StubCluster } from './support/stub-cluster.ts';
import type { StubReply, StubRequest } from './support/stub-server.ts';
import { temporaryDirectory } from './support/temporary-directory.ts';

const COPY = job({ map: (line, emit) => emit(line) });
const NPM = { LISPING_WEBHDFS_CLIENT: 'webhdfs' };
const CLIENTS = [
  ['the built-in client', {}],
  ['the npm package', NPM],
] as const;

const exception = (status: number, name: string, message = ''): StubReply => [
  status,
  { RemoteException: { exception: name, message } },
];
const isOperation = ({ query }: StubRequest, op: string): boolean => query.get('op') === op;

async function connect({ url }: StubCluster, environment = {}): Promise<Hdfs> {
  const hdfs = (await selectClient(environment))({ nameNodes: [url], user: 'ann' });
  onTestFinished(() => hdfs.close());
  return hdfs;
}

// INodeFile.computeFileSize and JsonUtil.toJsonMap(LocatedBlocks).
describe('a file that is open for writing', () => {
  const OPEN = { code: 'LISPING_E_INPUT_CHANGED', message: expect.stringContaining('still open') };

  test.each([
    ['a.csv', 0],
    ['a.csv', 4],
    ['a.csv', 8],
    ['a.parquet', 0],
  ])('fails a submission: %s with the known length %i', async (name, length) => {
    const cluster = await StubCluster.start({ [`/in/${name}`]: '7\n12500\n' });
    cluster.hdfs.openFiles.set(`/in/${name}`, length);
    await expect(cluster.submit(COPY).result).rejects.toMatchObject(OPEN);
    expect(cluster.applications).toEqual([]);
  });

  test('is not downloaded', async () => {
    const cluster = await StubCluster.start({ '/a': '12500\n' });
    cluster.hdfs.openFiles.set('/a', 2);
    const target = join(temporaryDirectory(), 'a');
    await expect(
      download(await connect(cluster), '/a', target, { overwrite: false }),
    ).rejects.toMatchObject(OPEN);
    expect(existsSync(target)).toBe(false);
  });

  test.each(CLIENTS)('is noticed without block locations by %s', async (_, environment) => {
    const cluster = await StubCluster.start({ '/a': '12500\n', '/empty': '' });
    cluster.intercept = (request) =>
      isOperation(request, 'GET_BLOCK_LOCATIONS')
        ? exception(500, 'QueryParamException')
        : undefined;
    const hdfs = await connect(cluster, environment);
    const check = async (path: string) => await hdfs.assertClosed(await hdfs.status(path));
    await check('/a');
    await check('/empty');
    for (const length of [0, 2]) {
      cluster.hdfs.openFiles.set('/a', length);
      await expect(check('/a')).rejects.toMatchObject(OPEN);
    }
  });

  test('counts as changed if it was closed after it was listed', async () => {
    const cluster = await StubCluster.start({ '/a': '12500\n' });
    cluster.hdfs.openFiles.set('/a', 0);
    const hdfs = await connect(cluster);
    const listed = await hdfs.status('/a');
    cluster.hdfs.openFiles.clear();
    await expect(hdfs.assertClosed(listed)).rejects.toThrow('/a changed');
  });
});

// NamenodeWebHdfsMethods of Hadoop 3.1.1, before HDFS-14423.
describe('a server that decodes a path twice', () => {
  test.each([
    ['*/*.csv', 'at=10%3A00'],
    ['*/a.csv', 'at=GMT+1'],
    ['**', 'at=GMT+1'],
    ['{at=noon,at=GMT+1}', 'at=GMT+1'],
    ['*/*.csv', 'at=a+b'],
  ])('fails the glob %s, which would miss %s', async (glob, name) => {
    const names = ['at=noon', 'at=a b', name];
    const cluster = await StubCluster.start(
      Object.fromEntries(names.map((each) => [`/in/${each}/a.csv`, '1\n'])),
    );
    const files = hdfsFileSystem(await connect(cluster));
    expect(await findFiles(files, toLocation('hdfs:///in/*/a.csv'))).toHaveLength(3);
    cluster.intercept = (request) => {
      const path = decodeURIComponent(request.path.replaceAll('+', ' '));
      return path === request.path ? undefined : cluster.hdfs.answer({ ...request, path });
    };
    await expect(findFiles(files, toLocation(`hdfs:///in/${glob}`))).rejects.toMatchObject({
      message: expect.stringContaining(`/in/${name}`),
      hint: expect.stringContaining('HDFS-14423'),
    });
  });
});

// IsActiveServlet, and NameNode.allowStaleReads.
describe('an observer NameNode', () => {
  async function startObserver(): Promise<StubCluster> {
    const observer = await StubCluster.start({ '/in/old': '' });
    observer.intercept = ({ path }) => (path === '/isActive' ? [405] : undefined);
    return observer;
  }

  test('is skipped, and the active one is asked for its state once', async () => {
    const observer = await startObserver();
    const active = await StubCluster.start({ '/in/old': '', '/in/new': '' });
    let asked = 0;
    active.intercept = ({ path }) => (path === '/isActive' && ++asked ? [200] : undefined);
    const hdfs = webHdfs({ nameNodes: [observer.url, active.url] });
    onTestFinished(() => hdfs.close());
    for (const listing of await Promise.all([hdfs.list('/in'), hdfs.list('/in')]))
      expect(listing).toHaveLength(2);
    expect(asked).toBe(1);
  });

  test.each(CLIENTS)('is refused as the only NameNode by %s', async (_, environment) => {
    const hdfs = await connect(await startObserver(), environment);
    await expect(hdfs.list('/in')).rejects.toMatchObject({ code: 'LISPING_E_HDFS_STANDBY' });
  });
});

// WebHDFS.md, "Iteratively List a Directory".
describe('a listing', () => {
  const NAMES = ['10%3A05', '10%3A06', 'a', 'b &c', 'd+%41', 'e', 'é'];

  async function start(): Promise<StubCluster> {
    const cluster = await StubCluster.start(
      Object.fromEntries(NAMES.map((name) => [`/in/${name}`, ''])),
    );
    cluster.hdfs.pageSize = 1;
    return cluster;
  }
  const namesIn = async (hdfs: Hdfs): Promise<string[]> =>
    (await hdfs.list('/in')).map(({ path }) => path.slice('/in/'.length));

  test.each(CLIENTS)('is read in pages by %s', async (_, environment) => {
    const cluster = await start();
    cluster.intercept = (request) => (isOperation(request, 'LISTSTATUS') ? [500] : undefined);
    expect(await namesIn(await connect(cluster, environment))).toEqual(NAMES);
  });

  test.each<[string, StubReply]>([
    ['an old NameNode', exception(400, 'IllegalArgumentException')],
    ['an old HttpFS', exception(500, 'QueryParamException')],
    ['a gateway with an error page', [404, 'Not found']],
    ['a gateway that denies the operation', exception(403, 'AccessControlException')],
  ])('is read whole from %s', async (_, refusal) => {
    const cluster = await start();
    cluster.intercept = (request) =>
      isOperation(request, 'LISTSTATUS_BATCH') ? refusal : undefined;
    expect(await namesIn(await connect(cluster))).toEqual(NAMES);
  });

  test.each([400, 403, 405, 501])(
    'is read whole at once if a gateway answers %i',
    async (status) => {
      const cluster = await start();
      let refusals = 0;
      cluster.intercept = (request) => {
        if (!isOperation(request, 'LISTSTATUS_BATCH')) return undefined;
        refusals++;
        return [status];
      };
      expect(await namesIn(await connect(cluster))).toEqual(NAMES);
      expect(refusals).toBe(1);
    },
  );

  test('is read whole if the pages do not advance', async () => {
    const cluster = await start();
    cluster.intercept = ({ query }) => {
      query.delete('startafter');
      return undefined;
    };
    expect(await namesIn(await connect(cluster))).toEqual(NAMES);
  });
});

describe('a rename', () => {
  // FSDirRenameOp.validateRenameSource. HttpFS answers with a boolean.
  test.each<[string, StubReply]>([
    ['a NameNode', exception(404, 'FileNotFoundException')],
    ['HttpFS', [200, { boolean: false }]],
  ])('succeeds if the first attempt overtakes its retry on %s', async (_, refusal) => {
    const cluster = await StubCluster.start({ '/a': 'new', '/b': 'old' });
    let renames = 0;
    cluster.intercept = (request) => {
      if (!isOperation(request, 'RENAME')) return undefined;
      if (++renames === 1) return [504];
      cluster.hdfs.move('/a', '/b');
      return refusal;
    };
    await (await connect(cluster)).rename('/a', '/b', { overwrite: true });
    expect([String(cluster.hdfs.read('/b')), renames]).toEqual(['new', 2]);
  });

  // HttpFSExceptionProvider.
  test('waits for the end of safe mode through HttpFS', async () => {
    const cluster = await StubCluster.start({ '/a': 'a' });
    let refusals = 8;
    cluster.intercept = (request) =>
      isOperation(request, 'RENAME') && refusals-- > 0
        ? exception(500, 'RemoteException', 'Cannot rename /a. Name node is in safe mode.\nWait.')
        : undefined;
    await (await connect(cluster)).rename('/a', '/b');
    expect(String(cluster.hdfs.read('/b'))).toBe('a');
  });
});

// The DataNode's ExceptionHandler.
describe("a DataNode's 403", () => {
  test.each(['NoRouteToHostException', 'IOException'])('is retried for %s', async (name) => {
    const cluster = await StubCluster.start({ '/in/a': 'a' });
    const failing = new Set(['OPEN', 'CREATE']);
    cluster.intercept = (request) => {
      if (!request.query.has('datanode') || !failing.delete(request.query.get('op')!))
        return undefined;
      cluster.hdfs.answer({ ...request, body: Buffer.of() }); // A write leaves an empty file.
      return exception(403, name);
    };
    const hdfs = await connect(cluster);
    const bytes = await buffer(hdfs.open('/in/a'));
    await hdfs.create('/in/b', bytes, { inPlace: true });
    expect(cluster.hdfs.texts('/in')).toEqual({ a: 'a', b: 'a' });
  });

  test('is final if it denies access', async () => {
    const cluster = await StubCluster.start({ '/a': 'a' });
    let reads = 0;
    cluster.intercept = ({ query }) =>
      query.has('datanode') && ++reads ? exception(403, 'AccessControlException') : undefined;
    const reading = buffer((await connect(cluster)).open('/a'));
    await expect(reading).rejects.toMatchObject({ code: 'LISPING_E_HDFS_DENIED' });
    expect(reads).toBe(1);
  });
});

test('a submission uses the npm package from start to end', async () => {
  const cluster = await StubCluster.start({ '/in/at=10%3A00/a b': 'oak\n' });
  const uploaders = new Set<unknown>();
  cluster.intercept = ({ query }) => {
    if (query.has('datanode')) uploaders.add(query.get('op'));
    return undefined;
  };
  await cluster.submit(COPY, { environment: NPM, inputs: ['/in/*/*'] }).result;
  expect(cluster.hdfs.texts('/out')).toEqual({ _SUCCESS: '', 'part-00000': 'oak\n' });
  expect(cluster.remains()).toEqual(['out']);
  // Only the package spells its operations in lower case.
  expect(uploaders).toContain('create');
});
