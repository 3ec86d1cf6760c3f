// Cancels a job, or whichever pass of its pipeline is running.
import { LispingError, type JobId, type JobStatus } from '@lisping/core';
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
 * Cancels the job with this id, and the later passes of its pipeline. It resolves once the primary
 * has journaled the outcome, which may be before the tasks have stopped.
 *
 * @throws LISPING_E_JOB_UNKNOWN, or an error of the connection.
 */
export function cancelJob(id: string, options: ConnectionOptions): Promise<Cancellation> {
  const passes = parseJobId(id);
  const remaining = passes.slice(passes.findIndex((pass) => pass === id));
  return withConnection(options, async (connection) => {
    // Attach first, because the primary would accept the cancellation of an unknown job.
    connection.driver.call('attach', remaining[0]!);
    const first = await connection.waitFor(
      (event) => (event.kind === 'job-status' ? event : undefined),
      options.signal,
    );
    let status: Ending = first.status === 'unknown' ? 'expired' : 'succeeded';
    // A pass that has not been submitted yet is rejected when it arrives. The primary cannot have
    // forgotten it, since it still knows an earlier one.
    for (const pass of remaining) {
      if (status !== 'succeeded') break;
      status = await requestCancel(connection, pass, options.signal, first.endedJobs);
    }
    if (status === 'expired') {
      throw new LispingError('LISPING_E_JOB_UNKNOWN', `The primary has no record of job ${id}`);
    }
    return { status, hadEnded: status !== 'cancelled' || ENDINGS[first.status] === 'cancelled' };
  });
}

/** Cancels one job, and waits until its outcome is decided. `since` is as for `Client.cancel`. */
export async function requestCancel(
  connection: Connection,
  job: JobId,
  signal: AbortSignal | undefined,
  since = 0,
): Promise<Ending> {
  const ending = (): Ending | undefined =>
    ENDINGS[connection.statuses.get(job)?.status ?? 'unknown'];
  connection.driver.call('cancel', job, since);
  return ending() ?? (await connection.waitFor(ending, signal));
}
