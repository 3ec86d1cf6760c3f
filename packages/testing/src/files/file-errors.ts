// Converts file system errors to Lisping errors.
import { errorCode, LispingError } from '@lisping/core';

/**
 * Runs a write. `file` describes its target in the error, such as `the trace out.json`.
 *
 * @throws LISPING_E_FILE, LISPING_E_DISK_FULL
 */
export function withFileErrors<T>(file: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    const code = errorCode(error);
    throw code === 'ENOSPC' || code === 'EDQUOT'
      ? new LispingError('LISPING_E_DISK_FULL', `No space left to write ${file}`, { cause: error })
      : new LispingError('LISPING_E_FILE', `Cannot write ${file} (${code})`, { cause: error });
  }
}
