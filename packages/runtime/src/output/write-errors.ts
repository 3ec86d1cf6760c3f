// Converts file system errors from writing into Lisping errors.
import { hasErrorCode, isLispingError, LispingError } from '@lisping/core';

const DISK_FULL = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);
/** The path itself is unusable, which is a usage error rather than a disk failure. */
const BAD_PATH = new Set(['ENOTDIR', 'EEXIST', 'ENOENT', 'ENAMETOOLONG', 'ELOOP']);

/** Runs `action`. Throws `LISPING_E_DISK_FULL`, `LISPING_E_FILE` or `LISPING_E_OUTPUT_WRITE`. */
export function withWriteErrors<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw writeError(path, error);
  }
}

/** Converts a system error as {@link withWriteErrors} does. Returns any other error unchanged. */
export function writeError(path: string, error: unknown): unknown {
  if (isLispingError(error)) return error;
  if (!hasErrorCode(error)) return error;
  const code = String(error.code);
  if (DISK_FULL.has(code)) {
    return new LispingError('LISPING_E_DISK_FULL', `No space left to write ${path}`, {
      cause: error,
    });
  }
  const kind = BAD_PATH.has(code) ? 'LISPING_E_FILE' : 'LISPING_E_OUTPUT_WRITE';
  return new LispingError(kind, `Cannot write ${path} (${code})`, { cause: error });
}
