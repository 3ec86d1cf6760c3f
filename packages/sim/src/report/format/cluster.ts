/**
 * The status of a live cluster, as `lisping status --json` prints it and the dashboard reads it.
 */
import type { SourceRef } from '@lisping/core';
import type { ScoreboardEntry } from '@lisping/core/protocol';

/** The result of the latest request to the primary. */
export interface ClusterSnapshot {
  /** The primary's HOST:PORT. */
  readonly address: string;
  /** The latest answer, or null if there was none yet. It is out of date if `error` is set. */
  readonly status: ClusterView | null;
  /** Why the latest request failed. */
  readonly error: { readonly message: string; readonly hint: string } | null;
}

export interface ClusterView {
  /** When the primary answered, in ISO 8601. */
  readonly time: string;
  readonly epoch: number;
  /** Sorted by address. */
  readonly replicas: readonly ReplicaView[];
  /** Running jobs, then recently ended ones. */
  readonly jobs: readonly JobView[];
  /** Running attempts, the oldest first. */
  readonly attempts: readonly AttemptView[];
  /** Recently failed attempts, the latest first. */
  readonly failures: readonly FailureView[];
  /** The number of entries that the primary left out of each list. */
  readonly omitted: Readonly<Record<'replicas' | 'jobs' | 'attempts' | 'failures', number>>;
}

export interface ReplicaView {
  readonly id: string;
  readonly address: string;
  readonly state: ScoreboardEntry['state'];
  readonly slots: number;
  readonly running: number;
  readonly mapOutputs: number;
  /** Null if the replica has not contacted the primary since the primary started. */
  readonly heartbeatAgeMilliseconds: number | null;
  /** The time since the replica was last declared lost. Null if this primary has never done so. */
  readonly lossAgeMilliseconds: number | null;
}

export interface JobView {
  readonly id: string;
  readonly name: string;
  readonly status: string;
  /** Task counts, and each phase's progress from 0 to 1, which includes running attempts. */
  readonly progress: {
    readonly maps: number;
    readonly mapsDone: number;
    readonly mapProgress: number;
    readonly reduces: number;
    readonly reducesDone: number;
    readonly reduceProgress: number;
  };
  readonly counters: Readonly<Record<string, number>>;
  readonly omittedCounters: number;
  /** What holds up the job. `error` is that of the attempt that is being retried. */
  readonly wait: {
    readonly kind: string;
    readonly message: string;
    readonly error: ErrorView | null;
  } | null;
  readonly error: ErrorView | null;
}

export interface AttemptView {
  /** Such as `map-3/1.0`. It is unique within the job. */
  readonly id: string;
  readonly kind: 'map' | 'reduce';
  readonly job: string;
  readonly replica: string;
  /** From 0 to 1. */
  readonly progress: number;
  readonly runningMilliseconds: number;
}

interface FailureView {
  readonly attempt: string;
  readonly job: string;
  readonly replica: string;
  readonly error: ErrorView;
}

/** The dashboard gets no `message` or `text`, because they can quote the user's data. */
export interface ErrorView {
  readonly code: string;
  readonly message?: string;
  /** The task that used up its retries. */
  readonly exhausted?: { readonly kind: string; readonly task: number };
  readonly where?: SourceRef;
  readonly record?: { readonly input: string; readonly offset: number; readonly text?: string };
}
