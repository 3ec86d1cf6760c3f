/**
 * What an observer of a MapReduce cluster can see: the kernel's hooks (`kernel/observer.ts`), hooks
 * for the journal, the output store and user code, and read-only views of the cluster's real state.
 */
import type {
  AttemptId,
  ContentChecksum,
  Effect,
  Epoch,
  JobCompleted,
  JobId,
  JobProgress,
  JournalEntry,
  LocalMapOutput,
  Microseconds,
  NodeId,
  ScoreboardEntry,
  StoreOperation,
  StoreStatus,
  TaskCounters,
  TaskError,
  Timing,
} from '@lisping/core/protocol';
import type { PartContent } from './task-result.ts';

/** The hooks that a cluster adds to the kernel's. */
export interface ClusterHooks {
  /** The cluster is built and no event has run. `world` stays valid through `end`. */
  begin?(world: WorldView): void;
  /** The output store applied or rejected an operation. `world.store` shows the new state. */
  storeApplied?(
    now: Microseconds,
    issuer: NodeId,
    operation: StoreOperation,
    answer: StoreStatus,
  ): void;
  /** The marker of an epoch was created. */
  journalCreated?(now: Microseconds, node: NodeId, epoch: Epoch): void;
  /** An epoch's first checkpoint became durable. `journalDurable` follows, with its first entry. */
  journalAdopted?(now: Microseconds, node: NodeId, adoption: Adoption): void;
  /**
   * Entries that `node` wrote became durable in an epoch's log, starting at index `first`. After a
   * crash during a write, only a prefix does. A read makes the entries that it sees durable, even
   * before the writer is acknowledged.
   */
  journalDurable?(
    now: Microseconds,
    node: NodeId,
    epoch: Epoch,
    first: number,
    entries: readonly JournalEntry[],
  ): void;
  /** An attempt's user code ran, or its memoized result was used. */
  executed?(now: Microseconds, node: NodeId, execution: Execution): void;
  /** The time allowed since `healed` starts again. `deadline.ts` explains when that happens. */
  progressed?(now: Microseconds): void;
  /** The client reported a job's final status to the user. */
  jobCompleted?(now: Microseconds, node: NodeId, result: JobCompleted): void;
  /** The run is over. `world` shows the final state. */
  end?(now: Microseconds, verdict: 'converged' | 'stuck' | 'stopped'): void;
}

/**
 * The history on which an epoch builds. Observers see the journal as if it were never compacted: an
 * epoch's *log* is the first entry of its first checkpoint, followed by all that it appended. A
 * checkpoint that loses a decision therefore shows as a primary that contradicts the logs.
 */
export interface Adoption {
  readonly epoch: Epoch;
  readonly prefixes: readonly AdoptedPrefix[];
}

/** The leading entries of an earlier epoch's log that a later epoch read. */
export interface AdoptedPrefix {
  readonly epoch: Epoch;
  readonly entries: number;
}

/** One execution of user code on a replica. */
export interface Execution {
  readonly attempt: AttemptId;
  readonly kind: 'map' | 'reduce';
  /** For a map, one checksum per partition; empty for a reduce. */
  readonly checksums: readonly ContentChecksum[];
  /** The part written by a reduce or by the map of a map-only job; otherwise null. */
  readonly part: PartContent | null;
  readonly counters: TaskCounters | null;
  readonly error: TaskError | null;
  /**
   * For a reduce, the outputs that it consumed, by map. An entry is null if the attempt had no
   * verified segment of that map, which is a protocol bug.
   */
  readonly consumed: readonly (ConsumedOutput | null)[];
}

/** A map output from which a reduce consumed a segment. */
interface ConsumedOutput {
  /** The map attempt that produced it. */
  readonly attempt: AttemptId;
  /** The checksums of the stored bytes, by partition. */
  readonly checksums: readonly ContentChecksum[];
}

/** The real state of the cluster. Valid at any time, but too slow to read on every event. */
export interface WorldView {
  readonly timing: Timing;
  readonly replicas: number;
  readonly slots: number;
  readonly now: Microseconds;
  readonly store: StoreView;
  /** Node ids are consecutive from 0. */
  process(node: NodeId): ProcessView;
  /** A replica's disk and running attempts. */
  replica(index: number): ReplicaView;
  /** The progress that the client displays, or undefined if it does not know the job. */
  progress(job: JobId): JobProgress | undefined;
  /** The scoreboard of the primary at this node; empty if no primary is up there. */
  scoreboard(node: NodeId): readonly ScoreboardEntry[];
}

export interface ProcessView {
  readonly node: NodeId;
  readonly name: string;
  readonly up: boolean;
  readonly paused: boolean;
  /** The number of times that the process has started. */
  readonly incarnation: number;
}

export interface ReplicaView {
  /** The attempts whose user code is running. */
  readonly executing: readonly AttemptId[];
  /** The number of attempts that have a directory. Cheap enough to read on every heartbeat. */
  readonly working: number;
  /** The attempts that have a directory, with fetched segments or a part not yet uploaded. */
  readonly workspaces: readonly AttemptId[];
  /** The state of each attempt that has a directory. Computed on every read. */
  readonly works: readonly WorkView[];
  /** The map outputs on the disk, intact or not. */
  readonly held: readonly LocalMapOutput[];
}

/** The state of an attempt on a replica. */
export interface WorkView {
  readonly attempt: AttemptId;
  /** The effects that have not completed. */
  readonly asks: readonly Effect[];
  /** For a reduce, the map attempts whose segments it has fetched. */
  readonly segments: readonly AttemptId[];
}

export interface StoreView {
  /** Every output directory that exists. */
  outputs(): readonly OutputView[];
  /** The output directory of that name, if it exists. */
  find(output: string): OutputView | undefined;
}

/** One output directory. */
export interface OutputView {
  readonly output: string;
  /** The job that created the directory. */
  readonly job: JobId;
  readonly parts: ReadonlyMap<number, StoredPart>;
  readonly success: boolean;
  /** The directories `_temporary/<job>` that exist, with their files by name. */
  readonly temporary: ReadonlyMap<JobId, ReadonlyMap<string, StoredPart>>;
}

export interface StoredPart {
  readonly attempt: AttemptId;
  readonly content: PartContent;
  /** False if the upload was interrupted and only some of the bytes were stored. */
  readonly whole: boolean;
}
