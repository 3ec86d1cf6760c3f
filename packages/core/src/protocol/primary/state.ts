/**
 * The primary's state, as plain records. Fields marked "Journaled" change only when a journal entry
 * is applied (see apply.ts). The rest is soft state, which a successor rebuilds from the replicas'
 * snapshots. invariants.ts asserts the relations between the fields of a job and of its tasks.
 */
import { Queue } from '@lisping/core';
import type { AttemptFailure } from '../cluster-status.ts';
import { jobHash, type MapOutputSummary } from '../digest.ts';
import type { Effect, StoreOperation } from '../effects.ts';
import {
  epoch,
  type AttemptId,
  type ContentChecksum,
  type EffectId,
  type Endpoint,
  type Epoch,
  type Incarnation,
  type JobId,
  type Microseconds,
  type NodeId,
} from '../ids.ts';
import type {
  EndedJob,
  PendingCleanup,
  JournalEntry,
  MembershipChange,
  ProcessLost,
} from '../journal-entries.ts';
import type { FetchFailure } from '../messages.ts';
import type { JobPlan, JobSpec, JobState, PartIdentity, TaskCounters, TaskError } from '../plan.ts';
import type { Timing } from '../config.ts';
import { JobList } from './job-list.ts';
import type { Progress, Restarts } from './progress.ts';

/** An attempt that has been assigned or adopted, and whose result the primary would accept. */
export interface LiveAttempt {
  readonly attempt: AttemptId;
  readonly task: Task;
  readonly replica: ReplicaRecord;
  /** When the attempt was assigned or adopted, plus the primary's pauses since. See pauses.ts. */
  startedAt: Microseconds;
  /** The last heartbeat seen from the replica when the assignment was sent. */
  readonly heartbeatSeen: number;
  /** From 0 to 1, as of the replica's last heartbeat. */
  fraction: number;
  /** The mark is the highest `fraction`, which falls if a reduce has to fetch a segment again. */
  readonly progress: Progress;
  /** The smoothed rate at which the mark rises, per microsecond. */
  progressRate: number;
  /** The attempt has stopped running and its slot is free. Its report may not have arrived yet. */
  ended: boolean;
  /** The attempt's failure is being journaled. */
  failurePending: boolean;
  /** When a fetch first failed since the attempt last progressed, or null if none has. */
  failingSince: Microseconds | null;
  /** The task had budget left for a restart when the attempt began. See progress.ts. */
  readonly startedWithinBudget: boolean;
  /** The cursor of a reduce that has been sent the whole location log so far. Otherwise null. */
  waitingAt: number | null;
}

/** A copy of a map's canonical output on a replica's disk. */
export interface MapOutputCopy {
  readonly replica: ReplicaRecord;
  readonly attempt: AttemptId;
}

/** The committed output of a map, which every reduce must consume. Journaled. */
interface CanonicalOutput {
  readonly attempt: AttemptId;
  readonly version: number;
  readonly checksums: readonly ContentChecksum[];
  readonly lengths: readonly number[];
  readonly checksumsDigest: number;
  readonly counters: TaskCounters;
}

/** An entry of a job's location log. A reducer receives it as a `MapOutputLocation`. */
interface LocationLogEntry {
  readonly output: CanonicalOutput;
  readonly source: number;
  readonly sourceIncarnation: Incarnation;
  readonly endpoint: Endpoint;
  readonly attempt: AttemptId;
}

/** The committed part of a reduce, or of a map in a map-only job. Journaled. */
interface CommittedPart {
  readonly attempt: AttemptId;
  readonly part: PartIdentity;
  readonly counters: TaskCounters;
}

