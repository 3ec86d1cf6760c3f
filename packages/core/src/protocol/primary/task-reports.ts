/**
 * Handles task reports. The first valid result of a task is committed, failures are counted, and
 * other reports are rejected. A report that needs a journal entry is acknowledged only after that
 * entry is durable.
 */
import { unreachable } from '@lisping/core';
import { sameAttempt, type AttemptId, type Microseconds, type NodeId } from '../ids.ts';
import type {
  AttemptFailed,
  MapCommitted,
  PartCommitted,
  ProcessLost,
} from '../journal-entries.ts';
import type { TaskReport } from '../messages.ts';
import type { Outcome, TaskError } from '../plan.ts';
import {
  endAttempt,
  enqueue,
  findAttempt,
  removeAttempt,
  isDone,
  preventReadoption,
  killAttempt,
} from './attempts.ts';
import { avoidReplicas } from './avoid.ts';
import { outputDeleted, publishPart, proposeOutcome } from './commit.ts';
import { fatalFailure, replicasOf } from './task-failures.ts';
import { propose } from './journal.ts';
import { recordOutage } from './outages.ts';
import { recordDuration } from './estimator.ts';
import { registerMapOutput, unregisterMapOutput } from './map-outputs.ts';
import { sendEpochNotice, replicaRecord, queueKill } from './replica-records.ts';
import { recordReduceSuccess } from './shuffle-stall.ts';
import { recordFailure } from './status.ts';
import {
  findTask,
  type LiveAttempt,
  type PrimaryState,
  type ReplicaRecord,
  type Task,
} from './state.ts';

const PROCESS_CRASHED: TaskError = {
  code: 'LISPING_E_TASK_DIED',
  message: 'The task process crashed',
};

/** Handles a report, which may be a retransmission or come from a revoked attempt. */
export function onReport(
  state: PrimaryState,
  now: Microseconds,
  from: NodeId,
  message: TaskReport,
): void {
  const replica = replicaRecord(state, from);
  if (message.incarnation < replica.incarnation) return sendEpochNotice(state, from);
  if (message.incarnation > replica.incarnation) return;
  // Ignore a lost or joining replica. It retransmits the report after it has registered.
  if (replica.status !== 'member' && replica.status !== 'suspect') return;
  const { attempt, outcome } = message;
  const task = findTask(state, attempt);
  if (task === undefined || task.job.status !== 'running') {
    return rejectReport(state, replica, attempt);
  }
  // If the result is already being journaled, the acknowledgment follows that write.
  if (task.pendingCommit !== null && sameAttempt(task.pendingCommit, attempt)) return;
  const live = findAttempt(replica, attempt);
  if (live?.failurePending === true) return;
  if (live !== undefined) endAttempt(state, live);
  if (live !== undefined && !isPossible(outcome, task)) {
    retryElsewhere(state, live);
    return removeAndReject(state, live);
  }
  switch (outcome.kind) {
    case 'mapped':
      return onMapped(state, now, replica, task, live, attempt, outcome);
    case 'stored':
      return onStored(state, replica, task, live, attempt, outcome);
    case 'failed':
    case 'process-lost':
    case 'unavailable':
    case 'aborted':
      if (live === undefined) return rejectReport(state, replica, attempt);
      return onUnsuccessful(state, now, live, outcome);
    default:
      return unreachable(outcome);
  }
}

/** Returns false for a result that the task cannot have, which must never reach the journal. */
function isPossible(outcome: Outcome, { kind, job }: Task): boolean {
  const { reduces } = job.plan;
  const writesPart = kind === 'reduce' || reduces === 0;
  if (outcome.kind !== 'mapped') return outcome.kind !== 'stored' || writesPart;
  return !writesPart && outcome.checksums.length === reduces && outcome.lengths.length === reduces;
}

// -------------------------------------------------------------------- maps

function onMapped(
  state: PrimaryState,
  now: Microseconds,
  replica: ReplicaRecord,
  task: Task,
  live: LiveAttempt | undefined,
  attempt: AttemptId,
  outcome: Extract<Outcome, { kind: 'mapped' }>,
): void {
  const { canonical, job, copies } = task;
  const { checksums, lengths, counters } = outcome;
  if (
    canonical !== null &&
    copies.some((copy) => copy.replica === replica && sameAttempt(copy.attempt, attempt))
  ) {
    return acceptReport(state, replica, attempt);
  }
  if (live === undefined) return rejectReport(state, replica, attempt);
  if (task.pendingCommit !== null || copies.length > 0) return removeAndReject(state, live);
  if (canonical === null) {
    task.pendingCommit = attempt;
    return propose(state, {
      kind: 'map-committed',
      attempt,
      version: 1,
      checksums,
      lengths,
      counters,
    });
  }
  // The map was re-run. If the checksums match, this is a new copy of the same canonical output.
  if (sameChecksums(checksums, canonical.checksums)) {
    recordSuccess(state, now, live);
    registerMapOutput(state, now, task, replica, attempt);
    return acceptReport(state, replica, attempt);
  }
  // The map is nondeterministic. That is fatal once a reduce has committed the old output.
  if (job.reduces.some((reduce) => reduce.committed !== null || reduce.pendingCommit !== null)) {
    removeAndReject(state, live);
    return proposeOutcome(state, job, 'failing', nondeterministic(task));
  }
  // Bump the version. No reduce commits until it is journaled.
  task.pendingCommit = attempt;
  const version = canonical.version + 1;
  propose(state, { kind: 'map-committed', attempt, version, checksums, lengths, counters });
}

