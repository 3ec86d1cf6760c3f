/**
 * Membership on the replica: registration, heartbeats and the lease.
 *
 * A replica registers by sending a snapshot of its attempts and map outputs. Each acknowledged
 * heartbeat then renews its lease. If the lease expires, the replica aborts its attempts.
 */
import { assert } from '@lisping/core';
import type { Timing } from '../config.ts';
import type { AttemptId, Epoch, Microseconds, NodeId } from '../ids.ts';
import type {
  HeartbeatResponse,
  RegisterRequest,
  LocationCursor,
  RegisterResponse,
} from '../messages.ts';
import { killAttempt, dropJob, finishAttempt, sendReports } from './completion.ts';
import { progressOf } from './run.ts';
import {
  hasLease,
  HEARTBEATS_REMEMBERED,
  MAX_ASSIGNMENT_AGE,
  send,
  setTimer,
  type ReplicaState,
} from './state.ts';
import { advanceRuns, startWaiting } from './attempts.ts';

export const HEARTBEAT_TIMER = 1;
export const LEASE_TIMER = 2;

const NO_ATTEMPTS: readonly AttemptId[] = [];
const NO_FRACTIONS: readonly number[] = [];
const NO_CURSORS: readonly LocationCursor[] = [];

// -------------------------------------------------------------------- registration

/** Switches to a primary with a higher epoch. Attempts keep running under the existing lease. */
export function followPrimary(
  state: ReplicaState,
  now: Microseconds,
  primary: NodeId,
  epoch: Epoch,
): void {
  state.epoch = epoch;
  state.address.recordResponse(primary);
  state.outputs.reopenJobs();
  for (const run of state.runs) {
    if (run.phase.kind === 'shuffling' || run.phase.kind === 'reducing') {
      run.phase.shuffle.restartLog();
    }
  }
  beginSnapshot(state, now);
}

/** Takes a new snapshot and starts registering with it. */
export function beginSnapshot(state: ReplicaState, now: Microseconds): void {
  const outputs = state.outputs.summaries();
  state.membership = 'joining';
  state.snapshot = {
    number: ++state.snapshots,
    heartbeat: state.heartbeatNumber,
    outputs,
    running: running(state),
    pages: Math.max(1, Math.ceil(outputs.length / state.timing.pageSize)),
    page: 0,
    sentAt: now,
  };
  sendPage(state);
}

/**
 * Lists running attempts and unacknowledged ended ones. Map outputs are listed separately. The list
 * is bounded: a new primary rejects the report of an omitted attempt, and runs its task again.
 */
function running(state: ReplicaState): AttemptId[] {
  const running = state.runs.map((run) => run.attempt);
  for (const { attempt, outcome } of state.ended) {
    if (outcome.kind !== 'mapped') running.push(attempt);
  }
  return running.slice(0, state.runs.length + state.options.slots + state.timing.pageSize);
}

function sendPage(state: ReplicaState): void {
  const { snapshot } = state;
  assert(snapshot !== null, 'no snapshot is being sent');
  const { pageSize } = state.timing;
  const request: RegisterRequest = {
    kind: 'register',
    epoch: state.epoch,
    incarnation: state.options.incarnation,
    endpoint: state.options.endpoint,
    slots: state.options.slots,
    heartbeat: snapshot.heartbeat,
    snapshot: snapshot.number,
    page: snapshot.page,
    pages: snapshot.pages,
    outputs: snapshot.outputs.slice(snapshot.page * pageSize, (snapshot.page + 1) * pageSize),
    running: snapshot.page === 0 ? snapshot.running : NO_ATTEMPTS,
  };
  send(state, request);
}

/** Sends the next page of the snapshot, or completes the registration after the last one. */
export function onRegisterResponse(
  state: ReplicaState,
  now: Microseconds,
  message: RegisterResponse,
): void {
  const { snapshot } = state;
  if (snapshot === null || message.snapshot !== snapshot.number) return;
  if (message.page !== snapshot.page) return;
  state.address.recordResponse();
  for (const attempt of message.attemptsToKill) killAttempt(state, attempt);
  if (snapshot.page + 1 < snapshot.pages) {
    snapshot.page++;
    snapshot.sentAt = now;
    sendPage(state);
  } else if (message.registered) {
    state.snapshot = null;
    state.membership = 'member';
    state.snapshotHeartbeat = snapshot.heartbeat;
    adoptTiming(state, now, message.timing);
    renewLease(state, now, snapshot.sentAt);
    sendReports(state);
    // Send a heartbeat now, because the primary assigns no work until it receives one.
    sendHeartbeat(state, now);
    startWaiting(state, now);
  }
}

function adoptTiming(state: ReplicaState, now: Microseconds, timing: Timing): void {
  const { heartbeatInterval } = state.timing;
  state.timing = timing;
  if (timing.heartbeatInterval !== heartbeatInterval) setHeartbeatTimer(state, now);
}