/** A map or reduce task. */
export interface Task {
  readonly job: Job;
  readonly kind: 'map' | 'reduce';
  readonly index: number;
  /** The task is waiting for a slot. A queued task has no live attempt. */
  queued: boolean;
  /** Each of them is also in its replica's `live`, and in the job's `running`. */
  live: readonly LiveAttempt[];
  /** The number of the next attempt in this epoch. */
  nextNumber: number;
  /** The attempt whose commit is being journaled. */
  pendingCommit: AttemptId | null;
  /** The number of failures being journaled. Their attempts may have been revoked since. */
  pendingFailures: number;
  /** Journaled. Null until the map commits, and always null for a task that produces a part. */
  canonical: CanonicalOutput | null;
  /**
   * The available copies of `canonical`, so empty while that is null. Reducers use the first one.
   */
  copies: readonly MapOutputCopy[];
  /** A lost copy has come back and made a re-run of the map unnecessary. */
  rerunCancelled: boolean;
  /** Journaled. Null until the task commits its part, and always null if it produces none. */
  committed: CommittedPart | null;
  /** Journaled. The attempts that count toward the retry limit. */
  failures: readonly AttemptId[];
  /** Journaled. The error of the latest failure. */
  error: TaskError | null;
  /** Journaled. The task's process crashes that happened in a record. */
  processesLost: readonly ProcessLost[];
  /** The number of attempts that aborted because the output store was full. */
  storeFullAborts: number;
  /** The furthest that any attempt of this reduce has got. Null for a map, and before it starts. */
  shuffle: Progress | null;
  /** Replicas that the scheduler avoids for this task while others are available. */
  avoid: readonly NodeId[];
  /** Attempts of earlier epochs that this epoch has revoked and must not adopt again. */
  revokedFromEarlierEpochs: readonly AttemptId[];
}

/** A period in which replicas cannot run a job's tasks. See outages.ts. */
interface Outage {
  since: Microseconds;
  /** For each replica that has reported the outage, how often it has backed off. */
  readonly backoffs: Map<NodeId, number>;
}

/** A period in which fetches fail, and no reduce of the job progresses. See shuffle-stall.ts. */
export interface ShuffleStall {
  startedAt: Microseconds;
  /** The problem of the latest report, and the sources that have had it. */
  problem: FetchFailure['problem'];
  sources: Endpoint[];
}

/** A job that has been accepted and has not ended. */
export interface Job {
  /** The job's position in submission order. */
  readonly order: number;
  readonly plan: JobPlan;
  readonly hash: number;
  readonly client: NodeId;
  /** If true, no earlier epoch can have scheduled any of the job's tasks. */
  readonly submittedThisEpoch: boolean;
  /** Journaled. */
  status: JobState;
  /** Journaled. */
  error: TaskError | null;
  /** An outcome has been proposed. It may not be journaled yet. */
  outcomePending: boolean;
  readonly maps: Task[];
  readonly reduces: Task[];
  /**
   * Tasks waiting for a slot. Those that have just failed are in `retries` as well as in `all`. An
   * entry whose task is no longer `queued` is stale and skipped.
   */
  readonly queues: Readonly<Record<Task['kind'], Record<'all' | 'retries', Queue<Task>>>>;
  /** The number of maps and of reduces that are `queued`. */
  mapsQueued: number;
  reducesQueued: number;
  /** The number of attempts in `running` that have not ended, and how many of them are reduces. */
  busySlots: number;
  liveReduces: number;
  /** The value of `PrimaryState.assignments` after the job's latest assignment, or 0. */
  lastAssignment: number;
  /** The live attempts, ordered by start time. */
  readonly running: { readonly map: Set<LiveAttempt>; readonly reduce: Set<LiveAttempt> };
  /** The number of maps with at least one available copy of their output. */
  mapsAvailable: number;
  /** When a map output last became available. Straggler detection times reduces from here. */
  mapsAvailableAt: Microseconds;
  /** Journaled. The number of maps with a canonical output. */
  mapsCommitted: number;
  /** Journaled. The number of tasks with a `committed` part. */
  partsCommitted: number;
  /** At most `partsCommitted`, because a part is published only after its commit is journaled. */
  partsPublished: number;
  /** Journaled. The digest of all canonical map output versions, which a reduce must match. */
  versionsDigest: number;
  /** The location log: an append-only list of changes to map output locations in this epoch. */
  readonly locations: LocationLogEntry[];
  /** The replicas that have had attempts or outputs of this job. They are notified when it ends. */
  readonly workers: Set<ReplicaRecord>;
  /** The output directory and its temporary directory exist. */
  prepared: boolean;
  storeOperationsInFlight: number;
  /** Null if no replica has reported an outage since the job's last successful attempt. */
  outage: Outage | null;
  /** Null unless a fetch has failed since the shuffle last progressed. */
  stall: ShuffleStall | null;
  /** When a failed fetch last dropped a map output. Null once avoid.ts has expired the lists. */
  outputsDroppedAt: Microseconds | null;
  /** How often remedies for failed fetches have restarted each task. See shuffle-stall.ts. */
  readonly restarts: Restarts<Task>;
  /** The latest failure or outage in this epoch, for the job's status. */
  lastFailure: AttemptFailure | null;
  readonly finished: Readonly<Record<Task['kind'], TaskStats>>;
}

