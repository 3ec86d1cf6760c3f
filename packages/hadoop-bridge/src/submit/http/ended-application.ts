// What the client does after an application has ended: it waits for the application master to exit,
// and turns the last status into counters or an error.
import { isLispingError, LispingError } from '@lisping/core';
import type { Status } from '../../yarn/mapreduce-job.ts';
import type { ResourceManager } from '../../yarn/resource-manager.ts';
import { waitForContainerExit } from '../../yarn/running-container.ts';
import type { JobHistory } from '../job-history.ts';
import type { HadoopCounter } from '../output/counters.ts';
import { killedError } from './poll.ts';

/**
 * Waits for the application master's container to exit, and ignores cluster errors. A master that
 * is still running would recreate the staging directory to write its history.
 */
export async function waitForMasterExit(
  resourceManager: ResourceManager,
  application: string,
): Promise<void> {
  try {
    const last = (await resourceManager.masters(application)).at(-1);
    if (last !== undefined) await waitForContainerExit(last, resourceManager.service);
  } catch (error) {
    if (!isLispingError(error)) throw error; // best effort
  }
}

/**
 * Returns the counters of an application that has succeeded, and throws if it has failed or was
 * killed.
 */
export async function outcomeOf(
  application: string,
  history: Pick<JobHistory, 'readCounters'>,
  { state, finalStatus, diagnostics }: Status,
): Promise<readonly HadoopCounter[] | null> {
  if (finalStatus === 'SUCCEEDED') return await history.readCounters();
  const isKilled = state === 'KILLED' || finalStatus === 'KILLED';
  if (isKilled) throw killedError(application, diagnostics);
  const cause = diagnostics.trim();
  const message = `${application} failed${cause === '' ? '' : `: ${cause}`}`;
  throw new LispingError('LISPING_E_HADOOP_JOB', message, { cause });
}
