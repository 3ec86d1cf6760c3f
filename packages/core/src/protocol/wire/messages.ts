// The schemas of the control messages, by route. They check the shape of a message and the range
// of each value. Whether a message fits the receiver's state is for the state machine to check.
import { MAX_PARTS } from '@lisping/core';
import * as v from 'valibot';
import { REPLICA_STATES, type ClusterStatus, type WaitReason } from '../cluster-status.ts';
import type { Timing } from '../config.ts';
import type {
  ClientRequest,
  LocationPage,
  MessageKind,
  ToClient,
  ToPrimary,
  ToReplica,
} from '../messages.ts';
import type { JobProgress, JobState, MapOutputLocation, Outcome } from '../plan.ts';
import { byKind, exact, integer, list, type Schema, text } from './schema.ts';
import {
  attemptIdSchema as attempt,
  countersSchema as counters,
  digest,
  endpoint,
  epoch,
  incarnation,
  jobIdSchema as job,
  jobSpec,
  natural,
  nodeIdSchema,
  partIdentitySchema as part,
  taskErrorSchema as error,
  taskSpec,
  totals,
} from './values.ts';

function message<const Kind extends MessageKind, Fields extends v.ObjectEntries>(
  kind: Kind,
  fields: Fields,
) {
  return v.object({ kind: v.literal(kind), epoch, incarnation, ...fields });
}

const attempts = list(attempt);
const perPartition = list(natural, MAX_PARTS);
const fraction = v.pipe(v.number(), v.minValue(0), v.maxValue(1));

const outcome: Schema<Outcome> = exact(
  byKind([
    v.object({
      kind: v.literal('mapped'),
      checksums: perPartition,
      lengths: perPartition,
      counters,
    }),
    v.object({ kind: v.literal('stored'), part, consumed: digest, counters }),
    v.object({ kind: v.literal('failed'), error }),
    v.object({ kind: v.literal('unavailable'), error }),
    v.object({ kind: v.literal('process-lost'), record: v.nullable(natural) }),
    v.object({
      kind: v.literal('aborted'),
      reason: v.picklist([
        'lease-expired',
        'upload-failed',
        'output-deleted',
        'store-full',
        'disk-full',
        'stale-input',
      ]),
    }),
  ]),
);

const location: Schema<MapOutputLocation> = exact(
  v.object({
    map: natural,
    version: natural,
    source: integer(-1),
    sourceIncarnation: incarnation,
    endpoint,
    attempt,
    checksum: natural,
    length: natural,
  }),
);

const locationPage: Schema<LocationPage> = exact(
  v.object({ job, partition: natural, from: natural, entries: list(location), more: v.boolean() }),
);

/** A delay that a host's timer can represent, and that is no busy loop: 1 ms to 24 days. */
const timerDelay = integer(1_000, 24 * 86_400_000_000);

const timing: Schema<Timing> = exact(
  v.object({
    heartbeatInterval: timerDelay,
    leaseDuration: timerDelay,
    suspectTimeout: natural,
    expiryTimeout: natural,
    driftPpm: natural,
    fetchBackoff: natural,
    maxFetchBackoff: natural,
    fetchFailuresPerSource: natural,
    failedSourcesPerReporter: natural,
    fetchesInFlight: integer(1),
    shuffleTimeout: natural,
    storeRetryDelay: natural,
    maxUploadTries: natural,
    maxStoreFullAborts: natural,
    maxStoreDelay: natural,
    outageBackoff: natural,
    outageTimeout: natural,
    attemptsPerTask: natural,
    speculationPercent: natural,
    speculationDelay: natural,
    tickInterval: natural,
    clientPollInterval: natural,
    pageSize: integer(1),
    checkpointEntries: integer(1),
    retainedJobs: integer(1),
    lostReplicaRetention: natural,
  }),
);

const jobState: Schema<JobState> = exact(
  v.picklist([
    'running',
    'succeeding',
    'failing',
    'cancelling',
    'succeeded',
    'failed',
    'cancelled',
  ]),
);

