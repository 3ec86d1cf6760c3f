// The error for an invalid flag or option. Its exit code is 2.
import { LispingError } from '@lisping/core';

export function usageError(message: string, hint: string): LispingError {
  return new LispingError('LISPING_E_USAGE', message, { hint });
}