/** Sums over the successful attempts of a job's maps or reduces. See estimator.ts. */
export interface TaskStats {
  count: number;
  duration: Microseconds;
  cost: number;
}

/** A `suspect` replica keeps its attempts but gets no new ones. A `lost` replica has none. */
type ReplicaStatus = 'joining' | 'member' | 'suspect' | 'lost';

/** The map outputs that a replica holds for one job. */
interface JobOutputs {
  readonly job: Job;
  attempts: readonly AttemptId[];
}

/** The primary's view of one replica. */
export interface ReplicaRecord {
  readonly id: NodeId;
  incarnation: Incarnation;
  endpoint: Endpoint;
  slots: number;
  status: ReplicaStatus;
  /** Journaled. The latest membership entry for this replica is `replica-joined`. */
  inJournal: boolean;
  /** The most recently proposed membership change that is not journaled yet. */
  pendingMembership: MembershipChange | null;
  lastHeardAt: Microseconds;
  /** When this primary last declared the replica lost. One that has drained left on purpose. */
  lostAt: Microseconds | null;
  /** The mark is the furthest page of any snapshot since the replica's last heartbeat. */
  registration: Progress | null;
  /** When the replica last sent a message with a higher epoch than the primary's, if ever. */
  newerEpochAt: Microseconds | null;
  /** The highest heartbeat number received. */
  heartbeat: number;
  /** The last heartbeat showed that responses reach the replica, and that it is not draining. */
  acceptsWork: boolean;
  /** The replica has announced its shutdown, so its silence is not reported as a failure. */
  isDraining: boolean;
  /**
   * After an outage report, the replica gets no work until its first heartbeat from this time on.
   */
  backoffUntil: Microseconds | null;
  /** The replica's heartbeat number when it took its latest snapshot. */
  snapshotHeartbeat: number;
  /** The sequence number of the latest snapshot. The next three fields accumulate its pages. */
  snapshot: number;
  nextSnapshotPage: number;
  snapshotOutputs: MapOutputSummary[];
  snapshotRunning: readonly AttemptId[];
  live: readonly LiveAttempt[];
  /** The number of live attempts that have not ended. */
  busySlots: number;
  outputs: readonly JobOutputs[];
  outputsDigest: number;
  /** Commands to repeat until the replica acknowledges heartbeat `firstSentIn` or a later one. */
  attemptsToKill: { readonly attempt: AttemptId; firstSentIn: number }[];
  endedJobs: { readonly job: JobId; firstSentIn: number }[];
  /** When this replica last failed to reach each source. See broken-links.ts. */
  unreachable: Map<NodeId, Microseconds> | null;
  /** The replica is in `PrimaryState.offers`. */
  inOfferQueue: boolean;
  /** Links of the doubly linked list of replicas that is ordered by `lastHeardAt`. */
  older: ReplicaRecord | null;
  newer: ReplicaRecord | null;
}

/** A store operation on behalf of a job. It is retried until its result is known. */
export interface StoreRequest {
  readonly job: Job;
  readonly operation: StoreOperation;
  /** The task whose part is being published, or null for other operations. */
  readonly task: Task | null;
}

/** A store operation that is repeated after its job has ended. */
export type Deletion = Extract<StoreOperation, { kind: 'delete-temporary' | 'delete-output' }>;

