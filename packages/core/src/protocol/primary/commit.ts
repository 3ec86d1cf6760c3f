/**
 * The output commit protocol, similar to Hadoop's FileOutputCommitter: set up the output directory,
 * publish each committed part by renaming it, journal the job's outcome, and then either write
 * `_SUCCESS` or delete the output.
 *
 * Store operations are idempotent. The primary retries one until its result is known, and a
 * successor may repeat any of them.
 */
import { assert, unreachable } from '@lisping/core';
import type { StoreStatus, StoreOperation } from '../effects.ts';
import type { JobId, Microseconds } from '../ids.ts';
import type { JobEnded, JobOutcome } from '../journal-entries.ts';
import { partCount, type TaskError } from '../plan.ts';
import { counterLimitError } from '../limits.ts';
import { killAttempt, dequeue } from './attempts.ts';
import { sumCounters } from './apply.ts';
import { fatalFailure } from './task-failures.ts';
import { sendJobStatus } from './status.ts';
import { assertJobInvariants } from './invariants.ts';
import { propose, expectEffect } from './journal.ts';
import { forgetJobOutputs } from './map-outputs.ts';
import { queueEndOfJob } from './replica-records.ts';
import {
  committingTasks,
  type Deletion,
  type Job,
  type PrimaryState,
  type StoreRequest,
  type Task,
} from './state.ts';

// -------------------------------------------------------------------- operations

function sendToStore(state: PrimaryState, request: StoreRequest): void {
  if (state.pauseCheck !== 'none') {
    // After a pause, a successor may already have ended this job. Wait for the epoch check.
    state.storeRetries.push({ at: 0, request });
    return;
  }
  request.job.storeOperationsInFlight++;
  const effect = expectEffect(state, { kind: 'store', request });
  state.effects.push({ kind: 'store', effect, operation: request.operation });
}

/** Sends the store retries and delayed cleanups that are due. */
export function retryStoreOperations(state: PrimaryState, now: Microseconds): void {
  if (state.pauseCheck !== 'none') return;
  if (state.storeRetries.length > 0) {
    const due = state.storeRetries.filter((retry) => retry.at <= now);
    state.storeRetries = state.storeRetries.filter((retry) => retry.at > now);
    for (const { request } of due) {
      if (isStillNeeded(request.job, request.operation)) sendToStore(state, request);
    }
  }
  if (state.cleanups.length > 0) {
    const due = state.cleanups.filter((cleanup) => cleanup.at <= now);
    state.cleanups = state.cleanups.filter((cleanup) => cleanup.at > now);
    for (const { operation } of due) cleanup(state, operation);
  }
}

function cleanup(state: PrimaryState, operation: Deletion): void {
  if (state.pauseCheck !== 'none') {
    state.cleanups.push({ at: 0, operation });
    return;
  }
  const effect = expectEffect(state, { kind: 'cleanup', operation });
  state.effects.push({ kind: 'store', effect, operation });
}

/** Handles the result of a delayed deletion: retries it, or takes the cleanup's next step. */
export function onCleanupResult(
  state: PrimaryState,
  now: Microseconds,
  operation: Deletion,
  status: StoreStatus,
): void {
  const { kind, job, output } = operation;
  if (status === 'unknown') {
    state.cleanups.push({ at: now + state.timing.storeRetryDelay, operation });
  } else if (kind === 'delete-temporary' && state.pendingCleanups.get(job)?.succeeded === false) {
    cleanup(state, { kind: 'delete-output', output, job });
  } else propose(state, { kind: 'job-cleaned', job });
}

