// The file system and its committer, on a bucket in memory. file-system.long.test.ts checks them
// against a real server.
import { repairTable, toLocation } from '@lisping/storage/io';
import { beforeEach, describe, expect, test } from 'vitest';
import {
  commit,
  createTree,
  MODES,
  partitionedBy,
  stage,
} from '../io/support/committer-contract.ts';
import { contentOf, failing, hasCode, treeOf } from '../io/support/contract.ts';
import type { Request } from '../../src/s3/client.ts';
import type { S3FileSystem } from '../../src/s3/index.ts';
import { MemoryBucket, type Reply } from './support/memory-bucket.ts';

const ROOT = 's3://lake/t';
const BY_DAY = { mode: MODES.written, layouts: partitionedBy('day') };
const TAKEN = hasCode('LISPING_E_OUTPUT_TAKEN');

let bucket: MemoryBucket;
let files: S3FileSystem;
beforeEach(async () => {
  bucket = new MemoryBucket();
  files = await bucket.connect();
});

const isCompletion = ({ method, query = {} }: Request): boolean =>
  method === 'POST' && 'uploadId' in query;

/** Replaces the reply to the first request that matches. */
function interceptOnce(
  matches: (request: Request) => boolean,
  reply: (execute: () => Reply) => Reply,
): void {
  const usual = bucket.intercept;
  bucket.intercept = (request, execute) => {
    if (!matches(request)) return execute();
    bucket.intercept = usual;
    return reply(execute);
  };
}

function loseResponse(execute: () => Reply): never {
  execute();
  throw Object.assign(new Error('The connection was reset'), { code: 'ECONNRESET' });
}

test('a commit succeeds if the first response to each of its changes is lost', async () => {
  await createTree(files, ROOT, { 'day=1/part-00000': 'old', 'day=1/part-00001': 'old' });
  const staged = { 'day=1/part-00000': 'new', 'day=2/part-00000': '' };
  const committer = await stage(files, ROOT, staged, BY_DAY);
  const seen = new WeakSet<Request>();
  bucket.intercept = (request, execute) => {
    if (seen.has(request) || ['GET', 'HEAD'].includes(request.method)) return execute();
    seen.add(request);
    return loseResponse(execute);
  };
  await committer.commitJob();
  expect(await treeOf(files, ROOT)).toEqual({ _SUCCESS: '', ...staged });
  expect(bucket.uploads.size).toBe(0);
});

test('a lock is not deleted again after a lost response, since it may have a new owner', async () => {
  await createTree(files, ROOT, { lock: 'first' });
  const lock = bucket.objects.get('t/lock') ?? expect.unreachable();
  interceptOnce(
    ({ method }) => method === 'DELETE',
    (execute) =>
      loseResponse(() => {
        const reply = execute();
        bucket.objects.set('t/lock', lock);
        return reply;
      }),
  );
  await expect(files.deleteAtMostOnce(`${ROOT}/lock`)).rejects.toEqual(
    hasCode('LISPING_E_NETWORK'),
  );
  expect(bucket.objects.has('t/lock')).toBe(true);
});

describe('a staged file', () => {
  const stagePart = async () => {
    const staging = await files.stage(ROOT);
    await staging.add({ name: 'a', content: contentOf('ours') });
    return staging;
  };

  test('says to repeat the command if its upload was aborted', async () => {
    const staging = await stagePart();
    bucket.uploads.clear();
    await expect(staging.publish('a')).rejects.toMatchObject({
      hint: expect.stringContaining('Repeat the command'),
    });
  });

  test.each(['ours', 'theirs'])('does not replace an object with the text "%s"', async (text) => {
    const staging = await stagePart();
    const other = await files.stage(ROOT);
    await other.add({ name: 'a', content: contentOf(text) });
    await other.publish('a');
    await expect(staging.publish('a')).rejects.toMatchObject({
      code: 'LISPING_E_OUTPUT_TAKEN',
      hint: expect.stringContaining('its own output'),
    });
    await staging.discard();
    expect(await treeOf(files, ROOT)).toEqual({ a: text });
    expect(bucket.uploads.size).toBe(0);
  });

  test('reports a conflict, and does not complete the same upload again', async () => {
    const staging = await stagePart();
    interceptOnce(isCompletion, () => ({ status: 409 }));
    await expect(staging.publish('a')).rejects.toEqual(TAKEN);
    expect(await staging.list()).toEqual([{ path: 'a', size: 4 }]);
  });

  test.each([
    '',
    '<?xml version="1.0" encoding="UTF-8"?>\n\n  ',
    '<CompleteMultipartUploadResult>',
    '<Error><Code>Inter',
    '<Error><Code>InternalError</Code></Error>',
    '<Error><Code>ServiceUnavailable</Code></Error>',
  ])('is published by a retry, if a response of 200 has the body %j', async (body) => {
    const staging = await stagePart();
    interceptOnce(isCompletion, () => ({ status: 200, body }));
    await staging.publish('a');
    expect(await treeOf(files, ROOT)).toEqual({ a: 'ours' });
    expect(await staging.list()).toEqual([]);
  });

  test('is published only with its own directory', async () => {
    const staging = await files.stage(ROOT);
    for (const name of ['day=1/a', 'day=10/a']) await staging.add({ name, content: contentOf('') });
    await staging.publish('day=1');
    expect(await treeOf(files, ROOT)).toEqual({ 'day=1/a': '' });
  });

  test('keeps its bytes across the boundary between two parts', async () => {
    const chunks = ['a', 'b', 'c'].map((letter) => letter.repeat(3_000_001));
    await files.create(`${ROOT}/a`, contentOf(...chunks));
    expect(bucket.objects.get('t/a')?.bytes.equals(Buffer.from(chunks.join('')))).toBe(true);
  });

  test('leaves no upload behind if its content fails', async () => {
    await expect(files.upload(`${ROOT}/a`, failing)).rejects.toThrow('The source failed');
    expect(bucket.uploads.size).toBe(0);
  });
});

