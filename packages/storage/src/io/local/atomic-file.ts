// A file that is written under a temporary name and renamed when complete. Writes are synchronous,
// so a slow disk or pipe slows the simulation down instead of filling memory.
import { closeSync, openSync, rmSync, statSync } from 'node:fs';
import { withFileErrors } from '../errors.ts';
import { openReplacement } from './permissions.ts';
import { renameWithRetrySync } from './rename.ts';
import { writeAll } from './write-all.ts';

export interface AtomicFile {
  write(text: string): void;
  finish(): void;
}

const BUFFER_CHARACTERS = 64 * 1024;

/** Returns the path to write to. Pipes and devices are written directly. */
function temporaryPath(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats === undefined || stats.isFile() ? `${path}.partial` : path;
}

/** Removes the temporary file of an interrupted run, if there is one. */
export function discardTemporary(path: string): void {
  try {
    const temporary = temporaryPath(path);
    if (temporary !== path) rmSync(temporary);
  } catch {
    // The file does not exist, is a directory, or is inaccessible.
  }
}

/**
 * Opens the file immediately. `what` names it in errors.
 *
 * @throws LISPING_E_FILE, LISPING_E_DISK_FULL
 */
export function createAtomicFile(path: string, what: 'trace' | 'report'): AtomicFile {
  const naming = <T>(action: () => T): T => withFileErrors(`the ${what} ${path}`, action);
  const temporary = naming(() => temporaryPath(path));
  const fd = naming(() =>
    temporary === path ? openSync(path, 'w') : openReplacement(temporary, path),
  );
  let waiting = '';
  const flush = (): void => {
    const bytes = Buffer.from(waiting);
    waiting = '';
    naming(() => writeAll(fd, bytes));
  };
  return {
    write(text) {
      waiting += text;
      if (waiting.length > BUFFER_CHARACTERS) flush();
    },
    finish() {
      flush();
      naming(() => {
        closeSync(fd);
        if (temporary !== path) renameWithRetrySync(temporary, path);
      });
    },
  };
}
