// Starts the thread of `lisping check`.
import type { RunningCopy } from '@lisping/runtime/bundle';
import { superviseTest, type Supervised, type SupervisorOptions } from '@lisping/runtime/local';
import type { CheckSettings } from './request.ts';
import type { CheckProgress, CheckResult } from './result.ts';

/** A job file, and what to check it on. */
export interface CheckRequest extends CheckSettings {
  readonly job: string;
  readonly running: RunningCopy;
}

/** Checks a job file in a worker thread, which the caller can stop at any time. */
export function checkInWorker(
  request: CheckRequest,
  options: SupervisorOptions<CheckProgress>,
): Supervised<CheckResult> {
  const { job, running, run } = request;
  const entry = new URL('worker.ts', import.meta.url);
  return superviseTest({ entry, job, running, timeZone: run.env['TZ'], task: request }, options);
}
