/**
 * L1: the job finishes within a computed bound after the cluster has healed. In liveness mode only
 * a core of the cluster heals (see `cluster/liveness-mode.ts`). If a partition among the replicas
 * never heals, the job may also fail. The bound starts again with each step of progress that
 * `cluster/deadline.ts` recognizes.
 */
import { formatSeconds } from '@lisping/core';
import type { JobCompleted, Microseconds, NodeId } from '@lisping/core/protocol';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext, Verdict } from '../checker.ts';
import type { AttemptHistory } from '../support/attempt-history.ts';
import type { CommittedLog } from '../support/committed-log.ts';
import { explainStall } from './explain-stall.ts';

export class TerminationChecker extends BaseChecker {
  readonly name: string = 'finished-in-time';
  readonly title: string = 'The job finishes in time';
  readonly failureTitle: string = 'The job did not finish in time';
  private readonly journal: CommittedLog;
  private readonly history: AttemptHistory;
  private healedAt: Microseconds | null = null;
  private bound: Microseconds = 0;
  private finishedAt: Microseconds | null = null;
  private progressedAt: Microseconds | null = null;

  constructor(context: CheckContext, journal: CommittedLog, history: AttemptHistory) {
    super(context);
    this.journal = journal;
    this.history = history;
  }

  healed(now: Microseconds, bound: Microseconds): void {
    this.healedAt = now;
    this.bound = bound;
  }

  progressed(now: Microseconds): void {
    this.progressedAt = now;
  }

  jobCompleted(now: Microseconds, _node: NodeId, { job }: JobCompleted): void {
    if (job === this.context.job) this.finishedAt ??= now;
  }

  end(now: Microseconds, how: 'converged' | 'stuck' | 'stopped'): void {
    if (how === 'stopped' || this.healedAt === null) {
      const limit = `the run reached its event limit at ${formatSeconds(now, 1)}, before healing`;
      if (how === 'stuck') this.violation.report(now, `${limit}; ${this.explain()}`);
      return;
    }
    const deadline = (this.progressedAt ?? this.healedAt) + this.bound;
    if (this.finishedAt !== null && this.finishedAt <= deadline) return;
    if (how === 'stuck' && now <= deadline) {
      const limit = `the run reached its event limit at ${formatSeconds(now, 1)}, before its deadline`;
      return this.violation.report(now, `${limit}; ${this.explain()}`);
    }
    const since = this.progressedAt === null ? 'the cluster healed' : 'its last progress';
    const late = `not finished ${formatSeconds(this.bound, 1)} after ${since}`;
    this.violation.report(deadline, `${late}; ${this.explain()}`);
  }

  private explain(): string {
    if (this.world === null) return 'the run never began';
    return explainStall(this.context, this.journal, this.history, this.world);
  }

  override verdict(): Verdict {
    const { finishedAt: toldAt, healedAt } = this;
    if (toldAt === null || healedAt === null || this.context.faults.acted.length === 0) {
      return this.violation.verdict();
    }
    const late = Math.max(0, toldAt - healedAt);
    return this.violation.verdict(`${formatSeconds(late, 1)} after the cluster healed`);
  }
}