/** The context needed to handle the result of an outstanding effect. */
export type PendingEffect =
  | { readonly kind: 'plan'; readonly spec: JobSpec; readonly client: NodeId }
  | { readonly kind: 'store'; readonly request: StoreRequest }
  | { readonly kind: 'cleanup'; readonly operation: Deletion }
  | { readonly kind: 'journal' };

/** The current step of opening or appending to the journal. See journal.ts. */
type JournalPhase =
  | { readonly kind: 'listing' }
  | {
      readonly kind: 'creating' | 'reading';
      readonly epoch: Epoch;
      /** The earlier epochs that have not been read yet, in ascending order. */
      readonly older: Epoch[];
    }
  | { readonly kind: 'adopting' | 'confirming' | 'confirming-corruption'; readonly epoch: Epoch }
  | { readonly kind: 'compacting' }
  | { readonly kind: 'idle' }
  | { readonly kind: 'writing' | 'checking'; readonly batch: readonly JournalEntry[] }
  | { readonly kind: 'stepped-down' };

export interface PrimaryState {
  readonly self: NodeId;
  readonly timing: Timing;
  readonly effects: Effect[];
  /** 0 until the journal is open. */
  epoch: Epoch;
  journal: JournalPhase;
  /** Counts down the entries that may be appended before the next checkpoint. */
  entriesUntilCheckpoint: number;
  /** Entries waiting for the next journal write. */
  readonly proposed: JournalEntry[];
  readonly pending: Map<EffectId, PendingEffect>;
  lastEffect: number;
  readonly replicas: Map<NodeId, ReplicaRecord>;
  /** When the primary last dropped the records of lost replicas. */
  replicasPrunedAt: Microseconds;
  /** The two ends of the list of replicas that is ordered by `lastHeardAt`. */
  oldestHeard: ReplicaRecord | null;
  newestHeard: ReplicaRecord | null;
  /** Replicas with a free slot, longest-waiting first. */
  readonly offers: Queue<ReplicaRecord>;
  /** The jobs that have not ended, in submission order. */
  jobs: Job[];
  /** The `order` of the most recently submitted job. */
  lastJobOrder: number;
  /** The jobs that have a queued task. */
  readonly waiting: JobList<Job>;
  readonly jobsById: Map<JobId, Job>;
  /** Journaled. The most recently ended jobs, oldest first. */
  readonly ended: Map<JobId, EndedJob>;
  /** Journaled. The number of jobs that have been dropped from `ended`. */
  forgottenJobs: number;
  /** Journaled. */
  readonly pendingCleanups: Map<JobId, PendingCleanup>;
  /** The jobs whose location log has grown during the current event. */
  readonly jobsWithNewLocations: Set<Job>;
  /** New jobs that are being planned or journaled, with the client that waits for each. */
  readonly pendingJobs: Map<JobId, NodeId>;
  /** The latest failures, newest first, and the number of all failures in this epoch. */
  recentFailures: readonly AttemptFailure[];
  failureCount: number;
  /** Replicas on which an attempt has straggled or been overtaken since their last success. */
  readonly slowReplicas: Set<ReplicaRecord>;
  /** The sum of `liveReduces` over all jobs. */
  liveReduces: number;
  /** Journaled replicas that have not registered since recovery. Recovered jobs wait for them. */
  readonly awaitedReplicas: Set<NodeId>;
  awaitUntil: Microseconds;
  /** Something has changed that may allow a queued task to be assigned. */
  needsScheduling: boolean;
  /** The number of attempts assigned in this epoch. */
  assignments: number;
  /** The time of the last event, or -1 before the first. Used to detect pauses. */
  lastEventAt: Microseconds;
  /** When an epoch check last found no successor. */
  lastEpochCheckAt: Microseconds;
  /** The state of the epoch check that must follow a pause. Store operations wait for `none`. */
  pauseCheck: 'none' | 'required' | 'in-flight';
  /** No replica expires before this time. Set after a pause, when heartbeats may be unread. */
  gracePeriodUntil: Microseconds;
  storeRetries: { readonly at: Microseconds; readonly request: StoreRequest }[];
  /** Delayed deletions for ended jobs. */
  cleanups: { at: Microseconds; readonly operation: Deletion }[];
}

