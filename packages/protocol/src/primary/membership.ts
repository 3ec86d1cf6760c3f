/**
 * Replica membership on the primary: registration, heartbeats and failure detection.
 *
 * A replica is `joining` while its snapshot is received and its membership is journaled, and then a
 * `member`. If its heartbeats stop, it becomes `suspect` and then `lost`. A lost replica has to
 * register again.
 */
import { assert } from '@lisping/core';
import { attemptElement, type MapOutputSummary } from '../digest.ts';
import {
  includesAttempt,
  indexOfAttempt,
  sameAttempt,
  type AttemptId,
  type Microseconds,
  type NodeId,
} from '../ids.ts';
import type { MembershipChange } from '../journal-entries.ts';
import type { Heartbeat, RegisterRequest } from '../messages.ts';
import { recordProgress } from './estimator.ts';
import { propose } from './journal.ts';
import { sendUnreadLocations } from './locations.ts';
import {
  adoptRunning,
  endAttempt,
  findAttempt,
  offerSlot,
  revoke,
  killAttempt,
} from './attempts.ts';
import { registerMapOutput, unregisterAllOutputs, unregisterMapOutput } from './map-outputs.ts';
import {
  sendEpochNotice,
  endedJobsToSend,
  dropAcknowledged,
  replicaRecord,
  queueKill,
  killsToSend,
} from './replica-records.ts';
import { recordShuffleProgress } from './shuffle-stall.ts';
import { findTask, type LiveAttempt, type PrimaryState, type ReplicaRecord } from './state.ts';

const NO_ATTEMPTS: readonly AttemptId[] = [];
const NO_JOBS: readonly AttemptId['job'][] = [];

/**
 * An assignment is considered lost if it is still missing this many heartbeats later. Earlier
 * heartbeats may have been sent before the assignment arrived.
 */
const ASSIGN_TIMEOUT_HEARTBEATS = 3;

/** A replica with more consecutive unacknowledged heartbeats than this gets no new work. */
const MAX_UNACKED_HEARTBEATS = 3;

// -------------------------------------------------------------------- registration

/** Handles one page of a replica's snapshot. Pages are accepted in order only. */
export function onRegister(
  state: PrimaryState,
  now: Microseconds,
  from: NodeId,
  request: RegisterRequest,
): void {
  const replica = replicaRecord(state, from);
  if (request.incarnation < replica.incarnation) return sendEpochNotice(state, from);
  if (request.incarnation > replica.incarnation) onNewIncarnation(state, replica, request);
  if (request.snapshot < replica.snapshot) return;
  if (isAdvancing(replica, request)) replica.lastAdvancedAt = now;
  else expireStalledRegistration(state, now, replica);
  if (request.snapshot > replica.snapshot) beginSnapshot(replica, request);
  // Ignore a snapshot that began before the replica was lost. The replica will start a new one.
  if (replica.status === 'lost' || request.page > replica.nextSnapshotPage) return;
  recordContact(state, now, replica);
  const isNew = request.page === replica.nextSnapshotPage;
  if (isNew) {
    for (const summary of request.outputs) replica.snapshotOutputs.push(summary);
    replica.nextSnapshotPage++;
  }
  if (request.page + 1 < request.pages)
    return sendRegisterResponse(state, replica, request.page, false, NO_ATTEMPTS);
  if (isNew) return finishSnapshot(state, now, replica);
  // The last page was retransmitted: the response was lost, or the journal write is still pending.
  // Respond in both cases, or the replica would time out and try another primary address.
  const registered = replica.status !== 'joining';
  const attemptsToKill = registered ? killsToSend(replica, state.timing.pageSize) : NO_ATTEMPTS;
  sendRegisterResponse(state, replica, request.page, registered, attemptsToKill);
}

/**
 * Returns true unless a page only repeats what the primary has answered. A first page does not show
 * that responses arrive, since a replica that gets none starts a new snapshot. A replica that waits
 * for the journal is not at fault.
 */
function isAdvancing(replica: ReplicaRecord, { page }: RegisterRequest): boolean {
  if (replica.status === 'lost' || replica.pendingMembership !== null) return true;
  return page > 0 && page === replica.nextSnapshotPage;
}

/**
 * Reschedules the work of a replica whose registration has not advanced for the expiry timeout.
 *
 * Suppose that a replica's requests arrive, but the responses are lost or late. The replica then
 * registers forever, so it is never declared lost. But it sends no reports while it registers, so
 * its attempts would never end. If its snapshot is incomplete, its map outputs are dropped too,
 * because fetch failures count only against a member.
 */
