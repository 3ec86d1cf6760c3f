// S3 as a `FileSystem`. A directory is a common prefix of keys, and the version of a file is its
// ETag.
import { randomUUID } from 'node:crypto';
import { LispingError, parseJson } from '@lisping/core';
import { Backoff } from '@lisping/storage/http';
import { inParallel, splitOrigin, type Content, type FileSystem } from '@lisping/storage/io';
import { accessFrom, parseAccess, type Access, type Variables } from './access.ts';
import { Bucket, CONCURRENCY, pathError, type PendingUpload, type StoredObject } from './bucket.ts';
import { Client } from './client.ts';
import { DIRECTORY, listDirectory, listSubdirectories, statusOf } from './directories.ts';
import { findPendingUploads, s3Staging, type S3Staging } from './staging.ts';

export interface S3FileSystem extends FileSystem {
  /**
   * Uploads a file without making it visible, for the `addUpload` of a staging area on another
   * machine.
   */
  upload(location: string, content: Content): Promise<PendingUpload>;
  stage(location: string): Promise<S3Staging>;
}

interface ConnectorOptions {
  readonly environment: Variables;
  /** Receives a message for the user before each wait for a retry. */
  readonly onWait: (message: string) => void;
  /** Aborts when the user interrupts the run, which ends the wait for a server that is down. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Returns the function that connects one run to its buckets. Credentials are the user's own keys
 * with the region and the endpoint, and cannot be revoked.
 *
 * @example
 * const files = new FileSystems(s3Connector({ environment: process.env, onWait }));
 */
export function s3Connector({
  environment,
  onWait,
  signal,
}: ConnectorOptions): (origin: string, credentials: string | null) => Promise<S3FileSystem> {
  const own = accessFrom(environment);
  return async (origin, credentials) => {
    const name = /^s3:\/\/(\w[\w.-]*)$/.exec(origin)?.[1];
    if (name === undefined) {
      // The message does not quote the URL, which may contain a secret.
      throw new LispingError('LISPING_E_USAGE', 'Invalid bucket name in an s3:// URL', {
        hint: 'Write s3://BUCKET/KEY. Put credentials in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, and the server in AWS_ENDPOINT_URL.',
      });
    }
    const delegated = credentials === null ? null : parseAccess(parseJson(credentials));
    const access = async (): Promise<Access> => delegated ?? (await own());
    await access();
    return {
      ...s3FileSystem(new Bucket(new Client(name, access, onWait, new Backoff(undefined, signal)))),
      delegate: async () => JSON.stringify(await access()),
    };
  };
}

function s3FileSystem(bucket: Bucket): S3FileSystem {
  /** Returns the object with this key, and those below it. */
  const objectsAt = async (key: string): Promise<StoredObject[]> => {
    const { objects } = await bucket.list(prefixOf(key), 'deep');
    const object = key === '' ? null : await bucket.head(key);
    return object === null ? objects : [...objects, object];
  };
  return {
    async status(location) {
      const key = keyOf(location);
      const hasChildren = async (): Promise<boolean> =>
        (await bucket.list(prefixOf(key), 'first')).objects.length > 0 || key === '';
      const object = key === '' ? null : await bucket.head(key);
      // Some tools mark a directory with an empty object.
      if (!object?.size && (await hasChildren())) return DIRECTORY;
      return object && statusOf(object);
    },

    list: async (location) => await listDirectory(bucket, prefixOf(keyOf(location))),
    listSubdirectories: async (location) =>
      await listSubdirectories(bucket, prefixOf(keyOf(location))),
    read: (file, range, speculation) =>
      bucket.read(keyOf(file.location), file.version, range, speculation),
    // The ETag of a multipart upload ends with the number of its parts, and depends on their sizes.
    checksum: async ({ version }) => ({
      kind: `etag${/-\d+/.exec(version)?.[0] ?? ''}`,
      value: version,
    }),
    upload: (location, content) => bucket.upload(keyOf(location), content),
    create: async (location, content) => await bucket.create(keyOf(location), content),
    createExclusive: async (location, bytes) =>
      await bucket.createExclusive(keyOf(location), bytes),

    probeExclusiveCreate: async (directory) =>
      await bucket.obeysIfNoneMatch(`${prefixOf(keyOf(directory))}.lisping-probe-${randomUUID()}`),

    async move(source, target) {
      const from = keyOf(source);
      const to = keyOf(target);
      const objects = await objectsAt(from);
      const stored = objects.filter(({ key }) => !key.endsWith('/'));
      await inParallel(CONCURRENCY, stored, (object) =>
        bucket.copy(object, to + object.key.slice(from.length)),
      );
      await bucket.deleteAll(from, objects);
    },

    async delete(location) {
      const key = keyOf(location);
      await bucket.deleteAll(key, await objectsAt(key));
    },

    deleteAtMostOnce: async (location) => await bucket.deleteAtMostOnce(keyOf(location)),
    stage: async (location) => s3Staging(bucket, prefixOf(keyOf(location))),
    findWorkspaces: async (location) => await findPendingUploads(bucket, prefixOf(keyOf(location))),
    close: async () => bucket.client.close(),
  };
}

/**
 * Returns the key of a location: `a/b` for `s3://bucket/a/b`. It refuses the segments `.` and `..`,
 * which the URL of a request cannot express.
 */
function keyOf(location: string): string {
  const segments = splitOrigin(location)[1].split('/').filter(Boolean);
  if (segments.some((segment) => segment === '.' || segment === '..'))
    throw pathError(`${location} has the segment "." or ".."`);
  return segments.join('/');
}

function prefixOf(key: string): string {
  return key === '' ? '' : `${key}/`;
}
