// Converts the errors of reading and writing files into Lisping errors.
import { errorCode, hasErrorCode, isLispingError, LispingError } from '@lisping/core';
import { isTemporaryPath } from './temporary-directory.ts';

const DISK_FULL = new Set(['ENOSPC', 'EDQUOT', 'EFBIG']);
/** The path itself is unusable, which is a usage error rather than a disk failure. */
const BAD_PATH = new Set(['ENOTDIR', 'EEXIST', 'ENOENT', 'ENAMETOOLONG', 'ELOOP', 'EACCES']);

/** Runs `action`. Throws `LISPING_E_DISK_FULL`, `LISPING_E_FILE` or `LISPING_E_OUTPUT_WRITE`. */
export function withWriteErrors<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw writeError(path, error);
  }
}

/** Converts a system error as {@link withWriteErrors} does. Returns any other error unchanged. */
export function writeError(path: string, error: unknown, isUsersPath = false): unknown {
  return isTemporaryPath(path)
    ? temporaryWriteError(path, error)
    : convertWriteError(path, error, { isUsersPath });
}

/** Like {@link withWriteErrors}, for the temporary directory or a path in it. */
export function withTemporaryErrors<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    throw temporaryWriteError(path, error);
  }
}

/**
 * Like {@link writeError}, but the hint names the variable that chooses the temporary directory.
 */
export function temporaryWriteError(path: string, error: unknown): unknown {
  const variable = process.platform === 'win32' ? 'TEMP' : 'TMPDIR';
  return convertWriteError(path, error, {
    hint: `Lisping keeps temporary files there. Set ${variable} to a writable directory with enough free space.`,
  });
}

function convertWriteError(
  path: string,
  error: unknown,
  { isUsersPath = false, hint }: { readonly isUsersPath?: boolean; readonly hint?: string },
): unknown {
  if (isLispingError(error)) return error;
  if (!hasErrorCode(error)) return error;
  const code = String(error.code);
  if (DISK_FULL.has(code)) {
    return new LispingError('LISPING_E_DISK_FULL', `No space left to write ${path}`, {
      hint,
      cause: error,
    });
  }
  const kind = isUsersPath || BAD_PATH.has(code) ? 'LISPING_E_FILE' : 'LISPING_E_OUTPUT_WRITE';
  return new LispingError(kind, `Cannot write ${path} (${code})`, { hint, cause: error });
}

/**
 * Runs `action` and converts any error to `LISPING_E_INPUT_MISSING`, `LISPING_E_FILE` or
 * `LISPING_E_INPUT_READ`.
 */
export function withReadErrors<T>(path: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    const code = errorCode(error);
    if (code === 'ENOENT' || code === 'ENOTDIR') {
      throw new LispingError('LISPING_E_INPUT_MISSING', `Input not found: ${path}`, {
        cause: error,
      });
    }
    const kind = BAD_PATH.has(code) ? 'LISPING_E_FILE' : 'LISPING_E_INPUT_READ';
    throw new LispingError(kind, `Cannot read ${path} (${code})`, { cause: error });
  }
}

export function inputChangedError(
  { path }: { readonly path: string },
  cause?: unknown,
): LispingError {
  const message = `Input ${path} changed while the job was running`;
  return new LispingError('LISPING_E_INPUT_CHANGED', message, { cause });
}

/**
 * Runs a write of a file that the user has named, such as `the trace out.json`.
 *
 * @throws `LISPING_E_FILE` or `LISPING_E_DISK_FULL`.
 */
export function withFileErrors<T>(file: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    throw writeError(file, error, true);
  }
}