function sameChecksums(a: readonly number[], b: readonly number[]): boolean {
  return a === b || (a.length === b.length && a.every((checksum, i) => checksum === b[i]));
}

function nondeterministic(task: Task): TaskError {
  return {
    code: 'LISPING_E_NONDETERMINISTIC_MAP',
    message:
      `Map task ${task.index} produced different output when it was re-run, ` +
      'after a reduce had already committed using its earlier output',
  };
}

/** Handles a journaled map commit: registers the output and acknowledges the report. */
export function onMapCommitted(state: PrimaryState, now: Microseconds, entry: MapCommitted): void {
  const task = findTask(state, entry.attempt);
  if (task === undefined) return;
  const { job } = task;
  task.pendingCommit = null;
  if (job.status !== 'running') return;
  if (entry.version > 1) dropOldVersion(state, task);
  const live = task.live.find((other) => sameAttempt(other.attempt, entry.attempt));
  if (live === undefined) {
    // The attempt was revoked during the write, perhaps because its replica was lost. Rerun the
    // map.
    enqueue(state, task);
    return;
  }
  recordSuccess(state, now, live);
  const { replica } = live;
  registerMapOutput(state, now, task, replica, entry.attempt);
  acceptReport(state, replica, entry.attempt);
}

/**
 * Deletes all copies of a map's old version. The reduces keep running: each learns of the new
 * version from the location log, and fetches only that segment again.
 */
function dropOldVersion(state: PrimaryState, task: Task): void {
  for (const { replica, attempt } of task.copies.slice()) {
    queueKill(replica, attempt);
    unregisterMapOutput(state, replica, attempt);
  }
}

// -------------------------------------------------------------------- parts

function onStored(
  state: PrimaryState,
  replica: ReplicaRecord,
  task: Task,
  live: LiveAttempt | undefined,
  attempt: AttemptId,
  outcome: Extract<Outcome, { kind: 'stored' }>,
): void {
  if (task.committed !== null && sameAttempt(task.committed.attempt, attempt)) {
    return acceptReport(state, replica, attempt);
  }
  if (live === undefined) return rejectReport(state, replica, attempt);
  if (task.committed !== null || task.pendingCommit !== null) return removeAndReject(state, live);
  // The reduce read a superseded map output. Reschedule it without counting a failure.
  if (task.kind === 'reduce' && !consumedCurrentVersions(task, outcome.consumed)) {
    return removeAndReject(state, live);
  }
  task.pendingCommit = attempt;
  const { part, counters } = outcome;
  propose(state, { kind: 'part-committed', attempt, part, counters });
}

function consumedCurrentVersions(task: Task, consumed: number): boolean {
  const { job } = task;
  if (job.maps.some((map) => map.canonical === null || map.pendingCommit !== null)) return false;
  return consumed === job.versionsDigest;
}

/** Handles a journaled part commit: kills the task's other attempts and publishes the part. */
export function onPartCommitted(
  state: PrimaryState,
  now: Microseconds,
  entry: PartCommitted,
): void {
  const task = findTask(state, entry.attempt);
  if (task === undefined) return;
  const { job } = task;
  task.pendingCommit = null;
  if (job.status !== 'running') return;
  const winner = task.live.find((live) => sameAttempt(live.attempt, entry.attempt));
  if (winner !== undefined) {
    // Do this before the other attempts are killed: it uses them to identify slow replicas.
    recordSuccess(state, now, winner);
    removeAttempt(state, winner);
    acceptReport(state, winner.replica, entry.attempt);
  }
  for (const live of task.live.slice()) killAttempt(state, live);
  publishPart(state, task);
}

// -------------------------------------------------------------------- failures and aborts

