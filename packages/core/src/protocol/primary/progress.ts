/**
 * The protocol's one definition of progress, after `tracker/progress.go` in etcd/raft.
 *
 * Work progresses when it beats its own high-water mark. Repeating earlier steps does not count.
 * For example, a replica that sends the pages 0, 1, 0, 1 of its snapshot last progressed at the
 * first 1.
 *
 * A remedy may have to restart work, which then gets a new mark. That looks like progress, and
 * could go on forever. So each restart spends one unit of a finite budget.
 */
import type { Microseconds } from '../ids.ts';

/**
 * How often one task may be restarted without progress. Hadoop allows a
 * task four attempts, but here a task may meet several faulty replicas before they are known.
 */
const RESTARTS_MAX = 8;
/** Fewer than `RESTARTS_MAX`, since a disruption may touch one more period at each of its ends. */
const PERIODS_PER_TIMEOUT = 6;

/** How far some work has got. The unit is the work's own, such as a page or a fraction. */
export interface Progress {
  /** The furthest position so far. It never decreases. */
  mark: number;
  /** When the work began or last beat its mark. */
  advancedAt: Microseconds;
}

/** Returns the progress of work that begins now. */
export function beginProgress(now: Microseconds): Progress {
  return { mark: 0, advancedAt: now };
}

/** Records the position of some work. Returns true if that is progress. */
export function advance(progress: Progress, now: Microseconds, position: number): boolean {
  if (position <= progress.mark) return false;
  progress.mark = position;
  progress.advancedAt = now;
  return true;
}

/** For each piece of work, the number of periods in which it was restarted, and the last one. */
export type Restarts<Work> = Map<Work, { count: number; period: number }>;

/**
 * Spends one unit of the work's budget. Restarts in quick succession count once, so that a
 * disruption that is shorter than `timeout` cannot spend it all.
 */
export function spendRestart<Work>(
  restarts: Restarts<Work>,
  work: Work,
  now: Microseconds,
  timeout: Microseconds,
): void {
  const period = Math.floor((now * PERIODS_PER_TIMEOUT) / timeout);
  const last = restarts.get(work);
  if (last?.period !== period) restarts.set(work, { count: (last?.count ?? 0) + 1, period });
}

/** Returns true if the work has budget left for another restart. */
export function mayRestart<Work>(restarts: Restarts<Work>, work: Work): boolean {
  return (restarts.get(work)?.count ?? 0) < RESTARTS_MAX;
}
