/**
 * L2: retries are limited. The primary does not assign a task that has committed its part or has
 * used up its retries, and it charges only real failures to the retry limit. Retries after faults
 * and speculative attempts are policy: L1 bounds their duration and `cost.long.test.ts` counts
 * them.
 */
import {
  attemptName,
  includesAttempt,
  sameAttempt,
  type AttemptId,
  type Epoch,
  type JournalEntry,
  type Message,
  type Microseconds,
  type NodeId,
  type TaskReport,
} from '@lisping/core/protocol';
import type { Fate } from '../../kernel/observer.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import {
  deathsByRecord,
  countReplicas,
  POISON_RECORD_REPLICAS,
} from '../support/process-deaths.ts';
import type { JournalReader, CommittedLog } from '../support/committed-log.ts';

export class RetryLimitsChecker extends BaseChecker implements JournalReader {
  readonly name: string = 'attempts-are-bounded';
  readonly title: string = 'Attempts stay within the retry limits';
  readonly failureTitle: string = 'A retry limit was not respected';
  private readonly journal: CommittedLog;
  readonly interest: Interest = { of: 'primaries', messages: ['assign', 'report'] };
  /** Attempts whose process died outside any record. They do not count as failures. */
  private readonly uncharged: AttemptId[] = [];
  /** Attempts that found the store full, with the epoch that received the report. */
  private readonly foundFull: { readonly attempt: AttemptId; readonly epoch: Epoch }[] = [];

  constructor(context: CheckContext, journal: CommittedLog) {
    super(context);
    this.journal = journal;
    journal.subscribe(this);
  }

  sent(now: Microseconds, _from: NodeId, _to: NodeId, message: Message, fate: Fate): void {
    if (message.kind !== 'assign' || fate === 'duplicate') return;
    const { attempt } = message;
    if (attempt.job !== this.context.job || message.epoch < this.journal.latestEpoch) return;
    const assigned = `${attemptName(attempt)} was assigned`;
    const committed = this.committedAttempt(attempt);
    if (committed !== null) {
      this.violation.report(now, `${assigned} after ${attemptName(committed)} had committed`);
    } else if (this.hasExhaustedRetries(attempt)) {
      this.violation.report(now, `${assigned} after its task had used up its retries`);
    } else if (this.hasFoundFullTooOften(attempt)) {
      this.violation.report(now, `${assigned} after its task had found the store full too often`);
    }
  }

  /** Returns the attempt that committed the task's part. Null for a map that feeds reduces. */
  private committedAttempt({ kind, task }: Pick<AttemptId, 'kind' | 'task'>): AttemptId | null {
    if (kind === 'map' && this.context.reduces > 0) return null;
    return this.journal.parts[task]?.entry.attempt ?? null;
  }

  /**
   * A task has used up its retries when it has failed `attemptsPerTask` times, or when one record
   * has killed its process on three replicas. In a smaller cluster the record must have killed it
   * on every replica, and `attemptsPerTask` times in total.
   */
  private hasExhaustedRetries({ kind, task, epoch }: AttemptId): boolean {
    const { failures, maps } = this.journal;
    // Earlier failures no longer matter once an attempt has succeeded.
    const committed =
      (kind === 'map' ? maps[task] : undefined) ?? this.committedAttempt({ kind, task });
    const { timing, replicas } = this.context;
    if (failures.length < Math.min(POISON_RECORD_REPLICAS, timing.attemptsPerTask) || committed)
      return false;
    const ofTask = this.journal.failuresOf(kind, task);
    const thrown = ofTask.filter(({ entry }) => entry.kind === 'attempt-failed');
    if (thrown.length >= timing.attemptsPerTask) return true;
    for (const deaths of deathsByRecord(ofTask)) {
      if (countReplicas(deaths) >= POISON_RECORD_REPLICAS) return true;
      // A new primary does not know at first how many replicas there are.
      const own = deaths.filter((death) => death.epoch === epoch);
      if (countReplicas(own) === replicas && own.length >= timing.attemptsPerTask) return true;
    }
    return false;
  }

  /**
   * Whether the task has found the output store full more often than the limit allows in this
   * epoch. One extra attempt is allowed, since the primary ignores the report of a revoked attempt.
   */
  private hasFoundFullTooOften({ kind, task, epoch }: AttemptId): boolean {
    const times = this.foundFull.filter(
      (one) => one.epoch === epoch && one.attempt.kind === kind && one.attempt.task === task,
    );
    return times.length > this.context.timing.maxStoreFullAborts;
  }

  delivered(_now: Microseconds, _node: NodeId, _from: NodeId, message: Message): void {
    if (message.kind !== 'report' || message.attempt.job !== this.context.job) return;
    const { outcome } = message;
    if (outcome.kind === 'process-lost' && outcome.record === null)
      this.uncharged.push(message.attempt);
    if (outcome.kind === 'aborted' && outcome.reason === 'store-full') this.onFoundFull(message);
  }

  private onFoundFull({ attempt, epoch }: TaskReport): void {
    const isKnown = this.foundFull.some(
      (one) => one.epoch === epoch && sameAttempt(one.attempt, attempt),
    );
    if (!isKnown) this.foundFull.push({ attempt, epoch });
  }

  entry(now: Microseconds, entry: JournalEntry): void {
    if (!('attempt' in entry) || entry.attempt.job !== this.context.job) return;
    if (entry.kind !== 'attempt-failed' && entry.kind !== 'process-lost') return;
    const counted = `${attemptName(entry.attempt)} was counted as a failure`;
    if (includesAttempt(entry.attempt, this.uncharged)) {
      this.violation.report(now, `${counted}, but its process died outside any record`);
    } else if (this.committedAttempt(entry.attempt) !== null) {
      this.violation.report(now, `${counted} after its task had committed`);
    }
  }
}
