/**
 * S3, as the client sees it. The progress that a primary reports agrees with the journal, and the
 * progress that the client shows never regresses. A job that the user cancels long enough before
 * its outcome is decided ends as cancelled.
 */
import { formatSeconds } from '@lisping/core';
import type {
  Effect,
  JobProgress,
  JournalEntry,
  Message,
  Microseconds,
  NodeId,
} from '@lisping/core/protocol';
import { CLIENT, nodeName } from '../../cluster/nodes.ts';
import type { Fault } from '../../cluster/faults/fault.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import type { JournalReader, CommittedLog } from '../support/committed-log.ts';
import { FaultSet } from '../../faults/active.ts';

const FIELDS = ['maps', 'mapsDone', 'reduces', 'reducesDone'] as const;

/** The number of retries in which a client tries every primary address and returns to the first. */
const FAILOVER_RETRIES = 7;

export class ClientChecker extends BaseChecker implements JournalReader {
  readonly name: string = 'client-status-is-accurate';
  readonly title: string = 'The client shows accurate progress and can cancel';
  readonly failureTitle: string = 'The client showed wrong progress or could not cancel';
  readonly interest: Interest = {
    messages: ['job-status', 'submit', 'cancel'],
    effects: ['journal-write'],
  };
  private readonly journal: CommittedLog;
  /** The commits that the latest epoch has certainly applied. */
  private appliedMaps = 0;
  private appliedParts = 0;
  /** The client has submitted the job, so the user can cancel it. */
  private isSubmitted = false;
  /** The latest epoch that the client has seen. */
  private epoch = 0;
  private shown: JobProgress | null = null;
  /** The client has ended the job as expired, and rightly ignores a status that was overtaken. */
  private hasExpired = false;
  private cancelledAt: Microseconds | null = null;
  private isDecided = false;
  private readonly activeFaults = new FaultSet<Fault>();
  /** The end of the last disruption after a cancel, such as a fault or a restart. */
  private quietSince: Microseconds = 0;

  constructor(context: CheckContext, journal: CommittedLog) {
    super(context);
    this.journal = journal;
    journal.subscribe(this);
  }

  /** A restarted client has lost all its state, including a pending cancel. */
  processStarted(now: Microseconds, node: NodeId): void {
    this.noteDisruption(now);
    if (node !== CLIENT) return;
    this.shown = null;
    this.hasExpired = false;
    this.isSubmitted = false;
    this.epoch = 0;
    this.cancelledAt = null;
    this.quietSince = 0;
  }

  processStopped(now: Microseconds): void {
    this.noteDisruption(now);
  }

  // ------------------------------------------------------------------ progress

  delivered(now: Microseconds, node: NodeId, _from: NodeId, message: Message): void {
    if (node !== CLIENT || message.kind !== 'job-status') return;
    // The client ignores stale epochs.
    if (message.epoch < this.epoch) return;
    this.epoch = message.epoch;
    if (message.job !== this.context.job || this.hasExpired) return;
    const progress = this.world?.progress(message.job);
    if (progress === undefined) return;
    const { shown } = this;
    for (const field of FIELDS) {
      const before = Math.max(shown?.[field] ?? 0, message.progress[field]);
      if (progress[field] >= before) continue;
      const regression = `from ${before} to ${progress[field]}`;
      return this.violation.report(now, `the client's ${field} regressed ${regression}`);
    }
    this.shown = progress;
    this.hasExpired = message.status === 'expired';
  }

  reset(): void {
    this.appliedMaps = 0;
    this.appliedParts = 0;
  }

  /**
   * Updates the lower bounds on the progress that a primary may report. A primary starts a journal
   * write only after it has applied the previous one, so by now it has applied every commit in the
   * journal.
   */
  asked(_now: Microseconds, _node: NodeId, effect: Effect): void {
    if (effect.kind !== 'journal-write' || effect.epoch !== this.journal.latestEpoch) return;
    this.appliedMaps = this.journal.mapsWon;
    this.appliedParts = this.journal.partsWon;
  }

