// Reads and changes permissions on the local disk.
import { chmodSync, chownSync, openSync, statSync, type BigIntStats, type Stats } from 'node:fs';
import type { Permissions } from '../file-system.ts';
import { narrowMode } from '../permissions.ts';

export function permissionsOf({ mode, gid }: Stats | BigIntStats): Permissions {
  return { mode: Number(mode) & 0o7777, group: String(gid) };
}

/** Returns false if this user is not in that group. */
export function trySetGroup(path: string, gid: number): boolean {
  try {
    chownSync(path, -1, gid);
    return true;
  } catch {
    return false;
  }
}

/**
 * Opens the file `temporary` for writing, with no wider permissions than the file `replaced` has,
 * if that exists. Returns the file descriptor.
 */
export function openReplacement(temporary: string, replaced: string): number {
  const old = statSync(replaced, { throwIfNoEntry: false });
  if (old === undefined) return openSync(temporary, 'w');
  const fd = openSync(temporary, 'w', old.mode & 0o666);
  trySetGroup(temporary, old.gid);
  // The group may still differ, and a file that an earlier run has left keeps its mode.
  const current = permissionsOf(statSync(temporary));
  const mode = narrowMode(current, permissionsOf(old));
  if (mode !== current.mode) chmodSync(temporary, mode);
  return fd;
}
