// The lock of a table: a file that one process creates exclusively, and that names this process. It has
// no timeout. Another process breaks it only if the owner is provably dead, or if the user says so.
import { randomBytes } from 'node:crypto';
import { hostname } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { LispingError } from '@lisping/core';
import type { FileSystem } from '../file-system.ts';
import { isAlive, pidNamespace } from '../local/owner.ts';
import { childOf } from '../location.ts';
import { LOCK, readRecord, repairCommand, type RepairFlags, type TableOutput } from './table.ts';

const POLL_MS = 250;
const RELEASE_ATTEMPTS = 3;

interface ProcessId {
  readonly host: string;
  readonly pid: number;
  /** Process ids are comparable only if this is equal. */
  readonly pidNamespace: string;
}

/** What a lock needs from the operating system. Tests replace it. */
export interface Processes {
  readonly current: ProcessId;
  /** Takes a process id in the current namespace. */
  isAlive(pid: number): boolean;
  sleep(milliseconds: number): Promise<void>;
}

export interface LockOptions extends RepairFlags {
  /** Ends a wait for the lock, which then throws the reason. */
  readonly signal?: AbortSignal | undefined;
  /** Receives a message for the user before a wait, and after a recovery. */
  readonly onNotice?: ((message: string) => void) | undefined;
  readonly processes?: Processes | undefined;
}

/** The content of a lock file. */
interface Owner extends ProcessId {
  /** Unique to one attempt to hold the lock. */
  readonly id: string;
  /** The directory of the table that the owner changes. */
  readonly output: string;
}

/** One attempt to hold the lock of a table. */
export class TableLock {
  readonly #files: FileSystem;
  readonly #table: string;
  readonly #location: string;
  readonly #options: LockOptions;
  readonly #processes: Processes;
  readonly #self: Owner;

  constructor(files: FileSystem, { table, output }: TableOutput, options: LockOptions) {
    this.#files = files;
    this.#table = table;
    this.#location = childOf(table, LOCK);
    this.#options = options;
    this.#processes = options.processes ?? realProcesses();
    this.#self = { id: randomBytes(6).toString('hex'), ...this.#processes.current, output };
  }

  /**
   * Runs `action` while this process holds the lock.
   *
   * @throws `LISPING_E_TABLE_LOCKED` if another process still holds it after `waitMs`.
   */
  async hold<T>(waitMs: number, action: () => Promise<T>): Promise<T> {
    try {
      await this.#acquire(waitMs);
      return await action();
    } finally {
      await this.#release(this.#location);
    }
  }

  /** @throws `LISPING_E_OUTPUT_TAKEN` if the user has declared this process dead. */
  async assertHeld(): Promise<void> {
    if ((await this.#readOwner(this.#location))?.id === this.#self.id) return;
    const message = `Another process has taken over ${this.#table} during the commit`;
    throw new LispingError('LISPING_E_OUTPUT_TAKEN', message, {
      hint: 'Check the partitions that this run writes, and run the job again.',
    });
  }

  async #acquire(waitMs: number): Promise<void> {
    const { signal, onNotice } = this.#options;
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      const owner = await this.#tryAcquire(this.#location);
      if (owner === null) return;
      if (waitedMs >= waitMs) throw this.#lockedError(owner);
      if (waitedMs === 0) onNotice?.(`Waiting for ${describe(owner)} to unlock ${this.#table}`);
      await this.#processes.sleep(POLL_MS);
      signal?.throwIfAborted();
    }
  }

  /** Returns null once the lock is acquired, or else the owner that is in the way. */
  async #tryAcquire(location: string): Promise<Owner | null> {
    for (;;) {
      await this.#files.createExclusive(location, Buffer.from(JSON.stringify(this.#self)));
      // The lock's content names the winner. The result of the create is wrong after a lost response.
      const owner = await this.#readOwner(location);
      if (owner === null) continue;
      if (owner.id === this.#self.id) return null;
      const obstacle = this.#isDead(owner) ? await this.#tryBreak(location, owner) : owner;
      if (obstacle !== null) return obstacle;
    }
  }

  /**
   * Deletes the lock of a dead owner. Of two processes that did so at once, the slower could delete the
   * new lock of the faster. So a second lock, which is named after the dead owner, guards the deletion.
   */
  async #tryBreak(location: string, dead: Owner): Promise<Owner | null> {
    const guard = `${location}-${dead.id}`;
    try {
      const obstacle = await this.#tryAcquire(guard);
      if (obstacle === null) await this.#deleteIfOwnedBy(location, dead);
      return obstacle;
    } finally {
      await this.#release(guard);
    }
  }

  /** A failure is ignored: the lock then stays until this process has ended, like after a crash. */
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
    if ((await this.#readOwner(location))?.id === id) await this.#files.deleteAtMostOnce(location);
  }

  async #readOwner(location: string): Promise<Owner | null> {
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
    };
  }

  #isDead(owner: Owner): boolean {
    if (this.#options.takeOver?.includes(owner.id) === true) return true;
    return this.#isVisible(owner) && !this.#processes.isAlive(owner.pid);
  }

  #isVisible(owner: Owner): boolean {
    return owner.pidNamespace === this.#self.pidNamespace;
  }

  #lockedError(owner: Owner): LispingError {
    const { takeOver = [], nameNode } = this.#options;
    const command = repairCommand(this.#table, { takeOver: [...takeOver, owner.id], nameNode });
    const state = this.#isVisible(owner) ? 'is still running' : 'may still be running';
    const message = `${this.#table} is locked by ${describe(owner)}, which ${state}`;
    return new LispingError('LISPING_E_TABLE_LOCKED', message, {
      hint: `Wait for it, and try again. Taking over from a running process can corrupt the table. If you are sure that it has ended, run:\n${command}`,
    });
  }
}

function describe({ pid, host }: Owner): string {
  return Number.isNaN(pid) ? 'an unknown process' : `process ${pid} on ${host}`;
}

function realProcesses(): Processes {
  const current = { host: hostname(), pid: process.pid, pidNamespace: pidNamespace() };
  return { current, isAlive, sleep };
}
