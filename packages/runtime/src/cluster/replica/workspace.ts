// The directory of a running attempt, and the operations that are in progress on it. No task
// process has access to it.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { AttemptId } from '@lisping/core/protocol';
import { removeWithRetry } from '../disk.ts';
import { attemptFileName } from '../transport/primary-api.ts';

/** Names an attempt among those of all jobs. It is safe as a file name. */
export function attemptKey(attempt: AttemptId): string {
  return `${attempt.job}.${attemptFileName(attempt)}`;
}

export class Workspace {
  readonly directory: string;
  readonly #removed = new AbortController();
  readonly #operations = new Set<Promise<unknown>>();

  constructor(parent: string, attempt: AttemptId) {
    this.directory = join(parent, attemptKey(attempt));
  }

  /** Runs an operation that must stop when `signal` aborts. It then resolves to null. */
  async run<T>(operation: (signal: AbortSignal) => Promise<T>): Promise<T | null> {
    const { signal } = this.#removed;
    const running = mkdir(this.directory, { recursive: true }).then(() => operation(signal));
    this.#operations.add(running);
    try {
      const result = await running;
      return signal.aborted ? null : result;
    } catch (error) {
      if (signal.aborted) return null;
      throw error;
    } finally {
      this.#operations.delete(running);
    }
  }

  /** Stops the operations, and deletes the directory once they have ended. */
  async remove(): Promise<void> {
    this.#removed.abort();
    await Promise.allSettled(this.#operations);
    await removeWithRetry(this.directory);
  }
}