export function createState(self: NodeId, timing: Timing): PrimaryState {
  return {
    self,
    timing,
    effects: [],
    epoch: epoch(0),
    journal: { kind: 'listing' },
    entriesUntilCheckpoint: 0,
    proposed: [],
    pending: new Map(),
    lastEffect: 0,
    replicas: new Map(),
    replicasPrunedAt: 0,
    oldestHeard: null,
    newestHeard: null,
    offers: new Queue(),
    jobs: [],
    lastJobOrder: 0,
    waiting: new JobList(),
    jobsById: new Map(),
    ended: new Map(),
    forgottenJobs: 0,
    pendingCleanups: new Map(),
    jobsWithNewLocations: new Set(),
    pendingJobs: new Map(),
    recentFailures: [],
    failureCount: 0,
    slowReplicas: new Set(),
    liveReduces: 0,
    awaitedReplicas: new Set(),
    awaitUntil: 0,
    needsScheduling: false,
    assignments: 0,
    lastEventAt: -1,
    lastEpochCheckAt: 0,
    pauseCheck: 'none',
    gracePeriodUntil: 0,
    storeRetries: [],
    cleanups: [],
  };
}

export function createJob(
  order: number,
  plan: JobPlan,
  client: NodeId,
  submittedThisEpoch: boolean,
): Job {
  const job: Job = {
    order,
    plan,
    hash: jobHash(plan.job),
    client,
    submittedThisEpoch,
    status: 'running',
    error: null,
    outcomePending: false,
    maps: [],
    reduces: [],
    queues: {
      map: { all: new Queue(), retries: new Queue() },
      reduce: { all: new Queue(), retries: new Queue() },
    },
    mapsQueued: 0,
    reducesQueued: 0,
    busySlots: 0,
    liveReduces: 0,
    lastAssignment: 0,
    running: { map: new Set(), reduce: new Set() },
    mapsAvailable: 0,
    mapsAvailableAt: 0,
    mapsCommitted: 0,
    partsCommitted: 0,
    partsPublished: 0,
    versionsDigest: 0,
    locations: [],
    workers: new Set(),
    prepared: false,
    storeOperationsInFlight: 0,
    outage: null,
    stall: null,
    outputsDroppedAt: null,
    restarts: new Map(),
    lastFailure: null,
    finished: {
      map: { count: 0, duration: 0, cost: 0 },
      reduce: { count: 0, duration: 0, cost: 0 },
    },
  };
  for (let i = 0; i < plan.splits.length; i++) job.maps.push(createTask(job, 'map', i));
  for (let i = 0; i < plan.reduces; i++) job.reduces.push(createTask(job, 'reduce', i));
  return job;
}

/** An empty list shared by all tasks, to save memory in large jobs. */
const NONE: readonly never[] = [];

function createTask(job: Job, kind: 'map' | 'reduce', index: number): Task {
  return {
    job,
    kind,
    index,
    queued: false,
    live: NONE,
    nextNumber: 0,
    pendingCommit: null,
    pendingFailures: 0,
    canonical: null,
    copies: NONE,
    rerunCancelled: false,
    committed: null,
    failures: NONE,
    error: null,
    processesLost: NONE,
    storeFullAborts: 0,
    shuffle: null,
    avoid: NONE,
    revokedFromEarlierEpochs: NONE,
  };
}

/** Returns the tasks that produce parts: the reduces, or the maps of a map-only job. */
export function committingTasks(job: Job): readonly Task[] {
  return job.plan.reduces === 0 ? job.maps : job.reduces;
}

export function taskOf(job: Job, attempt: AttemptId): Task | undefined {
  return (attempt.kind === 'map' ? job.maps : job.reduces)[attempt.task];
}

/** Returns an attempt's task, or undefined if its job is unknown or has ended. */
export function findTask(state: PrimaryState, attempt: AttemptId): Task | undefined {
  const job = state.jobsById.get(attempt.job);
  return job === undefined ? undefined : taskOf(job, attempt);
}
