// Gets what a task needs to start: its code and manifest from the primary, and its input from the
// primary or from a remote file system.
import { setTimeout as sleep } from 'node:timers/promises';
import { assert, LispingError, type ByteRange } from '@lisping/core';
import {
  credentialsFor,
  FileSystems,
  storeOf,
  type Connect,
  type FileSystemSettings,
} from '@lisping/storage/io';
import { decodeManifest, type Manifest, type ManifestFile } from '../manifest.ts';
import { isTransient } from '../transport/errors.ts';
import type { PrimaryApi } from '../transport/primary-api.ts';
import { TaskInput } from './task-input.ts';

/** The limit of each of the two caches. */
const CACHE_BYTES_MAX = 32 * 1024 * 1024;
const CACHE_ENTRIES_MAX = 16;
/**
 * Enough tries of a request to outlast a restart of the primary. After a longer outage, the
 * replica's lease expires, which ends the attempt anyway.
 */
const TRIES_MAX = 20;
const RETRY_DELAY_MS = 500;

/**
 * Returns a function that connects to remote file systems such as HDFS, given the settings of a
 * job's client.
 */
export type ConnectRemote = (settings: FileSystemSettings) => Connect;

export class JobFiles {
  readonly bundles: BlobCache<Buffer>;
  readonly manifests: BlobCache<Manifest>;
  readonly #primary: PrimaryApi;
  readonly #connect: ConnectRemote;

  /** `signal` stops the downloads into the caches, which attempts share. */
  constructor(primary: PrimaryApi, connect: ConnectRemote, version: string, signal: AbortSignal) {
    this.#primary = primary;
    this.#connect = connect;
    const download = (sha256: string): Promise<Buffer> =>
      withRetries(() => primary.getBlob(sha256, signal), signal);
    this.bundles = new BlobCache(download, (data) => data);
    this.manifests = new BlobCache(download, (data) => decodeManifest(data, version));
  }

  /**
   * Opens files wherever they are stored. Reads are streams, so the network reads ahead while the
   * task maps.
   */
  async open(
    files: readonly ManifestFile[],
    { job, fileSystems }: { readonly job: string; readonly fileSystems: FileSystemSettings },
    signal: AbortSignal,
  ): Promise<TaskInput> {
    const urls = files.flatMap(({ source }) => (source.kind === 'url' ? source.url : []));
    const credentials = await withRetries(() => this.#getCredentials(job, urls, signal), signal);
    const connect: Connect = (origin, secret) => this.#connect(fileSystems)(origin, secret);
    const input = new TaskInput(files, new FileSystems(connect, credentials), (file, range) =>
      this.#readUploaded(file, range, signal),
    );
    try {
      await input.verify();
      return input;
    } catch (error) {
      await input.close();
      throw error;
    }
  }

  async #getCredentials(
    job: string,
    urls: readonly string[],
    signal: AbortSignal,
  ): Promise<string | null> {
    if (urls.length === 0) return null;
    const found = await this.#primary.getCredentials(job, signal);
    const lacking = urls.filter((url) => credentialsFor(found, url) === null).map(storeOf);
    const store = lacking.find((each) => each?.hasIrrevocableKeys);
    if (store === undefined) return found;
    const message = `The primary has restarted, and no client has sent it the ${store.name} credentials again`;
    throw new LispingError('LISPING_E_CLUSTER_UNREACHABLE', message, {
      hint: 'Run the job again, and keep the client running. The primary never stores these credentials on disk.',
    });
  }

  async *#readUploaded(
    { source }: ManifestFile,
    { start, length }: ByteRange,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    if (source.kind === 'none') return;
    assert(source.kind !== 'url', 'the primary has the file');
    const end = start + length;
    for (let offset = start, tries = 1; offset < end; tries++) {
      try {
        for await (const chunk of this.#primary.read(source, {
          offset,
          length: end - offset,
          signal,
        })) {
          offset += chunk.length;
          tries = 1;
          yield chunk;
        }
        if (offset < end)
          throw new LispingError(
            'LISPING_E_INPUT_READ',
            "The primary's copy of the input is truncated",
          );
      } catch (error) {
        await awaitRetry(error, tries, signal);
      }
    }
  }
}

async function withRetries<T>(request: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (let tries = 1; ; tries++) {
    try {
      return await request();
    } catch (error) {
      await awaitRetry(error, tries, signal);
    }
  }
}

/** Waits if `error` is worth another try, and otherwise throws it. */
async function awaitRetry(error: unknown, tries: number, signal: AbortSignal): Promise<void> {
  if (!isTransient(error) || tries >= TRIES_MAX) throw error;
  await sleep(RETRY_DELAY_MS, undefined, { signal });
}

/** Keeps the most recently used blobs in memory, decoded. Concurrent misses share one download. */
class BlobCache<T> {
  readonly #download: (sha256: string) => Promise<Buffer>;
  readonly #decode: (data: Buffer) => T;
  /** The least recently used entry comes first. */
  readonly #entries = new Map<string, { readonly value: Promise<T>; bytes: number }>();

  constructor(download: (sha256: string) => Promise<Buffer>, decode: (data: Buffer) => T) {
    this.#download = download;
    this.#decode = decode;
  }

  get(sha256: string): Promise<T> {
    const entry = this.#entries.get(sha256) ?? {
      bytes: 0,
      value: this.#download(sha256).then((data): T => {
        entry.bytes = data.length;
        this.#evict();
        return this.#decode(data);
      }),
    };
    this.#entries.delete(sha256);
    this.#entries.set(sha256, entry);
    entry.value.catch(() => this.#entries.delete(sha256));
    return entry.value;
  }

  /** Keeps the newest entry even if it exceeds the limit, since the job's next task needs it. */
  #evict(): void {
    let total = [...this.#entries.values()].reduce((sum, { bytes }) => sum + bytes, 0);
    for (const [sha256, { bytes }] of this.#entries) {
      const { size } = this.#entries;
      if (size === 1 || (size <= CACHE_ENTRIES_MAX && total <= CACHE_BYTES_MAX)) return;
      this.#entries.delete(sha256);
      total -= bytes;
    }
  }
}
