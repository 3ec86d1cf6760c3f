/**
 * A job's location log, from which reducers learn where to fetch their segments. A reducer reads it
 * in pages that describe only its own partition, so no message grows with the number of reduces.
 *
 * The log only grows, like Hadoop's task completion events, and a replica sends its cursor in each
 * heartbeat. The cursor is also the acknowledgment, so a lost or reordered message only costs time.
 * Pushing each change instead would need acknowledgments, retries and ordering. Replicas get no
 * membership list, which could disagree with the log.
 */
import { assert } from '@lisping/core';
import { incarnation, type AttemptId, type NodeId } from '../ids.ts';
import type { LocationCursor, LocationRequest } from '../messages.ts';
import type { MapOutputLocation } from '../plan.ts';
import { replicaRecord, sendEpochNotice } from './replica-records.ts';
import type { Job, PrimaryState, ReplicaRecord, Task } from './state.ts';

/** Logs that a map's output is on a replica or, if `replica` is null, that it is lost. */
export function appendLocation(
  state: PrimaryState,
  { job, canonical }: Task,
  replica: ReplicaRecord | null,
  attempt: AttemptId,
): void {
  assert(canonical !== null, 'cannot announce an uncommitted map output');
  job.locations.push({
    output: canonical,
    source: replica?.id ?? -1,
    sourceIncarnation: replica?.incarnation ?? incarnation(0),
    endpoint: replica?.endpoint ?? '',
    attempt,
  });
  if (job.liveReduces > 0) state.jobsWithNewLocations.add(job);
}

/** Responds with one page of the log. The page is empty if the cursor is at the end. */
export function onLocationRequest(
  state: PrimaryState,
  from: NodeId,
  request: LocationRequest,
): void {
  const replica = replicaRecord(state, from);
  if (request.incarnation < replica.incarnation) return sendEpochNotice(state, from);
  const job = state.jobsById.get(request.job);
  if (job === undefined || request.incarnation > replica.incarnation) return;
  sendPage(state, replica, job, request.partition, request.cursor);
}

/** Sends a page for each cursor of a heartbeat that is behind the log. */
export function sendUnreadLocations(
  state: PrimaryState,
  replica: ReplicaRecord,
  cursors: readonly LocationCursor[],
): void {
  for (const { job: id, partition, cursor } of cursors) {
    const job = state.jobsById.get(id);
    if (job === undefined) continue;
    if (cursor < job.locations.length) sendPage(state, replica, job, partition, cursor);
    else setWaiting(replica, job, partition, cursor);
  }
}

/**
 * Pushes the new entries to the waiting reducers of each job that has all its map outputs. Until
 * then no reduce can run, so entries wait for the reducers' heartbeats, which batch them. Pushing
 * every entry would take one message and one fetch per pair of running map and reduce.
 */
export function pushLocations(state: PrimaryState): void {
  if (state.jobsWithNewLocations.size === 0) return;
  for (const job of state.jobsWithNewLocations) {
    if (job.mapsAvailable < job.maps.length) continue;
    for (const { replica, task, ended, waitingAt } of job.running.reduce) {
      if (!ended && waitingAt !== null) sendPage(state, replica, job, task.index, waitingAt);
    }
  }
  state.jobsWithNewLocations.clear();
}

function sendPage(
  state: PrimaryState,
  replica: ReplicaRecord,
  job: Job,
  partition: number,
  from: number,
): void {
  if (job.reduces[partition] === undefined) return;
  const entries = job.locations
    .slice(from, from + state.timing.pageSize)
    .map(({ output, source, sourceIncarnation, endpoint, attempt }): MapOutputLocation => ({
      map: attempt.task,
      version: output.version,
      source,
      sourceIncarnation,
      endpoint,
      attempt,
      checksum: output.checksums[partition] ?? 0,
      length: output.lengths[partition] ?? 0,
    }));
  const end = from + entries.length;
  const more = end < job.locations.length;
  // A reducer that is told of more entries requests them itself.
  setWaiting(replica, job, partition, more ? null : end);
  state.effects.push({
    kind: 'send',
    to: replica.id,
    message: {
      kind: 'location-response',
      epoch: state.epoch,
      incarnation: replica.incarnation,
      locations: { job: job.plan.job, partition, from, entries, more },
    },
  });
}

function setWaiting(replica: ReplicaRecord, job: Job, partition: number, at: number | null): void {
  for (const live of job.reduces[partition]?.live ?? []) {
    if (live.replica === replica) live.waitingAt = at;
  }
}
