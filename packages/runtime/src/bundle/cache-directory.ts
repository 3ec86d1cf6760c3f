// Lisping's directories in the user's cache: their access check, atomic writes and eviction.
import { randomUUID } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';

const MAX_ENTRIES = 100;
const MAX_BYTES = 64 * 1024 * 1024;

/**
 * Creates a directory in the user's cache. Returns null if another user could read or write it,
 * because entries are executed as code and can contain secrets.
 */
export function privateDirectory(name: string): string | null {
  const base = process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache');
  if (!isAbsolute(base)) return null;
  const directory = join(base, 'lisping', name);
  createDirectory(directory);
  const { uid, mode } = lstatSync(directory);
  const user = process.getuid?.(); // undefined on Windows, where the profile is private
  return user === undefined || (uid === user && (mode & 0o077) === 0) ? directory : null;
}

/**
 * Creates a directory and its missing parents. Node's recursive `mkdirSync` never returns on a file
 * system such as /proc.
 */
function createDirectory(path: string): void {
  if (existsSync(path)) return;
  createDirectory(dirname(path));
  nullOnError(() => mkdirSync(path, 0o700)); // another process may have created it meanwhile
}

/** Renames a complete file into place, so that concurrent runs never read a partial entry. */
export function writeEntry(file: string, contents: string | Uint8Array): void {
  const temporary = `${file}.${randomUUID()}`;
  try {
    writeFileSync(temporary, contents, { mode: 0o600 });
    renameSync(temporary, file);
  } finally {
    rmSync(temporary, { force: true });
  }
}

/**
 * Removes the files with the oldest modification times, including those that a killed run left
 * behind.
 */
export function evict(directory: string): void {
  const files = readdirSync(directory).flatMap((name) => {
    const path = join(directory, name);
    const stats = lstatSync(path, { throwIfNoEntry: false });
    return stats === undefined ? [] : [{ path, size: stats.size, usedAt: stats.mtimeMs }];
  });
  let bytes = 0;
  for (const [index, { path, size }] of files.sort((a, b) => b.usedAt - a.usedAt).entries()) {
    bytes += size;
    if (index >= MAX_ENTRIES || bytes > MAX_BYTES) rmSync(path, { force: true });
  }
}

/**
 * Returns the result of `action`, or null if it throws. A cache is optional, so its errors are
 * ignored.
 */
export function nullOnError<T>(action: () => T): T | null {
  try {
    return action();
  } catch {
    return null;
  }
}
