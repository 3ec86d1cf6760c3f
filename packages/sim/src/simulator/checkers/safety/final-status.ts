/**
 * S3: a job reaches its final status once, and its status never regresses. The status must also be
 * justified: a cancel that arrives before the outcome is decided takes effect, and a job fails on a
 * record only after that record has killed enough processes.
 */
import {
  isFinal,
  type Effect,
  type Epoch,
  type JobCompleted,
  type JobOutcome,
  type JobStatus,
  type JournalEntry,
  type Message,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import { CLIENT, nodeName } from '../../cluster/nodes.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import {
  deathsByRecord,
  countReplicas,
  POISON_RECORD_REPLICAS,
} from '../support/process-deaths.ts';
import type { JournalReader, CommittedLog } from '../support/committed-log.ts';

const STATUS_OF = {
  succeeding: 'succeeded',
  failing: 'failed',
  cancelling: 'cancelled',
} as const;

/** Orders the statuses from unknown to final. */
function rankOf(status: JobStatus['status']): number {
  if (status === 'unknown' || status === 'expired') return 0;
  if (status === 'running') return 1;
  return isFinal(status) ? 3 : 2;
}

export class FinalStatusChecker extends BaseChecker implements JournalReader {
  readonly name: string = 'final-status-once';
  readonly title: string = 'The final status is reached once';
  readonly failureTitle: string = 'The job status regressed or was inconsistent';
  readonly interest: Interest = { messages: ['job-status', 'cancel'] };
  private readonly journal: CommittedLog;
  /** The first final status that the client reported to the user. */
  private reportedStatus: JobCompleted['status'] | null = null;
  private reportedInIncarnation = 0;
  private clientIncarnation = 0;
  /** The last status message sent by the latest epoch. */
  private lastStatus: JobStatus | null = null;
  /** The primary that has received a cancel, and its number of journal writes since then. */
  private cancelled: { readonly node: NodeId; writes: number } | null = null;

  constructor(context: CheckContext, journal: CommittedLog) {
    super(context);
    this.journal = journal;
    journal.subscribe(this);
  }

  // ------------------------------------------------------------------ in the journal

  entry(now: Microseconds, entry: JournalEntry): void {
    const { ended, outcome, submitted } = this.journal;
    if (entry.kind === 'job-submitted' && entry.plan.job === this.context.job) {
      if (submitted !== null) this.violation.report(now, 'the job submission was journaled twice');
      return;
    }
    if (entry.kind === 'job-outcome' && entry.job === this.context.job && outcome !== null) {
      if (this.journal.revokesSuccess(entry)) return;
      const before = outcome.entry.outcome;
      return this.violation.report(
        now,
        `a second outcome, ${entry.outcome}, was journaled after ${before}`,
      );
    }
    if (entry.kind === 'job-outcome' && entry.job === this.context.job) {
      return this.onOutcome(now, entry);
    }
    if (entry.kind !== 'job-ended' || entry.job !== this.context.job) return;
    const { status } = entry;
    if (ended !== null) {
      this.violation.report(
        now,
        `the job ended as ${status} after it had ended as ${ended.entry.status}`,
      );
    } else if (outcome === null) {
      this.violation.report(now, `the job ended as ${status} without an outcome`);
    } else if (STATUS_OF[outcome.entry.outcome] !== status) {
      this.violation.report(now, `the job was ${outcome.entry.outcome} but ended as ${status}`);
    }
  }

  private onOutcome(now: Microseconds, { error }: JobOutcome): void {
    if (error?.code !== 'LISPING_E_TASK_DIED' || this.hasRecordKilled()) return;
    this.violation.report(now, 'the job failed on a record that had not killed enough processes');
  }

  /** Returns true if one record killed processes on three replicas, or `attemptsPerTask` times. */
  private hasRecordKilled(): boolean {
    const { attemptsPerTask } = this.context.timing;
    return deathsByRecord(this.journal.failures).some(
      (deaths) =>
        deaths.length >= attemptsPerTask || countReplicas(deaths) >= POISON_RECORD_REPLICAS,
    );
  }

