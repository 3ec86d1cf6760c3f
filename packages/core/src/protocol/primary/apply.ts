/**
 * Applies journal entries to the primary's state. Only this file modifies the fields that state.ts
 * marks as journaled. Newly written and replayed entries take the same path, so a successor
 * reaches the same journaled state as its predecessor.
 */
import { unreachable, warningKindOf } from '@lisping/core';
import { checksumsDigest, partsDigest, versionElement } from '../digest.ts';
import type { JobId } from '../ids.ts';
import { withItem } from '../lists.ts';
import type {
  EndedJob,
  JobEnded,
  JournalEntry,
  MapCommitted,
  PartCommitted,
} from '../journal-entries.ts';
import { NO_PROGRESS, type JobProgress, type TaskCounters } from '../plan.ts';
import { replicaRecord } from './replica-records.ts';
import {
  committingTasks,
  createJob,
  findTask,
  type Job,
  type LiveAttempt,
  type PrimaryState,
} from './state.ts';

/** Applies one entry. `isThisEpoch` is false when the entry is replayed during recovery. */
export function apply(state: PrimaryState, entry: JournalEntry, isThisEpoch: boolean): void {
  switch (entry.kind) {
    case 'checkpoint':
      state.forgottenJobs = entry.forgottenJobs;
      for (const [job, ended] of entry.endedJobs) addEndedJob(state, job, ended);
      for (const cleanup of entry.cleanups) state.pendingCleanups.set(cleanup.job, cleanup);
      return;
    case 'replica-joined': {
      const replica = replicaRecord(state, entry.replica);
      replica.inJournal = true;
      if (isThisEpoch) return;
      replica.endpoint = entry.endpoint;
      replica.isDraining = false;
      return;
    }
    case 'replica-lost': {
      const replica = replicaRecord(state, entry.replica);
      replica.inJournal = false;
      if (!isThisEpoch) replica.isDraining = entry.drained === true;
      return;
    }
    case 'job-submitted': {
      const job = createJob(++state.lastJobOrder, entry.plan, entry.client, isThisEpoch);
      state.jobs.push(job);
      state.jobsById.set(entry.plan.job, job);
      return;
    }
    case 'job-rejected': {
      const { status, error } = entry;
      addEndedJob(state, entry.job, {
        name: '',
        status,
        error,
        counters: null,
        progress: NO_PROGRESS,
      });
      return;
    }
    case 'map-committed':
      return applyMapCommitted(state, entry);
    case 'part-committed':
      return applyPartCommitted(state, entry);
    case 'attempt-failed': {
      const task = findTask(state, entry.attempt);
      if (task === undefined) return;
      task.failures = withItem(task.failures, entry.attempt);
      task.error = entry.error;
      return;
    }
    case 'process-lost': {
      const task = findTask(state, entry.attempt);
      if (task !== undefined) task.processesLost = withItem(task.processesLost, entry);
      return;
    }
    case 'job-outcome': {
      const job = state.jobsById.get(entry.job);
      const hasLostOutput = job?.status === 'succeeding' && entry.outcome === 'failing';
      if (job === undefined || (job.status !== 'running' && !hasLostOutput)) return;
      job.status = entry.outcome;
      job.error = entry.error;
      return;
    }
    case 'job-ended':
      return applyJobEnded(state, entry);
    case 'job-cleaned':
      state.pendingCleanups.delete(entry.job);
      return;
    default:
      return unreachable(entry);
  }
}

function applyMapCommitted(state: PrimaryState, entry: MapCommitted): void {
  const task = findTask(state, entry.attempt);
  if (task === undefined) return;
  const { attempt, version, checksums, lengths, counters } = entry;
  const { job, canonical, index } = task;
  if (canonical === null) job.mapsCommitted++;
  else {
    job.versionsDigest = (job.versionsDigest - versionElement(index, canonical.version)) | 0;
  }
  job.versionsDigest = (job.versionsDigest + versionElement(index, version)) | 0;
  const digest = checksumsDigest(checksums);
  task.canonical = { attempt, version, checksums, lengths, checksumsDigest: digest, counters };
}

