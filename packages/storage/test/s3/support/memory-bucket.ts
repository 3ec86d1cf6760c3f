// A bucket in memory, which answers the client's requests in place of a server. Signing and HTTP
// are left out.
import { createHash } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { compareStrings, LispingError } from '@lisping/core';
import { onTestFinished, vi } from 'vitest';
import { Client, type Request } from '../../../src/s3/client.ts';
import { s3Connector, type S3FileSystem } from '../../../src/s3/index.ts';

export interface Reply {
  readonly status: number;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string | Buffer;
}

interface StoredObject {
  readonly bytes: Buffer;
  readonly etag: string;
  readonly metadata: Readonly<Record<string, string>>;
}

interface Upload {
  readonly key: string;
  readonly metadata: StoredObject['metadata'];
  /** By part number and ETag. */
  readonly parts: Map<string, Buffer>;
}

/** Pages are short, so that small tests need several. */
const PAGE_LENGTH = 3;
const NOT_FOUND: Reply = { status: 404 };
const PRECONDITION_FAILED: Reply = { status: 412 };

const etagOf = (bytes: Buffer): string => `"${createHash('md5').update(bytes).digest('hex')}"`;
const text = (name: string, value: unknown): string =>
  `<${name}>${String(value).replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</${name}>`;
const element = (name: string, ...children: string[]): string =>
  `<${name}>${children.join('')}</${name}>`;
const xml = (root: string, ...children: string[]): Reply => ({
  status: 200,
  body: element(root, ...children),
});

export class MemoryBucket {
  readonly objects = new Map<string, StoredObject>();
  /** The unfinished uploads, by their ids. */
  readonly uploads = new Map<string, Upload>();
  /**
   * Replies to each request. A test replaces it to inject faults. `execute` makes a request take
   * effect.
   */
  intercept = (_request: Request, execute: (changed?: Request) => Reply): Reply => execute();
  #started = 0;

  /** Gives each name a new bucket, until the test ends. */
  static serveByName(): void {
    const buckets: Record<string, MemoryBucket> = {};
    MemoryBucket.#serve((client) => (buckets[client.locationOf('')] ??= new MemoryBucket()));
  }

  static #serve(findBucket: (client: Client) => MemoryBucket): void {
    const open = vi.spyOn(Client.prototype, 'open');
    open.mockImplementation(async function (this: Client, request) {
      const bucket = findBucket(this);
      const reply = bucket.intercept(request, (changed = request) => bucket.#execute(changed));
      const { status, headers = {}, body = '' } = reply;
      if (status >= 300 && request.accept?.includes(status) !== true)
        throw new LispingError('LISPING_E_S3', `${request.method} ${request.key}: ${status}`);
      const response = Readable.from([Buffer.from(body)]);
      return Object.assign(response, { statusCode: status, headers }) as IncomingMessage;
    });
    onTestFinished(() => open.mockRestore());
  }

  /** Returns a file system in which this bucket has any name, until the test ends. */
  async connect(): Promise<S3FileSystem> {
    MemoryBucket.#serve(() => this);
    const environment = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key', AWS_REGION: 'r' };
    return await s3Connector({ environment, onWait() {} })('s3://lake', null);
  }

  #execute(request: Request): Reply {
    const { method, key, query = {}, headers = {} } = request;
    if ('uploads' in query)
      return method === 'GET' ? this.#listUploads(query) : this.#startUpload(request);
    if (query['uploadId'] !== undefined) return this.#continueUpload(query['uploadId'], request);
    if (key === '') return this.#list(query);
    if (method === 'GET' || method === 'HEAD') return this.#get(request);
    if (method === 'DELETE') {
      this.objects.delete(key);
      return { status: 204 };
    }
    const source = headers['x-amz-copy-source'];
    if (source === undefined) return this.#put(request, Buffer.from(request.body ?? []), {});
    const copied = this.objects.get(decodeURIComponent(source.replace(/^\/[^/]+\//, '')));
    if (copied === undefined) return NOT_FOUND;
    this.objects.set(key, copied);
    return xml('CopyObjectResult', text('ETag', copied.etag));
  }

  #put({ key, headers }: Request, bytes: Buffer, metadata: StoredObject['metadata']): Reply {
    if (headers?.['if-none-match'] === '*' && this.objects.has(key)) return PRECONDITION_FAILED;
    this.objects.set(key, { bytes, etag: etagOf(bytes), metadata });
    return { status: 200 };
  }

  /** Like some servers, it ignores If-Match. */
  #get({ key, headers }: Request): Reply {
    const object = this.objects.get(key);
    if (object === undefined) return NOT_FOUND;
    const { bytes, etag, metadata } = object;
    const [, first, last] = /(\d+)-(\d+)/.exec(headers?.['range'] ?? '') ?? [];
    if (first === undefined)
      return { status: 200, headers: { ...metadata, etag, 'content-length': `${bytes.length}` } };
    return {
      status: 206,
      headers: { etag, 'content-range': `bytes ${first}-${last}/${bytes.length}` },
      body: bytes.subarray(Number(first), Number(last) + 1),
    };
  }

