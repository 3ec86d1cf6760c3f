// The lock of a table: a file that one process creates exclusively, and that identifies this
// process. Another process breaks the lock if the owner is provably dead, or the user declares it
// dead.
//
// The proof is a liveness socket, which is a Unix socket on which the owner listens while it holds
// the lock. Without one, as in HDFS or S3, the proof is that the owner's pid no longer exists in
// this PID namespace.
//
// In HDFS, a fence makes a former owner harmless. So a lock there is also broken if its owner's
// heartbeat has stopped.
import { randomBytes } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isUrl, LispingError } from '@lisping/core';
import { withWriteErrors } from '../errors.ts';
import type { FileSystem, OwnerState } from '../file-system.ts';
import {
  listenIfLocal,
  probeIfLocal,
  type LivenessSocket,
  type SocketState,
} from '../local/liveness-socket.ts';
import { isAlive, pidNamespace } from '../local/owner.ts';
import { removeQuietly } from '../local/remove.ts';
import { childOf } from '../location.ts';
import {
  LOCK,
  readRecord,
  repairCommand,
  SOCKET_PREFIX,
  type RepairFlags,
  type TableOutput,
} from '../table/names.ts';
import { editDirectly, Fence, readHeartbeat, usesFences, type TableEditor } from './fence.ts';

/** How long a run waits for another run's commit. */
export const COMMIT_WAIT_MS = 120_000;
/**
 * How long the heartbeat of an owner with a fence may stop before another process breaks its lock.
 */
const HEARTBEAT_TIMEOUT_MS = 45_000;
const POLL_MS = 250;
const RELEASE_ATTEMPTS = 3;

interface ProcessId {
  readonly host: string;
  readonly pid: number;
  /** The PID namespace. Two process ids are comparable only if their namespaces are equal. */
  readonly pidNamespace: string;
}

/** What a lock needs from the operating system. Tests replace it. */
export interface Processes {
  readonly current: ProcessId;
  /** Returns true if a process with this id exists in the current PID namespace. */
  isAlive(pid: number): boolean;
  /**
   * Creates a liveness socket, which `close` deletes. Returns null unless the location is on a
   * local disk.
   */
  listen(location: string): Promise<LivenessSocket | null>;
  probe(location: string): Promise<SocketState>;
  sleep(milliseconds: number): Promise<void>;
}

export interface LockOptions extends RepairFlags {
  /** Cancels a wait for the lock. The wait then throws the signal's reason. */
  readonly signal?: AbortSignal | undefined;
  /** Receives a message for the user before a wait, and after a recovery. */
  readonly onNotice?: ((message: string) => void) | undefined;
  readonly processes?: Processes | undefined;
}

/** The content of a lock file. */
interface Owner extends ProcessId {
  /** A random id, which is unique to one attempt to hold the lock. */
  readonly id: string;
  /** The path, within the table, of the output that the owner changes. */
  readonly output: string;
  /** Whether the table has a liveness socket with the same id. */
  readonly hasSocket: boolean;
  /** Whether the owner changes the table only through a fence. */
  readonly hasFence: boolean;
}

/** A lock owner whose process is running, or may be. */
interface Holder extends Owner {
  readonly state: Exclude<OwnerState, 'ended'>;
}

/** Reads the lock of a table, and waits for its owner. It writes nothing. */
export class LockWatcher {
  readonly processes: Processes;
  readonly #files: Pick<FileSystem, 'status' | 'read'>;
  readonly #table: string;
  readonly #options: LockOptions;

  constructor(files: Pick<FileSystem, 'status' | 'read'>, table: string, options: LockOptions) {
    this.processes = options.processes ?? realProcesses();
    this.#files = files;
    this.#table = table;
    this.#options = options;
  }

  /**
   * Polls `findObstacle` until it returns null. It gets the time since the first poll.
   *
   * @throws `LISPING_E_TABLE_LOCKED` if `findObstacle` still returns a holder after `waitMs`.
   */
  async waitWhile(
    waitMs: number,
    findObstacle: (waitedMs: number) => Promise<Holder | null>,
  ): Promise<void> {
    const { signal, onNotice } = this.#options;
    const began = performance.now();
    for (let polls = 0; ; polls++) {
      // Use the clock, because requests take time too, but also count polls, because tests replace
      // `sleep`.
      const waitedMs = Math.max(polls * POLL_MS, performance.now() - began);
      const holder = await findObstacle(waitedMs);
      if (holder === null) return;
      if (waitedMs >= waitMs) throw this.#lockedError(holder);
      if (polls === 0) onNotice?.(`Waiting for ${describe(holder)} to unlock ${this.#table}`);
      await this.processes.sleep(POLL_MS);
      signal?.throwIfAborted();
    }
  }

