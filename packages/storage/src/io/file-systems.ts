// Selects the file system of a location by its URL scheme, and connects to it on first use.
//
// There is one connection for each origin, such as `hdfs://prod` or `s3://sales`. `delegate`
// collects the credentials with which another machine can act as this user, as a JSON array of
// `[origin, secret]` pairs.
import { assert, parseJson, type ByteRange } from '@lisping/core';
import { checksumOf } from './checksum.ts';
import {
  type Content,
  type DirectoryEntry,
  type FileRef,
  type FileSystem,
  type FoundWorkspace,
  type RandomAccessFile,
  type Speculation,
  type StagingArea,
} from './file-system.ts';
import { localFileSystem } from './local/file-system.ts';
import { splitOrigin, TABLE_SCHEME } from './location.ts';
import { MEMORY, MemoryFileSystem } from './memory.ts';
import type { Metastore } from './metastore.ts';
import { storeOf } from './stores.ts';

/**
 * Connects to the remote file system at an origin such as `hdfs://prod`. `credentials` is a result
 * of its `delegate` on another machine.
 *
 * @throws `LISPING_E_USAGE` for an unsupported scheme.
 */
export type Connect = (origin: string, credentials: string | null) => Promise<FileSystem>;

/** How to reach remote file systems, by URL scheme. It holds no secrets. */
export type FileSystemSettings = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** Returns what a result of `delegate` has for the origin of `location`. */
export function credentialsFor(credentials: string | null, location: string): string | null {
  return new Map(entriesOf(credentials)).get(splitOrigin(location)[0]) ?? null;
}

/**
 * Removes the credentials that cannot be revoked from a result of `delegate`, so that the rest may
 * be stored.
 */
export function withoutIrrevocableKeys(credentials: string): string {
  const entries = entriesOf(credentials);
  const others = entries.filter(([origin]) => !storeOf(origin)?.hasIrrevocableKeys);
  return others.length === entries.length ? credentials : JSON.stringify(others);
}

/** All the file systems of one run, as one. */
export class FileSystems implements Required<FileSystem> {
  readonly memory: MemoryFileSystem = new MemoryFileSystem();
  readonly #remote: Connect | FileSystem;
  readonly #credentials: string | null;
  readonly #connections = new Map<string, Promise<FileSystem>>();

  /**
   * @param remote - Opens the other file systems, or is one file system that stands for them all.
   * @param credentials - A result of `delegate` on another machine.
   */
  constructor(remote: Connect | FileSystem, credentials: string | null = null) {
    this.#remote = remote;
    this.#credentials = credentials;
  }

  async status(location: string): ReturnType<FileSystem['status']> {
    return await (await this.#of(location)).status(location);
  }

  async list(location: string): ReturnType<FileSystem['list']> {
    return await (await this.#of(location)).list(location);
  }

  async listSubdirectories(location: string): Promise<Map<string, DirectoryEntry[]> | null> {
    return (await (await this.#of(location)).listSubdirectories?.(location)) ?? null;
  }

  async *read(
    file: FileRef,
    range: ByteRange,
    speculation?: Speculation,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    yield* (await this.#of(file.location)).read(file, range, speculation);
  }

  async assertClosed(file: FileRef): Promise<void> {
    await (await this.#of(file.location)).assertClosed?.(file);
  }

  async checksum(file: FileRef): ReturnType<typeof checksumOf> {
    return await checksumOf(await this.#of(file.location), file);
  }

  /** Whether `open` works for a file. Any other must be copied to the local disk first. */
  canOpen({ location }: FileRef): boolean {
    return this.#withoutConnecting(location)?.open !== undefined;
  }

  readonly open = (file: FileRef, range: ByteRange): RandomAccessFile => {
    const opened = this.#withoutConnecting(file.location)?.open?.(file, range);
    assert(opened !== undefined, 'the file system has blocking reads');
    return opened;
  };

  async create(location: string, content: Content): Promise<void> {
    await (await this.#of(location)).create(location, content);
  }

  async createExclusive(location: string, bytes: Uint8Array): Promise<boolean> {
    return await (await this.#of(location)).createExclusive(location, bytes);
  }

  async probeExclusiveCreate(directory: string): Promise<boolean> {
    return (await (await this.#of(directory)).probeExclusiveCreate?.(directory)) ?? true;
  }

  async move(source: string, target: string): Promise<void> {
    await (await this.#of(source)).move(source, target);
  }

  async delete(location: string): Promise<void> {
    await (await this.#of(location)).delete(location);
  }

  async deleteAtMostOnce(location: string): Promise<void> {
    await (await this.#of(location)).deleteAtMostOnce(location);
  }

  async setMode(location: string, mode: number): Promise<void> {
    await (await this.#of(location)).setMode?.(location, mode);
  }

  async trySetGroup(location: string, group: string): Promise<boolean> {
    return (await (await this.#of(location)).trySetGroup?.(location, group)) ?? false;
  }

  async stage(location: string): Promise<StagingArea> {
    return await (await this.#of(location)).stage(location);
  }

  async findWorkspaces(location: string): Promise<FoundWorkspace[]> {
    return (await (await this.#of(location)).findWorkspaces?.(location)) ?? [];
  }

  async openMetastore(): Promise<Metastore | null> {
    return (await (await this.#of(TABLE_SCHEME)).openMetastore?.()) ?? null;
  }

  /**
   * Covers the origins of `locations`, and keeps what an `earlier` result has for other origins.
   */
  async delegate(
    locations: readonly string[] = [],
    earlier: string | null = null,
  ): Promise<string | null> {
    const entries = new Map(entriesOf(earlier));
    for (const origin of new Set(locations.map((location) => splitOrigin(location)[0]))) {
      const credentials = await (await this.#of(origin)).delegate?.();
      if (typeof credentials === 'string') entries.set(origin, credentials);
    }
    return entries.size === 0 ? null : JSON.stringify([...entries]);
  }

  async revoke(all: string): Promise<void> {
    for (const [origin, credentials] of entriesOf(all))
      await (await this.#of(origin)).revoke?.(credentials);
  }

  async close(): Promise<void> {
    const closing = [...this.#connections.values()].map(async (connection) => {
      await (await connection.catch(() => null))?.close?.();
    });
    await Promise.all(closing);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #withoutConnecting(location: string): FileSystem | null {
    const [origin] = splitOrigin(location);
    if (origin === '' || origin === MEMORY) return origin === '' ? localFileSystem : this.memory;
    return typeof this.#remote === 'function' ? null : this.#remote;
  }

  async #of(location: string): Promise<FileSystem> {
    const connect = this.#remote;
    const known = this.#withoutConnecting(location);
    if (known !== null || typeof connect !== 'function') return known!;
    const [origin] = splitOrigin(location);
    const connection = this.#connections.getOrInsertComputed(origin, () =>
      connect(origin, credentialsFor(this.#credentials, origin)),
    );
    return await connection;
  }
}

/**
 * Parses a result of `delegate`. It may come from another machine, so malformed entries are
 * skipped, and leave their origin without credentials.
 */
function entriesOf(credentials: string | null): [origin: string, credentials: string][] {
  const entries = parseJson(credentials);
  return (Array.isArray(entries) ? (entries as unknown[]) : [])
    .filter((entry) => Array.isArray(entry))
    .map(([origin, secret]) => [String(origin), String(secret)]);
}
