// Deletes local files.
import { rmSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

/** On Windows, another program may have a file open for a moment, as rename.ts explains. */
const RETRIES_MAX = process.platform === 'win32' ? 3 : 0;

/** Deletes a file, or a directory with its contents, if it exists. @throws A system error. */
export function removeTree(path: string): void {
  rmSync(path, { recursive: true, force: true, maxRetries: RETRIES_MAX });
  // If the last file that Node has examined is a socket, a bug in its `realpathSync` makes imports
  // ignore symbolic links, such as pnpm's. The caller's program would then load its packages twice,
  // so examine another file.
  statSync(dirname(path), { throwIfNoEntry: false });
}

/**
 * Like `removeTree`, but ignores a failure, since a leftover must neither
 * fail a run that has succeeded, nor hide the error of one that has failed.
 */
export function removeQuietly(path: string): void {
  try {
    removeTree(path);
  } catch {
    // A later run tries again.
  }
}
