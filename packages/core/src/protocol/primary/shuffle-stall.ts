/**
 * Applies the rule of progress.ts to a job's shuffle. The remedies of fetch-failures.ts restart
 * maps and reduces on other replicas, which never ends if too few replicas can reach each other.
 *
 * A reduce progresses when it holds more segments than any of its attempts has, or succeeds. That
 * restores its own budget of restarts, and the budgets of the maps, which every reduce needs.
 *
 * An attempt is *stuck* if the remedy for its failed fetch would exceed a task's budget. The job
 * then fails, unless another attempt of that reduce can go on.
 * Time alone never fails a job: if fetches take long to fail, no remedy may have been tried yet.
 *
 * The progress of one reduce does not restore the budgets of the others. In a cluster that cannot
 * shuffle, some reduce keeps finding a few more segments on its own replica, which would keep the
 * job alive for many times the shuffle timeout.
 *
 * A job may still fail later than that timeout, since it first spends its restarts. Several outages
 * that together outlast the timeout can fail a job, if its reduces do not get back to their marks
 * in between. If the only replicas that can fetch cannot start the task or reach the output store,
 * the job retries until one of the two faults ends.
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

/**
 * Records that an attempt has just fetched every segment. Its replica reaches all sources, and the
 * remedies have helped its reduce, even if an earlier attempt got as far. For example, uploads may
 * fail for minutes, and every other attempt may land on a faulty reader. The budgets of the maps
 * stay spent, so that they still limit how often a new version can abort this reduce.
 */
export function recordCompleteShuffle({ replica, task }: LiveAttempt): void {
  replica.unreachable = null;
  task.job.restarts.delete(task);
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
  { problem }: FetchFailure,
): ShuffleStall {
  const { job } = live.task;
  job.stall ??= { startedAt: now, problem, sources: [] };
  const { stall } = job;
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

/** Returns true if one of the tasks that a remedy would restart has no budget left. */
export function exceedsBudget(restarted: readonly Task[]): boolean {
  return restarted.some((task) => !mayRestart(task.job.restarts, task));
}

/** Returns true if the task has an older attempt that is still live. */
export function isSpeculative(live: LiveAttempt): boolean {
  return live.task.live[0] !== live;
}

/**
 * Returns true if another attempt can replace a stuck one. An older attempt of the task reports its
 * own failures. A younger one must not have failed since it last advanced, and must have started
 * within the budget. Otherwise speculative attempts could relieve each other forever.
 */
export function hasViableAttempt(live: LiveAttempt): boolean {
  return (
    isSpeculative(live) ||
    live.task.live.some((other) => other.failingSince === null && other.startedWithinBudget)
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