function expireStalledRegistration(
  state: PrimaryState,
  now: Microseconds,
  replica: ReplicaRecord,
): void {
  if (now < state.gracePeriodUntil) return;
  if (now - replica.lastAdvancedAt <= state.timing.expiryTimeout) return;
  replica.lastAdvancedAt = now;
  for (const live of replica.live.slice()) killAttempt(state, live);
  if (replica.status === 'joining') unregisterAllOutputs(state, replica);
}

/** Handles a replica restart by dropping the attempts and outputs of its previous incarnation. */
function onNewIncarnation(
  state: PrimaryState,
  replica: ReplicaRecord,
  request: RegisterRequest,
): void {
  for (const live of replica.live.slice()) revoke(state, live);
  unregisterAllOutputs(state, replica);
  replica.incarnation = request.incarnation;
  replica.isDraining = false;
  replica.snapshot = 0;
  replica.attemptsToKill = [];
  replica.endedJobs = [];
}

function beginSnapshot(replica: ReplicaRecord, request: RegisterRequest): void {
  replica.status = 'joining';
  replica.acceptsWork = false;
  replica.heartbeat = request.heartbeat;
  replica.snapshotHeartbeat = request.heartbeat;
  replica.endpoint = request.endpoint;
  replica.slots = request.slots;
  replica.snapshot = request.snapshot;
  replica.nextSnapshotPage = 0;
  replica.snapshotOutputs = [];
  replica.snapshotRunning = request.running;
}

/** Reconciles the primary's state with a complete snapshot, and queues kills for unneeded work. */
function finishSnapshot(state: PrimaryState, now: Microseconds, replica: ReplicaRecord): void {
  const { snapshotOutputs, snapshotRunning } = replica;
  unregisterMissingOutputs(state, replica, snapshotOutputs);
  for (const summary of snapshotOutputs) {
    if (!adoptOutput(state, now, replica, summary)) queueKill(replica, summary.attempt);
  }
  for (const attempt of snapshotRunning) {
    if (!adoptRunning(state, now, replica, attempt, false)) queueKill(replica, attempt);
  }
  freeOverfullSlots(state, replica);
  replica.snapshotOutputs = [];
  replica.snapshotRunning = NO_ATTEMPTS;
  if (!willBeInJournal(replica)) return proposeMembership(state, replica, 'replica-joined');
  if (replica.pendingMembership === null) completeRegistration(state, replica);
}

/**
 * Kills adopted attempts until they fit the replica's slots, starting with the youngest reduce.
 * A predecessor may have preempted a reduce for a map and crashed before the kill was delivered.
 * If both were kept, the reduce would hold the slot and wait for the map forever.
 */
function freeOverfullSlots(state: PrimaryState, replica: ReplicaRecord): void {
  while (replica.busySlots > replica.slots) {
    let youngest: LiveAttempt | undefined;
    for (const live of replica.live) {
      if (live.ended) continue;
      const isBetterVictim = live.task.kind === 'reduce' || youngest?.task.kind !== 'reduce';
      if (isBetterVictim) youngest = live;
    }
    assert(youngest !== undefined, 'busy slot has no running attempt');
    killAttempt(state, youngest);
  }
}

/** Unregisters the replica's map outputs that its snapshot no longer lists. */
function unregisterMissingOutputs(
  state: PrimaryState,
  replica: ReplicaRecord,
  outputs: readonly MapOutputSummary[],
): void {
  for (const { attempts } of replica.outputs.slice()) {
    for (const attempt of attempts.slice()) {
      if (outputs.some((summary) => sameAttempt(summary.attempt, attempt))) continue;
      unregisterMapOutput(state, replica, attempt);
    }
  }
}

/**
 * Adopts a map output from a snapshot. Returns true if the output matches the canonical one, or if
 * the map has no canonical output yet and the attempt's report can still be accepted.
 */
function adoptOutput(
  state: PrimaryState,
  now: Microseconds,
  replica: ReplicaRecord,
  summary: MapOutputSummary,
): boolean {
  const { attempt } = summary;
  const task = findTask(state, attempt);
  if (task === undefined || task.job.status !== 'running') return false;
  if (task.canonical === null) return adoptRunning(state, now, replica, attempt, true);
  if (task.canonical.checksumsDigest !== summary.checksums) return false;
  const isRerunning = task.copies.length === 0 && task.live.length > 0;
  if (isRerunning && findAttempt(replica, attempt) === undefined) {
    // A lost output cancels its map's re-run only once. Otherwise a replica that keeps leaving and
    // returning would never let the re-run finish, and each new re-run would preempt a reduce.
    if (task.rerunCancelled) return false;
    task.rerunCancelled = true;
  }
  registerMapOutput(state, now, task, replica, attempt);
  return true;
}

