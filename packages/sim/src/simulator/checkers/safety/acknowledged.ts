/**
 * S9: acknowledged state survives crashes.
 *
 * - A job status or report ack rests on a journal entry that every later epoch adopts.
 * - A job that was acknowledged to the client is never reported as unknown.
 * - A replica reports a part only after the store has acknowledged the upload.
 * - A successful job commits no attempt whose report was rejected, since the replica discards it.
 *
 * An epoch is the term of one primary. It adopts the entries that it reads from the journal when it
 * starts.
 */
import {
  attemptName,
  includesAttempt,
  type AttemptId,
  type Effect,
  type EffectResult,
  type JobStatus,
  type JournalEntry,
  type Message,
  type Microseconds,
  type NodeId,
  type TaskReport,
  type TaskReportAck,
} from '@lisping/core/protocol';
import type { Adoption } from '../../cluster/observer.ts';
import { nodeName, PRIMARY, SUCCESSOR } from '../../cluster/nodes.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import type { AttemptHistory } from '../support/attempt-history.ts';
import { evidenceOfMessage } from '../support/evidence.ts';
import type { JournalReader, CommittedLog } from '../support/committed-log.ts';

/** An acknowledgment, with the position of the journal entry behind it. */
interface Acknowledgment {
  readonly epoch: number;
  readonly index: number;
  readonly to: NodeId;
  readonly message: JobStatus | TaskReportAck;
}

export class AcknowledgedChecker extends BaseChecker implements JournalReader {
  readonly name: string = 'acknowledged-state-survives';
  readonly title: string = 'Acknowledged state survives crashes';
  readonly failureTitle: string = 'Acknowledged state was not durable';
  readonly interest: Interest = {
    messages: ['job-status', 'report-ack', 'report'],
    effects: ['store'],
  };
  /** Attempts whose upload the store has acknowledged to the replica. */
  private readonly uploaded: AttemptId[] = [];
  private readonly journal: CommittedLog;
  private readonly history: AttemptHistory;
  private readonly acknowledgments: Acknowledgment[] = [];
  /** By epoch and index: whether the entry has been acknowledged. */
  private readonly isAcknowledged: boolean[][] = [];
  /** The attempts that the latest epoch rejected, and the first of them that committed anyway. */
  private refused: AttemptId[] = [];
  private rejectedCommit: AttemptId | null = null;
  /** The latest epoch that acknowledged the job to the client. */
  private knownSince = 0;

  constructor(context: CheckContext, journal: CommittedLog, history: AttemptHistory) {
    super(context);
    this.journal = journal;
    this.history = history;
    journal.subscribe(this);
  }

  sent(now: Microseconds, from: NodeId, to: NodeId, message: Message): void {
    if (message.kind === 'report') return this.onReport(now, from, message);
    if (from !== PRIMARY && from !== SUCCESSOR) return;
    if (message.kind === 'job-status') this.onJobStatus(now, from, to, message);
    else if (message.kind === 'report-ack') this.onResponse(now, from, to, message);
  }

  completed(_now: Microseconds, _node: NodeId, request: Effect, result: EffectResult): void {
    if (request.kind !== 'store' || request.operation.kind !== 'upload') return;
    if (result.kind !== 'store' || result.status !== 'ok') return;
    this.uploaded.push(request.operation.attempt);
  }

  private onReport(now: Microseconds, from: NodeId, { attempt, outcome }: TaskReport): void {
    if (attempt.job !== this.context.job || outcome.kind !== 'stored') return;
    if (includesAttempt(attempt, this.uploaded)) return;
    const what = `${nodeName(from)} reported the part of ${attemptName(attempt)}`;
    this.violation.report(now, `${what} before the store acknowledged the upload`);
  }

  private onJobStatus(now: Microseconds, from: NodeId, to: NodeId, jobStatus: JobStatus): void {
    if (jobStatus.job !== this.context.job) return;
    if (jobStatus.status === 'expired') return;
    if (jobStatus.status === 'unknown') {
      // A stale primary may not know the job. The client ignores its reply.
      if (jobStatus.epoch < this.knownSince || this.knownSince === 0) return;
      // A delayed first request cannot tell a forgotten job from a new one.
      if (this.journal.isForgettable(this.context.timing.retainedJobs)) return;
      return this.violation.report(
        now,
        `${nodeName(from)} reported an acknowledged job as unknown`,
      );
    }
    this.knownSince = Math.max(this.knownSince, jobStatus.epoch);
    this.recordAcknowledgment(to, jobStatus);
  }

  private onResponse(now: Microseconds, from: NodeId, to: NodeId, answer: TaskReportAck): void {
    if (answer.attempt.job !== this.context.job) return;
    if (answer.verdict === 'rejected') {
      if (answer.epoch === this.journal.latestEpoch) this.refused.push(answer.attempt);
      return;
    }
    if (this.recordAcknowledgment(to, answer)) return;
    const name = attemptName(answer.attempt);
    this.violation.report(
      now,
      `${nodeName(from)} acknowledged ${name}, which is not in the journal`,
    );
  }

  /** Records an acknowledgment. Returns false if no journal entry backs it. */
  private recordAcknowledgment(to: NodeId, message: JobStatus | TaskReportAck): boolean {
    const evidence = evidenceOfMessage(this.journal, this.history, to, message);
    if (evidence === null || evidence === undefined) return false;
    const { epoch, index } = evidence;
    const acknowledged = (this.isAcknowledged[epoch] ??= []);
    if (acknowledged[index] === true) return true;
    acknowledged[index] = true;
    this.acknowledgments.push({ epoch, index, to, message });
    return true;
  }

  /**
   * Reports a commit of an attempt whose report was rejected, once the job succeeds. A failing job
   * is exempt, since it may reject reports that are being journaled.
   */
  entry(now: Microseconds, entry: JournalEntry): void {
    if (entry.kind === 'map-committed' || entry.kind === 'part-committed') {
      if (this.refused.length > 0 && includesAttempt(entry.attempt, this.refused)) {
        this.rejectedCommit ??= entry.attempt;
      }
    } else if (this.rejectedCommit && this.isSuccess(entry)) {
      const committed = `${attemptName(this.rejectedCommit)} was committed`;
      this.violation.report(now, `${committed}, but its replica was told to discard it`);
    }
  }

  private isSuccess(entry: JournalEntry): boolean {
    if (entry.kind !== 'job-outcome' || entry.job !== this.context.job) return false;
    return entry.outcome === 'succeeding';
  }

  reset(): void {
    this.refused = [];
    this.rejectedCommit = null;
  }

  /**
   * Checks that a new epoch has adopted the entry behind every acknowledgment of the earlier
   * epochs.
   */
  settled(now: Microseconds, adoption: Adoption): void {
    for (const { epoch, index, to, message } of this.acknowledgments) {
      if (epoch >= adoption.epoch) continue;
      const prefix = adoption.prefixes.find((other) => other.epoch === epoch);
      if ((prefix?.entries ?? 0) > index) continue;
      const what = `${nodeName(to)} was told that ${describe(message)}`;
      return this.violation.report(
        now,
        `${what}, but epoch ${adoption.epoch} did not adopt that entry`,
      );
    }
  }
}

function describe(message: JobStatus | TaskReportAck): string {
  if (message.kind === 'job-status') return `the job is ${message.status}`;
  return `the report of ${attemptName(message.attempt)} is journaled`;
}
