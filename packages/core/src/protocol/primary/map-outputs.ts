/**
 * Tracks which replicas hold each map's canonical output, like Spark's MapOutputTracker. Changes
 * are appended to the job's location log, which reducers read to find their segments.
 */
import { assert } from '@lisping/core';
import { attemptElement } from '../digest.ts';
import { sameAttempt, type AttemptId, type Microseconds } from '../ids.ts';
import { without, withItem } from '../lists.ts';
import { enqueue, removeAttempt, killAttempt, dequeue } from './attempts.ts';
import { appendLocation } from './locations.ts';
import {
  taskOf,
  type Job,
  type MapOutputCopy,
  type PrimaryState,
  type ReplicaRecord,
  type Task,
} from './state.ts';

/**
 * Records that a replica holds a copy of a map's canonical output. The first copy is announced to
 * the reducers, and makes the map's other attempts unnecessary.
 */
export function registerMapOutput(
  state: PrimaryState,
  now: Microseconds,
  task: Task,
  replica: ReplicaRecord,
  attempt: AttemptId,
): void {
  if (task.copies.some((copy) => isCopy(copy, replica, attempt))) return;
  const { job } = task;
  const first = task.copies.length === 0;
  task.copies = withItem(task.copies, { replica, attempt });
  job.workers.add(replica);
  addOutput(replica, job, attempt);
  if (!first) return;
  job.mapsAvailable++;
  job.mapsAvailableAt = now;
  appendLocation(state, task, replica, attempt);
  dequeue(state, task);
  for (const live of task.live.slice()) {
    if (sameAttempt(live.attempt, attempt)) removeAttempt(state, live);
    // Keep an attempt whose output is being journaled as a newer version.
    else if (task.pendingCommit !== null && sameAttempt(live.attempt, task.pendingCommit)) continue;
    else killAttempt(state, live);
  }
  state.needsScheduling = true;
}

/**
 * Removes a lost or unreadable copy of a map output. Reducers are directed to another copy if
 * there is one. Otherwise the map is queued to run again.
 */
export function unregisterMapOutput(
  state: PrimaryState,
  replica: ReplicaRecord,
  attempt: AttemptId,
): void {
  const job = state.jobsById.get(attempt.job);
  if (job === undefined || !removeOutput(replica, job, attempt)) return;
  const task = taskOf(job, attempt);
  assert(task !== undefined, 'registered map output has no task');
  const [advertised] = task.copies;
  task.copies = task.copies.filter((copy) => !isCopy(copy, replica, attempt));
  const [next] = task.copies;
  if (next === undefined) {
    job.mapsAvailable--;
    appendLocation(state, task, null, attempt);
    enqueue(state, task);
  } else if (advertised !== undefined && isCopy(advertised, replica, attempt)) {
    appendLocation(state, task, next.replica, next.attempt);
  }
}

/** Unregisters every map output on a replica. */
export function unregisterAllOutputs(state: PrimaryState, replica: ReplicaRecord): void {
  for (const { attempts } of replica.outputs.slice()) {
    for (const attempt of attempts.slice()) unregisterMapOutput(state, replica, attempt);
  }
  assert(
    replica.outputs.length === 0 && replica.outputsDigest === 0,
    'replica still has registered map outputs',
  );
}

/** Drops the records of an ended job's outputs on a replica, without requeuing any maps. */
export function forgetJobOutputs(replica: ReplicaRecord, job: Job): void {
  const entry = replica.outputs.find((other) => other.job === job);
  if (entry === undefined) return;
  for (const attempt of entry.attempts) {
    replica.outputsDigest = (replica.outputsDigest - attemptElement(attempt, job.hash)) | 0;
  }
  replica.outputs = without(replica.outputs, entry);
}

function isCopy(copy: MapOutputCopy, replica: ReplicaRecord, attempt: AttemptId): boolean {
  return copy.replica === replica && sameAttempt(copy.attempt, attempt);
}

function addOutput(replica: ReplicaRecord, job: Job, attempt: AttemptId): void {
  const entry = replica.outputs.find((other) => other.job === job);
  if (entry === undefined)
    replica.outputs = withItem(replica.outputs, { job, attempts: [attempt] });
  else entry.attempts = withItem(entry.attempts, attempt);
  replica.outputsDigest = (replica.outputsDigest + attemptElement(attempt, job.hash)) | 0;
}

function removeOutput(replica: ReplicaRecord, job: Job, attempt: AttemptId): boolean {
  const entry = replica.outputs.find((other) => other.job === job);
  const output = entry?.attempts.find((other) => sameAttempt(other, attempt));
  if (entry === undefined || output === undefined) return false;
  entry.attempts = without(entry.attempts, output);
  if (entry.attempts.length === 0) replica.outputs = without(replica.outputs, entry);
  replica.outputsDigest = (replica.outputsDigest - attemptElement(attempt, job.hash)) | 0;
  return true;
}
