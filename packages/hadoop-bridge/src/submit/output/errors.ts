// Handles the errors of the file operations of a submission.
import { isLispingError, LispingError } from '@lisping/core';

/** Awaits `cleanup`, and ignores any `LispingError`. A failed cleanup must not mask the failure that led to it. */
export async function ignoreFileErrors(cleanup: Promise<unknown>): Promise<void> {
  try {
    await cleanup;
  } catch (error) {
    if (!isLispingError(error)) throw error;
  }
}

/**
 * Rethrows `error`, converting `LISPING_E_OUTPUT_EXISTS` to `LISPING_E_HDFS_EXISTS`. An existing output then
 * has the same error code whether the committer or Hadoop itself finds it.
 */
export function rethrowAsHdfsExists(error: unknown): never {
  if (!isLispingError(error) || error.code !== 'LISPING_E_OUTPUT_EXISTS') throw error;
  throw new LispingError('LISPING_E_HDFS_EXISTS', error.message, {
    hint: error.hint,
    cause: error,
  });
}
