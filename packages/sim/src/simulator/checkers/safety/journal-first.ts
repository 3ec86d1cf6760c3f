/**
 * S8: every decision is journaled before it takes effect. Each message and store operation of a
 * primary needs a supporting entry in the committed log, and every later epoch must adopt that
 * entry.
 *
 * For example, a primary may publish a part only after its `part-committed` entry is durable. The
 * committed log is what a new primary would recover now. An epoch is the term of one primary, and
 * it adopts the entries that it recovers.
 */
import {
  attemptName,
  sameAttempt,
  type Assign,
  type AttemptFailed,
  type AttemptId,
  type Effect,
  type EffectResult,
  type Epoch,
  type JobId,
  type JournalEntry,
  type JournalWrite,
  type MapCommitted,
  type Message,
  type Microseconds,
  type NodeId,
  type PartCommitted,
  type ProcessLost,
  type StoreOperation,
} from '@lisping/core/protocol';
import type { Adoption } from '../../cluster/observer.ts';
import { isPrimary, nodeName } from '../../cluster/nodes.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import type { AttemptHistory } from '../support/attempt-history.ts';
import { evidenceOfMessage, evidenceOfOperation, type Evidence } from '../support/evidence.ts';
import type { JournalReader, CommittedLog } from '../support/committed-log.ts';

const NOTHING: readonly JournalEntry[] = [];

/** The journal writes of one incarnation of a primary. */
interface JournalModel {
  /** The entries being written, which must not take effect yet. */
  pending: readonly JournalEntry[];
  /** The entries that take effect in this event. A write issued in it was decided earlier. */
  acted: readonly JournalEntry[];
}

export class JournalFirstChecker extends BaseChecker implements JournalReader {
  readonly name: string = 'journal-before-action';
  readonly title: string = 'Every decision is journaled before it takes effect';
  readonly failureTitle: string = 'A decision took effect without being journaled';
  readonly interest: Interest = { of: 'primaries' };
  private readonly journal: CommittedLog;
  private readonly history: AttemptHistory;
  /** By epoch: how many entries of its file have taken effect. */
  private readonly acted: number[] = [];
  /** By epoch: the node that created its marker. Only that node may write its file. */
  private readonly writers: NodeId[] = [];
  /** By node. Undefined for a node that is not a primary. */
  private readonly models: (JournalModel | undefined)[] = [];

  constructor(context: CheckContext, journal: CommittedLog, history: AttemptHistory) {
    super(context);
    this.journal = journal;
    this.history = history;
    journal.subscribe(this);
  }

  // ------------------------------------------------------------------ epochs and adoption

  journalCreated(now: Microseconds, node: NodeId, epoch: Epoch): void {
    // The marker of a superseded epoch may have been deleted.
    if (this.writers[epoch] !== undefined && epoch >= this.journal.latestEpoch) {
      this.violation.report(now, `${nodeName(node)} created the marker of epoch ${epoch} again`);
    }
    this.writers[epoch] = node;
  }

  settled(now: Microseconds, adoption: Adoption): void {
    this.acted.forEach((count, epoch) => {
      if (epoch >= adoption.epoch) return;
      const prefix = adoption.prefixes.find((other) => other.epoch === epoch);
      const read = prefix?.entries ?? 0;
      if (read >= count) return;
      this.violation.report(
        now,
        `epoch ${adoption.epoch} adopted ${read} entries of epoch ${epoch}, but ${count} had taken effect`,
      );
    });
    const { prefixes } = adoption;
    const beyond = prefixes.find(({ epoch, entries }) => entries > this.journal.lengthOf(epoch));
    if (beyond === undefined) return;
    this.violation.report(now, `epoch ${adoption.epoch} adopted entries that are not durable`);
  }

  // ------------------------------------------------------------------ effects of primaries

  processStarted(_now: Microseconds, node: NodeId): void {
    if (isPrimary(node)) this.models[node] = { pending: NOTHING, acted: NOTHING };
  }

  delivered(
    now: Microseconds,
    node: NodeId,
    _from: NodeId,
    _message: Message,
    effects: readonly Effect[],
  ): void {
    if (isPrimary(node)) this.check(now, node, effects);
  }

  timerFired(now: Microseconds, node: NodeId, _timer: number, effects: readonly Effect[]): void {
    if (isPrimary(node)) this.check(now, node, effects);
  }

  completed(
    now: Microseconds,
    node: NodeId,
    request: Effect,
    _result: EffectResult,
    effects: readonly Effect[],
  ): void {
    const model = this.models[node];
    if (model === undefined) return;
    if (request.kind === 'journal-list') {
      // After each write, a primary lists the journal to rule out a successor. Only then may the
      // write take effect.
      model.acted = model.pending;
      model.pending = NOTHING;
    }
    this.check(now, node, effects);
    model.acted = NOTHING;
  }

