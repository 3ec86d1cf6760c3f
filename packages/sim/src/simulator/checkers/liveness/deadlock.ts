/**
 * R1: slots never deadlock. While no fault is active and a primary is up, the job must make
 * progress within the recovery delay: user code runs, an entry is journaled, or the store changes.
 */
import { formatSeconds } from '@lisping/core';
import type {
  Epoch,
  JobCompleted,
  JournalEntry,
  Microseconds,
  NodeId,
} from '@lisping/core/protocol';
import { fetchRoundTripTime } from '../../cluster/deadline.ts';
import { replicaNode } from '../../cluster/nodes.ts';
import type { Fault } from '../../cluster/faults/fault.ts';
import type { Interest } from '../../cluster/protocol.ts';
import type { WorldView } from '../../cluster/observer.ts';
import { FaultSet } from '../../faults/active.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext } from '../checker.ts';
import { explainStall } from './explain-stall.ts';
import type { AttemptHistory } from '../support/attempt-history.ts';
import type { CommittedLog } from '../support/committed-log.ts';

export class DeadlockChecker extends BaseChecker {
  readonly name: string = 'slots-never-deadlock';
  readonly title: string = 'Slots never deadlock';
  readonly failureTitle: string = 'The job stalled with no fault active';
  private readonly journal: CommittedLog;
  private readonly history: AttemptHistory;
  readonly interest: Interest = { of: 'primaries' };
  /** The longest time without progress that is allowed. */
  private readonly stallLimit: Microseconds;
  private readonly activeFaults = new FaultSet<Fault>();
  private lastProgressAt: Microseconds = 0;
  private isFinished = false;

  constructor(context: CheckContext, journal: CommittedLog, history: AttemptHistory) {
    super(context);
    this.journal = journal;
    this.history = history;
    // A reduce shows no progress while it reads the locations, at one round trip per page, and then
    // fetches the segments.
    const { maps, timing, latency, recovery } = context;
    const readingLocations = Math.ceil(maps / timing.pageSize) * 2 * latency;
    this.stallLimit = recovery + readingLocations + fetchRoundTripTime(context, timing, latency);
  }

  /** `at` lies in the future if a fault has delayed work until then. */
  private noteProgress(at: Microseconds): void {
    this.lastProgressAt = Math.max(this.lastProgressAt, at);
  }

  executed(now: Microseconds): void {
    this.noteProgress(now);
  }

  storeApplied(now: Microseconds): void {
    this.noteProgress(now);
  }

  journalDurable(
    now: Microseconds,
    _node: NodeId,
    _epoch: Epoch,
    _first: number,
    entries: readonly JournalEntry[],
  ): void {
    // Membership changes are not progress: replicas could join and expire forever.
    const isProgress = entries.some(
      ({ kind }) => kind !== 'replica-joined' && kind !== 'replica-lost' && kind !== 'checkpoint',
    );
    if (isProgress) this.noteProgress(now);
  }

  processStarted(now: Microseconds): void {
    this.noteProgress(now);
  }

  faultApplied(now: Microseconds, fault: Fault): void {
    this.noteProgress(now);
    if ('until' in fault && fault.until !== null) this.activeFaults.add(fault);
  }

  faultEnded(now: Microseconds, fault: Fault): void {
    // Requests issued during the fault may still complete this much later.
    this.noteProgress(now + this.activeFaults.delay);
    this.activeFaults.delete(fault);
  }

  /** The cluster counts as healed only when slow journals have drained their backlog. */
  healed(now: Microseconds): void {
    this.noteProgress(now);
  }

  jobCompleted(_now: Microseconds, _node: NodeId, { job }: JobCompleted): void {
    if (job === this.context.job) this.isFinished = true;
  }

  /** Runs on every timer of a primary, so at least once per tick. */
  timerFired(now: Microseconds): void {
    if (now - this.lastProgressAt <= this.stallLimit || this.isFinished || this.world === null)
      return;
    if (this.context.isPartitioned) return; // a fault that is always active
    const { submitted, outcome, ended } = this.journal;
    // The job holds no slots before it is submitted or after its outcome is decided.
    if (this.activeFaults.size > 0 || submitted === null || outcome !== null || ended !== null)
      return;
    if (this.isAnyReplicaWorking(this.world)) this.noteProgress(now);
    // With every replica down, there are no slots to deadlock.
    if (this.lastProgressAt === now || !this.isAnyReplicaUp(this.world)) return;
    const stall = explainStall(this.context, this.journal, this.history, this.world);
    this.violation.report(
      now,
      `no progress for ${formatSeconds(now - this.lastProgressAt, 1)}; ${stall}`,
    );
  }

  private isAnyReplicaUp(world: WorldView): boolean {
    for (let i = 0; i < this.context.replicas; i++) {
      if (world.process(replicaNode(i)).up) return true;
    }
    return false;
  }

  private isAnyReplicaWorking(world: WorldView): boolean {
    for (let i = 0; i < this.context.replicas; i++) {
      if (world.process(replicaNode(i)).up && world.replica(i).executing.length > 0) return true;
    }
    return false;
  }
}