/** Handles the result of a store operation: retries it, takes the next step, or fails the job. */
export function onStoreResult(
  state: PrimaryState,
  now: Microseconds,
  request: StoreRequest,
  status: StoreStatus,
): void {
  const { job, operation, task } = request;
  job.storeOperationsInFlight--;
  if (!isStillNeeded(job, operation)) return finalizeWhenStoreIdle(state, job);
  if (status === 'unknown' || status === 'full') {
    state.storeRetries.push({ at: now + state.timing.storeRetryDelay, request });
    return;
  }
  switch (operation.kind) {
    case 'make-output':
      if (status !== 'ok') return proposeOutcome(state, job, 'failing', outputExists(job));
      return sendToStore(state, makeTemporary(job));
    case 'make-temporary':
      if (status !== 'ok') return proposeOutcome(state, job, 'failing', outputDeleted(job));
      job.prepared = true;
      state.needsScheduling = true;
      return;
    case 'publish':
      assert(task !== null, 'publish request has no task');
      return onPublished(state, task, status);
    case 'make-success': {
      if (status === 'ok') return continueFinalizing(state, job, operation.kind);
      const error = outputDeleted(job);
      return propose(state, { kind: 'job-outcome', job: operation.job, outcome: 'failing', error });
    }
    case 'delete-temporary':
    case 'delete-output':
      if (status === 'ok') return continueFinalizing(state, job, operation.kind);
      // The job cannot end before this deletion, so retry until the store accepts the operation.
      state.storeRetries.push({ at: now + state.timing.storeRetryDelay, request });
      return;
    case 'upload':
      return assert(false, 'only replicas upload parts');
    default:
      return unreachable(operation);
  }
}

/** Setup and publishing are only needed while the job is running. Finalization is always needed. */
function isStillNeeded(job: Job, operation: StoreOperation): boolean {
  switch (operation.kind) {
    case 'make-output':
    case 'make-temporary':
    case 'publish':
    case 'upload':
      return job.status === 'running';
    case 'make-success':
    case 'delete-temporary':
    case 'delete-output':
      return true;
    default:
      return unreachable(operation);
  }
}

// -------------------------------------------------------------------- setup and publishing

/** Creates the output directory and then its temporary directory. Replicas never create either. */
export function setUpOutput(state: PrimaryState, job: Job): void {
  const { job: id, output } = job.plan;
  sendToStore(state, { job, operation: { kind: 'make-output', output, job: id }, task: null });
}

function makeTemporary(job: Job): StoreRequest {
  const { job: id, output } = job.plan;
  return { job, operation: { kind: 'make-temporary', output, job: id }, task: null };
}

/** Renames a task's committed upload to its final part name. */
export function publishPart(state: PrimaryState, task: Task): void {
  const { job, committed: winner } = task;
  assert(winner !== null, 'cannot publish an uncommitted part');
  const { attempt, part } = winner;
  const { output } = job.plan;
  sendToStore(state, { job, operation: { kind: 'publish', output, attempt, part }, task });
}

function onPublished(state: PrimaryState, task: Task, status: StoreStatus): void {
  const { job } = task;
  if (status === 'taken') return proposeOutcome(state, job, 'failing', outputTaken(task));
  if (status !== 'ok') return proposeOutcome(state, job, 'failing', outputDeleted(job));
  job.partsPublished++;
  if (job.partsPublished < partCount(job.plan)) return;
  // Each task's counters fit into a message, but with different names their sums might not.
  const error = counterLimitError(sumCounters(job));
  proposeOutcome(state, job, error === null ? 'succeeding' : 'failing', error);
}

/** Completes a job that has no parts (map-only, with no splits) as soon as its directory exists. */
export function succeedIfEmpty(state: PrimaryState, job: Job): void {
  if (partCount(job.plan) === 0 && job.prepared) proposeOutcome(state, job, 'succeeding', null);
}

// -------------------------------------------------------------------- outcomes

/** Proposes the job's outcome, unless one has already been proposed or journaled. */
export function proposeOutcome(
  state: PrimaryState,
  job: Job,
  outcome: 'succeeding' | 'failing' | 'cancelling',
  error: TaskError | null,
): void {
  if (job.status !== 'running' || job.outcomePending) return;
  job.outcomePending = true;
  propose(state, { kind: 'job-outcome', job: job.plan.job, outcome, error });
}

/** Handles a journaled outcome: kills the job's attempts and finalizes its output. */
export function onOutcome(state: PrimaryState, entry: JobOutcome): void {
  const job = state.jobsById.get(entry.job);
  if (job !== undefined) beginFinalizing(state, job);
}

function beginFinalizing(state: PrimaryState, job: Job): void {
  assert(job.status !== 'running', 'cannot finalize a job without an outcome');
  assertJobInvariants(job);
  for (const tasks of [job.maps, job.reduces]) {
    for (const task of tasks) {
      dequeue(state, task);
      for (const live of task.live.slice()) killAttempt(state, live);
    }
  }
  finalizeWhenStoreIdle(state, job);
}

