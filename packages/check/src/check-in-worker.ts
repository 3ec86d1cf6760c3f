// Starts the thread of `lisping check`.
import type { RunningCopy } from '@lisping/bundle';
import { supervise, type Supervised, type SupervisorOptions } from '@lisping/runtime';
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
  return supervise(new URL('worker.js', import.meta.url), request, options);
}