/** Returns true if the journal will list the replica once all pending entries are written. */
function willBeInJournal({ inJournal, pendingMembership }: ReplicaRecord): boolean {
  return pendingMembership === null ? inJournal : pendingMembership.kind === 'replica-joined';
}

function proposeMembership(
  state: PrimaryState,
  replica: ReplicaRecord,
  kind: MembershipChange['kind'],
): void {
  const { id, endpoint } = replica;
  const entry: MembershipChange =
    kind === 'replica-joined'
      ? { kind, replica: id, endpoint }
      : { kind, replica: id, ...(replica.isDraining && { drained: true }) };
  replica.pendingMembership = entry;
  propose(state, entry);
}

/** Handles a journaled membership change, and completes the registration that waited for it. */
export function onMembershipChange(state: PrimaryState, entry: MembershipChange): void {
  const replica = replicaRecord(state, entry.replica);
  // A newer change has been proposed in the meantime. Wait for that one.
  if (replica.pendingMembership !== entry) return;
  replica.pendingMembership = null;
  if (!replica.inJournal) return;
  // If a newer snapshot is partly received, its last page completes the registration instead.
  if (replica.status === 'joining' && replica.snapshotOutputs.length === 0)
    completeRegistration(state, replica);
}

function completeRegistration(state: PrimaryState, replica: ReplicaRecord): void {
  replica.status = 'member';
  state.awaitedReplicas.delete(replica.id);
  sendRegisterResponse(
    state,
    replica,
    Math.max(0, replica.nextSnapshotPage - 1),
    true,
    killsToSend(replica, state.timing.pageSize),
  );
  // The replica gets work after its next heartbeat, which shows that it receives responses.
}

function sendRegisterResponse(
  state: PrimaryState,
  replica: ReplicaRecord,
  page: number,
  registered: boolean,
  attemptsToKill: readonly AttemptId[],
): void {
  state.effects.push({
    kind: 'send',
    to: replica.id,
    message: {
      kind: 'register-response',
      epoch: state.epoch,
      incarnation: replica.incarnation,
      snapshot: replica.snapshot,
      page,
      registered,
      timing: state.timing,
      attemptsToKill,
    },
  });
}

// -------------------------------------------------------------------- heartbeats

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
  replica.lastAdvancedAt = now;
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
      recordProgress(live, now, message.progress[index] ?? 0);
      if (live.task.kind === 'reduce') recordShuffleProgress(live.task, live.progress);
    } else if (live.ended || isTruncated) continue;
    else if (number >= live.heartbeatSeen + ASSIGN_TIMEOUT_HEARTBEATS) killAttempt(state, live);
  }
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

// -------------------------------------------------------------------- failure detection

/** Moves a replica to the newest end of the list that is ordered by last contact. */
function recordContact(state: PrimaryState, now: Microseconds, replica: ReplicaRecord): void {
  replica.lastHeardAt = now;
  replica.newerEpochAt = null;
  unlink(state, replica);
  replica.older = state.newestHeard;
  if (state.newestHeard === null) state.oldestHeard = replica;
  else state.newestHeard.newer = replica;
  state.newestHeard = replica;
}

function unlink(state: PrimaryState, replica: ReplicaRecord): void {
  const { older, newer } = replica;
  if (older === null && newer === null && state.oldestHeard !== replica) return;
  if (older === null) state.oldestHeard = newer;
  else older.newer = newer;
  if (newer === null) state.newestHeard = older;
  else newer.older = older;
  replica.older = null;
  replica.newer = null;
}

/** Marks overdue replicas as suspect or lost. Visits only the overdue end of the list. */
export function expireReplicas(state: PrimaryState, now: Microseconds): void {
  // After the primary itself was paused, heartbeats may still be waiting in its receive queue.
  if (now < state.gracePeriodUntil) return;
  const { suspectTimeout, expiryTimeout } = state.timing;
  let replica = state.oldestHeard;
  while (replica !== null && now - replica.lastHeardAt > suspectTimeout) {
    const { newer } = replica;
    if (now - replica.lastHeardAt > expiryTimeout) markLost(state, replica);
    else if (replica.status === 'member') replica.status = 'suspect';
    replica = newer;
  }
}

/** Declares a replica lost: revokes its attempts and unregisters its map outputs. */
export function markLost(state: PrimaryState, replica: ReplicaRecord): void {
  unlink(state, replica);
  replica.status = 'lost';
  state.awaitedReplicas.delete(replica.id);
  for (const live of replica.live.slice()) revoke(state, live);
  unregisterAllOutputs(state, replica);
  replica.attemptsToKill = [];
  replica.endedJobs = [];
  assert(replica.busySlots === 0, 'lost replica still has busy slots');
  if (willBeInJournal(replica)) proposeMembership(state, replica, 'replica-lost');
}
