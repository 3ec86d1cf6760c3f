/**
 * The interface between the state machines and their host: effects and their results.
 *
 * A state machine performs no I/O and never blocks. It appends effects to a buffer, and the host
 * (the simulator, for example) drains the buffer after every call. An effect that has an `effect`
 * id is asynchronous: the host reports its result by calling `completed`. Retries are the state
 * machine's responsibility, not the host's.
 *
 * A host must:
 * 1. Start the effects in order, before its next call into the state machine.
 * 2. Persist the data of a durable effect before completing it.
 * 3. Verify the length and checksum of fetched data, and report a mismatch as `corrupt`.
 * 4. Complete every asynchronous effect exactly once, unless the process crashes or the attempt is
 *    abandoned. A timeout is reported as `unknown`, `unreachable` or `ok: false`.
 * 5. Make one call at a time, pass a monotonic clock, and make no call after `step-down`.
 */
import type {
  AttemptId,
  ContentChecksum,
  EffectId,
  Endpoint,
  Epoch,
  JobId,
  Microseconds,
  NodeId,
} from './ids.ts';
import type { ClusterStatus } from './cluster-status.ts';
import type { JournalEntry } from './journal-entries.ts';
import type { Message } from './messages.ts';
import type {
  JobPlan,
  JobSpec,
  MapOutputLocation,
  PartIdentity,
  TaskCounters,
  TaskError,
  TaskSpec,
} from './plan.ts';

/** Identifies a timer within one state machine. Setting a pending timer reschedules it. */
export type TimerId = number;

/** Sends a message. The network may delay, reorder, duplicate or drop it. */
export interface Send {
  readonly kind: 'send';
  readonly to: NodeId;
  readonly message: Message;
}
/** Calls `timer(now, timer)` once, after a delay measured on the node's own clock. */
export interface SetTimer {
  readonly kind: 'set-timer';
  readonly timer: TimerId;
  readonly after: Microseconds;
}
/** Cancels a pending timer. */
export interface CancelTimer {
  readonly kind: 'cancel-timer';
  readonly timer: TimerId;
}

// ---------------------------------------------------------------- replica

/**
 * Runs a map attempt: verifies the split's identity, applies the user's map function, combines,
 * partitions and sorts, then persists the segments, checksums and counters under the attempt's id.
 * In a map-only job, it writes a part to the attempt's workspace instead.
 *
 * Result: `mapped`, `part`, `failed`, `process-lost`, `unavailable` or `disk-full`.
 */
export interface RunMap {
  readonly kind: 'run-map';
  readonly effect: EffectId;
  readonly attempt: AttemptId;
  readonly task: TaskSpec;
}
/**
 * Copies segments of one partition from a replica (possibly this one) into the attempt's
 * workspace, and verifies their lengths and checksums.
 *
 * Result: `fetched`, `unreachable`, or `disk-full` if this replica cannot store the segments.
 */
export interface Fetch {
  readonly kind: 'fetch';
  readonly effect: EffectId;
  readonly attempt: AttemptId;
  readonly from: NodeId;
  readonly endpoint: Endpoint;
  readonly partition: number;
  readonly locations: readonly MapOutputLocation[];
}
/**
 * Runs a reduce attempt: merges the fetched segments in map order, applies the user's reduce
 * function, and writes a part to the attempt's workspace. `sources[m]` identifies the verified
 * segment of map `m`.
 *
 * Result: `part`, `failed`, `process-lost`, `unavailable` or `disk-full`.
 */
export interface RunReduce {
  readonly kind: 'run-reduce';
  readonly effect: EffectId;
  readonly attempt: AttemptId;
  readonly task: TaskSpec;
  readonly sources: readonly MapOutputLocation[];
}
/**
 * Stops an attempt and deletes its workspace, including any map output whose `run-map` has not
 * completed. The host need not complete the attempt's outstanding effects.
 */
export interface Abandon {
  readonly kind: 'abandon';
  readonly attempt: AttemptId;
}
/** Deletes the output of a map attempt from the local disk, if it is there. */
export interface Discard {
  readonly kind: 'discard';
  readonly attempt: AttemptId;
}

// ---------------------------------------------------------------- the output store

