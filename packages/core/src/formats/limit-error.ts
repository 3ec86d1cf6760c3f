// The errors for a file that may be valid, but is too large or too deep to read. The code that
// meets a limit rarely knows the file's name, so the format that has called it adds that.
import { isLispingError, LispingError } from '@lisping/core';

export const MIB: number = 1024 * 1024;

/** `problem` completes "Cannot read FILE:", as in `a block exceeds the limit of 256 MiB`. */
export function limitError(problem: string, hint: string): LispingError {
  return new LispingError('LISPING_E_LIMIT', problem, { hint });
}

export function isLimitError(error: unknown): error is LispingError {
  return isLispingError(error) && error.code === 'LISPING_E_LIMIT';
}

export function withFileName({ code, message, hint }: LispingError, path: string): LispingError {
  return new LispingError(code, `Cannot read ${path}: ${message}`, { hint });
}
