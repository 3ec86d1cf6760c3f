/**
 * Tracks the committed decisions of all jobs in a model: what a new primary would recover from the
 * journal right now. The state is held in typed arrays, so that a million tasks fit in memory.
 *
 * The committed log consists of the prefixes that the latest epoch adopted, followed by the
 * file of that epoch. This module shares no code with the primary's recovery.
 */
import {
  jobId,
  type AttemptId,
  type JobId,
  type JournalEntry,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import type { Adoption } from '../../../../../src/simulator/cluster/observer.ts';
import type { Observer } from '../../../../../src/simulator/cluster/protocol.ts';
import type { ModelJob, ModelWorkload } from '../model.ts';

/** A journal entry reduced to the index of its task or job and one number. */
export type Decision =
  | { readonly kind: 'map-committed'; readonly index: number; readonly value: number }
  | { readonly kind: 'part-committed'; readonly index: number; readonly value: number }
  | { readonly kind: 'outcome'; readonly index: number; readonly value: number }
  | { readonly kind: 'ended'; readonly index: number; readonly value: number };

/** Receives each committed decision before the table applies it. */
export interface DecisionListener {
  onDecision(now: Microseconds, decision: Decision, entry: JournalEntry): void;
}

const KINDS = ['none', 'map-committed', 'part-committed', 'outcome', 'ended'] as const;

/** One epoch's journal file, packed as two numbers per entry. */
class PackedLog {
  length = 0;
  private words = new Float64Array(64);

  push(kind: number, index: number, value: number): void {
    const at = this.length++ * 2;
    if (at === this.words.length) {
      const grown = new Float64Array(at * 2);
      grown.set(this.words);
      this.words = grown;
    }
    this.words[at] = kind * INDEX_LIMIT + index;
    this.words[at + 1] = value;
  }

  read(position: number, visit: (kind: number, index: number, value: number) => void): void {
    const word = this.words[position * 2] ?? 0;
    visit(Math.floor(word / INDEX_LIMIT), word % INDEX_LIMIT, this.words[position * 2 + 1] ?? 0);
  }
}

/** Exceeds every task and job index, so that a kind and an index fit in one number. */
const INDEX_LIMIT = 2 ** 40;

/** Encodes an attempt as a positive number that is unique within its task. */
export function attemptCode({ epoch, number }: AttemptId): number {
  return epoch * 2 ** 20 + number + 1;
}

const OUTCOME_CODES = { succeeding: 1, failing: 2, cancelling: 3 } as const;
const STATUS_CODES = { succeeded: 1, failed: 2, cancelled: 3 } as const;
export const STATUS_NAMES: readonly string[] = ['running', 'succeeded', 'failed', 'cancelled'];

export function statusCode(status: keyof typeof STATUS_CODES): number {
  return STATUS_CODES[status];
}

export class CommitTable implements Observer {
  readonly jobs: readonly ModelJob[];
  /** By task index: the version of a map's canonical output, or 0. */
  readonly versions: Int32Array;
  /** By task index: the {@link attemptCode} of the attempt that committed the part, or 0. */
  readonly winners: Float64Array;
  /** By job index: the code of the journaled outcome, or 0. */
  readonly outcomes: Uint8Array;
  /** By job index: the {@link statusCode} of the final status, or 0. */
  readonly statuses: Uint8Array;
  readonly tasks: number;

  private readonly jobIndexes = new Map<JobId, number>();
  /** By job index: the task index of the job's first map. */
  private readonly firstTaskIndexes: Float64Array;
  private readonly logs: PackedLog[] = [];
  private latestEpoch = 0;
  private readonly listeners: DecisionListener[] = [];

  constructor({ jobs }: ModelWorkload) {
    this.jobs = jobs;
    this.firstTaskIndexes = new Float64Array(jobs.length);
    let tasks = 0;
    jobs.forEach((job, index) => {
      this.jobIndexes.set(jobId(job.id), index);
      this.firstTaskIndexes[index] = tasks;
      tasks += job.maps.count + job.reduces.count;
    });
    this.tasks = tasks;
    this.versions = new Int32Array(tasks);
    this.winners = new Float64Array(tasks);
    this.outcomes = new Uint8Array(jobs.length);
    this.statuses = new Uint8Array(jobs.length);
  }

  /** Must be called before the run starts. */
  subscribe(listener: DecisionListener): void {
    this.listeners.push(listener);
  }

  /** Returns the index of a job, or -1 if it is not in the model. */
  jobIndex(job: JobId): number {
    return this.jobIndexes.get(job) ?? -1;
  }

  /** Returns the index of a task across all jobs, or -1 if its job is not in the model. */
  taskIndex({ job, kind, task }: Pick<AttemptId, 'job' | 'kind' | 'task'>): number {
    const index = this.jobIndex(job);
    const maps = this.jobs[index]?.maps.count ?? 0;
    return index < 0
      ? -1
      : (this.firstTaskIndexes[index] ?? 0) + (kind === 'map' ? task : maps + task);
  }

  journalDurable(
    now: Microseconds,
    _node: NodeId,
    epoch: number,
    _first: number,
    entries: readonly JournalEntry[],
  ): void {
    const log = (this.logs[epoch] ??= new PackedLog());
    for (const entry of entries) {
      const decision = this.decisionOf(entry);
      if (decision === null) log.push(0, 0, 0);
      else {
        log.push(KINDS.indexOf(decision.kind), decision.index, decision.value);
        // Writes by the primary of an older epoch are not committed.
        if (epoch === this.latestEpoch) this.commit(now, decision, entry);
      }
    }
  }

  private commit(now: Microseconds, decision: Decision, entry: JournalEntry): void {
    for (const listener of this.listeners) listener.onDecision(now, decision, entry);
    this.apply(KINDS.indexOf(decision.kind), decision.index, decision.value);
  }

  journalAdopted(_now: Microseconds, _node: NodeId, { epoch, prefixes }: Adoption): void {
    if (epoch <= this.latestEpoch) return;
    this.latestEpoch = epoch;
    this.versions.fill(0);
    this.winners.fill(0);
    this.outcomes.fill(0);
    this.statuses.fill(0);
    for (const prefix of prefixes) {
      const log = this.logs[prefix.epoch];
      for (let i = 0; i < prefix.entries; i++) {
        log?.read(i, (kind, index, value) => this.apply(kind, index, value));
      }
    }
  }

  private apply(kind: number, index: number, value: number): void {
    switch (KINDS[kind]) {
      case 'map-committed':
        this.versions[index] = value;
        return;
      case 'part-committed':
        this.winners[index] = value;
        return;
      case 'outcome':
        this.outcomes[index] = value;
        return;
      case 'ended':
        this.statuses[index] = value;
        return;
      case 'none':
      case undefined:
        return;
    }
  }

  private decisionOf(entry: JournalEntry): Decision | null {
    switch (entry.kind) {
      case 'map-committed':
        return this.decisionIfKnown('map-committed', this.taskIndex(entry.attempt), entry.version);
      case 'part-committed':
        return this.decisionIfKnown(
          'part-committed',
          this.taskIndex(entry.attempt),
          attemptCode(entry.attempt),
        );
      case 'job-outcome':
        return this.decisionIfKnown(
          'outcome',
          this.jobIndex(entry.job),
          OUTCOME_CODES[entry.outcome],
        );
      case 'job-ended':
      case 'job-rejected':
        return this.decisionIfKnown('ended', this.jobIndex(entry.job), STATUS_CODES[entry.status]);
      case 'checkpoint':
      case 'job-cleaned':
      case 'replica-joined':
      case 'replica-lost':
      case 'job-submitted':
      case 'attempt-failed':
      case 'process-lost':
        return null;
    }
  }

  private decisionIfKnown(kind: Decision['kind'], index: number, value: number): Decision | null {
    return index < 0 ? null : { kind, index, value };
  }
}
