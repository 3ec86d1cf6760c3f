/**
 * Jobs, tasks and their results as the protocol sees them: ids, counts and checksums. User code and
 * record data never reach the state machines; the host handles both.
 */
import type { ErrorCode, JobFunction, RecordRef, SourceRef } from '@lisping/core';
import type { AttemptId, ContentChecksum, Endpoint, Incarnation, JobId, TaskKind } from './ids.ts';

/** A job as submitted by a client. */
export interface JobSpec {
  readonly job: JobId;
  /** The name that is shown to users. */
  readonly name: string;
  /** A short reference to the list of input files, which the host resolves. */
  readonly input: string;
  readonly splitBytes: number;
  /** The number of reduce tasks. With 0, the job is map-only and each map commits its own part. */
  readonly reduces: number;
  /** The output directory in the output store. It must not exist yet. */
  readonly output: string;
  /** A short reference to the exact code that replicas must run, which the host resolves. */
  readonly code: string;
  /** The index of the job within the code's pipeline, or 0 if the code defines a single job. */
  readonly pass: number;
  /** The values that user code reads as the job's parameters. */
  readonly parameters: Readonly<Record<string, string>>;
}

/**
 * The input of one map task: a byte range of the input file with the index `file`. If the task
 * reads further files, the host knows them, and `length` includes their bytes.
 */
export interface PlannedSplit {
  readonly file: number;
  readonly start: number;
  readonly length: number;
  /** A fingerprint of the whole file at planning time. An attempt fails if the file has changed. */
  readonly identity: ContentChecksum;
}

/** A job with its splits. Map task `i` reads `splits[i]`. A plan is never sent in a message. */
export interface JobPlan extends JobSpec {
  readonly splits: readonly PlannedSplit[];
}

/**
 * What a replica needs to know to run one task. Its size does not depend on the number of tasks.
 */
export interface TaskSpec extends JobSpec {
  /** The number of map tasks in the job. */
  readonly maps: number;
  /** The input of a map task. Null for a reduce task. */
  readonly split: PlannedSplit | null;
}

/** Returns the number of part files that a job produces. */
export function partCount(plan: JobPlan): number {
  return plan.reduces === 0 ? plan.splits.length : plan.reduces;
}

/** User-defined and built-in counters, by name. */
export type TaskCounters = Readonly<Record<string, number>>;

/** The length in bytes and the checksum of a part file. */
export interface PartIdentity {
  readonly length: number;
  readonly checksum: ContentChecksum;
}

/** The reason why a task or job failed, as plain data that can be sent and journaled. */
export interface TaskError {
  readonly code: ErrorCode;
  readonly message: string;
  /** Overrides the code's default hint. */
  readonly hint?: string;
  /** Present if this is the last error of a task that has used up its attempts. */
  readonly exhausted?: {
    readonly kind: TaskKind;
    readonly task: number;
    readonly failures: number;
  };
  readonly record?: RecordRef;
  readonly functionName?: JobFunction;
  readonly where?: SourceRef;
  /** The last lines that the attempt printed. */
  readonly printed?: string;
}

/** How an attempt ended. Only `failed`, and `process-lost` in a record, count against the task. */
export type Outcome =
  /** A map attempt persisted its segments. There is one checksum and length per partition. */
  | {
      readonly kind: 'mapped';
      readonly checksums: readonly ContentChecksum[];
      readonly lengths: readonly number[];
      readonly counters: TaskCounters;
    }
  /** An attempt uploaded its part. `consumed` is the digest of the map output versions it read. */
  | {
      readonly kind: 'stored';
      readonly part: PartIdentity;
      readonly consumed: number;
      readonly counters: TaskCounters;
    }
  | { readonly kind: 'failed'; readonly error: TaskError }
  /** The replica could not get the job's code or the task's input. */
  | { readonly kind: 'unavailable'; readonly error: TaskError }
  /** The process that ran user code crashed. `record` is null if it was not processing a record. */
  | { readonly kind: 'process-lost'; readonly record: number | null }
  /** The replica stopped the attempt for a reason unrelated to user code (Hadoop's KILLED). */
  | {
      readonly kind: 'aborted';
      readonly reason:
        | 'lease-expired'
        | 'upload-failed'
        | 'output-deleted'
        | 'store-full'
        | 'disk-full'
        | 'stale-input';
    };

/**
 * An entry of a job's location log, as read by one reducer: where to fetch its segment of a map.
 */
export interface MapOutputLocation {
  readonly map: number;
  /** Increases only when the canonical checksums change. */
  readonly version: number;
  /** The node that holds the output, or -1 if the output is lost and the map has to be re-run. */
  readonly source: number;
  /** The incarnation of `source` that reported the output. */
  readonly sourceIncarnation: Incarnation;
  /** Where `source` serves segments. Empty if the output is lost. */
  readonly endpoint: Endpoint;
  /** The attempt that produced this copy. The source stores segments by attempt id. */
  readonly attempt: AttemptId;
  /** The checksum of the canonical segment of the reducer's partition. */
  readonly checksum: ContentChecksum;
  /** The length of that segment in bytes. */
  readonly length: number;
}

/** A map output on a replica's local disk. */
export interface LocalMapOutput {
  readonly attempt: AttemptId;
  readonly checksums: readonly ContentChecksum[];
  readonly lengths: readonly number[];
  readonly counters: TaskCounters;
}

/** The state of a job. `succeeded`, `failed` and `cancelled` are final. */
export type JobState =
  'running' | 'succeeding' | 'failing' | 'cancelling' | 'succeeded' | 'failed' | 'cancelled';

/** Returns true if a job in this state can never change state again. */
export function isFinal(status: JobState): status is 'succeeded' | 'failed' | 'cancelled' {
  return status === 'succeeded' || status === 'failed' || status === 'cancelled';
}

/** The total and committed task counts of a job. */
export interface JobProgress {
  readonly maps: number;
  readonly mapsDone: number;
  readonly reduces: number;
  readonly reducesDone: number;
  /** From 0 to 1, including the progress of running attempts. 0 if there are no such tasks. */
  readonly mapProgress: number;
  readonly reduceProgress: number;
}

/** The share of the shuffle in a reduce attempt's progress, as in Hadoop. */
export const SHUFFLE_SHARE: number = 1 / 3;

/** The progress of a job that has not been planned. */
export const NO_PROGRESS: JobProgress = {
  maps: 0,
  mapsDone: 0,
  reduces: 0,
  reducesDone: 0,
  mapProgress: 0,
  reduceProgress: 0,
};
