/**
 * Computes a simulation's expected result with the oracle, a sequential run of the job. The oracle
 * calls user code, which may loop forever, so it runs with a timeout.
 */
import { LispingError } from '@lisping/core';
import {
  runWithWatchdog,
  suppressSideEffects,
  WatchdogTimeout,
} from '@lisping/runtime/host/instruments';
import { expectError, type Expected } from '../oracle/expected.ts';
import { expectedOutput } from '../oracle/oracle.ts';
import type { JobWorkload } from '../workload/job-workload.ts';
import type { SimulationOptions } from './options.ts';

/**
 * How long the oracle may show no progress. It is long, since reading the input and sorting the
 * keys show none.
 */
const ORACLE_TIMEOUT_MS = 300_000;

type OracleJob = Pick<SimulationOptions, 'job' | 'inputs' | 'reduces' | 'parameters' | 'files'>;

interface OracleOptions {
  /** Has the splits, and the error of the first task that was stuck. */
  readonly workload: Pick<JobWorkload, 'inputSplits' | 'firstTimeout'>;
  readonly taskTimeoutMs: number;
  /** Simulates the job without faults. Null if that has already happened. */
  readonly runWithoutFaults: (() => void) | null;
}

/**
 * Returns the expected result of the job.
 *
 * A timeout of the oracle can mean a stuck task or merely a large input. A simulated run without
 * faults tells them apart, and names the stuck record. That run has already happened unless the
 * caller gave the makespan, in which case it happens only if the oracle exceeds the task timeout.
 * If no task is stuck, the oracle gets a long timeout.
 */
export function runOracle(
  { job, inputs, reduces, parameters, files }: OracleJob,
  { workload, taskTimeoutMs, runWithoutFaults }: OracleOptions,
): Expected {
  const runWithin = (timeoutMs: number): Expected => {
    const splits = workload.inputSplits;
    return suppressSideEffects(() =>
      runWithWatchdog(
        (onProgress) => () =>
          expectedOutput({ job, inputs, splits, reduces, parameters, files, onProgress }),
        timeoutMs,
      ),
    );
  };
  if (runWithoutFaults !== null && workload.firstTimeout === null) {
    try {
      return runWithin(taskTimeoutMs);
    } catch (error) {
      if (!(error instanceof WatchdogTimeout)) throw error;
    }
    runWithoutFaults();
  }
  if (workload.firstTimeout !== null) return expectError(workload.firstTimeout);
  try {
    return runWithin(ORACLE_TIMEOUT_MS);
  } catch (error) {
    if (error instanceof WatchdogTimeout)
      return expectError(new LispingError('LISPING_E_TASK_STUCK', error.message));
    throw error;
  }
}
