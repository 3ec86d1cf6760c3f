// The operations on a bucket's objects and multipart uploads.
import { randomUUID } from 'node:crypto';
import { unescape } from 'node:querystring';
import { errorCode, LispingError, type ByteRange } from '@lisping/core';
import { inParallel, inputChangedError, type Content, type Speculation } from '@lisping/storage/io';
import * as v from 'valibot';
import type { Client, Request } from './client.ts';
import { parseXml } from './xml.ts';

export interface StoredObject {
  readonly key: string;
  readonly size: number;
  /** Without quotes. */
  readonly etag: string;
  /** In milliseconds since 1970, or null if the server does not say. */
  readonly modifiedMs: number | null;
}

interface FoundObject extends StoredObject {
  /** The `token` of the upload that has created the object, if it is known. */
  readonly token?: unknown;
}

export interface KeyListing {
  readonly objects: StoredObject[];
  /** The subdirectories, each with a slash at its end. */
  readonly prefixes: string[];
}

type ListDepth = 'deep' | 'shallow' | 'first';

export interface UploadId {
  readonly key: string;
  readonly uploadId: string;
}

interface ListedUpload extends UploadId {
  /** In milliseconds since 1970, or null if the server does not say. */
  readonly initiatedMs: number | null;
}

/** An object that is uploaded, but invisible until its upload is completed. It is plain data. */
export interface PendingUpload extends UploadId {
  readonly etags: readonly string[];
  /** In bytes. */
  readonly size: number;
  /**
   * A random id. It is also in the object's metadata, which shows whether a completion whose
   * response was lost has taken effect.
   */
  readonly token: string;
}

/** The number of small requests in flight. */
export const CONCURRENCY = 16;
const TOKEN_HEADER = 'x-amz-meta-lisping-upload';
const COMPLETION_RESULT = 'CompleteMultipartUploadResult';
const REPEAT_HINT =
  'Repeat the command. If another job writes to the same output, let it finish first.';
/** The size of a part doubles at intervals, because an upload may have only 10,000 parts. */
const FIRST_PART_BYTES = 8 * 1024 * 1024;
const PARTS_PER_SIZE = 2000;
/** The buffer of an upload starts at this size, since many small files are uploaded at once. */
const SMALL_UPLOAD_BYTES = 256 * 1024;
/** The limit of CopyObject. */
const COPY_BYTES_MAX = 5 * 1024 ** 3;

const unquote = (etag = ''): string => etag.replace(/^(W\/)?"|"$/g, '');
const listOf = <T extends v.ObjectEntries>(entries: T) =>
  v.optional(v.array(v.object(entries)), []);
const ObjectPage = v.object({
  Contents: listOf({
    Key: v.string(),
    Size: v.string(),
    ETag: v.optional(v.string()),
    LastModified: v.optional(v.string(), ''),
  }),
  CommonPrefixes: listOf({ Prefix: v.string() }),
  EncodingType: v.optional(v.string()),
  IsTruncated: v.string(),
  NextContinuationToken: v.optional(v.string(), ''),
});
const UploadPage = v.object({
  Upload: listOf({ Key: v.string(), UploadId: v.string(), Initiated: v.optional(v.string(), '') }),
  IsTruncated: v.optional(v.string()),
  NextKeyMarker: v.optional(v.string(), ''),
  NextUploadIdMarker: v.optional(v.string(), ''),
});

export class Bucket {
  readonly client: Client;

  constructor(client: Client) {
    this.client = client;
  }

  /** Returns null if there is no such object, or no such bucket. */
  async head(key: string): Promise<FoundObject | null> {
    try {
      return await this.#sendHead(key).catch((error) => this.#repeatHead(key, error));
    } catch (error) {
      if (!isDenial(error)) throw error;
      return await this.#findInListing(key, error);
    }
  }