/** An operation on the output store. Every operation is idempotent, so it is safe to retry. */
export type StoreOperation =
  /** Creates the output directory, tagged with the job id. `exists` if it is not this job's. */
  | { readonly kind: 'make-output'; readonly output: string; readonly job: JobId }
  /** Creates `_temporary/<job>` in the output directory. */
  | { readonly kind: 'make-temporary'; readonly output: string; readonly job: JobId }
  /**
   * Writes the attempt's part to `_temporary/<job>/<attempt>`. Never creates parent directories.
   */
  | {
      readonly kind: 'upload';
      readonly output: string;
      readonly attempt: AttemptId;
      readonly part: PartIdentity;
    }
  /**
   * Renames the upload to its final name. Never overwrites: `taken` if a different part is there.
   */
  | {
      readonly kind: 'publish';
      readonly output: string;
      readonly attempt: AttemptId;
      readonly part: PartIdentity;
    }
  /** Creates the `_SUCCESS` marker. `no-source` unless the directory has this many parts. */
  | {
      readonly kind: 'make-success';
      readonly output: string;
      readonly job: JobId;
      readonly parts: number;
    }
  /** Deletes `_temporary/<job>` recursively, if it exists. */
  | { readonly kind: 'delete-temporary'; readonly output: string; readonly job: JobId }
  /** Deletes the output directory recursively, if it exists and belongs to this job. */
  | { readonly kind: 'delete-output'; readonly output: string; readonly job: JobId };

/** Sends an operation to the output store, without retrying. Result: `store`. */
export interface Store {
  readonly kind: 'store';
  readonly effect: EffectId;
  readonly operation: StoreOperation;
}

// ---------------------------------------------------------------- primary

/** Lists a job's inputs and computes their splits. Result: `planned` or `plan-failed`. */
export interface Plan {
  readonly kind: 'plan';
  readonly effect: EffectId;
  readonly spec: JobSpec;
}

// The journal has one file per epoch, which is also that epoch's marker. Entries are plain JSON
// data, and the host stores each with a checksum. At most one journal result is outstanding.

/**
 * Lists the epochs that have a file, in any order. The list must be a snapshot of the directory.
 *
 * Result: `journal-list`, or `journal-failed`. Never report a failure as an empty list.
 */
export interface JournalList {
  readonly kind: 'journal-list';
  readonly effect: EffectId;
}
/**
 * Creates an epoch's empty file exclusively, and syncs the directory.
 *
 * Result: `journal-created`, or `journal-failed` for an error such as a full or read-only disk.
 * After `exists` and `unknown` (a timeout), the primary tries the next epoch at once.
 */
export interface JournalCreate {
  readonly kind: 'journal-create';
  readonly effect: EffectId;
  readonly epoch: Epoch;
}
/**
 * Reads an epoch's file. A missing or empty file has no entries. A torn tail, which is an
 * incomplete or mismatching entry with no intact entry after it, is ignored.
 *
 * Result: `journal-read`; `journal-corrupt` if the file's first entry is not intact, or if an
 * intact entry follows one that is not; `journal-failed` for an I/O error.
 */
export interface JournalRead {
  readonly kind: 'journal-read';
  readonly effect: EffectId;
  readonly epoch: Epoch;
}
/**
 * Atomically replaces the contents of an epoch's file: writes a temporary file, syncs it, renames
 * it over the epoch's file, and syncs the directory. Later appends go to the new file. This is the
 * first write of every epoch, and the primary repeats it to compact the journal.
 *
 * Result: `journal-written`.
 */
export interface JournalCheckpoint {
  readonly kind: 'journal-checkpoint';
  readonly effect: EffectId;
  readonly epoch: Epoch;
  readonly entries: readonly JournalEntry[];
}
/** Appends entries to an epoch's file and syncs it. Result: `journal-written`. */
export interface JournalWrite {
  readonly kind: 'journal-write';
  readonly effect: EffectId;
  readonly epoch: Epoch;
  readonly entries: readonly JournalEntry[];
}
/**
 * Deletes the files, including temporary ones, of all epochs below `before`, in any order. It has
 * no result and needs no sync: the next primary deletes whatever is left.
 */
export interface JournalDelete {
  readonly kind: 'journal-delete';
  readonly before: Epoch;
}

/**
 * Terminates the primary process. The host must drop any effects that follow this one.
 *
 * - `superseded`: the journal has a higher epoch.
 * - `journal-failed`: a journal operation failed. A restart is safe.
 * - `journal-corrupt`: the newest journal file is corrupt. A restart fails in the same way.
 */
