/**
 * Maintains a task's avoid list: the replicas on which its attempts have failed. The scheduler runs
 * the task on those only if no other replica is active.
 */
import type { Microseconds, NodeId } from '../ids.ts';
import { hasActiveReplica, isActive } from './attempts.ts';
import type { PrimaryState, Task } from './state.ts';

/** How long after a job's last dropped output its queued maps may still avoid most replicas. */
const WIDE_LIST_LIFETIME: Microseconds = 30_000_000;

/**
 * Adds replicas to a task's avoid list, so that the task does not alternate between two faulty
 * replicas, or between the two ends of a broken link.
 *
 * A list that has every replica would send the task to the first free slot. That is usually on a
 * faulty replica, whose attempts end quickly. So such a list starts over with the latest suspects,
 * or, if those are everyone too, with only the first of them.
 */
export function avoidReplicas(state: PrimaryState, task: Task, suspects: readonly NodeId[]): void {
  const leavesReplica = (list: readonly NodeId[]): boolean =>
    hasActiveReplica(state, ({ id }) => !list.includes(id));
  const extended = [...new Set([...task.avoid, ...suspects])];
  task.avoid = [extended, suspects].find(leavesReplica) ?? suspects.slice(0, 1);
}

/**
 * Updates the avoid list of a map whose output is dropped. Several suspects replace the list. Under
 * a partition, an extended list would cover most of both groups, and all maps would queue for the
 * few remaining replicas.
 */
export function avoidForRerun(state: PrimaryState, map: Task, suspects: readonly NodeId[]): void {
  if (suspects.length > 1) map.avoid = suspects;
  else if (suspects.length === 1) avoidReplicas(state, map, suspects);
}

/**
 * Clears the lists that have kept queued maps off most replicas for too long. A broken link may
 * have healed, and only a new output behind it can show that. For example, after a cut between two
 * of three replicas, the third would otherwise run the whole backlog alone.
 *
 * If the link is still broken, some maps run once more. The replicas that were not avoided stay
 * busy meanwhile, so the backlog shrinks as fast as before.
 */
export function expireWideLists(state: PrimaryState, now: Microseconds): void {
  for (const job of state.waiting.jobs) {
    if (now - (job.outputsDroppedAt ?? now) < WIDE_LIST_LIFETIME) continue;
    job.outputsDroppedAt = null;
    const active = new Set(
      state.replicas
        .values()
        .filter(isActive)
        .map(({ id }) => id),
    );
    for (const map of job.maps) {
      const avoided = map.avoid.filter((id) => active.has(id));
      if (map.queued && 2 * avoided.length > active.size) map.avoid = [];
    }
  }
}
