// Converts an unexpected exception to a Lisping error.
import { errorMessage } from './error-code.ts';
import { isLispingError, LispingError } from './lisping-error.ts';

/**
 * Returns a `LispingError` as it is. A failed system call becomes `LISPING_E_IO`, and any other
 * thrown value is a bug, which becomes `LISPING_E_INTERNAL`.
 */
export function toLispingError(cause: unknown): LispingError {
  if (isLispingError(cause)) return cause;
  const code = isSystemError(cause) ? 'LISPING_E_IO' : 'LISPING_E_INTERNAL';
  return new LispingError(code, errorMessage(cause), { cause });
}

/** Returns whether `error` is Node's report of a failed system call. */
export function isSystemError(error: unknown): boolean {
  return typeof error === 'object' && error !== null && 'syscall' in error;
}