const jobProgress: Schema<JobProgress> = exact(
  v.object({
    maps: natural,
    mapsDone: natural,
    reduces: natural,
    reducesDone: natural,
    mapProgress: fraction,
    reduceProgress: fraction,
  }),
);

const wait: Schema<WaitReason> = exact(
  v.object({
    kind: v.picklist([
      'no-replicas',
      'newer-epoch',
      'queued',
      'retrying',
      'fetch-failures',
      'output-store',
    ]),
    message: text(4096),
    error: v.nullable(error),
  }),
);

const clusterStatus: Schema<ClusterStatus> = exact(
  v.object({
    epoch,
    replicas: list(
      v.object({
        id: nodeIdSchema,
        endpoint: text(4096),
        state: v.picklist(REPLICA_STATES),
        slots: natural,
        running: natural,
        mapOutputs: natural,
        lastHeartbeatAge: v.nullable(natural),
        lastLossAge: v.nullable(natural),
      }),
    ),
    jobs: list(
      v.object({
        id: job,
        name: text(4096),
        status: jobState,
        progress: jobProgress,
        counters: totals,
        omittedCounters: natural,
        wait: v.nullable(wait),
        error: v.nullable(error),
      }),
    ),
    attempts: list(
      v.object({ attempt, replica: nodeIdSchema, progress: fraction, runningTime: natural }),
    ),
    failures: list(v.object({ attempt, replica: nodeIdSchema, error })),
    omitted: v.object({ replicas: natural, jobs: natural, attempts: natural, failures: natural }),
  }),
);

export const clientToPrimary: Schema<ClientRequest> = exact(
  byKind([
    message('submit', { spec: jobSpec, since: natural }),
    message('get-job-status', { job, since: v.nullable(natural) }),
    message('cancel', { job, since: natural }),
    message('get-cluster-status', {}),
  ]),
);

export const primaryToClient: Schema<ToClient> = exact(
  byKind([
    message('job-status', {
      job,
      status: v.union([jobState, v.picklist(['unknown', 'expired'])]),
      endedJobs: natural,
      progress: jobProgress,
      error: v.nullable(error),
      counters: v.nullable(totals),
      partsDigest: v.nullable(digest),
      wait: v.nullable(wait),
    }),
    message('cluster-status', { status: clusterStatus }),
  ]),
);

export const replicaToPrimary: Schema<Exclude<ToPrimary, ClientRequest>> = exact(
  byKind([
    message('register', {
      endpoint,
      slots: natural,
      heartbeat: natural,
      snapshot: natural,
      page: natural,
      pages: integer(1),
      outputs: list(v.object({ attempt, checksums: digest })),
      running: attempts,
    }),
    message('heartbeat', {
      number: natural,
      lastAcked: natural,
      running: attempts,
      progress: list(fraction),
      ended: attempts,
      outputsDigest: digest,
      draining: v.boolean(),
      cursors: list(v.object({ job, partition: natural, cursor: natural })),
    }),
    message('report', { attempt, outcome }),
    message('fetch-failure', {
      attempt,
      source: natural,
      sourceIncarnation: incarnation,
      problem: v.picklist(['unreachable', 'corrupt', 'missing']),
      failures: natural,
      outputs: attempts,
    }),
    message('location-request', { job, partition: natural, cursor: natural }),
    message('epoch-notice', {}),
  ]),
);

export const primaryToReplica: Schema<ToReplica> = exact(
  byKind([
    message('register-response', {
      snapshot: natural,
      page: natural,
      registered: v.boolean(),
      timing,
      attemptsToKill: attempts,
    }),
    message('heartbeat-response', {
      number: natural,
      attemptsToKill: attempts,
      endedJobs: list(job),
      resync: v.boolean(),
    }),
    message('assign', { attempt, task: taskSpec, heartbeatSeen: natural }),
    message('report-ack', { attempt, verdict: v.picklist(['accepted', 'rejected']) }),
    message('location-response', { locations: locationPage }),
    message('epoch-notice', {}),
  ]),
);
