/**
 * The task scheduler. It gives each free slot to the job that holds the fewest, like Hadoop's fair
 * scheduler without preemption between jobs. Within a job, maps go before reduces. A reduce is
 * preempted only if it waits for a map of its own job that finds no slot.
 *
 * A task that has failed goes before the others of its kind. A job that always throws then fails
 * after a few attempts, instead of trying all of its tasks in turn.
 */
import { assert, type Queue } from '@lisping/core';
import type { AttemptId, Microseconds } from '../ids.ts';
import { SHUFFLE_SHARE, type TaskSpec } from '../plan.ts';
import {
  addAttempt,
  canAcceptWork,
  hasActiveReplica,
  isActive,
  offerSlot,
  killAttempt,
  dequeue,
} from './attempts.ts';
import {
  committingTasks,
  type Job,
  type LiveAttempt,
  type PrimaryState,
  type ReplicaRecord,
  type Task,
} from './state.ts';

/** How many queued tasks to examine when looking for one that does not avoid a replica. */
const LOOK_AHEAD = 8;

/** Assigns as many queued tasks as possible. Returns at once unless `needsScheduling` is set. */
export function schedule(state: PrimaryState, now: Microseconds): void {
  let mayPreempt = state.liveReduces;
  while (state.needsScheduling) {
    state.needsScheduling = false;
    scheduleQueued(state, now);
    if (!preemptReduce(state)) continue;
    assert(mayPreempt-- > 0, 'preempted reduce was rescheduled before the maps');
    state.needsScheduling = true;
  }
}

function scheduleQueued(state: PrimaryState, now: Microseconds): void {
  const skipped: ReplicaRecord[] = [];
  let assignedAny = false;
  while (state.waiting.jobs.some((job) => hasSchedulableTask(state, job))) {
    const replica = takeOffer(state);
    if (replica === undefined) break;
    const task = takeTask(state, replica);
    if (task === undefined) skipped.push(replica);
    else {
      assign(state, now, task, replica);
      assignedAny = true;
    }
    returnOffer(state, task === undefined ? undefined : replica);
  }
  for (const replica of skipped) returnOffer(state, replica);
  // The queues have changed, so a skipped replica may now find a suitable task.
  if (assignedAny && skipped.length > 0) state.needsScheduling = true;
}

/** Returns a replica to the offer queue without triggering another scheduling round. */
function returnOffer(state: PrimaryState, replica: ReplicaRecord | undefined): void {
  if (replica === undefined) return;
  const { needsScheduling } = state;
  offerSlot(state, replica);
  state.needsScheduling = needsScheduling;
}

function hasSchedulableTask(state: PrimaryState, job: Job): boolean {
  return isSchedulable(state, job) && (hasSchedulableMap(job) || hasSchedulableReduce(job));
}

/** The maps of a map-only job upload parts, so they must wait for the output directory. */
function hasSchedulableMap(job: Job): boolean {
  return job.mapsQueued > 0 && (job.plan.reduces > 0 || job.prepared);
}

function hasSchedulableReduce(job: Job): boolean {
  return job.reducesQueued > 0 && job.prepared;
}

/** Takes the longest-waiting replica that can still accept work from the offer queue. */
export function takeOffer(state: PrimaryState): ReplicaRecord | undefined {
  for (;;) {
    const replica = state.offers.shift();
    if (replica === undefined) return undefined;
    replica.inOfferQueue = false;
    if (canAcceptWork(replica)) return replica;
  }
}

function takeTask(state: PrimaryState, replica: ReplicaRecord): Task | undefined {
  const tried: Job[] = [];
  for (let job = fairestJob(state, tried); job !== null; job = fairestJob(state, tried)) {
    const { retries, all } = job.queues[hasSchedulableMap(job) ? 'map' : 'reduce'];
    const task =
      takeFrom(state, retries, (each) => mayRetryEarly(state, each, replica)) ??
      takeFrom(state, all, (each) => !avoids(state, each, replica));
    if (task !== undefined) return task;
    tried.push(job);
  }
  return undefined;
}

/**
 * Returns the job that holds the fewest slots among those that could use another. Jobs that hold
 * equally many take turns, so that none starves if there are more jobs than slots.
 */
function fairestJob(state: PrimaryState, except: readonly Job[]): Job | null {
  let fairest: Job | null = null;
  for (const job of state.waiting.jobs) {
    if (fairest !== null && compareShares(job, fairest) >= 0) continue;
    if (!hasSchedulableTask(state, job) || except.includes(job)) continue;
    if (job.busySlots === 0 && job.lastAssignment === 0) return job;
    fairest = job;
  }
  return fairest;
}

function compareShares(a: Job, b: Job): number {
  return a.busySlots - b.busySlots || a.lastAssignment - b.lastAssignment;
}

