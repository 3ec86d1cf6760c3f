/** Tells whether a cluster has finished cleaning up after its jobs. */
import type { JobCompleted, JobId } from '@lisping/core/protocol';
import type { ClusterMembers } from './members.ts';
import type { ClusterWorld } from './protocol.ts';

/** Whether a request is in flight, or the store or a live replica has data to delete. */
export function hasLeftovers(
  world: ClusterWorld,
  members: ClusterMembers,
  completions: ReadonlyMap<JobId, { readonly result: JobCompleted }>,
): boolean {
  const { store } = members.store;
  if (store.temporaries() > 0 || world.requestsInFlight > 0) return true;
  if (store.outputs().some(({ job }) => isUnsuccessful(completions.get(job)?.result))) return true;
  return members.replicas.some((host, index) => host.leftovers > 0 && members.isReplicaUp(index));
}

/** Whether the job failed or was canceled, in which case its output must be deleted. */
function isUnsuccessful(result: JobCompleted | undefined): boolean {
  if (result === undefined || result.error?.code === 'LISPING_E_JOB_EXPIRED') return false;
  return result.status !== 'succeeded';
}
