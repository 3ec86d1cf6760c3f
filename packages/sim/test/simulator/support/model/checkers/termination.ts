/**
 * L1 for a model: all jobs finish within a computed bound after the cluster has healed. A violation
 * explains what the first unfinished job is waiting for.
 */
import {
  jobId,
  type JobCompleted,
  type JobId,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import { BaseChecker } from '../../../../../src/simulator/checkers/base-checker.ts';
import type { CheckContext } from '../../../../../src/simulator/checkers/checker.ts';
import { MissingTasks } from '../../../../../src/simulator/checkers/liveness/missing-tasks.ts';
import type { WorldView } from '../../../../../src/simulator/cluster/observer.ts';
import type { ModelJob } from '../model.ts';
import type { CommitTable } from './commit-table.ts';

export class ModelTerminationChecker extends BaseChecker {
  readonly name: string = 'finished-in-time';
  readonly title: string = 'Every job finishes in time';
  readonly failureTitle: string = 'A job did not finish in time';
  private readonly commits: CommitTable;
  private readonly completedJobs = new Set<JobId>();
  private deadline: Microseconds = Number.POSITIVE_INFINITY;

  constructor(context: CheckContext, commits: CommitTable) {
    super(context);
    this.commits = commits;
  }

  healed(now: Microseconds, bound: Microseconds): void {
    this.deadline = now + bound;
  }

  jobCompleted(now: Microseconds, _node: NodeId, { job }: JobCompleted): void {
    this.completedJobs.add(job);
    if (now > this.deadline) this.violation.report(now, `Job ${job} finished after the deadline`);
  }

  end(now: Microseconds, how: 'converged' | 'stuck' | 'stopped'): void {
    const { jobs } = this.commits;
    const missing = jobs.filter(({ id }) => !this.completedJobs.has(jobId(id)));
    const [first] = missing;
    if (how === 'stopped' || first === undefined || this.world === null) return;
    const count = `${missing.length} of ${jobs.length} jobs did not finish`;
    this.violation.report(
      now,
      `${count}; in job ${first.id}, ${this.explainStall(first, this.world)}`,
    );
  }

  private explainStall({ id, maps, reduces }: ModelJob, world: WorldView): string {
    const { commits: ledger } = this;
    const job = jobId(id);
    const kind = reduces.count === 0 ? 'map' : 'reduce';
    const tasks = new MissingTasks({ job, maps: maps.count, reduces: reduces.count }, world);
    return tasks.explain((task) => ledger.winners[ledger.taskIndex({ job, kind, task })] !== 0);
  }
}
