// The public `submit()`, which submission.ts implements.
import type { SubmitResult } from '@lisping/hadoop-bridge';
import { toJobPath } from '../job-path.ts';
import type { SubmitOptions } from './options.ts';

/**
 * Runs a job or a pipeline on a Hadoop cluster as `lisping submit` does, and resolves to what
 * `--json` reports: the parts, counters, warnings and YARN applications. Like the command, it takes
 * the cluster's configuration and the credentials from the environment.
 *
 * The job keeps running if the process exits, but nothing is committed. The same call then
 * continues the run, or reports its success if it had already committed. To stop the job, abort
 * `signal` and wait for the promise, which rejects once the application is killed and its files are
 * removed. An exception in a callback stops the job in the same way, and becomes the reason of the
 * rejection.
 *
 * @param job - The path or URL of a job file, or of a directory with a `job.ts`. A job object
 * cannot be sent to a cluster.
 * @throws A `LispingError` for invalid options, a problem with HDFS or YARN, a failed job, or an
 * aborted `signal` (`LISPING_E_INTERRUPTED`, whose message says what became of the application).
 * @example
 * const { parts, applications } = await submit('word-count.ts', {
 *   input: 'books',
 *   output: 'counts',
 *   resourceManager: 'http://rm:8088',
 *   signal: AbortSignal.timeout(3_600_000),
 *   onProgress: ({ phase, fraction }) => console.log(phase, fraction),
 * });
 */
export async function submit(job: string | URL, options: SubmitOptions): Promise<SubmitResult> {
  const environment = { ...process.env };
  // Imported on demand, because every job file that imports `lisping` loads this module.
  const { JobSubmission } = await import('./submission.ts');
  const { withKerberosSession } = await import('@lisping/storage/hdfs');
  const submission = new JobSubmission(toJobPath(job), options, environment);
  return await withKerberosSession(environment, () => submission.run());
}
