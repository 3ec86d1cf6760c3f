/**
 * S3 and S10 for a model: every job ends once with its journaled outcome, `_SUCCESS` implies that
 * all parts exist, and the client reports the journaled status.
 */
import type {
  JobCompleted,
  JournalEntry,
  Microseconds,
  NodeId,
  StoreOperation,
  StoreStatus,
} from '@lisping/core/protocol';
import { CLIENT } from '../../../../../src/simulator/cluster/nodes.ts';
import { BaseChecker } from '../../../../../src/simulator/checkers/base-checker.ts';
import type { CheckContext } from '../../../../../src/simulator/checkers/checker.ts';
import {
  STATUS_NAMES,
  statusCode,
  type CommitTable,
  type Decision,
  type DecisionListener,
} from './commit-table.ts';

export class ModelFinalStatusChecker extends BaseChecker implements DecisionListener {
  readonly name: string = 'final-status-once';
  readonly title: string = 'Every job ends once, with complete output';
  readonly failureTitle: string = 'A job ended twice or with incomplete output';
  private readonly commits: CommitTable;
  private clientIncarnation = 0;
  /** By job index: the client incarnation that last reported the job's completion. */
  private readonly reportedInIncarnation: Int32Array;

  constructor(context: CheckContext, commits: CommitTable) {
    super(context);
    this.commits = commits;
    this.reportedInIncarnation = new Int32Array(commits.jobs.length);
    commits.subscribe(this);
  }

  onDecision(now: Microseconds, { kind, index, value }: Decision, entry: JournalEntry): void {
    const { jobs, outcomes, statuses: ends } = this.commits;
    const job = jobs[index]?.id ?? '';
    if (kind === 'outcome' && outcomes[index] !== 0) {
      this.violation.report(now, `A second outcome was journaled for job ${job}`);
    } else if (kind === 'ended') {
      const expected = entry.kind === 'job-rejected' ? value : outcomes[index];
      const hasEnded = ends[index] !== 0;
      if (hasEnded) this.violation.report(now, `Job ${job} ended twice`);
      else if (expected !== value)
        this.violation.report(
          now,
          `The final status of job ${job} differs from its journaled outcome`,
        );
    }
  }

  storeApplied(
    now: Microseconds,
    _issuer: NodeId,
    operation: StoreOperation,
    status: StoreStatus,
  ): void {
    if (operation.kind !== 'make-success' || status !== 'ok') return;
    const index = this.commits.jobIndex(operation.job);
    const job = this.commits.jobs[index];
    if (job === undefined) return;
    const expected = job.reduces.count === 0 ? job.maps.count : job.reduces.count;
    const found = this.world?.store.find(operation.output)?.parts.size ?? 0;
    if (found === expected) return;
    this.violation.report(now, `Job ${job.id} has _SUCCESS but only ${found} of ${expected} parts`);
  }

  processStarted(_now: Microseconds, node: NodeId, incarnation: number): void {
    if (node === CLIENT) this.clientIncarnation = incarnation;
  }

  jobCompleted(now: Microseconds, _node: NodeId, { job, status }: JobCompleted): void {
    const index = this.commits.jobIndex(job);
    if (index < 0) return;
    const finalCode = this.commits.statuses[index] ?? 0;
    if (finalCode !== statusCode(status)) {
      const journaled = STATUS_NAMES[finalCode] ?? 'unknown';
      this.violation.report(
        now,
        `The client reported job ${job} as ${status}, but the journal says ${journaled}`,
      );
    } else if (this.reportedInIncarnation[index] === this.clientIncarnation) {
      this.violation.report(now, `The client reported twice that job ${job} ${status}`);
    }
    this.reportedInIncarnation[index] = this.clientIncarnation;
  }
}
