/** Handles the heartbeats of replicas, and compares what they list with the primary's records. */
import { attemptElement } from '../digest.ts';
import {
  includesAttempt,
  indexOfAttempt,
  type AttemptId,
  type Microseconds,
  type NodeId,
} from '../ids.ts';
import type { Heartbeat } from '../messages.ts';
import { SHUFFLE_SHARE } from '../plan.ts';
import { endAttempt, killAttempt, offerSlot } from './attempts.ts';
import { recordProgress } from './estimator.ts';
import { sendUnreadLocations } from './locations.ts';
import { recordContact } from './membership.ts';
import {
  dropAcknowledged,
  endedJobsToSend,
  killsToSend,
  replicaRecord,
  sendEpochNotice,
} from './replica-records.ts';
import { recordCompleteShuffle, recordShuffleProgress } from './shuffle-stall.ts';
import type { LiveAttempt, PrimaryState, ReplicaRecord } from './state.ts';

const NO_ATTEMPTS: readonly AttemptId[] = [];
const NO_JOBS: readonly AttemptId['job'][] = [];

/**
 * An assignment is considered lost if it is still missing this many heartbeats later. Earlier
 * heartbeats may have been sent before the assignment arrived.
 */
const ASSIGN_TIMEOUT_HEARTBEATS = 3;

/** A replica with more consecutive unacknowledged heartbeats than this gets no new work. */
const MAX_UNACKED_HEARTBEATS = 3;

/** Handles a heartbeat. An unknown or lost replica is asked to resync. */
export function onHeartbeat(
  state: PrimaryState,
  now: Microseconds,
  from: NodeId,
  message: Heartbeat,
): void {
  const replica = replicaRecord(state, from);
  if (message.incarnation < replica.incarnation) return sendEpochNotice(state, from);
  const known = message.incarnation === replica.incarnation;
  if (known && message.number <= replica.heartbeat) return;
  if (!known || replica.status === 'lost') {
    return sendHeartbeatResponse(state, replica, message, true);
  }
  recordContact(state, now, replica);
  replica.registration = null;
  replica.heartbeat = message.number;
  replica.status = 'member';
  replica.isDraining = message.draining;
  replica.acceptsWork = !message.draining && receivesResponses(replica, message);
  if (replica.backoffUntil !== null && now >= replica.backoffUntil) replica.backoffUntil = null;
  dropAcknowledged(replica, message.lastAcked);
  reconcileAttempts(state, now, replica, message);
  const stale = !digestMatches(replica, message, state.timing.pageSize);
  sendHeartbeatResponse(state, replica, message, stale);
  if (!stale) sendUnreadLocations(state, replica, message.cursors);
  offerSlot(state, replica);
}

function receivesResponses(replica: ReplicaRecord, { number, lastAcked }: Heartbeat): boolean {
  return number - Math.max(lastAcked, replica.snapshotHeartbeat) <= MAX_UNACKED_HEARTBEATS;
}

/** Records progress, frees the slots of ended attempts, and kills those that never arrived. */
function reconcileAttempts(
  state: PrimaryState,
  now: Microseconds,
  replica: ReplicaRecord,
  message: Heartbeat,
): void {
  const { running, ended, number } = message;
  // If the list is truncated, a missing attempt may have ended rather than been lost. Wait for the
  // list to shrink, unless the replica receives no responses: then it never will.
  const isTruncated = ended.length >= state.timing.pageSize && receivesResponses(replica, message);
  for (let i = replica.live.length - 1; i >= 0; i--) {
    const live = replica.live[i];
    if (live === undefined) continue;
    const index = indexOfAttempt(live.attempt, running);
    if (includesAttempt(live.attempt, ended)) endAttempt(state, live);
    else if (index >= 0) {
      recordFraction(live, now, message.progress[index] ?? 0);
    } else if (live.ended || isTruncated) continue;
    else if (number >= live.heartbeatSeen + ASSIGN_TIMEOUT_HEARTBEATS) killAttempt(state, live);
  }
}

function recordFraction(live: LiveAttempt, now: Microseconds, fraction: number): void {
  const wasShuffling = live.progress.mark < SHUFFLE_SHARE;
  recordProgress(live, now, fraction);
  if (live.task.kind === 'map') return;
  recordShuffleProgress(live, now, fraction);
  if (wasShuffling && fraction >= SHUFFLE_SHARE) recordCompleteShuffle(live);
}

/**
 * Returns false if the heartbeat's digest shows that the primary's view of the outputs is wrong.
 */
function digestMatches(replica: ReplicaRecord, message: Heartbeat, pageSize: number): boolean {
  // The digests are expected to differ until the replica has processed the pending deletions.
  if (replica.attemptsToKill.length > 0 || replica.endedJobs.length > 0) return true;
  // The expected digest cannot be computed from a truncated list.
  if (message.ended.length >= pageSize) return true;
  let expected = replica.outputsDigest;
  const { ended, running } = message;
  if (ended.length === 0 && expected === message.outputsDigest) return true;
  // The replica's digest covers only acknowledged outputs. Subtract those that it lists as ended,
  // and those that it lists as running because their report overtook this heartbeat.
  for (const { job, attempts } of replica.outputs) {
    for (const attempt of attempts) {
      if (includesAttempt(attempt, ended) || includesAttempt(attempt, running)) {
        expected = (expected - attemptElement(attempt, job.hash)) | 0;
      }
    }
  }
  return expected === message.outputsDigest;
}

function sendHeartbeatResponse(
  state: PrimaryState,
  replica: ReplicaRecord,
  message: Heartbeat,
  resync: boolean,
): void {
  const { pageSize } = state.timing;
  state.effects.push({
    kind: 'send',
    to: replica.id,
    message: {
      kind: 'heartbeat-response',
      epoch: state.epoch,
      incarnation: message.incarnation,
      number: message.number,
      attemptsToKill: resync ? NO_ATTEMPTS : killsToSend(replica, pageSize, message.number),
      endedJobs: resync ? NO_JOBS : endedJobsToSend(replica, pageSize, message.number),
      resync,
    },
  });
}
