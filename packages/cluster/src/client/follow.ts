// Follows a submitted job to its end. It reports progress, and turns a failure into the error that a
// local run would throw.
import { dirname, resolve } from 'node:path';
import { LispingError } from '@lisping/core';
import type { Counters, JobCompleted, JobId, JobProgress } from '@lisping/core';
import { displayPath, type PassRequest, type RunProgress } from '@lisping/runtime';
import type { ConnectionOptions } from './connection.ts';
import type { TransferContext } from './transfers.ts';

/** Waits for a job that the connection has just submitted or attached to. */
export function follow(
  { connection, signal, onProgress, onNotice }: TransferContext,
  request: PassRequest,
  job: JobId,
  { on, secretFile }: ConnectionOptions,
): Promise<JobCompleted> {
  let hasReplicas = true;
  let hasEndedMaps = false;
  const report = (): void => {
    const progress = connection.client.progress(job);
    if (progress === undefined || progress.maps + progress.reduces === 0) return;
    if (!hasEndedMaps) onProgress(phaseProgress(request, 'map', progress));
    hasEndedMaps = progress.mapsDone === progress.maps;
    if (hasEndedMaps && progress.reduces > 0)
      onProgress(phaseProgress(request, 'reduce', progress));
  };
  return connection.waitFor((event) => {
    if (event.kind !== 'job-status' && event.kind !== 'job-completed') return undefined;
    if (event.job !== job) return undefined;
    report();
    if (event.kind === 'job-completed') return event;
    if (event.status !== 'running') return undefined;
    if (hasReplicas && event.replicas === 0) {
      const command = `lisping replica --join ${on} --secret-file ${secretFile} --data-dir DIR`;
      onNotice(`Waiting for a replica, since the cluster has none. Start one with: ${command}`);
    }
    hasReplicas = event.replicas > 0;
    return undefined;
  }, signal);
}

function phaseProgress(
  { job, files }: PassRequest,
  phase: 'map' | 'reduce',
  progress: JobProgress,
): RunProgress {
  const { maps, mapsDone, mapProgress, reduces, reducesDone, reduceProgress } = progress;
  const [done, total, fraction] =
    phase === 'map' ? [mapsDone, maps, mapProgress] : [reducesDone, reduces, reduceProgress];
  // The primary does not report the size of the map output.
  const size = phase === 'map' ? files.reduce((sum, file) => sum + file.size, 0) : 0;
  const bytes = { done: Math.round(fraction * size), total: size };
  return { job: job.name, phase, tasks: { done, total }, bytes, fraction };
}

/** Returns the counters of a job that succeeded, and throws the error of any other. */
export function outcomeOf(
  { job, status, error, counters }: JobCompleted,
  jobFile: string,
): Counters {
  if (status === 'succeeded') return counters ?? {};
  if (error === null) throw new LispingError('LISPING_E_CANCELLED', `Job ${job} was canceled`);
  const { code, message, where, exhausted, ...details } = error;
  const retries =
    exhausted && ` (${exhausted.kind} task ${exhausted.task} failed ${exhausted.failures} times)`;
  throw new LispingError(code, message + (retries ?? ''), {
    ...details,
    where: where && { ...where, file: displayPath(resolve(dirname(jobFile), where.file)) },
  });
}