/**
 * Starts finalizing once the job has no store operation in flight, because such an operation could
 * recreate a deleted directory. {@link scheduleCleanup} covers operations with an unknown result.
 */
function finalizeWhenStoreIdle(state: PrimaryState, job: Job): void {
  if (job.storeOperationsInFlight > 0) return;
  if (job.status !== 'succeeding') return deleteTemporary(state, job);
  const { job: id, output } = job.plan;
  // The store counts the parts, because a published part may have been deleted since.
  const operation = { kind: 'make-success', output, job: id, parts: partCount(job.plan) } as const;
  sendToStore(state, { job, operation, task: null });
}

function deleteTemporary(state: PrimaryState, job: Job): void {
  const { job: id, output } = job.plan;
  sendToStore(state, { job, operation: { kind: 'delete-temporary', output, job: id }, task: null });
}

function continueFinalizing(
  state: PrimaryState,
  job: Job,
  done: 'make-success' | 'delete-temporary' | 'delete-output',
): void {
  const { job: id, output } = job.plan;
  if (done === 'make-success') return deleteTemporary(state, job);
  if (done === 'delete-temporary' && job.status !== 'succeeding') {
    // With the temporary directory gone, no late upload or rename can add a part.
    return sendToStore(state, {
      job,
      operation: { kind: 'delete-output', output, job: id },
      task: null,
    });
  }
  propose(state, { kind: 'job-ended', job: id, status: finalStatus(job) });
}

function finalStatus(job: Job): JobEnded['status'] {
  switch (job.status) {
    case 'succeeding':
      return 'succeeded';
    case 'failing':
      return 'failed';
    case 'cancelling':
      return 'cancelled';
    case 'running':
    case 'succeeded':
    case 'failed':
    case 'cancelled':
      assert(false, 'job is not being finalized');
      return 'failed';
    default:
      return unreachable(job.status);
  }
}

/** Handles a journaled `job-ended`. `job` has already been removed from the primary's state. */
export function onJobEnded(state: PrimaryState, now: Microseconds, job: Job): void {
  for (const replica of job.workers) {
    forgetJobOutputs(replica, job);
    if (replica.status !== 'lost') queueEndOfJob(replica, job.plan.job);
  }
  scheduleCleanup(state, now, job.plan.job);
  sendJobStatus(state, job.client, job.plan.job);
}

/**
 * Schedules a second deletion of an ended job's directories. A delayed or duplicated store
 * operation can recreate them until `maxStoreDelay` has passed.
 */
export function scheduleCleanup(state: PrimaryState, now: Microseconds, job: JobId): void {
  const output = state.pendingCleanups.get(job)?.output;
  assert(output !== undefined, 'job has no pending cleanup');
  const at = now + state.timing.maxStoreDelay;
  state.cleanups.push({ at, operation: { kind: 'delete-temporary', output, job } });
}

/** Resumes a job after recovery by repeating every step that the journal does not show as done. */
export function resumeJob(state: PrimaryState, job: Job): void {
  if (job.status !== 'running') return beginFinalizing(state, job);
  for (const task of [...job.maps, ...job.reduces]) {
    if (task.canonical !== null || task.committed !== null) continue;
    const error = fatalFailure(state, task);
    if (error !== null) return proposeOutcome(state, job, 'failing', error);
  }
  setUpOutput(state, job);
  for (const task of committingTasks(job)) if (task.committed !== null) publishPart(state, task);
}

// -------------------------------------------------------------------- errors

function outputExists(job: Job): TaskError {
  return {
    code: 'LISPING_E_OUTPUT_EXISTS',
    message: `Output directory ${job.plan.output} already exists`,
  };
}

function outputTaken(task: Task): TaskError {
  return {
    code: 'LISPING_E_OUTPUT_TAKEN',
    message: `The part file of ${task.kind} task ${task.index} already exists with different content`,
  };
}

/** The error of a job whose output directory, or a file in it, has disappeared. */
export function outputDeleted(job: Job): TaskError {
  return {
    code: 'LISPING_E_OUTPUT_DELETED',
    message: `Output directory ${job.plan.output} or a file in it was deleted while the job ran`,
  };
}