/**
 * Returns true if the job's tasks may be scheduled now. Once every part is committed, lost map
 * outputs are no longer needed. A recovered job also waits until every journaled replica has
 * registered or expired, because those replicas may already be running its tasks.
 */
export function isSchedulable(state: PrimaryState, job: Job): boolean {
  if (job.status !== 'running' || job.outcomePending) return false;
  if (job.partsCommitted === committingTasks(job).length) return false;
  return state.awaitedReplicas.size === 0 || job.submittedThisEpoch;
}

function takeFrom(
  state: PrimaryState,
  queue: Queue<Task>,
  suits: (task: Task) => boolean,
): Task | undefined {
  for (let examined = 0; examined < LOOK_AHEAD;) {
    const task = queue.shift();
    if (task === undefined) return undefined;
    if (!task.queued) continue;
    if (suits(task)) {
      dequeue(state, task);
      return task;
    }
    queue.push(task);
    examined++;
  }
  return undefined;
}

/**
 * A task returns early to a replica that it avoids only if the cluster has no other. Otherwise a
 * faulty replica could use up the task's retries while the healthy ones are briefly away.
 */
function mayRetryEarly(state: PrimaryState, task: Task, replica: ReplicaRecord): boolean {
  return state.replicas.size === 1 || !task.avoid.includes(replica.id);
}

/** A task avoids the replicas on its avoid list, unless no other replica could run it. */
function avoids(state: PrimaryState, task: Task, replica: ReplicaRecord): boolean {
  if (!task.avoid.includes(replica.id)) return false;
  return hasActiveReplica(state, ({ id }) => !task.avoid.includes(id));
}

/** Creates a new attempt of a task and sends it to a replica. */
export function assign(
  state: PrimaryState,
  now: Microseconds,
  task: Task,
  replica: ReplicaRecord,
): LiveAttempt {
  const { job } = task;
  const attempt: AttemptId = {
    job: job.plan.job,
    kind: task.kind,
    task: task.index,
    epoch: state.epoch,
    number: task.nextNumber++,
  };
  const live = addAttempt(state, now, task, replica, attempt);
  job.lastAssignment = ++state.assignments;
  state.effects.push({
    kind: 'send',
    to: replica.id,
    message: {
      kind: 'assign',
      epoch: state.epoch,
      incarnation: replica.incarnation,
      attempt,
      task: taskSpec(task),
      heartbeatSeen: replica.heartbeat,
    },
  });
  return live;
}

function taskSpec({ job: { plan }, kind, index }: Task): TaskSpec {
  const { job, name, input, splitBytes, reduces, output, code, pass, parameters, splits } = plan;
  const maps = splits.length;
  const split = kind === 'map' ? (splits[index] ?? null) : null;
  return { job, name, input, splitBytes, reduces, output, code, pass, parameters, maps, split };
}

/**
 * Preempts the youngest reduce of a job that has a map waiting for a slot. Otherwise reduces could
 * hold every slot while they wait for that map. Returns true if a reduce was preempted.
 *
 * The slot may also be for another job's map. Otherwise two jobs could deadlock, each with a map
 * that avoids the replicas of its own reduces.
 */
function preemptReduce(state: PrimaryState): boolean {
  if (state.liveReduces === 0) return false;
  for (const job of state.waiting.jobs) {
    if (job.mapsQueued === 0 || job.liveReduces === 0 || !isSchedulable(state, job)) continue;
    let youngest = youngestReduce(state, job, queuedMap(job));
    for (const other of state.waiting.jobs) {
      if (youngest !== null) break;
      if (other === job || !hasSchedulableMap(other) || !isSchedulable(state, other)) continue;
      youngest = youngestReduce(state, job, queuedMap(other));
    }
    if (youngest === null) continue;
    killAttempt(state, youngest);
    return true;
  }
  return false;
}

function queuedMap({ maps }: Job): Task | undefined {
  return maps.find((task) => task.queued);
}

/** Finds the most recently started reduce whose slot the map could use, on an eligible replica. */
export function youngestReduce(
  state: PrimaryState,
  job: Job,
  map: Task | undefined,
  isEligible?: (replica: ReplicaRecord) => boolean,
): LiveAttempt | null {
  let youngest: LiveAttempt | null = null;
  for (const task of job.reduces) {
    for (const live of task.live) {
      if (live.ended || !isActive(live.replica) || live.replica.backoffUntil !== null) continue;
      // A reduce that has all its segments does not wait for the map, and will free its slot.
      if (live.fraction > SHUFFLE_SHARE) continue;
      if (isEligible !== undefined && !isEligible(live.replica)) continue;
      if (map !== undefined && avoids(state, map, live.replica)) continue;
      if (youngest === null || live.startedAt >= youngest.startedAt) youngest = live;
    }
  }
  return youngest;
}
