// Turns the errors that a caller expects into a null result. Any other error is still thrown.
import { errorCode, isLispingError, type ErrorCode } from '@lisping/core';

/**
 * Returns the result of `operation`, or null if it fails with one of `codes`.
 *
 * @example
 * const status = await nullOnErrorCode(hdfs.status(path), 'LISPING_E_HDFS_MISSING');
 */
export async function nullOnErrorCode<T>(
  operation: Promise<T>,
  ...codes: readonly ErrorCode[]
): Promise<T | null> {
  try {
    return await operation;
  } catch (error) {
    if (codes.some((code) => code === errorCode(error))) return null;
    throw error;
  }
}

/**
 * Returns the result of `operation`, or null if it fails with any `LispingError`. It is meant for
 * optional work, such as a cleanup whose failure must not mask the failure that led to it. Another
 * kind of error is a bug, and so is not ignored.
 */
export async function nullOnLispingError<T>(operation: Promise<T>): Promise<T | null> {
  try {
    return await operation;
  } catch (error) {
    if (isLispingError(error)) return null;
    throw error;
  }
}
