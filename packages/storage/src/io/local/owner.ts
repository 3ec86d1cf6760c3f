// Identifies the process that owns a temporary file or a lock, so that a later run can tell the
// leftovers of a crash from files that are in use.
import { createHash, randomBytes } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname } from 'node:os';
import { errorCode } from '@lisping/core';

/** Returns false only if it is certain that no process has this id. */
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

/** A short hash of `pidNamespace`, for the names of files. */
export function pidNamespaceId(): string {
  return createHash('sha256').update(pidNamespace()).digest('hex').slice(0, 10);
}

/**
 * Names the set of processes to which this one's process ids refer. The host name is not enough:
 * containers and cloned machines can share it.
 */
export function pidNamespace(): string {
  try {
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
    return `${boot} ${readlinkSync('/proc/self/ns/pid')}`;
  } catch {
    return hostname(); // not Linux
  }
}

/** Returns a hidden name of the form `.lisping-TAG-NAMESPACE-PID-RANDOM`. */
export function temporaryName(tag = 'file'): string {
  return `.lisping-${tag}-${pidNamespaceId()}-${process.pid}-${randomBytes(4).toString('hex')}`;
}

/**
 * Returns whether a process in this one's namespace got `name` from `temporaryName`, and has ended.
 */
export function isNamedAfterDeadProcess(name: string): boolean {
  const [, namespace, pid] = /^\.lisping-\w+-(\w+)-(\d+)-\w+$/.exec(name) ?? [];
  return namespace !== undefined && namespace === pidNamespaceId() && !isAlive(Number(pid));
}
