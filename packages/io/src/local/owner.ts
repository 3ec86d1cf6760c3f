// Identifies the owner of a temporary file. Its name contains a host id and a process id, so a later
// run can tell the leftovers of a crash from files that are in use.
import { createHash } from 'node:crypto';
import { hostname } from 'node:os';
import { errorCode } from '@lisping/core';

export function isAlive(pid: number): boolean {
  if (!Number.isSafeInteger(pid) || pid <= 0) return true;
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return errorCode(error) !== 'ESRCH';
  }
}

/** A short hash of the host name. On a shared disk, another host's process ids are meaningless. */
export function hostId(): string {
  return createHash('sha256').update(hostname()).digest('hex').slice(0, 6);
}
