/**
 * Maintains a task's avoid list: the replicas on which it has had trouble. The scheduler runs the
 * task on those only if no other replica is active.
 */
import type { NodeId } from '../ids.ts';
import { hasActiveReplica } from './attempts.ts';
import type { PrimaryState, Task } from './state.ts';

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
