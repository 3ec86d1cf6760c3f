// Cancels a job, or whichever pass of its pipeline is running.
//
// Each pass is a job of its own on the primary, and the id of one gives the ids of all. If pass 2
// of 3 succeeds just before its cancellation arrives, pass 3 is canceled instead, even if it has
// not been submitted yet.
import { LispingError } from '@lisping/core';
import type { JobId, JobStatus } from '@lisping/core/protocol';
import { withConnection, type Connection, type ConnectionOptions } from './connection.ts';
import { parseJobId } from './job-ids.ts';

/** How a job has ended, or is certain to end. */
type Ending = 'succeeded' | 'failed' | 'cancelled' | 'expired';

const ENDINGS: Readonly<Record<JobStatus['status'], Ending | undefined>> = {
  unknown: undefined,
  running: undefined,
  succeeding: 'succeeded',
  succeeded: 'succeeded',
  failing: 'failed',
  failed: 'failed',
  cancelling: 'cancelled',
  cancelled: 'cancelled',
  expired: 'expired',
};

export interface Cancellation {
  readonly status: Exclude<Ending, 'expired'>;
  /** True if the request had no effect. */
  readonly hadEnded: boolean;
}

/**
 * Cancels the job with this id, or the pipeline of which it is a pass. It resolves once the primary
 * has journaled the outcome, which may be before the tasks have stopped.
 *
 * @throws LISPING_E_JOB_UNKNOWN, or an error of the connection.
 */
export async function cancelJob(id: string, options: ConnectionOptions): Promise<Cancellation> {
  const passes = parseJobId(id);
  const latest = await withConnection(options, (connection) =>
    latestKnown(connection, passes, options.signal),
  );
  // Each try needs a client of its own, because one that has found a job unknown cannot cancel it.
  for (let pass = latest; pass >= 0; pass--) {
    const cancellation = await withConnection(options, (connection) =>
      cancelPasses(connection, passes.slice(pass), options.signal),
    );
    if (cancellation !== null) return cancellation;
  }
  throw new LispingError('LISPING_E_JOB_UNKNOWN', `The primary has no record of job ${id}`);
}

/** Returns the index of the last pass that the primary knows, or -1. */
export async function latestKnown(
  connection: Connection,
  passes: readonly JobId[],
  signal: AbortSignal | undefined,
): Promise<number> {
  for (const [pass, job] of [...passes.entries()].reverse()) {
    connection.runner.call('attach', job);
    const status = await connection.waitFor(
      (event) => (event.kind === 'job-status' && event.job === job ? event.status : undefined),
      signal,
    );
    if (status !== 'unknown') return pass;
  }
  return -1;
}

/** Cancels the first of `passes` that has not succeeded. Returns null if `passes[0]` is unknown. */
async function cancelPasses(
  connection: Connection,
  passes: readonly JobId[],
  signal: AbortSignal | undefined,
): Promise<Cancellation | null> {
  // Attach first, because the primary would accept the cancellation of an unknown job.
  connection.runner.call('attach', passes[0]!);
  const first = await connection.waitFor(
    (event) => (event.kind === 'job-status' ? event : undefined),
    signal,
  );
  if (first.status === 'unknown') return null;
  // Canceling a pass that has not been submitted yet makes the primary reject it when it arrives.
  // An unknown pass cannot be one that has ended and been forgotten, since the primary still knows
  // an earlier one.
  for (const pass of passes) {
    const status = await requestCancel(connection, pass, signal, first.endedJobs);
    if (status === 'succeeded') continue;
    if (status === 'expired') return null;
    return { status, hadEnded: status === 'failed' || ENDINGS[first.status] === 'cancelled' };
  }
  return { status: 'succeeded', hadEnded: true };
}

/**
 * Cancels one job, and waits until its outcome is decided. `since` is a number of jobs that are
 * known to have ended before this one. It is used only if this client is not yet tracking the job.
 */
export async function requestCancel(
  connection: Connection,
  job: JobId,
  signal: AbortSignal | undefined,
  since = 0,
): Promise<Ending> {
  const ending = (): Ending | undefined =>
    ENDINGS[connection.statuses.get(job)?.status ?? 'unknown'];
  connection.runner.call('cancel', job, since);
  return ending() ?? (await connection.waitFor(ending, signal));
}
