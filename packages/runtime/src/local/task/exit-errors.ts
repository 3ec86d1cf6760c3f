// The errors for a job that ends its own thread or process.
import { LispingError, type RecordRef } from '@lisping/core';

/**
 * Node's exit code for an unsettled top-level await. Only the job file's top level can cause it.
 */
const UNSETTLED_TOP_LEVEL_AWAIT = 13;

/** The error for a job that ended its thread or process outside a task. */
export function unexpectedExitError(code: number): LispingError {
  if (code === UNSETTLED_TOP_LEVEL_AWAIT) {
    return new LispingError('LISPING_E_JOB_LOAD', 'The job file never finished loading', {
      hint: 'Check its top-level `await` expressions for a promise that never settles.',
    });
  }
  return processExitError(code);
}

/** The error for a job that called `process.exit()`. */
export function processExitError(code: number, record?: RecordRef): LispingError {
  return new LispingError('LISPING_E_TASK_DIED', `The job called process.exit(${code})`, {
    hint: 'Remove the call. To fail the job, throw an error instead.',
    record,
  });
}
