/**
 * Registers a replica. It sends a snapshot of its attempts and map outputs, a page at a time. The
 * primary adopts what it still needs, has the rest deleted, and journals the membership.
 */
import { assert } from '@lisping/core';
import type { MapOutputSummary } from '../digest.ts';
import { sameAttempt, type AttemptId, type Microseconds, type NodeId } from '../ids.ts';
import type { MembershipChange } from '../journal-entries.ts';
import type { RegisterRequest } from '../messages.ts';
import { adoptRunning, findAttempt, killAttempt, revoke } from './attempts.ts';
import { registerMapOutput, unregisterAllOutputs, unregisterMapOutput } from './map-outputs.ts';
import { proposeMembership, recordContact, willBeInJournal } from './membership.ts';
import { advance, beginProgress } from './progress.ts';
import {
  killsToSend,
  queueEndOfJob,
  queueKill,
  replicaRecord,
  sendEpochNotice,
} from './replica-records.ts';
import { findTask, type LiveAttempt, type PrimaryState, type ReplicaRecord } from './state.ts';

const NO_ATTEMPTS: readonly AttemptId[] = [];

/** Handles one page of a replica's snapshot. Pages are accepted in order only. */
export function onRegister(
  state: PrimaryState,
  now: Microseconds,
  from: NodeId,
  request: RegisterRequest,
): void {
  const replica = replicaRecord(state, from);
  if (request.incarnation < replica.incarnation) return sendEpochNotice(state, from);
  if (request.incarnation > replica.incarnation) onNewIncarnation(state, now, replica, request);
  if (request.snapshot < replica.snapshot) return;
  checkProgress(state, now, replica, request.page);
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
 * Reschedules the work of a replica whose registration has not progressed for the expiry timeout. A
 * new snapshot gets no new mark, since a replica starts one whenever responses stop.
 *
 * Suppose that a replica's requests arrive, but the responses are lost or late. The replica then
 * registers forever, so it is never declared lost. But it sends no reports while it registers, so
 * its attempts would never end. If its snapshot is incomplete, its map outputs are dropped too,
 * because fetch failures count only against a member.
 */
function checkProgress(
  state: PrimaryState,
  now: Microseconds,
  replica: ReplicaRecord,
  page: number,
): void {
  // A lost replica has no work to lose, and one that waits for the journal is not at fault.
  if (replica.status === 'lost' || replica.pendingMembership !== null)
    replica.registration = beginProgress(now);
  const progress = (replica.registration ??= beginProgress(replica.lastHeardAt));
  if (advance(progress, now, page) || now < state.gracePeriodUntil) return;
  if (now - progress.advancedAt <= state.timing.expiryTimeout) return;
  for (const live of replica.live.slice()) killAttempt(state, live);
  if (replica.status === 'joining') unregisterAllOutputs(state, replica);
}

/** Handles a replica restart by dropping the attempts and outputs of its previous incarnation. */
function onNewIncarnation(
  state: PrimaryState,
  now: Microseconds,
  replica: ReplicaRecord,
  request: RegisterRequest,
): void {
  for (const live of replica.live.slice()) revoke(state, live);
  unregisterAllOutputs(state, replica);
  replica.incarnation = request.incarnation;
  replica.isDraining = false;
  replica.registration = beginProgress(now);
  replica.unreachable = null;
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
  const listed = [...snapshotOutputs.map(({ attempt }) => attempt), ...snapshotRunning];
  for (const id of new Set(listed.map(({ job }) => job))) {
    // The replica hears of the end of each job that it has work of, either now or when that comes.
    const job = state.jobsById.get(id);
    if (job === undefined) queueEndOfJob(replica, id);
    else job.workers.add(replica);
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
