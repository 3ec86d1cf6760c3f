/**
 * S2 and S8 for a model: a task commits once, the commit is journaled before the part is published,
 * and a published part never changes.
 */
import {
  attemptName,
  type JournalEntry,
  type Microseconds,
  type NodeId,
  type StoreOperation,
  type StoreStatus,
} from '@lisping/core/protocol';
import { nodeName } from '../../../../../src/simulator/cluster/nodes.ts';
import { BaseChecker } from '../../../../../src/simulator/checkers/base-checker.ts';
import type { CheckContext } from '../../../../../src/simulator/checkers/checker.ts';
import {
  attemptCode,
  statusCode,
  type CommitTable,
  type Decision,
  type DecisionListener,
} from './commit-table.ts';

export class ModelCommitOnceChecker extends BaseChecker implements DecisionListener {
  readonly name: string = 'nothing-committed-twice';
  readonly title: string = 'Nothing is committed twice';
  readonly failureTitle: string = 'A commit was repeated or overwritten';
  private readonly commits: CommitTable;
  /** By task index: the checksum of the published part, or -1. */
  private readonly published: Float64Array;

  constructor(context: CheckContext, commits: CommitTable) {
    super(context);
    this.commits = commits;
    this.published = new Float64Array(commits.tasks).fill(-1);
    commits.subscribe(this);
  }

  onDecision(now: Microseconds, { kind, index, value }: Decision, entry: JournalEntry): void {
    if (entry.kind !== 'map-committed' && entry.kind !== 'part-committed') return;
    const name = `${attemptName(entry.attempt)} of ${entry.attempt.job}`;
    if (kind === 'map-committed') {
      const expected = (this.commits.versions[index] ?? 0) + 1;
      if (value === expected) return;
      this.violation.report(now, `${name} was committed as version ${value}, expected ${expected}`);
    } else if ((this.commits.winners[index] ?? 0) > 0) {
      this.violation.report(now, `${name} was committed after another attempt of the same task`);
    }
  }

  storeApplied(
    now: Microseconds,
    issuer: NodeId,
    operation: StoreOperation,
    status: StoreStatus,
  ): void {
    if (operation.kind !== 'publish' || status !== 'ok') return;
    const { attempt, output } = operation;
    const index = this.commits.taskIndex(attempt);
    const part = this.world?.store.find(output)?.parts.get(attempt.task);
    if (index < 0 || part === undefined) return;
    const { checksum } = part.content;
    const name = `${attemptName(attempt)} of ${attempt.job}`;
    if (this.commits.winners[index] !== attemptCode(attempt)) {
      this.violation.report(now, `${nodeName(issuer)} published ${name}, which was not committed`);
    } else if (checksum !== operation.part.checksum) {
      this.violation.report(now, `The published part of ${name} differs from the committed one`);
    } else if (this.published[index] !== -1 && this.published[index] !== checksum) {
      this.violation.report(now, `${name} overwrote a published part`);
    }
    this.published[index] = checksum;
  }

  /** Checks that every successful job still has all its parts. */
  end(now: Microseconds): void {
    const { jobs, statuses: ends } = this.commits;
    jobs.forEach((job, index) => {
      if (ends[index] !== statusCode('succeeded')) return;
      const found = this.world?.store.find(`output/${job.id}`);
      const parts = job.reduces.count === 0 ? job.maps.count : job.reduces.count;
      if (found?.parts.size === parts) return;
      this.violation.report(
        now,
        `Job ${job.id} succeeded with ${found?.parts.size ?? 0} of ${parts} parts`,
      );
    });
  }
}