  async #sendHead(key: string): Promise<FoundObject | null> {
    const { status, headers } = await this.client.send({ method: 'HEAD', key, accept: [404] });
    if (status === 404 || headers.etag === undefined) return null;
    const size = Number(headers['content-length']);
    const modifiedMs = parseTimeMs(headers['last-modified'] ?? '');
    return { key, size, etag: unquote(headers.etag), modifiedMs, token: headers[TOKEN_HEADER] };
  }

  /**
   * Follows up a failed HEAD. Its response has no body (S3 API, HeadObject), so an expired token
   * and a wrong region both give a bare 400. A GET of the first byte fails with the reason, or lets
   * the client correct its region.
   */
  async #repeatHead(key: string, error: unknown): Promise<FoundObject | null> {
    if (errorCode(error) !== 'LISPING_E_S3' && !isDenial(error)) throw error;
    const headers = { range: 'bytes=0-0' };
    const { status } = await this.client.send({ method: 'GET', key, headers, accept: [404, 416] });
    return status === 404 ? null : await this.#sendHead(key);
  }

  /**
   * Looks for an object that may not be read, or throws `denial` if no listing is allowed either.
   *
   * A denial does not mean that the object exists. If listings are limited to a prefix, Ceph denies
   * every missing key (https://github.com/ceph/ceph/pull/68577). And a policy for `sales/*` denies
   * the key `sales`, and a listing of it. If only `sales/` may be listed, the name is a
   * directory's.
   */
  async #findInListing(key: string, denial: unknown): Promise<StoredObject | null> {
    for (const [prefix, depth] of [
      [key, 'shallow'],
      [`${key}/`, 'first'],
    ] as const) {
      try {
        const { objects } = await this.list(prefix, depth);
        return objects.find((object) => object.key === key) ?? null;
      } catch (error) {
        if (!isDenial(error)) throw error;
      }
    }
    throw denial;
  }

  /**
   * Lists the objects whose keys start with `prefix`. With `shallow`, a subdirectory stands for its
   * objects. With `first`, the listing ends once it has found something.
   */
  async list(prefix: string, depth: ListDepth): Promise<KeyListing> {
    const all: KeyListing = { objects: [], prefixes: [] };
    for await (const { objects, prefixes } of this.listPages(prefix, depth)) {
      all.objects.push(...objects);
      all.prefixes.push(...prefixes);
      if (depth === 'first' && objects.length > 0) break;
    }
    return all;
  }

  /** Yields the response to each request of a listing. */
  async *listPages(
    prefix: string,
    depth: ListDepth,
  ): AsyncGenerator<KeyListing & { readonly isLast: boolean }, void> {
    const options = { deep: {}, shallow: { delimiter: '/' }, first: { 'max-keys': '1' } }[depth];
    for (let next = {}; ;) {
      // XML cannot carry every character of a key (S3 API, ListObjectsV2, `encoding-type`).
      const query = { 'list-type': '2', 'encoding-type': 'url', prefix, ...options, ...next };
      const request = { method: 'GET', key: '', query } as const;
      const page = await this.#parse(request, 'ListBucketResult', ObjectPage);
      // Some servers ignore the parameter.
      const decode = (key: string): string => (page.EncodingType === 'url' ? decodeKey(key) : key);
      const objects = page.Contents.map(({ Key, Size, ETag, LastModified }) => ({
        key: decode(Key),
        size: Number(Size),
        etag: unquote(ETag),
        modifiedMs: parseTimeMs(LastModified),
      }));
      const isLast = page.IsTruncated !== 'true';
      yield { objects, prefixes: page.CommonPrefixes.map(({ Prefix }) => decode(Prefix)), isLast };
      if (isLast) return;
      if (page.NextContinuationToken === '') throw this.client.unexpected(request);
      next = { 'continuation-token': page.NextContinuationToken };
    }
  }

  /**
   * Yields a range of an object, and resumes the transfer if it is interrupted.
   *
   * @throws `LISPING_E_INPUT_CHANGED` if the object has another ETag.
   */
  async *read(
    key: string,
    etag: string,
    range: ByteRange,
    speculation?: Speculation,
  ): AsyncGenerator<Uint8Array, void> {
    const changed = (): LispingError => inputChangedError({ path: this.client.locationOf(key) });
    if (range.length === 0 && (await this.head(key))?.etag !== etag) throw changed();
    const end = range.start + range.length;
    const signal = speculation?.signal;
    let pause = this.client.beginRetries();
    for (let at = range.start; at < end;) {
      const headers = { range: `bytes=${at}-${end - 1}`, 'if-match': `"${etag}"` };
      const request = { method: 'GET', key, headers, signal, accept: [404, 412, 416] } as const;
      try {
        const response = await this.client.open(request);
        try {
          // Some servers ignore If-Match.
          if (response.statusCode! >= 400 || unquote(response.headers.etag) !== etag)
            throw changed();
          const whole = `bytes 0-${Number(response.headers['content-length']) - 1}/`;
          if (!(response.headers['content-range'] ?? whole).startsWith(`bytes ${at}-${end - 1}/`))
            throw this.client.unexpected(request);
          // The stream has no encoding.
          const body = response.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>;
          for await (const chunk of body) {
            at = at + chunk.length;
            pause = this.client.beginRetries(); // progress ends an outage
            yield chunk;
          }
          if (at < end) throw this.client.cutOff(request);
          if (at > end) throw this.client.unexpected(request);
        } finally {
          // Drain a response that has fully arrived, so that its connection can be reused even if
          // the reader has stopped early.
          if (response.complete) response.resume();
          else response.destroy();
        }
      } catch (error) {
        if (speculation !== undefined) throw error;
        if (at !== end) await this.client.awaitRetry(request, error, pause);
      }
    }
  }

  async delete(key: string): Promise<void> {
    await this.client.send({ method: 'DELETE', key, accept: [404] });
  }

  async deleteAtMostOnce(key: string): Promise<void> {
    await this.client.send({ method: 'DELETE', key, accept: [404], isAtMostOnce: true });
  }

  /**
   * Deletes `objects`, and then their directories below `prefix`, which some servers would still
   * list.
   */
  async deleteAll(prefix: string, objects: readonly StoredObject[]): Promise<void> {
    const keys = objects.map(({ key }) => key);
    const directories = new Set<string>();
    for (const key of keys)
      for (let at = key.indexOf('/', prefix.length); at >= 0; at = key.indexOf('/', at + 1))
        directories.add(key.slice(0, at + 1));
    // Refuse a key with a `.` or `..` segment. A URL would resolve the segment, and name another
    // object.
    const odd = keys.find((key) => /\/\.\.?(\/|$)/.test(key));
    if (odd !== undefined) throw pathError(`Cannot delete ${this.client.locationOf(odd)}`);
    await inParallel(CONCURRENCY, keys, (key) => this.delete(key));
    const depthOf = (key: string): number => key.split('/').length;
    for (const depth of [...new Set([...directories].map(depthOf))].sort((a, b) => b - a)) {
      const level = [...directories].filter((key) => depthOf(key) === depth);
      await inParallel(CONCURRENCY, level, (key) => this.delete(key));
    }
  }

  /**
   * Creates or replaces an object. A small one takes one request, which cannot leave an upload
   * behind.
   */
  async create(key: string, content: Content): Promise<void> {
    const chunks: Uint8Array[] = [];
    let size = 0;
    for await (const chunk of content()) {
      size += chunk.length;
      if (size > FIRST_PART_BYTES) break;
      chunks.push(new Uint8Array(chunk));
    }
    if (size > FIRST_PART_BYTES)
      await this.complete(await this.upload(key, content), { ifExists: 'replace' });
    else await this.client.send({ method: 'PUT', key, body: Buffer.concat(chunks) });
  }

  /** Returns false if the object exists. */
  async createExclusive(key: string, body: Uint8Array): Promise<boolean> {
    // This keeps an existing object safe from a server that ignores If-None-Match.
    if ((await this.head(key)) !== null) return false;
    const headers = { 'if-none-match': '*' };
    const { status } = await this.client.send({ method: 'PUT', key, headers, body, accept: [412] });
    return status !== 412;
  }

  /**
   * Tests whether the server refuses to replace an object under If-None-Match. `key` must be
   * unused.
   */
  async obeysIfNoneMatch(key: string): Promise<boolean> {
    const request = { method: 'PUT', key, body: new Uint8Array(0) } as const;
    await this.client.send(request);
    try {
      const { status } = await this.client.send({
        ...request,
        headers: { 'if-none-match': '*' },
        accept: [412, 501],
      });
      return status === 412;
    } finally {
      await this.client.send({ method: 'DELETE', key });
    }
  }

  /** Copies an object on the server, or through this client if it is too large for that. */
  async copy(source: StoredObject, key: string): Promise<void> {
    const { size: length, etag } = source;
    if (length > COPY_BYTES_MAX)
      return await this.create(key, () => this.read(source.key, etag, { start: 0, length }));
    const headers = { 'x-amz-copy-source': this.client.pathOf(source.key), 'content-length': '0' };
    // Even an empty body would add a Content-MD5, which OpenStack Swift compares with that of the
    // copied object (https://github.com/minio/minio-java/issues/1200).
    const request = { method: 'PUT', key, headers } as const;
    await this.#parse(request, 'CopyObjectResult', v.object({ ETag: v.string() }));
  }

  /** Uploads an object with one part in memory at a time. A failure aborts the upload. */
  async upload(key: string, content: Content): Promise<PendingUpload> {
    const token = randomUUID();
    const { UploadId: uploadId } = await this.#parse(
      { method: 'POST', key, query: { uploads: '' }, headers: { [TOKEN_HEADER]: token } },
      'InitiateMultipartUploadResult',
      v.object({ UploadId: v.string() }),
    );
    const etags: string[] = [];
    let size = 0;
    try {
      for await (const body of partsOf(content())) {
        const query = { partNumber: String(etags.length + 1), uploadId };
        const request = { method: 'PUT', key, query, body, accept: [404] } as const;
        const { status, headers } = await this.client.send(request);
        if (status === 404) throw this.#abortedError(key);
        etags.push(unquote(headers.etag));
        size += body.length;
      }
    } catch (error) {
      await this.abort({ key, uploadId }).catch(() => undefined);
      throw error;
    }
    return { key, uploadId, etags, size, token };
  }

  /** Makes the object appear. */
  async complete(
    { key, uploadId, etags, token }: PendingUpload,
    { ifExists }: { readonly ifExists: 'replace' | 'fail' },
  ): Promise<void> {
    const parts = etags.map(
      (etag, at) => `<Part><PartNumber>${at + 1}</PartNumber><ETag>"${etag}"</ETag></Part>`,
    );
    const request: Request = {
      method: 'POST',
      key,
      query: { uploadId },
      headers: ifExists === 'replace' ? {} : { 'if-none-match': '*' },
      body: Buffer.from(`<CompleteMultipartUpload>${parts.join('')}</CompleteMultipartUpload>`),
      accept: [404, 409, 412],
      result: COMPLETION_RESULT,
    };
    try {
      const { status, text } = await this.client.send(request);
      if (status === 404) throw this.#abortedError(key);
      // After a 409, Amazon asks for a new upload, so a retry cannot succeed (S3 API,
      // CompleteMultipartUpload, `If-None-Match`).
      if (status === 409) throw this.#conflictError(key);
      if (status >= 400) throw this.#takenError(key);
      if (parseXml(text, COMPLETION_RESULT, v.unknown()) === null)
        throw this.client.unexpected(request);
    } catch (error) {
      // Servers differ in how they refuse the retry of a completion that has taken effect.
      if ((await this.head(key).catch(() => null))?.token !== token) throw error;
    }
  }

  async abort({ key, uploadId }: UploadId): Promise<void> {
    await this.client.send({ method: 'DELETE', key, query: { uploadId }, accept: [404] });
  }

  /** Lists the uploads below `prefix` that are neither completed nor aborted. */
  async listUploads(prefix: string): Promise<ListedUpload[]> {
    const uploads: ListedUpload[] = [];
    for (let next = {}; ;) {
      const request = { method: 'GET', key: '', query: { uploads: '', prefix, ...next } } as const;
      const page = await this.#parse(request, 'ListMultipartUploadsResult', UploadPage);
      for (const { Key, UploadId, Initiated } of page.Upload)
        uploads.push({ key: Key, uploadId: UploadId, initiatedMs: Date.parse(Initiated) || null });
      if (page.IsTruncated !== 'true') return uploads.filter(({ key }) => key.startsWith(prefix));
      next = { 'key-marker': page.NextKeyMarker, 'upload-id-marker': page.NextUploadIdMarker };
    }
  }

  async #parse<T>(request: Request, root: string, schema: v.GenericSchema<unknown, T>): Promise<T> {
    const { text } = await this.client.send({ ...request, result: root });
    const parsed = parseXml(text, root, schema);
    if (parsed === null) throw this.client.unexpected(request);
    return parsed;
  }

  #abortedError(key: string): LispingError {
    const message = `The upload of ${this.client.locationOf(key)} was aborted, by a lifecycle rule of the bucket or by another client`;
    return new LispingError('LISPING_E_OUTPUT_TAKEN', message, { hint: REPEAT_HINT });
  }

  #conflictError(key: string): LispingError {
    const message = `The upload of ${this.client.locationOf(key)} conflicts with a write or a deletion by another client`;
    return new LispingError('LISPING_E_OUTPUT_TAKEN', message, { hint: REPEAT_HINT });
  }

  #takenError(key: string): LispingError {
    const message = `Another client has written ${this.client.locationOf(key)}`;
    return new LispingError('LISPING_E_OUTPUT_TAKEN', message);
  }
}