  /**
   * Returns the owner of the table's lock, or null if the table is unlocked or the owner's process
   * has ended.
   */
  async findHolder(): Promise<Holder | null> {
    const owner = await this.readOwner(childOf(this.#table, LOCK));
    return owner && (await this.unlessEnded(owner));
  }

  /**
   * Reads a lock file, or returns null if there is none. Malformed fields get placeholders, such as
   * `unknown`.
   */
  async readOwner(location: string): Promise<Owner | null> {
    const record = await readRecord(this.#files, location);
    if (record === null) return null;
    const text = (name: keyof Owner): string =>
      typeof record[name] === 'string' ? record[name] : 'unknown';
    return {
      id: /^\w+$/.test(text('id')) ? text('id') : 'unknown',
      host: text('host'),
      pid: Number(record['pid']),
      pidNamespace: text('pidNamespace'),
      output: text('output'),
      hasSocket: record['hasSocket'] === true,
      hasFence: record['hasFence'] === true,
    };
  }

  /**
   * Returns `owner` with its state, or null if its process has ended or the user has declared it
   * dead.
   */
  async unlessEnded(owner: Owner): Promise<Holder | null> {
    const state = await this.#stateOf(owner);
    return state === 'ended' ? null : { ...owner, state };
  }

  /** Returns the location of the liveness socket that belongs to a lock. */
  socketOf(id: string): string {
    return childOf(this.#table, SOCKET_PREFIX + id);
  }

  async #stateOf({ id, pid, pidNamespace: namespace, hasSocket }: Owner): Promise<OwnerState> {
    const socket = hasSocket ? await this.processes.probe(this.socketOf(id)) : 'unknown';
    if (socket === 'listening') return 'running';
    if (socket !== 'unknown') return 'ended';
    // `--take-over` counts only after the socket, because breaking the lock of a running owner can
    // lose rows.
    if (this.#options.takeOver?.includes(id) === true) return 'ended';
    // A live process with the same pid does not prove that the owner is alive: pids and namespace
    // ids are reused.
    const isVisible = namespace === this.processes.current.pidNamespace;
    return isVisible && !this.processes.isAlive(pid) ? 'ended' : 'unknown';
  }

  #lockedError(holder: Holder): LispingError {
    const { takeOver = [], nameNode } = this.#options;
    const command = repairCommand(this.#table, { takeOver: [...takeOver, holder.id], nameNode });
    const isRunning = holder.state === 'running';
    const message = `${this.#table} is locked by ${describe(holder)}, which ${isRunning ? 'is still running' : 'may still be running'}`;
    const risk = holder.hasFence ? 'makes its run fail' : 'can corrupt the table';
    const hint = isRunning
      ? 'Wait for it, and try again. If it hangs, kill it. The next run into the table then completes or undoes its commit.'
      : `Wait for it, and try again. Taking over from a running process ${risk}. If you are sure that it has ended, run:\n${command}`;
    return new LispingError('LISPING_E_TABLE_LOCKED', message, { hint, lockId: holder.id });
  }
}

/** One attempt to hold the lock of a table. */
export class TableLock {
  /** Changes the table. Use it only inside `hold`. */
  readonly editor: TableEditor;
  readonly #fence: Fence | null;
  readonly #files: FileSystem;
  readonly #table: string;
  readonly #location: string;
  readonly #watcher: LockWatcher;
  /**
   * The latest heartbeat of each owner for which this process has waited, and when it was first
   * seen.
   */
  readonly #heartbeats = new Map<string, { readonly heartbeat: string; readonly atMs: number }>();
  #self: Owner;

  constructor(files: FileSystem, { table, output }: TableOutput, options: LockOptions) {
    this.#files = files;
    this.#table = table;
    this.#location = childOf(table, LOCK);
    this.#watcher = new LockWatcher(files, table, options);
    const id = randomBytes(6).toString('hex');
    const hasFence = usesFences(table);
    this.#self = { id, ...this.#watcher.processes.current, output, hasSocket: false, hasFence };
    this.#fence = hasFence ? new Fence(files, table, id) : null;
    this.editor = this.#fence ?? editDirectly(files);
  }

  /**
   * Runs `action` while this process holds the lock.
   *
   * @throws `LISPING_E_TABLE_LOCKED` if another process still holds the lock after `waitMs`.
   */
  async hold<T>(waitMs: number, action: () => Promise<T>): Promise<T> {
    const watcher = this.#watcher;
    // The socket is opened before the lock and closed after it, so a missing socket means that the
    // owner has ended.
    const socket = await watcher.processes.listen(watcher.socketOf(this.#self.id));
    this.#self = { ...this.#self, hasSocket: socket !== null };
    try {
      await watcher.waitWhile(waitMs, (waitedMs) => this.#tryAcquire(this.#location, waitedMs));
      await this.#fence?.open(() => this.assertHeld());
      return await action();
    } finally {
      await this.#fence?.close();
      await this.#release(this.#location);
      socket?.close();
    }
  }

  /**
   * Returns true if an entry of the table is a guard lock (see `#tryBreak`), or the liveness socket
   * of a dead process. Call this method only inside `hold`.
   */
  async isLeftover(name: string): Promise<boolean> {
    if (!name.startsWith(SOCKET_PREFIX)) return name.startsWith(`${LOCK}-`);
    return (await this.#watcher.processes.probe(childOf(this.#table, name))) === 'refused';
  }

  /**
   * @throws `LISPING_E_OUTPUT_TAKEN` if this process has lost the lock, as after
   * `lisping repair --take-over`.
   */
  async assertHeld(): Promise<void> {
    const isOwner = (await this.#watcher.readOwner(this.#location))?.id === this.#self.id;
    if (isOwner && (await this.#fence?.isRevoked()) !== true) return;
    const message = `Another process has taken over ${this.#table} during the commit`;
    throw new LispingError('LISPING_E_OUTPUT_TAKEN', message, {
      hint: 'Check the partitions that this run writes, and run the job again.',
    });
  }

  /**
   * Tries to acquire a lock, breaking it if its owner is dead. Returns null on success, or else the
   * blocking holder.
   */
  async #tryAcquire(location: string, waitedMs: number): Promise<Holder | null> {
    for (;;) {
      await this.#files.createExclusive(location, Buffer.from(JSON.stringify(this.#self)));
      // Read the lock to learn who has won. After a lost response, `createExclusive` may wrongly
      // return false.
      const owner = await this.#watcher.readOwner(location);
      if (owner === null) continue;
      if (owner.id === this.#self.id) return null;
      const holder = await this.#watcher.unlessEnded(owner);
      if (holder !== null && !(await this.#hasTimedOut(holder, waitedMs))) return holder;
      const obstacle = await this.#tryBreak(location, owner, waitedMs);
      if (obstacle !== null) return obstacle;
    }
  }

  /**
   * Returns true if the holder has a fence, and its heartbeat has stopped for longer than the
   * timeout.
   */
  async #hasTimedOut({ id, hasFence }: Holder, waitedMs: number): Promise<boolean> {
    if (!hasFence || this.#fence === null) return false;
    const heartbeat = await readHeartbeat(this.#files, this.#table, id);
    const last = this.#heartbeats.get(id);
    if (last?.heartbeat === heartbeat) return waitedMs - last.atMs >= HEARTBEAT_TIMEOUT_MS;
    this.#heartbeats.set(id, { heartbeat, atMs: waitedMs });
    return false;
  }

  /**
   * Deletes the lock of a dead owner. If two processes did so at once, the slower one could delete
   * the faster one's new lock. So a guard lock, named after the dead owner, protects the deletion.
   * Returns the holder of the guard lock if that is another process, and otherwise null.
   */
  async #tryBreak(location: string, dead: Owner, waitedMs: number): Promise<Holder | null> {
    const guard = `${location}-${dead.id}`;
    try {
      const obstacle = await this.#tryAcquire(guard, waitedMs);
      if (obstacle === null) await this.#deleteIfOwnedBy(location, dead);
      return obstacle;
    } finally {
      await this.#release(guard);
    }
  }

  /**
   * Deletes the lock at `location` if this process owns it. If all retries fail, the lock stays,
   * and another process can break it once this process has ended, as after a crash.
   */
  async #release(location: string): Promise<void> {
    for (let attempt = 0; attempt < RELEASE_ATTEMPTS; attempt++) {
      try {
        return await this.#deleteIfOwnedBy(location, this.#self);
      } catch {
        // The next attempt reads the lock again, since the deletion may have taken effect.
      }
    }
  }

  async #deleteIfOwnedBy(location: string, { id }: Owner): Promise<void> {
    if ((await this.#watcher.readOwner(location))?.id === id)
      await this.#files.deleteAtMostOnce(location);
  }
}

function describe({ pid, host }: Owner): string {
  return Number.isNaN(pid) ? 'an unknown process' : `process ${pid} on ${host}`;
}

function realProcesses(): Processes {
  return {
    current: { host: hostname(), pid: process.pid, pidNamespace: pidNamespace() },
    isAlive,
    listen,
    probe: async (location) => (isUrl(location) ? 'unknown' : await probeIfLocal(location)),
    sleep,
  };
}

async function listen(location: string): Promise<LivenessSocket | null> {
  if (isUrl(location)) return null;
  const table = dirname(location);
  withWriteErrors(table, () => mkdirSync(table, { recursive: true }));
  const socket = await listenIfLocal(location);
  if (socket === null) return null;
  return {
    close() {
      socket.close();
      removeQuietly(location);
    },
  };
}
