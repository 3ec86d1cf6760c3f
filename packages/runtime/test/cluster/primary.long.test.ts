// Tests the primary's data plane, its links, and retention, over real connections.
import { once } from 'node:events';
import { randomBytes } from 'node:crypto';
import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { sha256Of } from '@lisping/runtime/bundle';
import { expect, onTestFinished, test, vi } from 'vitest';
import { encodeManifest } from '../../src/cluster/manifest.ts';
import { randomNodeId } from '../../src/cluster/transport/address.ts';
import { connectToPrimary, type LinkOptions } from '../../src/cluster/transport/links.ts';
import {
  EMPTY_MANIFEST,
  attemptOf,
  createStores,
  putJob,
  putOutput,
  streamOf,
  VERSION,
} from './support/fixtures.ts';
import { POLL, startNodes } from './support/nodes.ts';
import { planJob } from '../../src/cluster/primary/plan.ts';

const DATA = randomBytes(1_000_000);
const blob = { kind: 'blob', sha256: sha256Of(DATA) } as const;
const CORRUPT = { code: 'LISPING_E_CLUSTER_CORRUPT' };

function flipByte(path: string, position: number): void {
  const data = readFileSync(path);
  data.writeUInt8(data.readUInt8(position) ^ 1, position);
  writeFileSync(path, data);
}

test('stores blobs, and serves ranges of them', async () => {
  const { api } = await startNodes();
  expect(await api.hasBlob(blob.sha256)).toBe(false);
  await expect(api.getBlob(blob.sha256)).rejects.toMatchObject({ code: 'LISPING_E_INPUT_MISSING' });
  await api.putBlob(blob.sha256, streamOf(DATA));
  expect(await api.hasBlob(blob.sha256)).toBe(true);
  expect(sha256Of(await api.getBlob(blob.sha256))).toBe(blob.sha256);
  expect(await buffer(api.read(blob, { offset: 7, length: 9 }))).toEqual(DATA.subarray(7, 16));
  await expect(buffer(api.read(blob, { offset: 1, length: DATA.length }))).rejects.toThrow('range');
  await api.putBlob(sha256Of(''), Buffer.alloc(0));
  expect(await api.getBlob(sha256Of(''))).toHaveLength(0);
});

test('names a file that it cannot access', async () => {
  const { api, root } = await startNodes();
  await api.putBlob(blob.sha256, streamOf(DATA));
  // Permissions do not stop root, but a loop of links does.
  const path = join(root, 'primary/blobs', blob.sha256);
  rmSync(path);
  symlinkSync(path, path);
  await expect(api.getBlob(blob.sha256)).rejects.toMatchObject({
    code: 'LISPING_E_FILE',
    message: expect.stringContaining(`${path} (ELOOP)`),
  });
});

test('keeps nothing of an upload that has another hash or is cut', async () => {
  const { api, root } = await startNodes();
  const staged = (): string[] => readdirSync(join(root, 'primary/staging'));
  await expect(api.putBlob(blob.sha256, DATA.subarray(1))).rejects.toMatchObject({
    code: 'LISPING_E_INPUT_CHANGED',
  });
  async function* cut(): AsyncGenerator<Uint8Array> {
    yield DATA.subarray(0, 100);
    await expect.poll(staged, POLL).toHaveLength(1);
    throw new Error('cut');
  }
  await expect(api.putBlob(blob.sha256, cut())).rejects.toThrow('cut');
  await expect.poll(staged, POLL).toEqual([]);
  expect(await api.hasBlob(blob.sha256)).toBe(false);
});

test('answers an upload for a job that has ended without storing it', async () => {
  const { api } = await startNodes();
  const upload = { part: { bytes: DATA.length, sha256: blob.sha256, records: 1 }, results: null };
  expect(await api.upload(attemptOf('ended'), upload, streamOf(DATA))).toBe('no-parent');
});

test('resumes a download that is cut, and never ends one early', async () => {
  const { api, http, root } = await startNodes();
  const data = Buffer.concat(Array.from({ length: 16 }, () => DATA));
  const sha256 = sha256Of(data);
  await api.putBlob(sha256, data);
  const readWith = async (fault: () => void): Promise<string> => {
    const chunks: Uint8Array[] = [];
    for await (const chunk of api.read({ kind: 'blob', sha256 }, { length: data.length })) {
      if (chunks.push(chunk) === 1) fault();
    }
    return sha256Of(Buffer.concat(chunks));
  };
  expect(await readWith(() => http.close())).toBe(sha256);
  const truncate = (): void => truncateSync(join(root, 'primary/blobs', sha256), data.length - 1);
  await expect(readWith(truncate)).rejects.toMatchObject(CORRUPT);
});

test.each([0, DATA.length - 1, DATA.length])(
  'deletes a blob whose byte %i is corrupt, and accepts it again',
  async (position) => {
    const { api, root, logged } = await startNodes();
    await api.putBlob(blob.sha256, DATA);
    flipByte(join(root, 'primary/blobs', blob.sha256), position);
    await expect(buffer(api.read(blob))).rejects.toMatchObject(CORRUPT);
    await expect(buffer(api.read(blob))).rejects.toMatchObject(CORRUPT);
    expect(logged.join()).toContain('file-corrupt');
    expect(await api.hasBlob(blob.sha256)).toBe(false);
    await api.putBlob(blob.sha256, DATA);
    const range = await buffer(api.read(blob, { offset: 200_000, length: 700_000 }));
    expect(range.equals(DATA.subarray(200_000, 900_000))).toBe(true);
  },
);

