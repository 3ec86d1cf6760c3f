/** Explains why a job is not advancing, for its client, `lisping status` and the dashboard. */
import { compareStrings } from '@lisping/core';
import type { WaitReason } from '../cluster-status.ts';
import type { Microseconds } from '../ids.ts';
import { SHUFFLE_SHARE } from '../plan.ts';
import { hasActiveReplica, isDone } from './attempts.ts';
import {
  findTask,
  type Job,
  type PrimaryState,
  type ReplicaRecord,
  type ShuffleStall,
  type Task,
} from './state.ts';

const MAX_LISTED = 5;

/** Returns the most fundamental reason that applies, or null if nothing holds the job up. */
export function waitReason(state: PrimaryState, now: Microseconds, job: Job): WaitReason | null {
  if (state.storeRetries.some(({ at, request }) => request.job === job && at > 0)) {
    return reason('output-store', 'Retrying, because the primary cannot write the output');
  }
  if (job.status !== 'running') return null;
  if (job.busySlots === 0 && !hasActiveReplica(state)) return withoutReplicas(state, now);
  if (job.stall !== null && job.reduces.some(needsSegments))
    return reason('fetch-failures', describeFailingSources(job.stall));
  return retrying(state, job) ?? queued(state, job);
}

function needsSegments({ committed, live }: Task): boolean {
  return committed === null && live.every(({ fraction }) => fraction < SHUFFLE_SHARE);
}

function reason(kind: WaitReason['kind'], message: string): WaitReason {
  return { kind, message, error: null };
}

function withoutReplicas(state: PrimaryState, now: Microseconds): WaitReason {
  const ahead = [...state.replicas.values()].filter((each) => hasNewerEpoch(state, now, each));
  if (ahead.length === 0)
    return reason('no-replicas', 'Waiting for a replica, since none is available');
  const addresses = listOf(ahead.map(({ endpoint }) => endpoint || 'an unknown address'));
  return reason(
    'newer-epoch',
    `Waiting for a replica. Those at ${addresses} follow a newer epoch than the primary's, as after a restore from a backup. Restart them`,
  );
}

/** Returns true if the replica keeps sending messages that this primary is too old to accept. */
export function hasNewerEpoch(
  { timing }: PrimaryState,
  now: Microseconds,
  { newerEpochAt }: ReplicaRecord,
): boolean {
  return newerEpochAt !== null && now - newerEpochAt <= timing.expiryTimeout;
}

function retrying(state: PrimaryState, { lastFailure }: Job): WaitReason | null {
  if (lastFailure === null) return null;
  const { attempt, error } = lastFailure;
  const task = findTask(state, attempt);
  if (task === undefined || isDone(task)) return null;
  const message = `Retrying ${task.kind} task ${task.index} after ${error.code}`;
  return { kind: 'retrying', message, error };
}

function queued(state: PrimaryState, job: Job): WaitReason | null {
  if (job.busySlots > 0 || job.mapsQueued + job.reducesQueued === 0) return null;
  const others = state.jobs.filter(({ busySlots }) => busySlots > 0).map(({ plan }) => plan.job);
  if (others.length === 0) return null;
  return reason(
    'queued',
    `Queued behind ${others.length === 1 ? 'job' : 'jobs'} ${listOf(others)}`,
  );
}

/** Names the addresses of the sources that have had the latest problem of a stall. */
export function describeFailingSources({ problem, sources }: ShuffleStall): string {
  const listed = listOf(sources.toSorted(compareStrings));
  return problem === 'unreachable'
    ? `Other replicas cannot reach ${listed}`
    : `Map output from ${listed} is ${problem}`;
}

function listOf(items: readonly string[]): string {
  const unlisted = items.length - MAX_LISTED;
  return items.slice(0, MAX_LISTED).join(', ') + (unlisted > 0 ? ` and ${unlisted} more` : '');
}
