/**
 * The entries of the primary's write-ahead journal. The primary persists each decision before it
 * acts on it, so a successor that replays the journal learns every decision that took effect.
 *
 * A later release replays these entries too. Before you change one, see
 * docs/reference/stored-formats.md.
 */
import type { AttemptId, ContentChecksum, Endpoint, JobId, NodeId } from './ids.ts';
import type { JobPlan, JobProgress, PartIdentity, TaskCounters, TaskError } from './plan.ts';

/** What the primary retains of an ended job, to answer status requests and late submissions. */
export interface EndedJob {
  readonly name: string;
  readonly status: 'succeeded' | 'failed' | 'cancelled';
  readonly error: TaskError | null;
  readonly counters: TaskCounters | null;
  /** The `partsDigest` of the committed parts. Absent unless the job has succeeded. */
  readonly partsDigest?: number;
  readonly progress: JobProgress;
}

/** An ended job whose directories a late store operation may still recreate. */
export interface PendingCleanup {
  readonly job: JobId;
  readonly output: string;
  readonly succeeded: boolean;
}

/**
 * The first entry of every epoch's file. With the `entries` entries after it, which describe the
 * replicas and the unfinished jobs, it replaces all earlier history.
 */
export interface Checkpoint {
  readonly kind: 'checkpoint';
  readonly entries: number;
  /** The number of jobs that ended before those in `endedJobs`. */
  readonly forgottenJobs: number;
  /** In the order in which they ended. */
  readonly endedJobs: readonly (readonly [JobId, EndedJob])[];
  readonly cleanups: readonly PendingCleanup[];
}
/** A replica registered for the first time, or again after it was declared lost. */
export interface ReplicaJoined {
  readonly kind: 'replica-joined';
  readonly replica: NodeId;
  /** The replica's endpoint when it joined. Each later registration overrides it. */
  readonly endpoint: Endpoint;
}
/** A replica was declared lost, so a successor does not wait for it to register. */
export interface ReplicaLost {
  readonly kind: 'replica-lost';
  readonly replica: NodeId;
  /** The replica had announced its shutdown. This affects only the status and the log. */
  readonly drained?: true;
}
/** A change to the set of registered replicas. */
export type MembershipChange = ReplicaJoined | ReplicaLost;
/** A job was accepted, with its inputs resolved into splits. */
export interface JobSubmitted {
  readonly kind: 'job-submitted';
  readonly plan: JobPlan;
  readonly client: NodeId;
}
/** A job ended without starting: planning failed, or its cancellation arrived first. */
export interface JobRejected {
  readonly kind: 'job-rejected';
  readonly job: JobId;
  readonly status: 'failed' | 'cancelled';
  readonly error: TaskError | null;
}
/**
 * Commits a map's canonical output, the one that all reduces must consume. The version starts at 1
 * and increases when a re-run of the map produces different checksums.
 */
export interface MapCommitted {
  readonly kind: 'map-committed';
  readonly attempt: AttemptId;
  readonly version: number;
  readonly checksums: readonly ContentChecksum[];
  readonly lengths: readonly number[];
  readonly counters: TaskCounters;
}
/** Commits the part of a reduce, or of a map in a map-only job. */
export interface PartCommitted {
  readonly kind: 'part-committed';
  readonly attempt: AttemptId;
  readonly part: PartIdentity;
  readonly counters: TaskCounters;
}
/** An attempt failed. It is journaled so that the task's retry limit survives a restart. */
export interface AttemptFailed {
  readonly kind: 'attempt-failed';
  readonly attempt: AttemptId;
  readonly error: TaskError;
}
/** An attempt's process crashed on this replica while user code was processing `record`. */
export interface ProcessLost {
  readonly kind: 'process-lost';
  readonly attempt: AttemptId;
  readonly replica: NodeId;
  readonly record: number;
}
/**
 * Decides how a job ends. The first outcome wins, except that `failing` replaces `succeeding` if
 * the output was deleted before `_SUCCESS` could be written.
 */
export interface JobOutcome {
  readonly kind: 'job-outcome';
  readonly job: JobId;
  readonly outcome: 'succeeding' | 'failing' | 'cancelling';
  readonly error: TaskError | null;
}
/** The job's output has been finalized or deleted. Clients may now see the final status. */
export interface JobEnded {
  readonly kind: 'job-ended';
  readonly job: JobId;
  readonly status: 'succeeded' | 'failed' | 'cancelled';
}
/** An ended job's deletions were repeated after `maxStoreDelay`, so no successor has to. */
export interface JobCleaned {
  readonly kind: 'job-cleaned';
  readonly job: JobId;
}

export type JournalEntry =
  | Checkpoint
  | ReplicaJoined
  | ReplicaLost
  | JobSubmitted
  | JobRejected
  | MapCommitted
  | PartCommitted
  | AttemptFailed
  | ProcessLost
  | JobOutcome
  | JobEnded
  | JobCleaned;
