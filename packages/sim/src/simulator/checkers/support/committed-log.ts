/**
 * The committed log: the entries that a new primary would recover if it opened the journal now.
 *
 * These are the prefixes that the latest epoch adopted, followed by the log of that epoch.
 * Entries that an older epoch writes beyond its adopted prefix are durable but never committed.
 * This is an independent implementation of the rules in docs/internals/protocol.md.
 *
 * An epoch is the term of one primary. For example, epoch 2 starts and reads five entries of epoch
 * 1: it adopts that prefix. If the old primary then writes a sixth entry, that entry is on disk,
 * but not in the committed log.
 */
import type {
  AttemptId,
  Epoch,
  JobEnded,
  JobId,
  JobOutcome,
  JobPlan,
  JobRejected,
  JournalEntry,
  MapCommitted,
  Microseconds,
  NodeId,
  PartCommitted,
} from '@lisping/core/protocol';
import type { Adoption } from '../../cluster/observer.ts';
import type { Observer } from '../../cluster/protocol.ts';

/** A committed entry and its position in the journal. */
export interface Committed<Entry> {
  readonly entry: Entry;
  readonly epoch: Epoch;
  readonly index: number;
}

/** Returns true if `one` precedes `other` in the log. */
export function isBefore(one: Committed<unknown>, other: Committed<unknown>): boolean {
  return one.epoch === other.epoch ? one.index < other.index : one.epoch < other.epoch;
}

/** Receives the committed entries in order. After a `reset`, the log is replayed from the start. */
export interface JournalReader {
  /** A new epoch has adopted the journal. Entries that are not replayed were never committed. */
  reset?(now: Microseconds, adoption: Adoption): void;
  entry?(now: Microseconds, entry: JournalEntry): void;
  /** The replay after a `reset` is complete. */
  settled?(now: Microseconds, adoption: Adoption): void;
}

type Maybe<T> = T | null;

export class CommittedLog implements Observer {
  /** The latest epoch whose first checkpoint is durable. */
  latestEpoch = 0;
  submitted: Maybe<Committed<JobPlan>> = null;
  refused: Maybe<Committed<JobRejected>> = null;
  outcome: Maybe<Committed<JobOutcome>> = null;
  /** The outcome `succeeding`, even if it has been revoked. A stale primary may still act on it. */
  success: Maybe<Committed<JobOutcome>> = null;
  ended: Maybe<Committed<JobEnded>> = null;
  /** The canonical output of each map. */
  maps: (Committed<MapCommitted> | undefined)[] = [];
  /** By task: the committed part. */
  parts: (Committed<PartCommitted> | undefined)[] = [];
  /** The number of maps with a committed output. */
  mapsWon = 0;
  /** The number of tasks with a committed part. */
  partsWon = 0;
  /** The failures that count toward the retry limit. */
  failures: Committed<Extract<JournalEntry, { kind: 'attempt-failed' | 'process-lost' }>>[] = [];
  /** By node: the replica's last registration, and whether it was lost after that. */
  private joined: Maybe<Committed<JournalEntry>>[] = [];
  private lost: boolean[] = [];
  /** The number of other jobs that ended after this one. */
  private endedLater = 0;

  readonly job: JobId;
  private readonly files: JournalEntry[][] = [];
  private readonly adopted: boolean[] = [];
  private readonly readers: JournalReader[] = [];

  constructor(job: JobId) {
    this.job = job;
  }

  /** Call this before the run begins. */
  subscribe(reader: JournalReader): void {
    this.readers.push(reader);
  }

  /** Returns true if the epoch's first checkpoint is durable, so its primary may send messages. */
  isOpen(epoch: number): boolean {
    return this.adopted[epoch] === true;
  }

  /**
   * Returns the replica's registration as `epoch` knows it, or null. A stale primary cannot know
   * that a later one has declared the replica lost.
   */
  registrationOf(replica: NodeId, epoch: number): Maybe<Committed<JournalEntry>> {
    if (epoch === this.latestEpoch && this.lost[replica] === true) return null;
    return this.joined[replica] ?? null;
  }

  /** Returns the number of durable entries in the epoch's file. */
  lengthOf(epoch: number): number {
    return this.files[epoch]?.length ?? 0;
  }

