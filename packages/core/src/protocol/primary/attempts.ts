/**
 * The primary's bookkeeping for task queues, live attempts and replica slots.
 *
 * An attempt is *live* while the primary would accept its result. To *revoke* an attempt is to
 * remove it from the primary's state, so that its report is rejected. To *kill* it is to revoke it
 * and also tell its replica to stop it.
 */
import { sameAttempt, type AttemptId, type Microseconds } from '../ids.ts';
import { without, withItem } from '../lists.ts';
import { beginProgress, mayRestart } from './progress.ts';
import { queueKill } from './replica-records.ts';
import {
  findTask,
  type LiveAttempt,
  type PrimaryState,
  type ReplicaRecord,
  type Task,
} from './state.ts';

/** Returns true if the task has committed its part, or is a map whose output is available. */
export function isDone(task: Task): boolean {
  return task.committed !== null || (task.canonical !== null && task.copies.length > 0);
}

/** Queues a task for scheduling, unless it is already queued, running, committing or done. */
export function enqueue(state: PrimaryState, task: Task): void {
  if (task.queued || task.live.length > 0 || task.pendingCommit !== null || isDone(task)) return;
  // Wait for pending failures to be journaled: they may exhaust the task's retry limit.
  if (task.pendingFailures > 0) return;
  const { job } = task;
  if (job.status !== 'running') return;
  if (job.mapsQueued + job.reducesQueued === 0) state.waiting.add(job);
  task.queued = true;
  job.queues[task.kind].all.push(task);
  if (task.kind === 'map') job.mapsQueued++;
  else job.reducesQueued++;
  state.needsScheduling = true;
}

/** Marks a task as no longer queued. The scheduler skips its stale queue entry later. */
export function dequeue(state: PrimaryState, task: Task): void {
  if (!task.queued) return;
  const { job } = task;
  task.queued = false;
  if (task.kind === 'map') job.mapsQueued--;
  else job.reducesQueued--;
  if (job.mapsQueued + job.reducesQueued === 0) state.waiting.remove(job);
}

/** Records a live attempt on a replica and occupies one of the replica's slots. */
export function addAttempt(
  state: PrimaryState,
  now: Microseconds,
  task: Task,
  replica: ReplicaRecord,
  attempt: AttemptId,
): LiveAttempt {
  const live: LiveAttempt = {
    attempt,
    task,
    replica,
    startedAt: now,
    heartbeatSeen: replica.heartbeat,
    fraction: 0,
    progress: beginProgress(now),
    progressRate: 0,
    ended: false,
    failurePending: false,
    failingSince: null,
    startedWithinBudget: mayRestart(task.job.restarts, task),
    waitingAt: null,
  };
  dequeue(state, task);
  task.live = withItem(task.live, live);
  task.job.running[task.kind].add(live);
  replica.live = withItem(replica.live, live);
  task.job.workers.add(replica);
  countSlot(state, live, 1);
  return live;
}

function countSlot(state: PrimaryState, live: LiveAttempt, change: 1 | -1): void {
  live.replica.busySlots += change;
  live.task.job.busySlots += change;
  if (live.task.kind === 'map') return;
  state.liveReduces += change;
  live.task.job.liveReduces += change;
}

/**
 * Frees the slot of an attempt that has stopped running. It stays live until its report is handled.
 */
export function endAttempt(state: PrimaryState, live: LiveAttempt): void {
  if (live.ended) return;
  live.ended = true;
  countSlot(state, live, -1);
  offerSlot(state, live.replica);
}

/** Revokes an attempt, and requeues its task if the task has no other live attempt. */
export function revoke(state: PrimaryState, live: LiveAttempt): void {
  removeAttempt(state, live);
  preventReadoption(state, live);
  enqueue(state, live.task);
}

/**
 * Keeps a revoked attempt of an earlier epoch from being adopted again from a later snapshot.
 * Attempts of the current epoch need no record, because they are never adopted.
 */
export function preventReadoption(state: PrimaryState, { attempt, task }: LiveAttempt): void {
  if (attempt.epoch !== state.epoch)
    task.revokedFromEarlierEpochs = [...task.revokedFromEarlierEpochs, attempt];
}

/** Revokes an attempt and tells its replica to stop it, or to ignore its late assignment. */
export function killAttempt(state: PrimaryState, live: LiveAttempt): void {
  queueKill(live.replica, live.attempt);
  revoke(state, live);
}

/** Removes an attempt from its task, job and replica, without requeuing the task. */
export function removeAttempt(state: PrimaryState, live: LiveAttempt): void {
  endAttempt(state, live);
  live.task.live = without(live.task.live, live);
  live.task.job.running[live.task.kind].delete(live);
  live.replica.live = without(live.replica.live, live);
}

/** Finds a live attempt on a replica by its id. */
export function findAttempt(replica: ReplicaRecord, attempt: AttemptId): LiveAttempt | undefined {
  for (const live of replica.live) if (sameAttempt(live.attempt, attempt)) return live;
  return undefined;
}

/**
 * Adopts an attempt listed in a replica's snapshot, so that useful work survives a primary restart.
 * Returns true if the attempt is live afterward. Otherwise the caller must have it stopped.
 */
export function adoptRunning(
  state: PrimaryState,
  now: Microseconds,
  replica: ReplicaRecord,
  attempt: AttemptId,
  hasEnded: boolean,
): boolean {
  const task = findTask(state, attempt);
  if (task === undefined || task.job.status !== 'running') return false;
  if (findAttempt(replica, attempt) !== undefined) return true;
  // An attempt of this epoch that is not live has been revoked.
  if (attempt.epoch >= state.epoch) return false;
  if (task.revokedFromEarlierEpochs.some((revoked) => sameAttempt(revoked, attempt))) return false;
  // A predecessor journaled the failure but did not acknowledge it. Do not count it twice.
  if (hasFailed(task, attempt)) return false;
  if (isDone(task) || task.pendingCommit !== null || task.live.length > 1) return false;
  const live = addAttempt(state, now, task, replica, attempt);
  if (hasEnded) endAttempt(state, live);
  return true;
}

function hasFailed({ failures, processesLost }: Task, attempt: AttemptId): boolean {
  if (failures.some((failed) => sameAttempt(failed, attempt))) return true;
  return processesLost.some((lost) => sameAttempt(lost.attempt, attempt));
}

/** Returns true if the replica is a healthy member that receives responses and is not draining. */
export function isActive(replica: ReplicaRecord): boolean {
  return replica.status === 'member' && replica.acceptsWork;
}

/** Returns true if some active replica passes a test. */
export function hasActiveReplica(
  { replicas }: PrimaryState,
  suits: (replica: ReplicaRecord) => boolean = () => true,
): boolean {
  for (const replica of replicas.values()) if (isActive(replica) && suits(replica)) return true;
  return false;
}

/** Returns true if the replica is active, is not backing off, and has a free slot. */
export function canAcceptWork(replica: ReplicaRecord): boolean {
  return isActive(replica) && replica.backoffUntil === null && replica.busySlots < replica.slots;
}

/** Adds a replica to the offer queue if it can accept work and is not queued yet. */
export function offerSlot(state: PrimaryState, replica: ReplicaRecord): void {
  if (replica.inOfferQueue || !canAcceptWork(replica)) return;
  replica.inOfferQueue = true;
  state.offers.push(replica);
  state.needsScheduling = true;
}
