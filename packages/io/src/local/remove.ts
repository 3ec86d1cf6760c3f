// Deletes temporary files.
import { rmSync } from 'node:fs';

/**
 * Deletes a file, or a directory with its contents. It ignores a failure, since a leftover must neither
 * fail a run that has succeeded, nor hide the error of one that has failed.
 */
export function removeQuietly(path: string): void {
  try {
    rmSync(path, { recursive: true, force: true });
  } catch {
    // A later run tries again.
  }
}
