/**
 * The entries of the primary's write-ahead journal. The primary persists each decision before it
 * acts on it, so a successor that replays the journal learns every decision that took effect.
 */
import type { AttemptId, Endpoint, Epoch, JobId, NodeId } from './ids.ts';
import type { JobPlan, PartIdentity, TaskCounters, TaskError } from './plan.ts';
import type { ContentChecksum } from './ids.ts';

/** The part of an earlier epoch's file that a later epoch read and adopted as its history. */
export interface AdoptedPrefix {
  readonly epoch: Epoch;
  /** The number of adopted entries. Later entries in the same file are ignored forever. */
  readonly entries: number;
  /** The host's running checksum over those entries. */
  readonly checksum: ContentChecksum;
}

/** The first entry of every epoch's file. It fixes the history that the epoch builds on. */
export interface Adoption {
  readonly kind: 'adoption';
  readonly epoch: Epoch;
  readonly prefixes: readonly AdoptedPrefix[];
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
/** Decides how a job ends. If the journal has several outcomes for a job, the first one wins. */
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

export type JournalEntry =
  | Adoption
  | ReplicaJoined
  | ReplicaLost
  | JobSubmitted
  | JobRejected
  | MapCommitted
  | PartCommitted
  | AttemptFailed
  | ProcessLost
  | JobOutcome
  | JobEnded;