// -------------------------------------------------------------------- heartbeats

export function setHeartbeatTimer(state: ReplicaState, now: Microseconds): void {
  const { heartbeatInterval: heartbeat } = state.timing;
  state.heartbeatDue = now + heartbeat;
  setTimer(state, HEARTBEAT_TIMER, heartbeat);
}

/** Sends a heartbeat or retransmits the current snapshot page. Also drives all other retries. */
export function onHeartbeatTimer(state: ReplicaState, now: Microseconds): void {
  setHeartbeatTimer(state, now);
  const switchedPrimary = state.address.recordRequest();
  if (state.membership === 'joining') {
    checkLease(state, now);
    // Start over: the next primary may have declared this replica lost and dropped the pages so
    // far.
    return switchedPrimary ? beginSnapshot(state, now) : sendPage(state);
  }
  sendReports(state);
  checkLease(state, now);
  advanceRuns(state, now);
  sendHeartbeat(state, now);
}

/** Announces at once that the replica wants no new attempts. Every later heartbeat repeats it. */
export function beginDrain(state: ReplicaState, now: Microseconds): void {
  state.drainHeartbeat ??= state.heartbeatNumber + 1;
  if (state.membership === 'member') sendHeartbeat(state, now);
}

function sendHeartbeat(state: ReplicaState, now: Microseconds): void {
  const number = ++state.heartbeatNumber;
  if (number % MAX_ASSIGNMENT_AGE === 0) state.outputs.forgetOldClosedAttempts();
  state.heartbeatSentAt[number % HEARTBEATS_REMEMBERED] = now;
  send(state, {
    kind: 'heartbeat',
    epoch: state.epoch,
    incarnation: state.options.incarnation,
    number,
    lastAcked: state.lastAcked,
    running: state.runs.length === 0 ? NO_ATTEMPTS : state.runs.map((run) => run.attempt),
    progress: state.runs.length === 0 ? NO_FRACTIONS : state.runs.map(progressOf),
    ended: state.ended.length === 0 ? NO_ATTEMPTS : endedPage(state),
    outputsDigest: state.outputs.digest,
    cursors: cursors(state),
    draining: state.drainHeartbeat !== null,
  });
}

function endedPage(state: ReplicaState): AttemptId[] {
  return state.ended.slice(0, state.timing.pageSize).map((ended) => ended.attempt);
}

/** Returns the location log cursor of each reduce. */
function cursors(state: ReplicaState): readonly LocationCursor[] {
  let cursors: LocationCursor[] | null = null;
  for (const { attempt, phase } of state.runs) {
    if (phase.kind !== 'shuffling' && phase.kind !== 'reducing') continue;
    const cursor = { job: attempt.job, partition: attempt.task, cursor: phase.shuffle.cursor };
    if (cursors === null) cursors = [cursor];
    else cursors.push(cursor);
  }
  return cursors ?? NO_CURSORS;
}

/** Renews the lease and executes the piggybacked commands. Ignores stale responses. */
export function onHeartbeatResponse(
  state: ReplicaState,
  now: Microseconds,
  message: HeartbeatResponse,
): void {
  if (message.number <= state.lastAcked || state.membership !== 'member') return;
  const age = state.heartbeatNumber - message.number;
  if (age < 0 || age >= HEARTBEATS_REMEMBERED) return;
  state.lastAcked = message.number;
  state.address.recordResponse();
  const sentAt = state.heartbeatSentAt[message.number % HEARTBEATS_REMEMBERED];
  assert(sentAt !== undefined, 'acknowledged heartbeat has no send time');
  if (message.resync) return beginSnapshot(state, now);
  renewLease(state, now, sentAt);
  for (const attempt of message.attemptsToKill) killAttempt(state, attempt);
  for (const job of message.endedJobs) dropJob(state, job);
  startWaiting(state, now);
}

// -------------------------------------------------------------------- the lease

function renewLease(state: ReplicaState, now: Microseconds, from: Microseconds): void {
  const until = from + state.timing.leaseDuration;
  if (until <= state.leaseUntil) return;
  state.leaseUntil = until;
  setLeaseTimer(state, now);
}

/**
 * Sets the lease timer only if the lease expires before the next heartbeat, which checks the lease
 * anyway. A healthy replica therefore never needs this timer.
 */
function setLeaseTimer(state: ReplicaState, now: Microseconds): void {
  const { leaseUntil, heartbeatDue } = state;
  if (now < leaseUntil && leaseUntil < heartbeatDue) setTimer(state, LEASE_TIMER, leaseUntil - now);
}

/** Aborts all attempts if the lease has expired. */
export function checkLease(state: ReplicaState, now: Microseconds): void {
  if (hasLease(state, now)) return setLeaseTimer(state, now);
  for (const run of state.runs)
    finishAttempt(state, run, { kind: 'aborted', reason: 'lease-expired' });
}
