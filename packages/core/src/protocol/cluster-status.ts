/** The primary's summary of the cluster, for `lisping status`, the dashboard and metrics. */
import type { AttemptId, Endpoint, Epoch, JobId, Microseconds, NodeId } from './ids.ts';
import type { JobProgress, JobState, TaskCounters, TaskError } from './plan.ts';

/** The states in which the scoreboard shows a replica. */
export const REPLICA_STATES = [
  'joining',
  'idle',
  'mapping',
  'shuffling',
  'reducing',
  'draining',
  'suspect',
  'lost',
  'newer-epoch',
] as const;

/** What holds up a job. */
export interface WaitReason {
  readonly kind:
    'no-replicas' | 'newer-epoch' | 'queued' | 'retrying' | 'fetch-failures' | 'output-store';
  /** Such as `Queued behind job 3f2a`. It never quotes the user's data. */
  readonly message: string;
  /** For `retrying`, the error of the latest attempt. */
  readonly error: TaskError | null;
}

/** The primary's view of one replica. */
export interface ScoreboardEntry {
  readonly id: NodeId;
  readonly endpoint: Endpoint;
  /**
   * `newer-epoch`: the replica knew a later state of the primary than the one that was restored.
   */
  readonly state: (typeof REPLICA_STATES)[number];
  readonly slots: number;
  /** The number of attempts that occupy a slot of the replica. */
  readonly running: number;
  /** The number of map outputs on the replica. */
  readonly mapOutputs: number;
  /** Null if the replica has not contacted this primary, which knows it only from the journal. */
  readonly lastHeartbeatAge: Microseconds | null;
  /** The time since this primary last declared the replica lost, even if it has returned. */
  readonly lastLossAge: Microseconds | null;
}

/** A running or ended job. */
export interface JobSummary {
  readonly id: JobId;
  /** Empty if the job ended before it was planned. */
  readonly name: string;
  readonly status: JobState;
  readonly progress: JobProgress;
  /** The sums over the attempts committed so far. Empty once the job has failed or is cancelled. */
  readonly counters: TaskCounters;
  /** The number of counters that were left out for lack of space. */
  readonly omittedCounters: number;
  readonly wait: WaitReason | null;
  readonly error: TaskError | null;
}

/** A running attempt. */
export interface AttemptSummary {
  readonly attempt: AttemptId;
  readonly replica: NodeId;
  /** From 0 to 1, as of the replica's last heartbeat. */
  readonly progress: number;
  /** The time since this primary assigned or adopted the attempt. */
  readonly runningTime: Microseconds;
}

/** An attempt that failed, or whose process crashed. */
export interface AttemptFailure {
  readonly attempt: AttemptId;
  readonly replica: NodeId;
  readonly error: TaskError;
}

/**
 * A snapshot of the cluster. Its JSON encoding is always below 256 KB: a list that does not fit is
 * cut, and a long text in an error is shortened and ends with `…`.
 */
export interface ClusterStatus {
  readonly epoch: Epoch;
  /** Lost replicas come last. */
  readonly replicas: readonly ScoreboardEntry[];
  /** The running jobs in submission order, then the most recently ended ones, newest first. */
  readonly jobs: readonly JobSummary[];
  readonly attempts: readonly AttemptSummary[];
  /** The most recent failures in this epoch, newest first. */
  readonly failures: readonly AttemptFailure[];
  /** The number of entries that were cut from the end of each list. */
  readonly omitted: Readonly<Record<'replicas' | 'jobs' | 'attempts' | 'failures', number>>;
}
