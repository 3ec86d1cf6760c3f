/**
 * Reports the status of a job, or of the whole cluster, to clients.
 */
import { shorten, warningKindOf } from '@lisping/core';
import type { AttemptSummary, JobSummary, ScoreboardEntry } from '../cluster-status.ts';
import { incarnation, type JobId, type Microseconds, type NodeId } from '../ids.ts';
import { jsonBytes, shortenError } from '../limits.ts';
import {
  NO_PROGRESS,
  SHUFFLE_SHARE,
  type JobProgress,
  type TaskCounters,
  type TaskError,
} from '../plan.ts';
import { mayBeForgotten, progressOf, sumCounters } from './apply.ts';
import type { Job, LiveAttempt, PrimaryState, ReplicaRecord } from './state.ts';
import { hasNewerEpoch, waitReason } from './wait-reason.ts';

/** The space for each list of a cluster status, in bytes of JSON. The sum is below 256 KB. */
const MAX_BYTES = { replicas: 40_000, jobs: 70_000, attempts: 110_000, failures: 30_000 };
const MAX_COUNTER_BYTES_PER_JOB = 8_000;
const MAX_ENDED_JOBS = 20;
const MAX_FAILURES = 20;
/** The maximum length of an error's message, and of a job's name, in UTF-16 code units. */
const MAX_MESSAGE_LENGTH = 1_000;
const MAX_NAME_LENGTH = 250;

/** Sends the job's journaled status and progress. */
export function sendJobStatus(
  state: PrimaryState,
  to: NodeId,
  id: JobId,
  since: number | null = null,
): void {
  const job = state.jobsById.get(id);
  const ended = state.ended.get(id);
  // Do not respond while the job is being planned or journaled.
  if (job === undefined && ended === undefined && state.pendingJobs.has(id)) return;
  const absent = since !== null && mayBeForgotten(state, since) ? 'expired' : 'unknown';
  const status = ended?.status ?? job?.status ?? absent;
  const progress = ended?.progress ?? (job === undefined ? NO_PROGRESS : progressOf(job));
  state.effects.push({
    kind: 'send',
    to,
    message: {
      kind: 'job-status',
      epoch: state.epoch,
      incarnation: incarnation(0),
      job: id,
      status,
      endedJobs: state.forgottenJobs + state.ended.size,
      progress,
      error: ended?.error ?? null,
      counters: ended?.counters ?? null,
      partsDigest: ended?.partsDigest ?? null,
      wait: job === undefined ? null : waitReason(state, state.lastEventAt, job),
    },
  });
}

/** Sends a snapshot of the cluster. */
export function sendClusterStatus(state: PrimaryState, now: Microseconds, to: NodeId): void {
  const { epoch } = state;
  const isLost = (entry: ScoreboardEntry): number => Number(entry.state === 'lost');
  const allReplicas = scoreboard(state, now).sort((a, b) => isLost(a) - isLost(b));
  const allAttempts = attemptSummaries(state, now);
  const replicas = takeBytes(allReplicas, MAX_BYTES.replicas);
  const jobs = takeBytes(jobSummaries(state, now), MAX_BYTES.jobs);
  const attempts = takeBytes(allAttempts, MAX_BYTES.attempts);
  const failures = takeBytes(state.recentFailures, MAX_BYTES.failures);
  const omitted = {
    replicas: allReplicas.length - replicas.length,
    jobs: state.jobs.length + state.ended.size - jobs.length,
    attempts: allAttempts.length - attempts.length,
    failures: state.failureCount - failures.length,
  };
  const status = { epoch, replicas, jobs, attempts, failures, omitted };
  state.effects.push({
    kind: 'send',
    to,
    message: { kind: 'cluster-status', epoch, incarnation: incarnation(0), status },
  });
}

/**
 * Returns the replicas in the order in which the primary learned of them, except those that left.
 */
export function scoreboard(state: PrimaryState, now: Microseconds): ScoreboardEntry[] {
  const listed = [...state.replicas.values()].filter(
    ({ status, isDraining }) => status !== 'lost' || !isDraining,
  );
  return listed.map((replica) => ({
    id: replica.id,
    endpoint: replica.endpoint,
    state: hasNewerEpoch(state, now, replica) ? 'newer-epoch' : scoreboardState(state, replica),
    slots: replica.slots,
    running: replica.live.filter(({ ended }) => !ended).length,
    mapOutputs: replica.outputs.reduce((sum, { attempts }) => sum + attempts.length, 0),
    lastHeartbeatAge: replica.incarnation === 0 ? null : now - replica.lastHeardAt,
    lastLossAge: replica.lostAt === null ? null : now - replica.lostAt,
  }));
}

