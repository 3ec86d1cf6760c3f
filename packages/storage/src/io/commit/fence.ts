// Stops the owner of a table's lock from changing the table once it has lost the lock (ADR 55).
//
// An owner that seems dead may only be paused, with a request on its way. HDFS cannot make a
// request depend on a lock, but a rename fails if the directory of its source or its target is
// gone. So each owner has a directory of its own, the fence, and makes its changes by renames
// through it:
//
//   to publish `day=1`   STAGING/day=1 → _lisping.fence-ID/1 → day=1
//   to delete `day=1`    day=1 → _lisping.fence-ID/2
//
// The next owner first renames that directory, and every later change of the old owner fails.
import { isLispingError } from '@lisping/core';
import { contentOf, type FileSystem, type StagingArea } from '../file-system.ts';
import { childOf } from '../location.ts';
import { isHdfs } from '../stores.ts';
import { COMMIT_PREFIX, FENCE_PREFIX } from '../table/names.ts';

const HEARTBEAT_MS = 10_000;

/** The changes to a table that only the owner of its lock may make. */
export interface TableEditor {
  /** Creates a file that does not exist, in a directory that does. */
  create(location: string, text: string): Promise<void>;
  /** Deletes a file or a directory, if it exists. */
  delete(location: string): Promise<void>;
  /** Moves the staged `path` to `target`, which is the same path in the output. */
  publish(staging: StagingArea, path: string, target: string): Promise<void>;
}

/**
 * Returns true for a table in HDFS. S3 has no rename, and on a local disk a socket shows whether an
 * owner has ended.
 */
export function usesFences(table: string): boolean {
  return isHdfs(table);
}

/** Returns an editor without a fence. */
export function editDirectly(files: FileSystem): TableEditor {
  return {
    create: (location, text) => files.create(location, contentOf(text)),
    delete: (location) => files.delete(location),
    publish: (staging, path) => staging.publish(path),
  };
}

/** Returns a text that changes every few seconds while the owner of the lock `id` is running. */
export async function readHeartbeat(files: FileSystem, table: string, id: string): Promise<string> {
  return (await files.status(childOf(table, FENCE_PREFIX + id)))?.version ?? '';
}

export class Fence implements TableEditor {
  readonly #files: FileSystem;
  readonly #table: string;
  readonly #id: string;
  readonly #directory: string;
  /** The number of names that have been used in the directory. */
  #count = 0;
  #timer: NodeJS.Timeout | undefined;

  /** `id` is that of the lock. */
  constructor(files: FileSystem, table: string, id: string) {
    this.#files = files;
    this.#table = table;
    this.#id = id;
    this.#directory = childOf(table, FENCE_PREFIX + id);
  }

  /**
   * Creates the fence, and revokes all others. Each owner creates its fence before it lists the
   * table, so of any two, at least one finds the other. `assertHeld` keeps a former owner from
   * revoking the fence of the current one.
   */
  async open(assertHeld: () => Promise<void>): Promise<void> {
    await this.#startHeartbeat();
    const others = ((await this.#files.list(this.#table)) ?? [])
      .filter(({ name }) => name.startsWith(FENCE_PREFIX))
      .map(({ name }) => name.slice(FENCE_PREFIX.length))
      .filter((id) => id !== this.#id);
    if (others.length > 0) await assertHeld();
    for (const id of others) await this.#revoke(id);
  }

  async isRevoked(): Promise<boolean> {
    return (await this.#files.status(this.#directory)) === null;
  }

  /** Deletes the fence. It never throws, since the next owner removes a fence that remains. */
  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#files.delete(this.#directory).catch(() => undefined);
  }

  async create(location: string, text: string): Promise<void> {
    // The file starts outside the fence, because creating a file also creates its directory, even a
    // revoked one.
    const draft = this.#leftover(`${this.#id}-${++this.#count}`);
    try {
      await this.#files.create(draft, contentOf(text));
      await this.#move(draft, location);
    } catch (error) {
      await this.#files.delete(draft).catch(() => undefined);
      throw error;
    }
  }

  async delete(location: string): Promise<void> {
    if ((await this.#files.status(location)) !== null)
      await this.#files.move(location, this.#unusedName());
  }

  publish(staging: StagingArea, path: string, target: string): Promise<void> {
    return this.#move(childOf(staging.directory, path), target);
  }

  async #move(source: string, target: string): Promise<void> {
    const inFence = this.#unusedName();
    await this.#files.move(source, inFence);
    try {
      await this.#files.move(inFence, target);
    } catch (error) {
      // A rename that has timed out must not take effect after the caller has undone the commit.
      await this.#files.delete(inFence).catch(() => undefined);
      throw error;
    }
  }

  /**
   * Creates the directory with one file, and renames that regularly, which changes the version of
   * the directory.
   */
  async #startHeartbeat(): Promise<void> {
    const names = [this.#unusedName(), this.#unusedName()] as const;
    await this.#files.create(names[0], contentOf(''));
    const beat = async (): Promise<void> => {
      const [first, second] = names;
      if ((await this.#files.status(first)) === null) await this.#files.move(second, first);
      else await this.#files.move(first, second);
    };
    // A missed heartbeat can at worst cost the lock, which the fence makes safe.
    this.#timer = setInterval(() => void beat().catch(() => undefined), HEARTBEAT_MS).unref();
  }

  /**
   * Renames the fence of another owner. Unlike deleting it, that is also allowed if it belongs to
   * another user.
   */
  async #revoke(id: string): Promise<void> {
    const fence = childOf(this.#table, FENCE_PREFIX + id);
    try {
      await this.#files.move(fence, this.#leftover(`${this.#id}-${id}`));
    } catch (error) {
      // Its owner may have deleted it meanwhile.
      if (!isLispingError(error) || (await this.#files.status(fence)) !== null) throw error;
    }
  }

  #unusedName(): string {
    return childOf(this.#directory, String(++this.#count));
  }

  /** Returns a location in the table that the next recovery deletes. */
  #leftover(name: string): string {
    return childOf(this.#table, COMMIT_PREFIX + name);
  }
}
