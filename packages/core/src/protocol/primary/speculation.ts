/**
 * Speculative execution, the "backup tasks" of Dean and Ghemawat's MapReduce paper (section 3.6).
 * A straggler gets a second attempt on another replica, if that is likely to finish sooner. The
 * first one to commit wins, and the other is killed.
 */
import type { Microseconds } from '../ids.ts';
import { hasActiveReplica, killAttempt, offerSlot } from './attempts.ts';
import {
  expectedDuration,
  meanDuration,
  remainingTime,
  stalledFor,
  workingSince,
} from './estimator.ts';
import { assign, isSchedulable, takeOffer, youngestReduce } from './scheduler.ts';
import type { LiveAttempt, PrimaryState, ReplicaRecord, Task } from './state.ts';

/**
 * Starts speculative attempts for stragglers. Call it after `schedule`, so queued tasks go first.
 */
export function speculate(state: PrimaryState, now: Microseconds): void {
  for (const job of state.jobs) {
    if (!isSchedulable(state, job)) continue;
    speculateOn(state, now, job.running.map, meanDuration(job, 'map'));
    speculateOn(state, now, job.running.reduce, meanDuration(job, 'reduce'));
  }
}

function speculateOn(
  state: PrimaryState,
  now: Microseconds,
  running: ReadonlySet<LiveAttempt>,
  mean: Microseconds,
): void {
  // Wait for a free slot at first. Preempt only once the straggler reaches twice the threshold.
  const preemptAfter = 2 * stragglerThreshold(state, mean);
  const stragglers = findStragglers(state, now, running, mean);
  for (const { replica } of stragglers) state.slowReplicas.add(replica);
  for (const { task, replica: original, startedAt } of stragglers) {
    const mayPreempt = now - startedAt > preemptAfter;
    const replica =
      takeOfferForSpeculation(state, task, original) ??
      (mayPreempt ? preemptForSpeculation(state, task, original) : undefined);
    // Keep going: a slot that does not suit this straggler may suit the next one.
    if (replica === undefined) continue;
    assign(state, now, task, replica);
    offerSlot(state, replica);
  }
}

/**
 * Preempts a reduce to free a slot for a speculative map attempt. If reduces hold every other slot
 * while they wait for the slow map, no slot would ever become free.
 */
function preemptForSpeculation(
  state: PrimaryState,
  task: Task,
  original: ReplicaRecord,
): ReplicaRecord | undefined {
  if (task.kind === 'reduce') return undefined;
  const youngest = youngestReduce(state, task.job, task, (replica) =>
    suitsSpeculation(state, task, original, replica),
  );
  if (youngest === null) return undefined;
  killAttempt(state, youngest);
  return youngest.replica;
}

/** Returns the stragglers that have no speculative attempt yet, ordered by task index. */
function findStragglers(
  state: PrimaryState,
  now: Microseconds,
  running: ReadonlySet<LiveAttempt>,
  mean: Microseconds,
): LiveAttempt[] {
  const threshold = stragglerThreshold(state, mean);
  const found: LiveAttempt[] = [];
  for (const live of running) {
    // The set is ordered by start time, so the remaining attempts are younger.
    if (now - workingSince(live) <= threshold) break;
    if (isOnlyAttempt(live)) found.push(live);
  }
  // Attempts on a replica that is known to be slow do not have to reach the threshold.
  for (const replica of state.slowReplicas) {
    for (const live of replica.live) {
      if (!running.has(live) || !isOnlyAttempt(live) || found.includes(live)) continue;
      if (workingSince(live) < now) found.push(live);
    }
  }
  return found
    .filter((live) => wouldBeOvertaken(state, now, live))
    .sort((a, b) => a.task.index - b.task.index);
}

/** Returns true if an attempt is slow for its size, and a new attempt would finish before it. */
function wouldBeOvertaken({ timing }: PrimaryState, now: Microseconds, live: LiveAttempt): boolean {
  const elapsed = now - workingSince(live);
  const expected = expectedDuration(live.task);
  // There is no baseline until a task has finished. Only an attempt that stops advancing stands
  // out.
  if (expected === 0) {
    // Progress measures neither the start of an attempt nor its final sort or upload.
    if (live.fraction === 0 || live.fraction === 1) return false;
    return stalledFor(live, now) > Math.max(timing.speculationDelay, elapsed / 2);
  }
  const remaining = remainingTime(live, now);
  return remaining > expected && elapsed + remaining > (expected * timing.speculationPercent) / 100;
}

/** Returns the running time above which an attempt may be a straggler. */
function stragglerThreshold({ timing }: PrimaryState, mean: Microseconds): Microseconds {
  const { speculationPercent, speculationDelay } = timing;
  return Math.max(speculationDelay, Math.floor((mean * speculationPercent) / 100));
}

function isOnlyAttempt({ task, ended }: LiveAttempt): boolean {
  return task.live.length === 1 && task.pendingCommit === null && !ended;
}

function takeOfferForSpeculation(
  state: PrimaryState,
  task: Task,
  original: ReplicaRecord,
): ReplicaRecord | undefined {
  const skipped: ReplicaRecord[] = [];
  let replica = takeOffer(state);
  while (replica !== undefined && !suitsSpeculation(state, task, original, replica)) {
    skipped.push(replica);
    replica = takeOffer(state);
  }
  for (const other of skipped) offerSlot(state, other);
  return replica;
}

/**
 * Returns true if a speculative attempt may run on `replica`. It never runs beside the original.
 * A task gets only one speculative attempt at a time, so that attempt runs on a slow or avoided
 * replica only if no other one is active.
 */
function suitsSpeculation(
  state: PrimaryState,
  task: Task,
  original: ReplicaRecord,
  replica: ReplicaRecord,
): boolean {
  if (replica === original) return false;
  const isPreferred = (each: ReplicaRecord): boolean =>
    each !== original && !state.slowReplicas.has(each) && !task.avoid.includes(each.id);
  return isPreferred(replica) || !hasActiveReplica(state, isPreferred);
}