test('a commit restores the old partition if its uploads were aborted', async () => {
  await commit(files, ROOT, { 'day=1/part-00000': 'old' }, BY_DAY);
  const committer = await stage(files, ROOT, { 'day=1/part-00000': 'new' }, BY_DAY);
  bucket.uploads.clear();
  await expect(committer.commitJob()).rejects.toEqual(TAKEN);
  expect(await treeOf(files, ROOT)).toEqual({ _SUCCESS: '', 'day=1/part-00000': 'old' });
});

test('a request to publish that has timed out cannot take effect during the undo', async () => {
  await commit(files, ROOT, { 'day=1/part-00000': 'old' }, BY_DAY);
  const committer = await stage(files, ROOT, { 'day=2/part-00000': 'new' }, BY_DAY);
  let arrive: (() => Reply) | undefined;
  bucket.intercept = (request, execute) => {
    if (request.method === 'DELETE' && request.key.endsWith('.intent')) arrive?.();
    if (!isCompletion(request)) return execute();
    arrive = execute;
    return { status: 400 };
  };
  await expect(committer.commitJob()).rejects.toEqual(hasCode('LISPING_E_S3'));
  expect(await treeOf(files, ROOT)).toEqual({ _SUCCESS: '', 'day=1/part-00000': 'old' });
});

test('a move deletes nothing if a copy fails', async () => {
  const tree = { 'a/1': 'one', 'a/2': 'two' };
  await createTree(files, ROOT, tree);
  interceptOnce(
    ({ key }) => key === 't/b/2',
    () => ({ status: 200, body: '<html></html>' }),
  );
  await expect(files.move(`${ROOT}/a`, `${ROOT}/b`)).rejects.toEqual(hasCode('LISPING_E_S3'));
  expect(await treeOf(files, ROOT)).toMatchObject(tree);
});

test('a server that ignores If-None-Match is detected, and still keeps an existing object', async () => {
  expect(await files.probeExclusiveCreate?.(ROOT)).toBe(true);
  bucket.intercept = (request, execute) =>
    execute(request.method === 'PUT' ? { ...request, headers: {} } : request);
  expect(await files.probeExclusiveCreate?.(ROOT)).toBe(false);
  await createTree(files, ROOT, { lock: 'first' });
  expect(await files.createExclusive(`${ROOT}/lock`, Buffer.from('second'))).toBe(false);
  expect(await treeOf(files, ROOT)).toEqual({ lock: 'first' });
});

test("a repair lists the uploads of its table's parts, and aborts only those that it is told to", async () => {
  const parts = [0, 1, 2, 3].map((day) => `${ROOT}/day=${day}/part-00000.csv`);
  const others = [`${ROOT}/video.mp4`, `${ROOT}2/part-00000`];
  for (const location of [...parts, ...others]) await files.upload(location, contentOf(''));
  const { workspaces } = await repairTable(files, toLocation(ROOT));
  expect(workspaces.map(({ location }) => location)).toEqual(parts);
  expect(bucket.uploads.size).toBe(6);
  const deleteWorkspaces = workspaces.slice(1).map(({ id }) => id);
  await repairTable(files, toLocation(ROOT), { deleteWorkspaces });
  expect([...bucket.uploads.values()].map(({ key }) => `s3://lake/${key}`)).toEqual([
    parts[0],
    ...others,
  ]);
});

test('a whole bucket cannot be an output', async () => {
  await expect(stage(files, 's3://lake', {}, BY_DAY)).rejects.toThrow('is a whole bucket');
});

test('an output cannot lie below an object', async () => {
  await createTree(files, ROOT, { a: 'rows' });
  await expect(stage(files, `${ROOT}/a/b`, {}, BY_DAY)).rejects.toThrow(`below the file ${ROOT}/a`);
});

test('a key that is no path is a usage error, which no retry cures', async () => {
  await expect(files.status(`${ROOT}/../a`)).rejects.toEqual(hasCode('LISPING_E_FILE'));
});
