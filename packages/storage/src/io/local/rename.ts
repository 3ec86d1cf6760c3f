// Renames a file or a directory that another program may have open. A disk of Windows refuses such
// a rename, and virus scanners and indexers open every new file for a moment. The retries apply on
// every platform, since WSL, containers and network shares use such disks too.
import { renameSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorCode } from '@lisping/core';

/** The waits between the attempts, which add up to about two seconds. */
const BACKOFF_MS = [10, 30, 100, 200, 400, 600, 800];

/**
 * Returns whether an open file may have caused this error. A missing permission has the same codes.
 */
export function mayBeBlocked(error: unknown): boolean {
  return ['EPERM', 'EACCES', 'EBUSY'].includes(errorCode(error));
}

/** @throws The system error of the last attempt. */
export async function renameWithRetry(source: string, target: string): Promise<void> {
  for (const waitMs of attemptRename(source, target)) await sleep(waitMs);
}

/** Like `renameWithRetry`, but blocks the thread while it waits. */
export function renameWithRetrySync(source: string, target: string): void {
  for (const waitMs of attemptRename(source, target))
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, waitMs);
}

/** Makes the attempts, and yields the time to wait after each that is blocked. */
function* attemptRename(source: string, target: string): Generator<number, void> {
  for (const waitMs of BACKOFF_MS) {
    try {
      return renameSync(source, target);
    } catch (error) {
      if (!mayBeBlocked(error)) throw error;
    }
    yield waitMs;
  }
  renameSync(source, target);
}