function isDenial(error: unknown): boolean {
  return errorCode(error) === 'LISPING_E_S3_DENIED';
}

/** Decodes a key in a listing, where a plus stands for a space. */
function decodeKey(encoded: string): string {
  return unescape(encoded.replaceAll('+', ' '));
}

function parseTimeMs(text: string): number | null {
  const timeMs = Date.parse(text);
  return Number.isNaN(timeMs) ? null : timeMs;
}

export function pathError(message: string): LispingError {
  return new LispingError('LISPING_E_FILE', message, {
    hint: 'Lisping treats keys as the paths of files. Name the objects as in a file system.',
  });
}

/** Yields at least one part. Each is valid until the next is requested. */
async function* partsOf(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array, void> {
  let part = Buffer.allocUnsafe(SMALL_UPLOAD_BYTES);
  let filled = 0;
  let count = 0;
  for await (const chunk of chunks) {
    for (let at = 0; at < chunk.length;) {
      if (filled === part.length && filled < FIRST_PART_BYTES)
        part = Buffer.concat([part], FIRST_PART_BYTES);
      if (filled === part.length) {
        yield part;
        filled = 0;
        if (++count % PARTS_PER_SIZE === 0) part = Buffer.allocUnsafe(2 * part.length);
      }
      const piece = chunk.subarray(at, at + part.length - filled);
      part.set(piece, filled);
      filled += piece.length;
      at += piece.length;
    }
  }
  yield part.subarray(0, filled);
}
