// Handles the errors of the file operations of a submission.
import { isLispingError } from '@lisping/core';

/**
 * Awaits `cleanup`, and ignores any `LispingError`. A failed cleanup must not mask the failure that
 * led to it.
 */
export async function ignoreFileErrors(cleanup: Promise<unknown>): Promise<void> {
  try {
    await cleanup;
  } catch (error) {
    if (!isLispingError(error)) throw error;
  }
}
