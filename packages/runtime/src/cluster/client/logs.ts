// Reads what the tasks of a job have printed, through the primary.
import { createWarning, LispingError, plural, type Warning } from '@lisping/core';
import type { AttemptLog, ClusterLogs } from '../transport/logs-api.ts';
import { latestKnown } from './cancel.ts';
import { withConnection, type ConnectionOptions } from './connection.ts';
import { parseJobId } from './job-ids.ts';

export interface JobLogs {
  /** The attempts that have printed something, by pass, then maps before reduces, task and age. */
  readonly attempts: readonly (Omit<AttemptLog, 'attempt'> & {
    /** The id of the pass. */
    readonly job: string;
    /** Such as `map-3`. */
    readonly task: string;
    /** The value of `context.attempt`. */
    readonly attempt: number;
    /** The replica's address. */
    readonly replica: string;
  })[];
  /** One for each reason why attempts may be missing. */
  readonly warnings: readonly Warning[];
}

/**
 * Reads the logs of a job, or of all passes of its pipeline. `task`, such as `map-3`, selects one.
 *
 * @throws LISPING_E_JOB_UNKNOWN if neither the primary nor a replica knows the job, or an error of
 * the connection.
 */
export async function readLogs(
  id: string,
  task: string | null,
  options: ConnectionOptions,
): Promise<JobLogs> {
  const jobs = parseJobId(id);
  return await withConnection(options, async (connection) => {
    const replicas = await connection.api.readLogs({ jobs, task }, options.signal);
    const found = replicas.flatMap((replica) =>
      'problem' in replica
        ? []
        : replica.attempts.map((log) => ({ ...log, replica: replica.address })),
    );
    if (found.length === 0 && (await latestKnown(connection, jobs, options.signal)) < 0)
      throw new LispingError('LISPING_E_JOB_UNKNOWN', `The primary has no record of job ${id}`);
    found.sort(
      ({ attempt: a }, { attempt: b }) =>
        jobs.indexOf(a.job) - jobs.indexOf(b.job) ||
        Number(a.kind === 'reduce') - Number(b.kind === 'reduce') ||
        a.task - b.task ||
        a.epoch - b.epoch ||
        a.number - b.number,
    );
    const attempts = found.map(({ attempt: { job, kind, task: index, number }, ...log }) => ({
      job,
      task: `${kind}-${index}`,
      attempt: number,
      ...log,
    }));
    return { attempts, warnings: replicas.flatMap(warningsOf) };
  });
}

function warningsOf(replica: ClusterLogs[number]): Warning[] {
  const name = `Replica ${replica.id} at ${replica.address}`;
  const warnings: Warning[] = [];
  const warn = (message: string, hint: string): void =>
    void warnings.push(createWarning('LISPING_W_LOGS_INCOMPLETE', message, hint));
  if ('problem' in replica) {
    const hint = 'Its logs are on its disk. Check that it runs, and that the primary can reach it.';
    warn(`${name} could not be asked: ${replica.problem}`, hint);
    return warnings;
  }
  if (replica.omittedAttempts > 0) {
    const more = plural(replica.omittedAttempts, 'more attempt');
    warn(`${name} has the logs of ${more} than one response holds`, 'Select a task with --task.');
  }
  if (replica.hasEvicted)
    warn(
      `${name} has deleted logs of this job to make room for newer ones`,
      'A replica keeps 64 MiB of logs for all jobs together. Read them sooner, or print less.',
    );
  return warnings;
}
