// Reports an unexpected exception as a bug in Lisping.
import { errorMessage } from './error-code.ts';
import { isLispingError, LispingError } from './lisping-error.ts';

/** Returns a `LispingError` as it is, and wraps any other thrown value in `LISPING_E_INTERNAL`. */
export function toLispingError(cause: unknown): LispingError {
  if (isLispingError(cause)) return cause;
  return new LispingError('LISPING_E_INTERNAL', errorMessage(cause), { cause });
}