function applyPartCommitted(state: PrimaryState, entry: PartCommitted): void {
  const task = findTask(state, entry.attempt);
  if (task === undefined || task.committed !== null) return;
  const { attempt, part, counters } = entry;
  task.committed = { attempt, part, counters };
  task.job.partsCommitted++;
}

function applyJobEnded(state: PrimaryState, entry: JobEnded): void {
  const job = state.jobsById.get(entry.job);
  if (job === undefined) return;
  const succeeded = entry.status === 'succeeded';
  const parts = committingTasks(job).flatMap(({ committed }) => committed?.part ?? []);
  addEndedJob(state, entry.job, {
    name: job.plan.name,
    status: entry.status,
    error: job.error,
    counters: succeeded ? sumCounters(job) : null,
    ...(succeeded && { partsDigest: partsDigest(parts) }),
    progress: progressOf(job),
  });
  state.jobsById.delete(entry.job);
  state.jobs = state.jobs.filter((other) => other !== job);
  state.pendingCleanups.set(entry.job, { job: entry.job, output: job.plan.output, succeeded });
  // The job's entries are obsolete now, so a large job brings the next checkpoint forward.
  state.entriesUntilCheckpoint -= job.mapsCommitted + job.partsCommitted;
}

/** Remembers an ended job, and forgets the oldest ones beyond the limit. */
function addEndedJob(state: PrimaryState, job: JobId, ended: EndedJob): void {
  state.ended.set(job, ended);
  for (const oldest of state.ended.keys()) {
    if (state.ended.size <= state.timing.retainedJobs) return;
    state.ended.delete(oldest);
    state.forgottenJobs++;
  }
}

/** Counts a job's total and committed tasks, and adds the progress of its running attempts. */
export function progressOf(job: Job): JobProgress {
  const { reduces, splits } = job.plan;
  const mapsDone = reduces === 0 ? job.partsCommitted : job.mapsCommitted;
  const reducesDone = reduces === 0 ? 0 : job.partsCommitted;
  return {
    maps: splits.length,
    mapsDone,
    reduces,
    reducesDone,
    mapProgress: (mapsDone + uncommittedProgress(job.running.map)) / Math.max(1, splits.length),
    reduceProgress: (reducesDone + uncommittedProgress(job.running.reduce)) / Math.max(1, reduces),
  };
}

/** Sums the progress of the most advanced attempt of each task that has never committed. */
function uncommittedProgress(running: ReadonlySet<LiveAttempt>): number {
  let sum = 0;
  for (const live of running) {
    const { canonical, committed, live: attempts } = live.task;
    if (canonical !== null || committed !== null || attempts[0] !== live) continue;
    sum += Math.max(...attempts.map(({ fraction }) => fraction));
  }
  return sum;
}

/** Sums the counters of a job's committed attempts. */
export function sumCounters(job: Job): TaskCounters {
  // Use no prototype, because a counter may have a name such as "constructor".
  const sums = Object.create(null) as Record<string, number>;
  // The name of a warning's counter describes an occurrence. Keep only the first of each kind.
  const firstNames: Record<string, string> = {};
  const add = (counters: TaskCounters): void => {
    for (const name of Object.keys(counters)) {
      const kind = warningKindOf(name);
      const total = kind === null ? name : (firstNames[kind] ??= name);
      sums[total] = (sums[total] ?? 0) + (counters[name] ?? 0);
    }
  };
  for (const task of job.maps) if (task.canonical !== null) add(task.canonical.counters);
  for (const task of committingTasks(job))
    if (task.committed !== null) add(task.committed.counters);
  return sums;
}

/** Returns true if the job is active, has ended, or is being planned or journaled. */
export function isKnown(state: PrimaryState, job: JobId): boolean {
  return state.jobsById.has(job) || state.ended.has(job) || state.pendingJobs.has(job);
}

/**
 * Returns true if an unknown job may have been forgotten. Its client saw `since` ended jobs before
 * it first submitted the job, so the job cannot be one of the first `since` to end.
 */
export function mayBeForgotten(state: PrimaryState, since: number): boolean {
  return state.forgottenJobs > since;
}
