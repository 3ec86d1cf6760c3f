// How the file system reads S3's errors and listings, against a server on the loopback interface.
// The responses follow the S3 API reference. As in all of HTTP, one to HEAD has no body.
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileAt, readAll } from '@lisping/storage/io';
import { describe, expect, onTestFinished, test } from 'vitest';
import { contentOf, hasCode } from '../io/support/contract.ts';
import { s3Connector, type S3FileSystem } from '../../src/s3/index.ts';
import type { Reply } from './support/memory-bucket.ts';

interface Received {
  readonly method: string;
  readonly key: string;
  readonly query: URLSearchParams;
  readonly headers: IncomingHttpHeaders;
}

const OBJECT: Reply = { status: 200, headers: { etag: '"e"', 'content-length': '1' }, body: 'x' };
const DENIED = failure(403, 'AccessDenied');

async function connect(reply: (request: Received) => Reply): Promise<S3FileSystem> {
  const server = createServer(({ method = '', url = '', headers }, response) => {
    const { pathname, searchParams: query } = new URL(url, 'http://s3');
    const answer = reply({ method, key: pathname.slice('/lake/'.length), query, headers });
    response.writeHead(answer.status, answer.headers).end(answer.body);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const environment = {
    AWS_ACCESS_KEY_ID: 'dummy-id',
    AWS_SECRET_ACCESS_KEY: 'dummy-secret',
    AWS_ENDPOINT_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
  };
  const files = await s3Connector({ environment, onWait() {} })('s3://lake', null);
  onTestFinished(() => files.close?.());
  return files;
}

function failure(status: number, code: string, more = ''): Reply {
  return { status, body: `<Error><Code>${code}</Code>${more}</Error>` };
}

function listing(keys: readonly string[], { size = 1, more = '' } = {}): Reply {
  const contents = keys.map((key) => `<Contents><Key>${key}</Key><Size>${size}</Size></Contents>`);
  const page = `<IsTruncated>false</IsTruncated>${more}${contents.join('')}`;
  return {
    status: 200,
    body: `<?xml version="1.0"?>\n<ListBucketResult>${page}</ListBucketResult>`,
  };
}

async function listNames(files: S3FileSystem): Promise<string[] | undefined> {
  return (await files.list('s3://lake/t'))?.map(({ name }) => name);
}

describe('a failed HEAD', () => {
  test.each([
    [400, 'ExpiredToken', 'LISPING_E_S3_DENIED'],
    [400, 'InvalidRequest', 'LISPING_E_S3'],
    [403, 'RequestTimeTooSkewed', 'LISPING_E_S3_DENIED'],
    [501, 'NotImplemented', 'LISPING_E_S3'],
  ])('gives the reason of a %i: %s', async (status, reason, code) => {
    const files = await connect(() => failure(status, reason));
    const error = { code, message: `Cannot read s3://lake/a: ${reason}` };
    await expect(files.status('s3://lake/a')).rejects.toMatchObject(error);
    await expect(files.createExclusive('s3://lake/a', Buffer.of())).rejects.toMatchObject(error);
  });

  test.each([
    failure(400, 'AuthorizationHeaderMalformed', '<Region>af-south-1</Region>'),
    failure(400, 'IllegalLocationConstraintException'),
    failure(301, 'PermanentRedirect'),
  ])('leads to the region after $body', async (refusal) => {
    const files = await connect(({ key, headers }) => {
      if (headers.authorization?.includes('/af-south-1/')) return OBJECT;
      return key === ''
        ? { ...refusal, headers: { 'x-amz-bucket-region': 'af-south-1' } }
        : refusal;
    });
    expect(await files.status('s3://lake/a')).toMatchObject({ kind: 'file', size: 1 });
  });

  test('ends if no response names the region', async () => {
    const files = await connect(() => failure(301, 'PermanentRedirect'));
    await expect(files.status('s3://lake/a')).rejects.toThrow('PermanentRedirect');
  });

  test('means a missing directory under a policy for only its prefix', async () => {
    const files = await connect(({ query }) =>
      query.get('prefix')?.startsWith('sales/') ? listing([]) : DENIED,
    );
    expect(await files.status('s3://lake/sales')).toBeNull();
    await files.delete('s3://lake/sales');
    await expect(files.status('s3://lake/other')).rejects.toEqual(hasCode('LISPING_E_S3_DENIED'));
  });

  test('is settled by a listing, on a server that denies missing keys', async () => {
    const files = await connect(({ method, key, query }) => {
      if (method === 'PUT') return { status: 200 };
      const prefix = query.get('prefix') ?? '';
      return key === '' ? listing(['t/ab'].filter((each) => each.startsWith(prefix))) : DENIED;
    });
    expect(await files.status('s3://lake/t/a')).toBeNull();
    expect(await files.createExclusive('s3://lake/t/a', Buffer.of())).toBe(true);
    expect(await files.status('s3://lake/t/ab')).toMatchObject({ kind: 'file' });
    expect(await files.createExclusive('s3://lake/t/ab', Buffer.of())).toBe(false);
  });
});

describe('a response of 200', () => {
  test('never gives a part of a listing, wherever it is cut off', async () => {
    const whole = String(listing(['t/a', 't/b']).body);
    const bodies: string[] = [];
    const files = await connect(() => ({ status: 200, body: bodies.shift() ?? whole }));
    for (let length = 0; length < whole.length; length++) {
      bodies.push(whole.slice(0, length));
      expect(await listNames(files)).toEqual(['a', 'b']);
    }
  });

  test('is retried if it lacks the end of the id of an upload', async () => {
    const root = 'InitiateMultipartUploadResult';
    const bodies = [`<${root}><UploadId>1`, `<${root}><UploadId>12</UploadId></${root}>`];
    const files = await connect(() => ({ status: 200, body: bodies.shift() ?? '' }));
    expect(await files.upload('s3://lake/a', contentOf(''))).toMatchObject({ uploadId: '12' });
  });

  test('is retried if it lacks the result of a copy, which has no Content-MD5', async () => {
    const bodies = [' ', '<CopyObjectResult><ETag>e</ETag></CopyObjectResult>'];
    const files = await connect(({ method, key, headers }) => {
      if (method !== 'PUT') return key === '' ? listing([]) : OBJECT;
      if ('content-md5' in headers) return failure(400, 'BadDigest');
      return { status: 200, body: bodies.shift() ?? '' };
    });
    await files.move('s3://lake/a', 's3://lake/b');
    expect(bodies).toEqual([]);
  });

  test("is resumed if it lacks the end of an object's range", async () => {
    const files = await connect(({ headers }) => ({
      status: 206,
      headers: { etag: '"e"', 'content-range': `${headers.range?.replace('=', ' ')}/2` },
      body: headers.range === 'bytes=0-1' ? 'a' : 'b',
    }));
    const file = fileAt('s3://lake/a', { kind: 'file', size: 2, version: 'e' });
    expect(Buffer.from(await readAll(files, file)).toString()).toBe('ab');
  });

  test('is not retried if it comes from another kind of server', async () => {
    const files = await connect(() => ({ status: 200, body: '<!doctype html><p>Welcome' }));
    await expect(listNames(files)).rejects.toThrow('not that of S3');
  });
});

describe('a listing', () => {
  test('asks for encoded keys, and decodes them', async () => {
    const more =
      '<EncodingType>url</EncodingType><CommonPrefixes><Prefix>t/d+%25/</Prefix></CommonPrefixes>';
    const files = await connect(({ query }) =>
      query.get('encoding-type') === 'url' ? listing(['t/a%01+%2B'], { more }) : DENIED,
    );
    expect(await listNames(files)).toEqual(['a\x01 +', 'd %']);
  });

  test('keeps every character if the server does not encode keys', async () => {
    const files = await connect(() => listing(['t/a&#x1;&#13;+%41&amp;lt;']));
    expect(await listNames(files)).toEqual(['a\x01\r+%41&lt;']);
  });

  test("hides EMR's directory markers, but no object with content", async () => {
    const keys = ['t/a', 't/b_$folder$'];
    expect(await listNames(await connect(() => listing(keys, { size: 0 })))).toEqual(['a']);
    expect(await listNames(await connect(() => listing(keys)))).toHaveLength(2);
  });
});