test.each([0, 1000])('asks again for a blob that was truncated to %i bytes', async (length) => {
  const { api, root } = await startNodes();
  await api.putBlob(blob.sha256, DATA);
  truncateSync(join(root, 'primary/blobs', blob.sha256), length);
  expect(await api.hasBlob(blob.sha256)).toBe(false);
});

test.each([0, 600, 300_000])(
  'refuses to serve a part whose byte %i is corrupt',
  async (position) => {
    const { api, root } = await startNodes();
    const stores = createStores();
    await putOutput(stores, 'job', 'a'.repeat(400_000));
    renameSync(join(stores.outputs.directory, 'job'), join(root, 'primary/jobs/job'));
    const read = () =>
      buffer(
        api.read({
          kind: 'part',
          job: 'job',
          name: 'part-00000',
          sha256: sha256Of('a'.repeat(400_000)),
        }),
      );
    expect(String(await read())).toBe('a'.repeat(400_000));
    flipByte(join(root, 'primary/jobs/job/part-00000'), position);
    await expect(read()).rejects.toMatchObject(CORRUPT);
  },
);

test.each([
  [{ version: '0.9.0' }, 'LISPING_E_CLUSTER_VERSION', 'runs Lisping 1.0.0 (protocol'],
  [{ nodeMajor: 18 }, 'LISPING_E_CLUSTER_VERSION', 'but the replica runs on Node 18'],
  [{ cluster: 'other' }, 'LISPING_E_CLUSTER_MISMATCH', 'belongs to cluster other'],
  [{ node: 1 }, 'LISPING_E_USAGE', 'malformed hello'],
] satisfies [Partial<LinkOptions>, string, string][])(
  'refuses a link with %o',
  async (change, code, message) => {
    const { primary, secret } = await startNodes();
    const result = await new Promise((resolve) => {
      const link = connectToPrimary({
        endpoint: primary.address,
        secret,
        version: VERSION,
        cluster: null,
        role: 'replica',
        node: randomNodeId(),
        onUp: resolve,
        onDown: resolve,
        onMessage: resolve,
        ...change,
      });
      onTestFinished(() => link.close());
    });
    expect(result).toMatchObject({ code, message: expect.stringContaining(message) });
  },
);

test("keeps a running job's files across a restart, and deletes them after it", async () => {
  const nodes = await startNodes();
  const put = async (data: string | Buffer): Promise<string> => {
    await nodes.api.putBlob(sha256Of(data), Buffer.from(data));
    return sha256Of(data);
  };
  const send = async (message: object): Promise<unknown> => {
    const { link } = await nodes.openLink('client');
    link.send(JSON.stringify({ epoch: 0, incarnation: 0, since: 0, ...message }));
    return JSON.parse(String((await once(link, 'message'))[0]));
  };
  const files = [{ path: 'a', size: 1, source: { kind: 'blob', sha256: await put('a') } } as const];
  const manifest = { ...EMPTY_MANIFEST, files, splits: [{ file: 0, start: 0, length: 1 }] };
  const names = { job: 'job', name: 'job', output: 'job' };
  const spec = {
    ...names,
    input: await put(encodeManifest(manifest)),
    code: await put('code'),
    splitBytes: 0,
    reduces: 1,
    pass: 0,
    parameters: {},
  };
  expect(await send({ kind: 'submit', spec })).toMatchObject({ status: 'running' });

  await nodes.restartPrimary({ retentionMs: 50 });
  const blobs = join(nodes.root, 'primary/blobs');
  nodes.http.close();
  const unused = await put('unused');
  await expect.poll(() => existsSync(join(blobs, unused)), POLL).toBe(false);
  await nodes.api.deleteOutput('job');
  expect(readdirSync(blobs)).toHaveLength(3);
  expect(readdirSync(join(nodes.root, 'primary/jobs'))).toEqual(['job']);

  await send({ kind: 'cancel', job: 'job' });
  await expect.poll(() => readdirSync(blobs), POLL).toEqual([]);
});

test('closes a link whose peer has stopped answering pings', async () => {
  const nodes = await startNodes();
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  onTestFinished(() => void vi.useRealTimers());
  const { link } = await nodes.openLink('client');
  // A peer that answers stays connected. Its own ping shows that its pong has arrived.
  for (let i = 0; i < 10; i++) {
    vi.advanceTimersToNextTimer();
    await once(link, 'ping');
    link.ping();
    await once(link, 'pong');
  }
  // The peer gets no turn to answer, as on a half-open connection.
  vi.advanceTimersByTime(12_000);
  await new Promise((resolve) => void link.on('close', resolve));
  expect(link.readyState).toBe(link.CLOSED);
});

test('refuses to plan a job with too many map tasks', async () => {
  const stores = createStores();
  const source = { kind: 'url', url: 'hdfs://host/a', version: '1' } as const;
  const splits = Array.from({ length: 100_001 }, () => ({ file: 0, start: 0, length: 1 }));
  const spec = await putJob(stores, { files: [{ path: 'a', size: 1, source }], splits });
  expect(await planJob(spec, stores, VERSION)).toMatchObject({
    kind: 'plan-failed',
    error: { message: expect.stringContaining('100,001 map tasks') },
  });
});
