/**
 * Creates the primary's per-replica records, and manages the commands that are piggybacked on
 * responses to a replica: attempts to kill and ended jobs. A command is repeated until
 * acknowledged.
 */
import {
  incarnation as asIncarnation,
  sameAttempt,
  type AttemptId,
  type JobId,
  type Microseconds,
  type NodeId,
} from '../ids.ts';
import type { PrimaryState, ReplicaRecord } from './state.ts';

const NO_ATTEMPTS: readonly AttemptId[] = [];
const NO_JOBS: readonly JobId[] = [];

/** Returns the record of a replica, creating it on first use. */
export function replicaRecord(state: PrimaryState, id: NodeId): ReplicaRecord {
  let record = state.replicas.get(id);
  if (record === undefined) {
    record = {
      id,
      incarnation: asIncarnation(0),
      endpoint: '',
      slots: 0,
      status: 'lost',
      inJournal: false,
      pendingMembership: null,
      lastHeardAt: 0,
      lostAt: null,
      registration: null,
      newerEpochAt: null,
      heartbeat: 0,
      acceptsWork: false,
      isDraining: false,
      backoffUntil: null,
      snapshotHeartbeat: 0,
      snapshot: 0,
      nextSnapshotPage: 0,
      snapshotOutputs: [],
      snapshotRunning: NO_ATTEMPTS,
      live: [],
      busySlots: 0,
      outputs: [],
      outputsDigest: 0,
      attemptsToKill: [],
      endedJobs: [],
      unreachable: null,
      inOfferQueue: false,
      older: null,
      newer: null,
    };
    state.replicas.set(id, record);
  }
  return record;
}

/**
 * Forgets the replicas that were lost long ago. Each new disk brings a new node id, so their
 * records would accumulate. Runs once per retention period, because it visits every task.
 */
export function pruneLostReplicas(state: PrimaryState, now: Microseconds): void {
  const { replicas, offers, replicasPrunedAt } = state;
  if (now - replicasPrunedAt < state.timing.lostReplicaRetention) return;
  state.replicasPrunedAt = now;
  for (const replica of replicas.values()) {
    if (replica.status !== 'lost' || replica.lastHeardAt > replicasPrunedAt) continue;
    if (replica.inJournal || replica.pendingMembership !== null) continue;
    replicas.delete(replica.id);
    state.slowReplicas.delete(replica);
    for (const job of state.jobs) job.workers.delete(replica);
  }
  const remaining = (ids: readonly NodeId[]): readonly NodeId[] =>
    ids.length === 0 ? ids : ids.filter((id) => replicas.has(id));
  for (const replica of replicas.values()) {
    for (const id of replica.unreachable?.keys() ?? [])
      if (!replicas.has(id)) replica.unreachable?.delete(id);
  }
  for (const job of state.jobs) {
    for (const task of [...job.maps, ...job.reduces]) task.avoid = remaining(task.avoid);
  }
  for (let count = offers.length; count > 0; count--) {
    const replica = offers.shift();
    if (replica !== undefined && replicas.has(replica.id)) offers.push(replica);
  }
}

/** Announces the current epoch, either after recovery or to reject a stale message. */
export function sendEpochNotice(state: PrimaryState, to: NodeId): void {
  const replica = state.replicas.get(to);
  state.effects.push({
    kind: 'send',
    to,
    message: {
      kind: 'epoch-notice',
      epoch: state.epoch,
      incarnation: replica?.incarnation ?? asIncarnation(0),
    },
  });
}

// -------------------------------------------------------------------- piggybacked commands

/** Queues a command for the replica to stop an attempt and delete its output. */
export function queueKill(replica: ReplicaRecord, attempt: AttemptId): void {
  if (replica.attemptsToKill.some((entry) => sameAttempt(entry.attempt, attempt))) return;
  replica.attemptsToKill.push({ attempt, firstSentIn: Number.POSITIVE_INFINITY });
}

/** Queues a command for the replica to stop all attempts of a job, and to delete its outputs. */
export function queueEndOfJob(replica: ReplicaRecord, job: JobId): void {
  if (replica.endedJobs.some((entry) => entry.job === job)) return;
  replica.endedJobs.push({ job, firstSentIn: Number.POSITIVE_INFINITY });
}

/**
 * Returns the first page of queued kills, and records the heartbeat whose response carries them.
 */
export function killsToSend(
  replica: ReplicaRecord,
  pageSize: number,
  heartbeat?: number,
): readonly AttemptId[] {
  if (replica.attemptsToKill.length === 0) return NO_ATTEMPTS;
  return replica.attemptsToKill.slice(0, pageSize).map((entry) => {
    if (heartbeat !== undefined) entry.firstSentIn = Math.min(entry.firstSentIn, heartbeat);
    return entry.attempt;
  });
}

/** Like {@link killsToSend}, for ended jobs. */
export function endedJobsToSend(
  replica: ReplicaRecord,
  pageSize: number,
  heartbeat: number,
): readonly JobId[] {
  if (replica.endedJobs.length === 0) return NO_JOBS;
  return replica.endedJobs.slice(0, pageSize).map((entry) => {
    entry.firstSentIn = Math.min(entry.firstSentIn, heartbeat);
    return entry.job;
  });
}

/** Drops the commands that the replica has received, given its last acknowledged heartbeat. */
export function dropAcknowledged(replica: ReplicaRecord, lastAcked: number): void {
  if (replica.attemptsToKill.length > 0) {
    replica.attemptsToKill = replica.attemptsToKill.filter(
      (entry) => lastAcked < entry.firstSentIn,
    );
  }
  if (replica.endedJobs.length > 0) {
    // The end of a job stops all its attempts. Their kills would only delay those of other jobs.
    const told = replica.endedJobs.filter((entry) => lastAcked >= entry.firstSentIn);
    replica.endedJobs = replica.endedJobs.filter((entry) => lastAcked < entry.firstSentIn);
    replica.attemptsToKill = replica.attemptsToKill.filter(({ attempt }) =>
      told.every(({ job }) => job !== attempt.job),
    );
  }
}
