// Retries failed tasks. Hadoop gives a task four attempts by default, and so does the local engine,
// so that a job that depends on retries, or breaks on them, behaves the same on both.
import {
  ERRORS,
  isInfrastructureError,
  isLispingError,
  LispingError,
  type ErrorCode,
} from '@lisping/core';

const ATTEMPTS_MAX = 4;
/** The failures that each attempt would meet again. */
const FINAL_ERRORS: readonly ErrorCode[] = ['LISPING_E_STOPPED', 'LISPING_E_LIMIT'];

/** Called when an attempt has failed and the task will be retried. */
type OnRetry = (attempt: number, error: LispingError) => void;

/**
 * Calls `attempt` with 0, 1, 2 and 3 until it succeeds. Only failures of the job itself (exit
 * code 1) are retried, and only if `canRetry` allows it.
 */
export async function withRetries<T>(
  task: string,
  onRetry: OnRetry,
  attempt: (number: number) => Promise<T>,
  canRetry: () => boolean = () => true,
): Promise<T> {
  for (let number = 0; ; number++) {
    try {
      return await attempt(number);
    } catch (error) {
      if (!isLispingError(error)) throw error;
      if (isInfrastructureError(error.code)) throw withoutRecord(error);
      const isRetryable = ERRORS[error.code].exit === 1 && !FINAL_ERRORS.includes(error.code);
      if (!isRetryable || !canRetry()) throw error;
      if (number === ATTEMPTS_MAX - 1)
        throw error.replacing({
          message: `${error.message} (${task} failed ${ATTEMPTS_MAX} times)`,
        });
      onRetry(number, error);
    }
  }
}

/**
 * Removes the input record from an error. A failure such as a full disk is unrelated to the record
 * that was being processed.
 */
function withoutRecord({ code, message, hint, cause }: LispingError): LispingError {
  return new LispingError(code, message, { hint, cause });
}
