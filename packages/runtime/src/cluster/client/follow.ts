// Follows a submitted job to its end. It reports progress, and turns a failure into the error that
// a local run would throw.
import { dirname, resolve } from 'node:path';
import { isVerdict, LispingError, shellCommand, type Counters } from '@lisping/core';
import type { JobCompleted, JobId, JobProgress, WaitReason } from '@lisping/core/protocol';
import type { OnProgress, PassPlan } from '@lisping/runtime/driver';
import { displayPath } from '@lisping/runtime/bundle/evaluate';
import type { EngineContext } from '@lisping/runtime/local';
import type { ConnectionOptions } from './connection.ts';
import type { TransferContext } from './transfers.ts';

/** Waits for a job that the connection has just submitted or attached to. */
export function follow(
  { connection, signal, onProgress, onNotice, onRetry }: TransferContext,
  plan: PassPlan,
  job: JobId,
  options: ConnectionOptions,
): Promise<JobCompleted> {
  const onWait = createWaitReporter({ onNotice, onRetry }, options);
  let hasEndedMaps = false;
  const report = (): void => {
    const progress = connection.client.progress(job);
    if (progress === undefined || progress.maps + progress.reduces === 0) return;
    if (!hasEndedMaps) onProgress(phaseProgress(plan, 'map', progress));
    hasEndedMaps = progress.mapsDone === progress.maps;
    if (hasEndedMaps && progress.reduces > 0) onProgress(phaseProgress(plan, 'reduce', progress));
  };
  return connection.waitFor((event) => {
    if (event.kind !== 'job-status' && event.kind !== 'job-completed') return undefined;
    if (event.job !== job) return undefined;
    report();
    if (event.kind === 'job-completed') return event;
    onWait(event.wait);
    return undefined;
  }, signal);
}

/** A wait that is shorter than this is normal, and not worth a notice. */
const WAIT_NOTICE_DELAY_MS = 2000;

/** Returns a function that reports a reason once it has lasted, and again only when it changes. */
function createWaitReporter(
  { onNotice, onRetry }: Pick<EngineContext, 'onNotice' | 'onRetry'>,
  { on, secretFile }: ConnectionOptions,
): (wait: WaitReason | null) => void {
  let reported = '';
  let since = performance.now();
  return (wait) => {
    if (wait === null) {
      reported = '';
      since = performance.now();
      return;
    }
    const { kind, message, error } = wait;
    const advice = {
      'no-replicas': `. Start one with: ${shellCommand`lisping replica --join ${on} --secret-file ${secretFile} --data-dir DIR`}`,
      'output-store': ". Check the primary's log, and the free space of its --data-dir",
      retrying: `: ${error?.message}`,
      'newer-epoch': '',
      queued: '',
      'fetch-failures': '. Retrying on other replicas',
    }[kind];
    const hasLasted = error !== null || performance.now() - since >= WAIT_NOTICE_DELAY_MS;
    if (!hasLasted || message + advice === reported) return;
    reported = message + advice;
    if (kind === 'retrying') onRetry(reported);
    else onNotice(reported);
  };
}

function phaseProgress(
  { files }: PassPlan,
  phase: 'map' | 'reduce',
  progress: JobProgress,
): Parameters<OnProgress>[0] {
  const { maps, mapsDone, mapProgress, reduces, reducesDone, reduceProgress } = progress;
  const [done, total, fraction] =
    phase === 'map' ? [mapsDone, maps, mapProgress] : [reducesDone, reduces, reduceProgress];
  // The primary does not report the size of the map output.
  const size = phase === 'map' ? files.reduce((sum, file) => sum + file.size, 0) : 0;
  const bytes = { done: Math.round(fraction * size), total: size };
  return { phase, tasks: { done, total }, bytes, phaseFraction: fraction };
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
    exhausted && !isVerdict(code)
      ? ` (${exhausted.kind} task ${exhausted.task} failed ${exhausted.failures} times)`
      : '';
  throw new LispingError(code, message + retries, {
    ...details,
    where: where && { ...where, file: displayPath(resolve(dirname(jobFile), where.file)) },
  });
}
