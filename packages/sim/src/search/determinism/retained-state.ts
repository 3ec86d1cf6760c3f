/**
 * Detects jobs whose output depends on state retained between records, such as a running counter.
 * Such a job is unsafe on a cluster, where a process runs any number of tasks in any order.
 */
import { type AnyJob, isLispingError } from '@lisping/core';
import { runWithWatchdog, WatchdogTimeout } from '../../workload/watchdog.ts';
import type { Expected } from '../../oracle/expected.ts';
import { type ExecutionMode, describeDifference, expectedOutput } from '../../oracle/oracle.ts';
import { JobWorkload, type JobWorkloadOptions } from '../../workload/job-workload.ts';
import { withOtherDateAndLocale } from '../../kernel/date-and-locale.ts';

/** The input and the job parameters for {@link detectRetainedState}. */
export type RetainedStateOptions = Omit<JobWorkloadOptions, 'job' | 'taskTimeoutMs'>;

/** Two instances of a job, each from a freshly loaded module that has not run yet. */
export type FreshJobPair = readonly [AnyJob, AnyJob];

/** The limit per input file. Retained state usually shows within a few records. */
const MAX_INPUT_BYTES = 0x10_0000;
/** The largest file is divided into about this many splits, so that there are tasks to reorder. */
const TARGET_SPLITS = 4;
const TIMEOUT_MS = 5_000;

/**
 * Runs the job twice without a cluster. The first instance runs each task once. The second runs
 * each task twice, in reverse order, with a different date and locale.
 *
 * @returns A description of the first difference in the output, or `null` if there is none. Also
 *   `null` if the job times out or its input cannot be read.
 *
 * @example
 * const options = { inputs, reduces: 1, splitBytes, parameters: {} };
 * const difference = detectRetainedState([await load(), await load()], options);
 */
export function detectRetainedState(
  [copy, other]: FreshJobPair,
  options: RetainedStateOptions,
): string | null {
  const inputs = options.inputs.map(({ path, bytes }) => ({ path, bytes: truncate(bytes) }));
  const { reduces, parameters, files } = options;
  const largest = inputs.reduce((max, { bytes }) => Math.max(max, bytes.length), 1);
  const splitBytes = Math.min(options.splitBytes, Math.ceil(largest / TARGET_SPLITS));
  const planned = { job: copy, inputs, reduces, splitBytes, parameters, taskTimeoutMs: TIMEOUT_MS };
  const { splits } = new JobWorkload(planned);
  const run = (job: AnyJob, mode: ExecutionMode): Expected =>
    expectedOutput({ job, inputs, splits, reduces, parameters, files }, mode);
  try {
    const first = runWithWatchdog(() => run(copy, 'once'), TIMEOUT_MS);
    // Patch the globals outside the watchdog: a terminated call skips its `finally` blocks.
    const second = withOtherDateAndLocale(() =>
      runWithWatchdog(() => run(other, 'again'), TIMEOUT_MS),
    );
    return describeDifference(first, second);
  } catch (error) {
    // The simulation itself reports timeouts and unreadable input, with more detail.
    if (error instanceof WatchdogTimeout || isLispingError(error)) return null;
    throw error;
  }
}

/** Truncates the input at the last line break within the limit, if there is one. */
function truncate(bytes: Uint8Array): Uint8Array {
  if (bytes.length <= MAX_INPUT_BYTES) return bytes;
  const end = bytes.lastIndexOf(0x0a, MAX_INPUT_BYTES) + 1;
  return end === 0 ? bytes : bytes.subarray(0, end);
}
