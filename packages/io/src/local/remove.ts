// Deletes local files.
import { rmSync } from 'node:fs';

/** On Windows, another program may have a file open for a moment, as rename.ts explains. */
const RETRIES_MAX = process.platform === 'win32' ? 3 : 0;

/** Deletes a file, or a directory with its contents, if it exists. @throws A system error. */
export function removeTree(path: string): void {
  rmSync(path, { recursive: true, force: true, maxRetries: RETRIES_MAX });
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