export interface StepDown {
  readonly kind: 'step-down';
  readonly reason: 'superseded' | 'journal-failed' | 'journal-corrupt';
}

// ---------------------------------------------------------------- client

/** Reports a job's final status to the user. Emitted once per job. */
export interface JobCompleted {
  readonly kind: 'job-completed';
  readonly job: JobId;
  readonly status: 'succeeded' | 'failed' | 'cancelled';
  readonly error: TaskError | null;
  readonly counters: TaskCounters | null;
}

/** Delivers the snapshot that `Client.requestStatus` asked for. */
export interface StatusReceived {
  readonly kind: 'status-received';
  readonly status: ClusterStatus;
}

/** An action that a state machine asks its host to perform. */
export type Effect =
  | Send
  | SetTimer
  | CancelTimer
  | RunMap
  | Fetch
  | RunReduce
  | Abandon
  | Discard
  | Store
  | Plan
  | JournalList
  | JournalCreate
  | JournalRead
  | JournalCheckpoint
  | JournalWrite
  | JournalDelete
  | StepDown
  | JobCompleted
  | StatusReceived;

/**
 * The result for one segment of a {@link Fetch}, in the order of its `locations`.
 *
 * `missing` and `corrupt` describe the source's own copy. If that is intact but arrives damaged,
 * the transfer has failed, and the result of the whole fetch is `unreachable`.
 */
export type FetchStatus = 'ok' | 'missing' | 'corrupt';

/**
 * The result of a {@link StoreOperation}.
 *
 * - `exists`: the output directory exists and does not belong to this job.
 * - `taken`: the part exists with different content.
 * - `no-source`: the upload to be published, or a published part, does not exist.
 * - `no-parent`: the parent directory does not exist.
 * - `full`: the store is out of space.
 * - `unknown`: the outcome is indeterminate. The operation may have been applied, or may still be.
 */
export type StoreStatus =
  'ok' | 'exists' | 'taken' | 'no-source' | 'no-parent' | 'full' | 'unknown';

/** The result of an asynchronous effect. Each effect lists the kinds that it can produce. */
export type EffectResult =
  | {
      readonly kind: 'mapped';
      readonly checksums: readonly ContentChecksum[];
      /** The length of each segment in bytes. */
      readonly lengths: readonly number[];
      readonly counters: TaskCounters;
    }
  /** The part is in the attempt's workspace, ready for upload. */
  | { readonly kind: 'part'; readonly part: PartIdentity; readonly counters: TaskCounters }
  | { readonly kind: 'failed'; readonly error: TaskError }
  | { readonly kind: 'process-lost'; readonly record: number | null }
  /** The replica could not get the code or the input. A later attempt may be able to. */
  | { readonly kind: 'unavailable'; readonly error: TaskError }
  /** The replica's local disk is full. */
  | { readonly kind: 'disk-full' }
  | { readonly kind: 'fetched'; readonly statuses: readonly FetchStatus[] }
  | { readonly kind: 'unreachable' }
  | { readonly kind: 'store'; readonly status: StoreStatus }
  | { readonly kind: 'planned'; readonly plan: JobPlan }
  | { readonly kind: 'plan-failed'; readonly error: TaskError }
  | { readonly kind: 'journal-list'; readonly epochs: readonly Epoch[] }
  | { readonly kind: 'journal-created'; readonly created: 'created' | 'exists' | 'unknown' }
  | { readonly kind: 'journal-read'; readonly entries: readonly JournalEntry[] }
  | { readonly kind: 'journal-written'; readonly ok: boolean }
  | { readonly kind: 'journal-failed' }
  | { readonly kind: 'journal-corrupt' };

/** The effects that a state machine has emitted. The same array is reused for every call. */
export type EffectBuffer = Effect[];

/** A deterministic state machine: the same sequence of calls always emits the same effects. */
export interface Machine {
  /** Called once, when the process starts. */
  start(now: Microseconds): void;
  /** Delivers a message. */
  receive(now: Microseconds, from: NodeId, message: Message): void;
  /** Reports that a timer has fired. */
  timer(now: Microseconds, timer: TimerId): void;
  /** Delivers the result of an asynchronous effect. */
  completed(now: Microseconds, effect: EffectId, result: EffectResult): void;
  /** The effects emitted so far. The host performs them and empties the buffer after each call. */
  readonly effects: EffectBuffer;
}
