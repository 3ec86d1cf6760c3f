/**
 * Estimates when a running attempt will finish, and how long a new attempt would take. Speculation
 * compares the two, like Hadoop's speculator and LATE (Zaharia et al., "Improving MapReduce
 * Performance in Heterogeneous Environments", OSDI 2008).
 *
 * Running time alone cannot tell a large task from one on a slow node. LATE compares the progress
 * rates of running tasks, which still mistakes a skewed task for a slow one, and says nothing about
 * a job's only reduce. So we scale the expected duration by the size of a task's input. A reduce
 * with one expensive key is still speculated, and a large task that hangs is found later than a
 * small one.
 */
import type { Microseconds } from '../ids.ts';
import { advance } from './progress.ts';
import type { Job, LiveAttempt, PrimaryState, Task, TaskStats } from './state.ts';

/**
 * The fixed cost of an attempt, expressed in bytes of input like Spark's `openCostInBytes`. Without
 * it, a task with 100 bytes would be expected to take ten times as long as one with 10.
 */
const FIXED_COST_BYTES = 1024 * 1024;

/** The progress rate is smoothed over about this fraction of an attempt's running time. */
const SMOOTHING_WINDOW = 1 / 4;

/** Returns when an attempt's running time starts. For a reduce, waiting for maps does not count. */
export function workingSince({ task, startedAt }: LiveAttempt): Microseconds {
  if (task.kind === 'map') return startedAt;
  if (task.job.mapsAvailable < task.job.maps.length) return Number.POSITIVE_INFINITY;
  return Math.max(startedAt, task.job.mapsAvailableAt);
}

/**
 * Records the progress that a heartbeat reports. The rate is a moving average, so that a node that
 * slows down in the middle of an attempt is noticed.
 */
export function recordProgress(live: LiveAttempt, now: Microseconds, fraction: number): void {
  const { mark, advancedAt } = live.progress;
  live.fraction = fraction;
  if (!advance(live.progress, now, fraction)) return;
  live.failingSince = null;
  const gain = fraction - mark;
  const since = workingSince(live);
  const previous = Math.max(since, advancedAt);
  if (now <= previous) return;
  const window = (previous - since) * SMOOTHING_WINDOW;
  live.progressRate = (live.progressRate * window + gain) / (window + now - previous);
}

/** Returns the time since an attempt last made progress. */
export function stalledFor(live: LiveAttempt, now: Microseconds): Microseconds {
  return now - Math.max(workingSince(live), live.progress.advancedAt);
}

/**
 * Estimates an attempt's remaining time from its progress rate. An attempt that has stalled is
 * assumed to stall for as long again, which exposes one that hangs just before its end.
 */
export function remainingTime(live: LiveAttempt, now: Microseconds): Microseconds {
  if (live.progressRate === 0) return Number.POSITIVE_INFINITY;
  const stalled = stalledFor(live, now);
  return Math.max(stalled, (1 - live.fraction) / live.progressRate - stalled);
}

/** Returns the mean duration of a kind of task, or 0 if no task of the job has finished. */
export function meanDuration(job: Job, kind: Task['kind']): Microseconds {
  const { count, duration } = baseline(job, kind);
  return count === 0 ? 0 : duration / count;
}

/** Estimates the duration of a new attempt: the mean, scaled up if the task is larger than most. */
export function expectedDuration(task: Task): Microseconds {
  const { count, cost } = baseline(task.job, task.kind);
  if (count === 0) return 0;
  return meanDuration(task.job, task.kind) * Math.max(1, (costOf(task) * count) / cost);
}

/** Reduces are compared with the maps until the first reduce has finished. */
function baseline({ finished }: Job, kind: Task['kind']): TaskStats {
  return finished[kind].count > 0 ? finished[kind] : finished.map;
}

function costOf({ job, kind, index }: Task): number {
  if (kind === 'map') return FIXED_COST_BYTES + (job.plan.splits[index]?.length ?? 0);
  let cost = FIXED_COST_BYTES;
  for (const { canonical } of job.maps) cost += canonical?.lengths[index] ?? 0;
  return cost;
}

/**
 * Updates the statistics with a successful attempt. Its replica no longer counts as slow, and the
 * replica of any older attempt that it overtook does.
 */
export function recordDuration(state: PrimaryState, now: Microseconds, live: LiveAttempt): void {
  const { task } = live;
  state.slowReplicas.delete(live.replica);
  for (const other of task.live) {
    if (other.startedAt < live.startedAt) state.slowReplicas.add(other.replica);
  }
  // The duration is unknown for an adopted attempt, and for a reduce while a map output is lost.
  const duration = now - workingSince(live);
  if (live.attempt.epoch !== state.epoch || duration < 0) return;
  const stats = task.job.finished[task.kind];
  stats.count++;
  stats.duration += duration;
  stats.cost += costOf(task);
}