  // ------------------------------------------------------------------ status messages

  sent(now: Microseconds, from: NodeId, to: NodeId, message: Message): void {
    if (message.kind !== 'job-status' || to !== CLIENT || message.job !== this.context.job) return;
    const { lastStatus } = this;
    if (lastStatus === null) {
      this.lastStatus = message;
      return;
    }
    // A stale primary may lag behind. The client ignores it.
    if (message.epoch < lastStatus.epoch) return;
    if (rankOf(message.status) === 0 && this.isForgettable()) return;
    const before = rankOf(lastStatus.status);
    const after = rankOf(message.status);
    const isRevoked = lastStatus.status === 'succeeding' && message.status === 'failing';
    const hasChanged = after > 1 && message.status !== lastStatus.status && !isRevoked;
    if (after < before || (after === before && hasChanged)) {
      const sender = nodeName(from);
      this.violation.report(now, `${sender} reported ${message.status} after ${lastStatus.status}`);
    }
    this.lastStatus = message;
  }

  private isForgettable(): boolean {
    return this.journal.isForgettable(this.context.timing.retainedJobs);
  }

  // ------------------------------------------------------------------ cancellation

  delivered(
    _now: Microseconds,
    node: NodeId,
    _from: NodeId,
    message: Message,
    effects: readonly Effect[],
  ): void {
    if (message.kind !== 'cancel' || message.job !== this.context.job) return;
    const { submitted, outcome } = this.journal;
    // A primary that does not reply has not processed the cancel.
    const hasReplied = effects.some(({ kind }) => kind === 'send');
    if (submitted === null || outcome !== null || !hasReplied) return;
    this.cancelled ??= { node, writes: 0 };
  }

  processStopped(_now: Microseconds, node: NodeId): void {
    if (this.cancelled?.node === node) this.cancelled = null;
  }

  /**
   * Checks that a cancel takes effect. An outcome that was decided before the cancel arrived
   * stands, but it is in the write under way or in the next one. So any outcome in a later write
   * must be `cancelling`.
   */
  journalDurable(
    now: Microseconds,
    node: NodeId,
    _epoch: Epoch,
    _first: number,
    entries: readonly JournalEntry[],
  ): void {
    const { cancelled } = this;
    if (cancelled === null || cancelled.node !== node) return;
    cancelled.writes++;
    for (const entry of entries) {
      if (entry.kind !== 'job-outcome' || entry.job !== this.context.job) continue;
      if (entry.outcome !== 'cancelling' && cancelled.writes > 2) {
        this.violation.report(now, `the job is ${entry.outcome} despite an earlier cancel`);
      }
    }
  }

  // ------------------------------------------------------------------ reports to the user

  processStarted(
    _now: Microseconds,
    node: NodeId,
    incarnation: number,
    _effects: readonly Effect[],
  ): void {
    if (node === CLIENT) this.clientIncarnation = incarnation;
  }

  jobCompleted(now: Microseconds, _node: NodeId, { job, status, error }: JobCompleted): void {
    if (job !== this.context.job) return;
    if (error?.code === 'LISPING_E_JOB_EXPIRED') {
      if (this.journal.submitted === null || this.isForgettable()) return;
      return this.violation.report(now, 'the job expired, but the primary must still know it');
    }
    const end = (this.journal.ended ?? this.journal.refused)?.entry.status;
    if (this.reportedStatus === null && status !== end) {
      this.violation.report(
        now,
        `the client reported ${status}, but the journal has ${end ?? 'no final status'}`,
      );
    } else if (this.reportedStatus !== null && this.reportedStatus !== status) {
      this.violation.report(now, `the client reported ${status} after ${this.reportedStatus}`);
    } else if (this.reportedInIncarnation === this.clientIncarnation) {
      this.violation.report(now, `the client reported ${status} twice`);
    }
    this.reportedStatus ??= status;
    this.reportedInIncarnation = this.clientIncarnation;
  }
}