  journalDurable(
    now: Microseconds,
    _node: NodeId,
    epoch: Epoch,
    first: number,
    entries: readonly JournalEntry[],
  ): void {
    const file = (this.files[epoch] ??= []);
    for (const entry of entries) file.push(entry);
    if (epoch !== this.latestEpoch) return;
    entries.forEach((entry, i) => this.apply(now, entry, epoch, first + i));
  }

  journalAdopted(now: Microseconds, _node: NodeId, adoption: Adoption): void {
    const { epoch } = adoption;
    this.adopted[epoch] = true;
    if (epoch <= this.latestEpoch) return;
    this.latestEpoch = epoch;
    this.clear();
    for (const reader of this.readers) reader.reset?.(now, adoption);
    for (const prefix of adoption.prefixes) {
      const file = this.files[prefix.epoch] ?? [];
      file.slice(0, prefix.entries).forEach((entry, i) => this.apply(now, entry, prefix.epoch, i));
    }
    for (const reader of this.readers) reader.settled?.(now, adoption);
  }

  /** Returns the counted failures of one task, in log order. */
  failuresOf(kind: AttemptId['kind'], task: number): CommittedLog['failures'] {
    return this.failures.filter(
      ({ entry: { attempt } }) => attempt.kind === kind && attempt.task === task,
    );
  }

  private clear(): void {
    this.submitted = null;
    this.refused = null;
    this.outcome = null;
    this.success = null;
    this.ended = null;
    this.maps = [];
    this.parts = [];
    this.mapsWon = 0;
    this.partsWon = 0;
    this.failures = [];
    this.joined = [];
    this.lost = [];
    this.endedLater = 0;
  }

  private apply(now: Microseconds, entry: JournalEntry, epoch: Epoch, index: number): void {
    // Notify readers first, so that they can compare the entry with the previous state.
    for (const reader of this.readers) reader.entry?.(now, entry);
    const isEnd = entry.kind === 'job-ended' || entry.kind === 'job-rejected';
    if (isEnd && (this.ended ?? this.refused) !== null) this.endedLater++;
    switch (entry.kind) {
      case 'checkpoint':
      case 'job-cleaned':
        return;
      case 'replica-joined':
        this.joined[entry.replica] = { entry, epoch, index };
        this.lost[entry.replica] = false;
        return;
      case 'replica-lost':
        this.lost[entry.replica] = true;
        return;
      case 'job-submitted':
        if (entry.plan.job === this.job) {
          this.submitted ??= { entry: entry.plan, epoch, index };
        }
        return;
      case 'job-rejected':
        if (entry.job === this.job) this.refused ??= { entry, epoch, index };
        return;
      case 'map-committed':
        if (entry.attempt.job !== this.job) return;
        if (this.maps[entry.attempt.task] === undefined) this.mapsWon++;
        this.maps[entry.attempt.task] = { entry, epoch, index };
        return;
      case 'part-committed':
        if (entry.attempt.job !== this.job || this.parts[entry.attempt.task] !== undefined) return;
        this.partsWon++;
        this.parts[entry.attempt.task] = { entry, epoch, index };
        return;
      case 'attempt-failed':
      case 'process-lost':
        if (entry.attempt.job === this.job) this.failures.push({ entry, epoch, index });
        return;
      case 'job-outcome':
        if (entry.job !== this.job || (this.outcome !== null && !this.revokesSuccess(entry)))
          return;
        this.outcome = { entry, epoch, index };
        if (entry.outcome === 'succeeding') this.success = this.outcome;
        return;
      case 'job-ended':
        if (entry.job === this.job) this.ended ??= { entry, epoch, index };
        return;
    }
  }

  /**
   * Whether the entry fails a succeeding job whose output was deleted. No other second outcome is
   * allowed.
   */
  revokesSuccess({ outcome, error }: JobOutcome): boolean {
    const isDeleted = outcome === 'failing' && error?.code === 'LISPING_E_OUTPUT_DELETED';
    return isDeleted && this.outcome?.entry.outcome === 'succeeding';
  }

  /** Returns true if so many jobs have ended after this one that a primary may forget it. */
  isForgettable(retainedJobs: number): boolean {
    return this.endedLater >= retainedJobs;
  }

  /** Why the job has no output, or null if it has succeeded or still may. */
  get noOutputReason(): string | null {
    switch (this.outcome?.entry.outcome) {
      case 'failing':
        return 'the job failed';
      case 'cancelling':
        return 'the job was canceled';
      case 'succeeding':
      case undefined:
        return null;
    }
  }
}