  sent(now: Microseconds, from: NodeId, _to: NodeId, message: Message): void {
    const { job } = this.context;
    if (message.kind === 'submit' && message.spec.job === job) this.isSubmitted = true;
    if (message.kind === 'cancel' && message.job === job) this.cancelledAt ??= now;
    if (message.kind !== 'job-status' || message.job !== job) return;
    if (message.status === 'unknown' || message.status === 'expired') return;
    if (message.epoch !== this.journal.latestEpoch || this.journal.submitted === null) return;
    const mismatch = this.mismatchWithJournal(message.progress);
    if (mismatch !== null) this.violation.report(now, `${nodeName(from)} reported ${mismatch}`);
  }

  private mismatchWithJournal({
    maps,
    mapsDone,
    reduces,
    reducesDone,
  }: JobProgress): string | null {
    const { context, journal } = this;
    if (maps !== context.maps || reduces !== context.reduces) {
      return `${maps} maps and ${reduces} reduces, expected ${context.maps} and ${context.reduces}`;
    }
    if (reduces === 0) return outOfRange(mapsDone, this.appliedParts, journal.partsWon, 'maps');
    return (
      outOfRange(mapsDone, this.appliedMaps, journal.mapsWon, 'maps') ??
      outOfRange(reducesDone, this.appliedParts, journal.partsWon, 'reduces')
    );
  }

  // ------------------------------------------------------------------ cancellation

  faultApplied(now: Microseconds, fault: Fault): void {
    this.noteDisruption(now);
    if (fault.kind === 'cancel') this.onCancel(now, fault.job ?? this.context.jobIndex);
    if ('until' in fault && fault.until !== null) this.activeFaults.add(fault);
  }

  faultEnded(now: Microseconds, fault: Fault): void {
    this.noteDisruption(now + this.activeFaults.delay);
    this.activeFaults.delete(fault);
  }

  /** Records the user's request, whether or not the client forwards it. */
  private onCancel(now: Microseconds, jobIndex: number): void {
    const client = this.world?.process(CLIENT);
    if (jobIndex !== this.context.jobIndex || !this.isSubmitted || client?.up !== true) return;
    this.cancelledAt ??= now;
  }

  /** Restarts the time limit of a pending cancel. */
  private noteDisruption(now: Microseconds): void {
    if (this.cancelledAt !== null) this.quietSince = Math.max(this.quietSince, now);
  }

  /** A journal backlog can delay a new epoch long after the fault has ended. */
  settled(now: Microseconds): void {
    this.noteDisruption(now);
  }

  /**
   * Reports a job that succeeds or fails although a cancel has had enough time to reach the
   * primary.
   */
  entry(now: Microseconds, entry: JournalEntry): void {
    const { cancelledAt, isDecided } = this;
    if (entry.kind !== 'job-outcome' || entry.job !== this.context.job) return;
    this.isDecided = true;
    // A new epoch replays the outcome, so check it only the first time.
    if (
      isDecided ||
      cancelledAt === null ||
      entry.outcome === 'cancelling' ||
      this.activeFaults.size > 0
    )
      return;
    const { timing, recovery } = this.context;
    const round = FAILOVER_RETRIES * timing.clientPollInterval;
    let searchTime = 0;
    for (const fault of this.context.faults.acted) {
      if (!this.disruptsClient(fault)) continue;
      searchTime = Math.max(searchTime, fault.target.includes('->') ? round : recovery + round);
    }
    const due = Math.max(cancelledAt, this.quietSince) + 3 * timing.clientPollInterval;
    if (now <= due) return;
    if (now <= due + searchTime)
      return this.context.onExcuse('a cancel is late, since the client searches for the primary');
    const late = formatSeconds(now - cancelledAt, 1);
    this.violation.report(now, `the job is ${entry.outcome} ${late} after the user cancelled it`);
  }

  /** Returns true if the fault can make the client search for the primary. */
  private disruptsClient(fault: Fault): boolean {
    const { kind, target } = fault;
    if (kind === 'cancel' || kind === 'task' || kind === 'tie' || kind === 'store-slow')
      return false;
    if (target.includes('->')) return !isShort(fault, this.context.timing.clientPollInterval / 2);
    return !target.startsWith('replica-');
  }
}

function outOfRange(done: number, min: number, max: number, tasks: string): string | null {
  if (done >= min && done <= max) return null;
  return `${done} finished ${tasks}, expected ${min === max ? max : `${min} to ${max}`}`;
}

function isShort(fault: Fault, limit: Microseconds): boolean {
  return 'until' in fault && fault.until !== null && fault.until - fault.at < limit;
}
