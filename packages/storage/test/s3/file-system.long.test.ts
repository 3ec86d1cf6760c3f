// The file system and its committer on a real SeaweedFS.
import { createHash, randomBytes, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import {
  committing,
  fileAt,
  findFiles,
  inParallel,
  OutputCommitter,
  readAll,
  repairTable,
  toLocation,
  type FileRef,
} from '@lisping/storage/io';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { startProxy, startSeaweedFs, type S3Server } from '@lisping/test-support/seaweedfs';
import { INTENT } from '../../src/io/table/names.ts';
import { testCommitter } from '../io/support/committer-contract.ts';
import {
  contentOf,
  hasCode,
  testFileSystem,
  treeOf,
  type WithFileSystem,
} from '../io/support/contract.ts';
import { testLoads } from '../io/support/load-contract.ts';
import { s3Connector, type S3FileSystem } from '../../src/s3/index.ts';

describe('on SeaweedFS', { tags: ['needs-seaweedfs'] }, () => {
  let server: S3Server;
  let files: S3FileSystem;
  let [key, root] = ['', ''];
  const connect = async (environment = server.env, origin = 's3://lake') => {
    const connected = await s3Connector({ environment, onWait() {} })(origin, null);
    onTestFinished(() => connected.close?.());
    return connected;
  };
  const put = async (name: string, body: string | Buffer, headers = {}): Promise<void> =>
    expect((await server.fetch(`${key}/${name}`, { method: 'PUT', body, headers })).ok).toBe(true);
  const fileOf = async (name: string): Promise<FileRef> =>
    fileAt(`${root}/${name}`, (await files.status(`${root}/${name}`))!);
  const stage = async (text: string, through = files) => {
    const committer = await OutputCommitter.open(through, toLocation(root), {
      mode: { kind: 'replace-written' },
    });
    await committer.setupJob({ layouts: [{ directory: '', partitionBy: [{ name: 'day' }] }] });
    await committer.commitTask([{ name: `day=${text}/part-00000`, content: contentOf(text) }]);
    return committer;
  };

  beforeAll(async () => void (server = await startSeaweedFs()), 180_000);
  afterAll(() => server.stop());
  beforeEach(async () => {
    key = randomUUID();
    root = `s3://lake/${key}`;
    files = await connect();
  });

  const withFileSystem: WithFileSystem = (use) => use(files, root);
  describe('file system', () => testFileSystem(withFileSystem));
  describe('committer', () => testCommitter(withFileSystem));
  describe('loads', () => testLoads(withFileSystem));

  test('expands a glob over several pages of a listing', async () => {
    const names = Array.from({ length: 1010 }, (_, n) => `${1000 + n} <&'(>.csv`);
    await inParallel(8, [...names, 'x.txt'], (name) => put(encodeURIComponent(name), 'a'));
    const found = await findFiles(files, toLocation(`${root}/*.csv`));
    expect(found.map(({ path }) => path)).toEqual(names.map((name) => `/${key}/${name}`));
    expect(await readAll(files, found[0]!)).toEqual(Uint8Array.of(97));
  });

  test.each(['a b', 'a+b', 'a%41b', 'a%b', 'a\x01b', 'a\rb', 'a&#38;b', 'é=:@'])(
    'lists a directory and a file with the name %j',
    async (name) => {
      await files.create(`${root}/${name}/${name}`, contentOf('text'));
      expect(await treeOf(files, root)).toEqual({ [`${name}/${name}`]: 'text' });
      await files.delete(root);
      expect(await files.status(root)).toBeNull();
    },
  );

  test('lists many partitions together, and still sees an unfinished commit in one', async () => {
    const names = Array.from({ length: 20 }, (_, n) => `day=${10 + n}/hour=0/part`);
    await inParallel(8, [...names, 'day=10/_hidden/part'], (name) => put(name, 'a'));
    const lines: string[] = [];
    const { env } = await startProxy(server, ({ line }, forward) => {
      lines.push(line);
      return forward();
    });
    const through = await connect(env);
    const find = () => findFiles(through, toLocation(root), { depth: 'all' });
    expect(await find()).toMatchObject(await Promise.all(names.map(fileOf)));
    expect(lines.filter((line) => line.includes('day'))).toEqual([]);

    await put(`day=11/${INTENT}`, '{}');
    await expect(find()).rejects.toMatchObject({ code: 'LISPING_E_TABLE_INCOMPLETE' });
  });

  test.each(['fails', 'is cancelled'])(
    'does not repeat a speculative read that %s',
    async (how) => {
      await put('a', 'text');
      const controller = new AbortController();
      const closings: Promise<unknown>[] = [];
      const { env } = await startProxy(server, async ({ response }) => {
        closings.push(once(response, 'close'));
        if (how === 'fails') response.writeHead(503).end();
        else controller.abort();
        return null;
      });
      const reading = readAll(await connect(env), await fileOf('a'), undefined, controller);
      await expect(reading).rejects.toThrow(how === 'fails' ? /503/ : /abort/i);
      expect(await Promise.all(closings)).toHaveLength(1);
    },
  );

  test('skips a directory whose objects another client has deleted', async () => {
    for (const name of ['a/1', 'b/1']) await put(name, 'x');
    await server.fetch(`${key}/a/1`, { method: 'DELETE' });
    const found = await findFiles(files, toLocation(root), { depth: 'all' });
    expect(found.map(({ location }) => location)).toEqual([`${root}/b/1`]);
  });

  test('reads the stored bytes of an object with a Content-Encoding', async () => {
    const bytes = gzipSync('text');
    await put('a.gz', bytes, { 'content-encoding': 'gzip' });
    expect(Buffer.from(await readAll(files, await fileOf('a.gz')))).toEqual(bytes);
  });

  test('uploads each part of a large file before it reads far beyond it', async () => {
    const hash = createHash('sha256');
    let produced = 0;
    const producedAtPart: number[] = [];
    const { env } = await startProxy(server, ({ line }, forward) => {
      if (line.includes('partNumber')) producedAtPart.push(produced);
      return forward();
    });
    const content = async function* (): AsyncGenerator<Uint8Array> {
      while (produced < 20) {
        const chunk = randomBytes(1_000_000);
        hash.update(chunk);
        produced++;
        yield chunk;
      }
    };
    const staging = await (await connect(env)).stage(root);
    await staging.add({ name: 'a', content });
    await staging.publish('a');
    expect(producedAtPart).toEqual([9, 17, 20]);
    const stored = Buffer.from(await (await server.fetch(`${key}/a`)).arrayBuffer());
    expect(createHash('sha256').update(stored).digest('hex')).toBe(hash.digest('hex'));
  });

  test('signs for the region that the server names', async () => {
    await put('a', 'abc');
    const { env } = await startProxy(server, async ({ response }, forward) => {
      if (response.req.headers.authorization!.includes('/eu-north-1/')) return await forward();
      response.writeHead(301, { 'x-amz-bucket-region': 'eu-north-1' }).end();
      return null;
    });
    expect(await (await connect(env)).status(`${root}/a`)).toMatchObject({ size: 3 });
  });

  test('reads many ranges over one connection', async () => {
    await put('a', '0123456789');
    const proxy = await startProxy(server, (_, forward) => forward());
    const [through, file] = [await connect(proxy.env), await fileOf('a')];
    for (let start = 0; start < 10; start++) {
      for await (const chunk of through.read(file, { start, length: 1 })) {
        expect(String(chunk)).toBe(String(start));
        if (start % 2 === 0) break;
      }
    }
    expect(proxy.connections).toBe(1);
  });

  test('resumes a read that is cut off, unless the object was replaced', async () => {
    const bytes = randomBytes(10_000);
    await put('a', bytes);
    let onCut = async (): Promise<void> => {};
    const { env } = await startProxy(server, async ({ response }, forward) => {
      const reply = await forward();
      const start = (await buffer(reply)).subarray(0, 1000);
      await onCut();
      response
        .writeHead(reply.statusCode!, reply.headers)
        .write(start, () => response.socket?.end());
      return null;
    });
    const [through, file] = [await connect(env), await fileOf('a')];
    expect(Buffer.from(await readAll(through, file))).toEqual(bytes);
    onCut = () => put('a', randomBytes(10_000));
    await expect(readAll(through, file)).rejects.toEqual(hasCode('LISPING_E_INPUT_CHANGED'));
  });

  test.each(['lost', 'throttled'])(
    'commits if the first response to each request is %s',
    async (how) => {
      let count = 0;
      const { env } = await startProxy(server, async ({ line, response }, forward) => {
        if (count++ % 2 === 1) return await forward();
        if (how === 'lost') await forward().then(() => response.destroy());
        else
          response
            .writeHead(line.startsWith('POST') ? 200 : 503)
            .end('<Error><Code>SlowDown</Code></Error>');
        return null;
      });
      await (await stage('a', await connect(env))).commitJob();
      expect(await treeOf(files, root)).toEqual({ _SUCCESS: '', 'day=a/part-00000': 'a' });
      // The client never learns the id of an upload whose first response is lost. That upload has
      // no parts.
      expect(await server.pending(key)).toHaveLength(how === 'lost' ? 1 : 0);
    },
  );

  test('of jobs that race for a directory, exactly one commits', async () => {
    const texts = ['a', 'b', 'c', 'd', 'e', 'f'];
    const committers = await Promise.all(
      texts.map(() => OutputCommitter.open(files, toLocation(root), { mode: { kind: 'create' } })),
    );
    const commit = (at: number): Promise<void> =>
      committing(committers[at]!, () =>
        committers[at]!.commitTask([{ name: `part-0000${at}`, content: contentOf(texts[at]!) }]),
      );
    const results = await Promise.allSettled([0, 1, 2, 3, 4].map(commit));
    // This one starts after the winner has released its claim.
    results.push(...(await Promise.allSettled([commit(5)])));
    const winner = results.findIndex(({ status }) => status === 'fulfilled');
    expect(results.toSpliced(winner, 1)).toEqual(
      Array(5).fill({ status: 'rejected', reason: hasCode('LISPING_E_OUTPUT_EXISTS') }),
    );
    expect(await treeOf(files, root)).toEqual({
      _SUCCESS: '',
      [`part-0000${winner}`]: texts[winner],
    });
  });

  test('restores the old partition if the uploads were aborted, as by a lifecycle rule', async () => {
    await put('day=a/part-00000', 'old');
    const committer = await stage('a');
    for (const upload of (await files.findWorkspaces?.(root)) ?? []) await upload.delete();
    await expect(committer.commitJob()).rejects.toEqual(hasCode('LISPING_E_OUTPUT_TAKEN'));
    expect(await treeOf(files, root)).toEqual({ 'day=a/part-00000': 'old' });
  });

  test('publishes only the uploads that were added, and leaves the others to `repair`', async () => {
    const committer = await OutputCommitter.open(files, toLocation(root), {
      mode: { kind: 'create' },
    });
    const staging = await committer.setupJob();
    staging.addUpload(await files.upload(`${root}/part-00000`, contentOf('won')));
    await files.upload(`${root}/part-00000`, contentOf('lost'));
    expect(await server.pending(key)).toHaveLength(2);
    await committer.commitJob();
    expect(await treeOf(files, root)).toEqual({ _SUCCESS: '', 'part-00000': 'won' });
    // The other upload may belong to a live run.
    const { workspaces } = await repairTable(files, toLocation(root));
    expect(workspaces).toMatchObject([{ location: `${root}/part-00000` }]);
    await repairTable(files, toLocation(root), {
      deleteWorkspaces: workspaces.map(({ id }) => id),
    });
    expect(await server.pending(key)).toEqual([]);
  });
});