  private check(now: Microseconds, node: NodeId, effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'send') this.onSend(now, node, effect.to, effect.message);
      else if (effect.kind === 'store') this.onStore(now, node, effect.operation);
      else if (effect.kind === 'journal-write') this.onWrite(now, node, effect);
    }
  }

  private onSend(now: Microseconds, node: NodeId, to: NodeId, message: Message): void {
    if (!this.journal.isOpen(message.epoch)) {
      const name = nodeName(node);
      this.violation.report(
        now,
        `${name} sent a message before it had opened epoch ${message.epoch}`,
      );
    }
    if (!isAbout(message, this.context.job)) return;
    if (message.kind === 'assign') this.onAssign(now, node, message);
    const evidence = evidenceOfMessage(this.journal, this.history, to, message);
    if (evidence === null) {
      return this.violation.report(
        now,
        `${nodeName(node)} sent ${describe(message)} without a journal entry`,
      );
    }
    this.actUpon(evidence);
  }

  /**
   * A retry must wait until the failure is journaled, since that failure may be the last allowed.
   */
  private onAssign(now: Microseconds, node: NodeId, { epoch, attempt }: Assign): void {
    const failed = this.models[node]?.pending.find(
      (entry) => isFailure(entry) && isSameTask(entry.attempt, attempt),
    );
    if (failed === undefined || !isFailure(failed) || this.hasOtherRunningAttempt(attempt, epoch))
      return;
    const detail = `${nodeName(node)} assigned ${attemptName(attempt)}`;
    const what = `the failure of ${attemptName(failed.attempt)} was being journaled`;
    this.violation.report(now, `${detail} while ${what}`);
  }

  /** Returns true if another attempt of the task is running, which makes this one speculative. */
  private hasOtherRunningAttempt(attempt: AttemptId, epoch: Epoch): boolean {
    return this.history
      .assignments(attempt.kind, attempt.task)
      .some(
        (other) =>
          !sameAttempt(other.attempt, attempt) && !this.history.isOver(other.attempt, epoch),
      );
  }

  private onStore(now: Microseconds, node: NodeId, operation: StoreOperation): void {
    const job = 'attempt' in operation ? operation.attempt.job : operation.job;
    if (job !== this.context.job) return;
    const evidence = evidenceOfOperation(this.journal, operation);
    if (evidence === null) {
      const what = 'attempt' in operation ? ` of ${attemptName(operation.attempt)}` : '';
      const name = nodeName(node);
      return this.violation.report(
        now,
        `${name} issued ${operation.kind}${what} without a journal entry`,
      );
    }
    this.actUpon(evidence);
  }

  /** Records that the entry has taken effect, so that every later epoch must adopt it. */
  private actUpon(evidence: Evidence): void {
    if (evidence === null || evidence === undefined) return;
    const { epoch, index } = evidence;
    this.acted[epoch] = Math.max(this.acted[epoch] ?? 0, index + 1);
  }

  private onWrite(now: Microseconds, node: NodeId, { epoch, entries }: JournalWrite): void {
    const name = nodeName(node);
    this.checkConflicts(now, node, entries);
    if (this.writers[epoch] !== node && epoch >= this.journal.latestEpoch) {
      return this.violation.report(now, `${name} wrote to epoch ${epoch}, which it does not own`);
    }
    if (this.journal.isOpen(epoch)) return;
    this.violation.report(now, `${name} journaled a decision before its first checkpoint`);
  }

  /**
   * A commit rules out some later entries as soon as it is decided, even before it is durable: a
   * failure of the same task and, if it commits a reduce, a new version of any map output.
   */
  private checkConflicts(now: Microseconds, node: NodeId, entries: readonly JournalEntry[]): void {
    const model = this.models[node];
    if (model === undefined) return;
    model.pending = entries;
    entries.forEach((entry, i) => {
      const isVersionBump = entry.kind === 'map-committed' && entry.version > 1;
      if (!isVersionBump && !isFailure(entry)) return;
      if (entry.attempt.job !== this.context.job) return;
      const conflicts = isVersionBump ? isReduceOfSameJob : isSameTask;
      const committed = [...model.acted, ...entries.slice(0, i)].find(
        (other) => isCommit(other) && conflicts(other.attempt, entry.attempt),
      );
      if (committed === undefined || !isCommit(committed)) return;
      const what = isVersionBump ? `version ${entry.version} of` : 'the failure of';
      const journaled = `${nodeName(node)} journaled ${what} ${attemptName(entry.attempt)}`;
      this.violation.report(now, `${journaled} after committing ${attemptName(committed.attempt)}`);
    });
  }
}

function isCommit(entry: JournalEntry): entry is MapCommitted | PartCommitted {
  return entry.kind === 'map-committed' || entry.kind === 'part-committed';
}

function isFailure(entry: JournalEntry): entry is AttemptFailed | ProcessLost {
  return entry.kind === 'attempt-failed' || entry.kind === 'process-lost';
}

/** A committed reduce of the same job may have consumed the map's previous version. */
function isReduceOfSameJob(part: AttemptId, map: AttemptId): boolean {
  return part.kind === 'reduce' && part.job === map.job;
}

/** Returns true if the message concerns the job. Other messages need no journal entry of it. */
function isAbout(message: Message, job: JobId): boolean {
  if (message.kind === 'job-status') return message.job === job;
  if (message.kind === 'location-response') return message.locations.job === job;
  if (message.kind !== 'assign' && message.kind !== 'report-ack') return false;
  return message.attempt.job === job;
}

function describe(message: Message): string {
  if (message.kind === 'job-status') return `job status ${message.status}`;
  if (message.kind !== 'assign' && message.kind !== 'report-ack') return message.kind;
  return `${message.kind} of ${attemptName(message.attempt)}`;
}

function isSameTask(a: AttemptId, b: AttemptId): boolean {
  return a.task === b.task && a.kind === b.kind && a.job === b.job;
}