function onUnsuccessful(
  state: PrimaryState,
  now: Microseconds,
  live: LiveAttempt,
  outcome: Extract<Outcome, { kind: 'failed' | 'process-lost' | 'unavailable' | 'aborted' }>,
): void {
  const { attempt, replica, task } = live;
  // A failure does not count if another attempt has committed or is committing.
  if (task.pendingCommit !== null || isDone(task)) return removeAndReject(state, live);
  switch (outcome.kind) {
    case 'failed':
      recordFailure(state, live, outcome.error);
      return proposeFailure(state, live, { kind: 'attempt-failed', attempt, error: outcome.error });
    case 'process-lost':
      recordFailure(state, live, PROCESS_CRASHED);
      if (outcome.record === null) {
        retryElsewhere(state, live);
        return removeAndReject(state, live);
      }
      return proposeFailure(state, live, {
        kind: 'process-lost',
        attempt,
        replica: replica.id,
        record: outcome.record,
      });
    case 'unavailable':
      recordOutage(state, now, live, outcome.error);
      retryElsewhere(state, live);
      return removeAndReject(state, live);
    case 'aborted':
      if (outcome.reason === 'store-full') task.storeFullAborts++;
      if (outcome.reason === 'disk-full') recordOutage(state, now, live, DISK_FULL);
      if (outcome.reason === 'disk-full' || outcome.reason === 'lease-expired')
        retryElsewhere(state, live);
      removeAndReject(state, live);
      if (outcome.reason === 'output-deleted') {
        proposeOutcome(state, task.job, 'failing', outputDeleted(task.job));
      }
      if (task.storeFullAborts >= state.timing.maxStoreFullAborts) {
        proposeOutcome(state, task.job, 'failing', storeFull());
      }
      return;
    default:
      return unreachable(outcome);
  }
}

/**
 * Makes the task avoid the attempt's replica. Otherwise a map could keep returning to a faulty
 * replica while reduces hold every other slot: until its retry limit, or forever if none applies.
 */
function retryElsewhere(state: PrimaryState, { task, replica }: LiveAttempt): void {
  avoidReplicas(state, task, [replica.id]);
}

function proposeFailure(
  state: PrimaryState,
  live: LiveAttempt,
  entry: AttemptFailed | ProcessLost,
): void {
  live.failurePending = true;
  live.task.pendingFailures++;
  propose(state, entry);
}

const DISK_FULL: TaskError = {
  code: 'LISPING_E_DISK_FULL',
  message: "The disk that holds the replica's data directory is full",
};

function storeFull(): TaskError {
  return {
    code: 'LISPING_E_DISK_FULL',
    message: 'The output store is still full after repeated attempts',
  };
}

/** Handles a journaled failure, and fails the job if the task has reached its retry limit. */
export function onAttemptFailed(state: PrimaryState, entry: AttemptFailed): void {
  const task = completeFailedAttempt(state, entry.attempt);
  if (task !== undefined) failIfFatal(state, task);
}

/** Handles a journaled crash. The task then avoids replicas where that record crashed a process. */
export function onProcessLost(state: PrimaryState, entry: ProcessLost): void {
  const task = completeFailedAttempt(state, entry.attempt);
  if (task === undefined) return;
  const { processesLost } = task;
  task.avoid = [...replicasOf(processesLost.filter((lost) => lost.record === entry.record))];
  failIfFatal(state, task);
}

function failIfFatal(state: PrimaryState, task: Task): void {
  const error = fatalFailure(state, task);
  if (error !== null) proposeOutcome(state, task.job, 'failing', error);
}

/**
 * Removes an attempt whose failure is journaled, and requeues its task. Returns the task, or
 * undefined if the failure no longer matters because the task or the job has been decided.
 */
function completeFailedAttempt(state: PrimaryState, attempt: AttemptId): Task | undefined {
  const task = findTask(state, attempt);
  if (task === undefined) return undefined;
  task.pendingFailures--;
  const { job } = task;
  const live = task.live.find((other) => sameAttempt(other.attempt, attempt));
  if (live !== undefined) {
    removeAttempt(state, live);
    retryElsewhere(state, live);
    acceptReport(state, live.replica, attempt);
  }
  job.queues[task.kind].retries.push(task);
  enqueue(state, task);
  return job.status !== 'running' || task.pendingCommit !== null || isDone(task) ? undefined : task;
}

// -------------------------------------------------------------------- acknowledgments

function removeAndReject(state: PrimaryState, live: LiveAttempt): void {
  removeAttempt(state, live);
  preventReadoption(state, live);
  rejectReport(state, live.replica, live.attempt);
  enqueue(state, live.task);
}

function rejectReport(state: PrimaryState, replica: ReplicaRecord, attempt: AttemptId): void {
  sendReportAck(state, replica, attempt, 'rejected');
}

function acceptReport(state: PrimaryState, replica: ReplicaRecord, attempt: AttemptId): void {
  sendReportAck(state, replica, attempt, 'accepted');
}

function sendReportAck(
  state: PrimaryState,
  replica: ReplicaRecord,
  attempt: AttemptId,
  verdict: 'accepted' | 'rejected',
): void {
  state.effects.push({
    kind: 'send',
    to: replica.id,
    message: {
      kind: 'report-ack',
      epoch: state.epoch,
      incarnation: replica.incarnation,
      attempt,
      verdict,
    },
  });
}

/**
 * Ends any outage of the job, records a reduce's progress, and updates the speculation statistics.
 */
function recordSuccess(state: PrimaryState, now: Microseconds, live: LiveAttempt): void {
  live.task.job.outage = null;
  if (live.task.kind === 'reduce') recordReduceSuccess(live.task, now);
  recordDuration(state, now, live);
}
