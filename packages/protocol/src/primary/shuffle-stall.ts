/**
 * Applies the rule of progress.ts to a job's shuffle. The remedies of fetch-failures.ts restart
 * maps and reduces on other replicas, which never ends if too few replicas can reach each other.
 *
 * A reduce progresses when it holds more segments than any of its attempts has, or succeeds. That
 * restores its own budget of restarts, and the budgets of the maps, which every reduce needs.
 *
 * An attempt is *stuck* if the remedy for its failed fetch would exceed a task's budget. It is also
 * stuck if it has retried a fetch for the shuffle timeout, and no reduce has progressed in that
 * time. The job then fails, unless another attempt of that reduce has had no failed fetch since it
 * last progressed.
 */
import type { Microseconds } from '../ids.ts';
import type { FetchFailure } from '../messages.ts';
import { SHUFFLE_SHARE, type TaskError } from '../plan.ts';
import { proposeOutcome } from './commit.ts';
import { advance, beginProgress, mayRestart, spendRestart } from './progress.ts';
import type { LiveAttempt, PrimaryState, ReplicaRecord, ShuffleStall, Task } from './state.ts';
import { describeFailingSources } from './wait-reason.ts';

/** Records the fraction of its work that an attempt of a reduce has done. */
export function recordShuffleProgress(
  live: LiveAttempt,
  now: Microseconds,
  fraction: number,
): void {
  advanceShuffle(live.task, now, Math.min(fraction, SHUFFLE_SHARE));
}

/** Records that a reduce has succeeded, which lies beyond any position in its shuffle. */
export function recordReduceSuccess(task: Task, now: Microseconds): void {
  advanceShuffle(task, now, 1);
}

function advanceShuffle(task: Task, now: Microseconds, position: number): void {
  task.shuffle ??= beginProgress(now);
  if (!advance(task.shuffle, now, position)) return;
  const { job } = task;
  job.stall = null;
  for (const other of job.restarts.keys()) {
    if (other === task || other.kind === 'map') job.restarts.delete(other);
  }
}

/** Records a failed fetch. Returns the stall that it begins or continues. */
export function recordFailedFetch(
  now: Microseconds,
  live: LiveAttempt,
  source: ReplicaRecord,
  { problem, failures }: FetchFailure,
): ShuffleStall {
  const { job } = live.task;
  job.stall ??= { startedAt: now, problem, sources: [] };
  const { stall } = job;
  if (failures === 1 || live.failingSince === null) live.retryingSince = now;
  live.failingSince ??= now;
  if (problem !== stall.problem) stall.sources = [];
  stall.problem = problem;
  if (!stall.sources.includes(source.endpoint)) stall.sources.push(source.endpoint);
  return stall;
}

/** Spends a restart of each task. */
export function recordRestarts(
  { timing }: PrimaryState,
  now: Microseconds,
  tasks: readonly Task[],
): void {
  for (const task of tasks) spendRestart(task.job.restarts, task, now, timing.shuffleTimeout);
}

/**
 * Returns true if the primary must give up on an attempt whose fetch has failed.
 *
 * @param restarted The tasks that the remedy would restart.
 */
export function isStuck(
  { timing }: PrimaryState,
  now: Microseconds,
  live: LiveAttempt,
  stall: ShuffleStall,
  restarted: readonly Task[],
): boolean {
  const { job } = live.task;
  if (restarted.some((task) => !mayRestart(job.restarts, task))) return true;
  // The attempt may have been waiting for the output that it now fails to fetch.
  const retryingSince = Math.max(stall.startedAt, live.retryingSince, job.mapsAvailableAt);
  return now - retryingSince >= timing.shuffleTimeout;
}

/**
 * Returns true if another attempt of the task has not failed since it last advanced. A younger one
 * counts only if the task had budget left when it started. Otherwise speculative attempts could
 * relieve each other forever.
 */
export function hasHealthyRival(live: LiveAttempt): boolean {
  return live.task.live.some(
    (other) =>
      other !== live &&
      other.failingSince === null &&
      (other.startedAt < live.startedAt || other.startedWithinBudget),
  );
}

export function failStalledJob(
  state: PrimaryState,
  now: Microseconds,
  { job, index, shuffle }: Task,
  stall: ShuffleStall,
): void {
  const seconds = Math.floor((now - (shuffle?.advancedAt ?? stall.startedAt)) / 1_000_000);
  const message = `The shuffle of reduce task ${index} has made no progress for ${seconds} s. ${describeFailingSources(stall)}`;
  const hint =
    'Check the disks and the memory of the replicas, and that nothing else deletes files in their --data-dir.';
  const error: TaskError = {
    code: 'LISPING_E_SHUFFLE_STALLED',
    message,
    ...(stall.problem !== 'unreachable' && { hint }),
  };
  proposeOutcome(state, job, 'failing', error);
}