function scoreboardState(
  { awaitedReplicas }: PrimaryState,
  replica: ReplicaRecord,
): ScoreboardEntry['state'] {
  if (replica.isDraining) return 'draining';
  // A new primary cannot know yet whether a replica of its journal is alive.
  if (awaitedReplicas.has(replica.id)) return 'joining';
  if (replica.status !== 'member') return replica.status;
  let state: ScoreboardEntry['state'] = 'idle';
  for (const { task, ended, fraction } of replica.live) {
    if (ended) continue;
    if (task.kind === 'map') return 'mapping';
    // Only the reduce's own progress tells its phase. It may still be fetching although every map
    // output is available, and it goes on reducing if an output that it has fetched is lost.
    state = fraction < SHUFFLE_SHARE ? 'shuffling' : 'reducing';
  }
  return state;
}

/** Yields lazily, because summing the counters of a job visits all of its tasks. */
function* jobSummaries(state: PrimaryState, now: Microseconds): Generator<JobSummary> {
  for (const job of state.jobs) {
    const { plan, status, error } = job;
    const summary = {
      name: plan.name,
      status,
      error,
      progress: progressWithoutLostMaps(job),
      wait: waitReason(state, now, job),
    };
    yield summarizeJob(plan.job, summary, sumCounters(job));
  }
  for (const [id, ended] of [...state.ended].slice(-MAX_ENDED_JOBS).reverse()) {
    yield summarizeJob(id, { ...ended, wait: null }, ended.counters ?? {});
  }
}

/**
 * A client's progress never falls, but an operator wants to see the work that is left. So a map
 * whose output is lost counts as unfinished here. After a restart, the journal cannot tell which
 * outputs still exist, so each counts only once its replica has registered.
 */
function progressWithoutLostMaps(job: Job): JobProgress {
  const progress = progressOf(job);
  if (job.status !== 'running' || progress.reduces === 0) return progress;
  const { maps, mapsDone, mapProgress } = progress;
  const lost = mapsDone - job.mapsAvailable;
  return {
    ...progress,
    mapsDone: job.mapsAvailable,
    mapProgress: Math.max(0, mapProgress - lost / Math.max(1, maps)),
  };
}

function summarizeJob(
  id: JobId,
  { name, status, progress, wait, error }: Omit<JobSummary, 'id' | 'counters' | 'omittedCounters'>,
  counters: TaskCounters,
): JobSummary {
  const all = Object.entries(counters).map(([name, n]): [string, number] => [
    warningKindOf(name) ?? name,
    n,
  ]);
  const listed = takeBytes(all, MAX_COUNTER_BYTES_PER_JOB);
  return {
    id,
    name: shorten(name, MAX_NAME_LENGTH),
    status,
    progress,
    counters: Object.fromEntries(listed),
    omittedCounters: all.length - listed.length,
    wait,
    error: error === null ? null : shortenError(error, MAX_MESSAGE_LENGTH),
  };
}

function attemptSummaries(state: PrimaryState, now: Microseconds): AttemptSummary[] {
  return state.jobs
    .flatMap(({ running }) => [...running.map, ...running.reduce])
    .filter(({ ended }) => !ended)
    .map(({ attempt, replica, fraction, startedAt }) => ({
      attempt,
      replica: replica.id,
      progress: fraction,
      runningTime: now - startedAt,
    }));
}

/** Adds a failure to the list in the cluster status. */
export function recordFailure(state: PrimaryState, live: LiveAttempt, error: TaskError): void {
  const failure = {
    attempt: live.attempt,
    replica: live.replica.id,
    error: shortenError(error, MAX_MESSAGE_LENGTH),
  };
  state.recentFailures = [failure, ...state.recentFailures].slice(0, MAX_FAILURES);
  state.failureCount++;
  live.task.job.lastFailure = failure;
}

/** Returns the longest prefix of `items` whose JSON encoding fits into `maxBytes` of UTF-8. */
function takeBytes<T>(items: Iterable<T>, maxBytes: number): T[] {
  const taken: T[] = [];
  let bytes = 0;
  for (const item of items) {
    bytes += jsonBytes(item) + 1;
    if (bytes > maxBytes) break;
    taken.push(item);
  }
  return taken;
}