  #list(query: Readonly<Record<string, string>>): Reply {
    const { prefix = '', delimiter, 'continuation-token': after = '' } = query;
    const entryOf = (key: string): string => {
      const end = delimiter === undefined ? -1 : key.indexOf(delimiter, prefix.length);
      return end < 0 ? key : key.slice(0, end + 1);
    };
    const keys = [...this.objects.keys()].filter((key) => key.startsWith(prefix));
    const entries = [...new Set(keys.map(entryOf))].filter((entry) => entry > after);
    entries.sort(compareStrings);
    const page = entries.slice(0, Number(query['max-keys'] ?? PAGE_LENGTH));
    const describe = (entry: string): string => {
      const object = this.objects.get(entry);
      const isPrefix = delimiter !== undefined && entry !== prefix && entry.endsWith(delimiter);
      if (isPrefix || object === undefined) return element('CommonPrefixes', text('Prefix', entry));
      const { bytes, etag } = object;
      return element(
        'Contents',
        text('Key', entry),
        text('Size', bytes.length),
        text('ETag', etag),
      );
    };
    return xml(
      'ListBucketResult',
      ...page.map(describe),
      text('IsTruncated', page.length < entries.length),
      text('NextContinuationToken', page.at(-1) ?? ''),
    );
  }

  #startUpload({ key, headers = {} }: Request): Reply {
    const id = `upload-${String(this.#started++).padStart(4, '0')}`;
    this.uploads.set(id, { key, metadata: headers, parts: new Map() });
    return xml('InitiateMultipartUploadResult', text('UploadId', id));
  }

  #continueUpload(id: string, request: Request): Reply {
    const upload = this.uploads.get(id);
    if (upload === undefined) return NOT_FOUND;
    const body = Buffer.from(request.body ?? []);
    if (request.method === 'PUT') {
      const etag = etagOf(body);
      upload.parts.set(`${request.query?.['partNumber']} ${etag}`, body);
      return { status: 200, headers: { etag } };
    }
    if (request.method === 'POST') {
      const named = [...body.toString().matchAll(/<PartNumber>(\d+)<.*?<ETag>(.*?)</g)];
      const parts = named.flatMap(
        ([, number, etag]) => upload.parts.get(`${number} ${etag}`) ?? [],
      );
      if (parts.length === 0 || parts.length < named.length) return { status: 400 };
      const stored = this.#put(request, Buffer.concat(parts), upload.metadata);
      if (stored.status !== 200) return stored;
    }
    this.uploads.delete(id);
    return request.method === 'POST' ? xml('CompleteMultipartUploadResult') : { status: 204 };
  }

  #listUploads(query: Readonly<Record<string, string>>): Reply {
    const { prefix = '', 'upload-id-marker': after = '' } = query;
    const found = [...this.uploads].filter(([id, { key }]) => id > after && key.startsWith(prefix));
    const page = found.slice(0, PAGE_LENGTH);
    return xml(
      'ListMultipartUploadsResult',
      ...page.map(([id, { key }]) => element('Upload', text('Key', key), text('UploadId', id))),
      text('IsTruncated', page.length < found.length),
      text('NextUploadIdMarker', page.at(-1)?.[0] ?? ''),
    );
  }
}
