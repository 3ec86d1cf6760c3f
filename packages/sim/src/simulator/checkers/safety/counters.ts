/** S7: a job's counters are the sums over its committed attempts. */
import type {
  JobCompleted,
  Message,
  Microseconds,
  NodeId,
  TaskCounters,
} from '@lisping/core/protocol';
import { CLIENT } from '../../cluster/nodes.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext, Verdict } from '../checker.ts';
import type { AttemptHistory } from '../support/attempt-history.ts';
import type { CommittedLog } from '../support/committed-log.ts';

export class CountersChecker extends BaseChecker {
  readonly name: string = 'counters-are-sums';
  readonly title: string = 'Counters are the sums over committed attempts';
  readonly failureTitle: string = 'Counters differ from the sums over committed attempts';
  readonly interest: Interest = { messages: ['job-status'] };
  private readonly journal: CommittedLog;
  private readonly history: AttemptHistory;

  constructor(context: CheckContext, journal: CommittedLog, history: AttemptHistory) {
    super(context);
    this.journal = journal;
    this.history = history;
  }

  sent(now: Microseconds, _from: NodeId, to: NodeId, message: Message): void {
    if (message.kind !== 'job-status' || to !== CLIENT || message.job !== this.context.job) return;
    if (message.status === 'succeeded') this.compare(now, message.counters);
  }

  jobCompleted(now: Microseconds, _node: NodeId, { job, status, counters }: JobCompleted): void {
    if (job === this.context.job && status === 'succeeded') this.compare(now, counters);
  }

  private compare(now: Microseconds, totals: TaskCounters | null): void {
    if (totals === null) return this.violation.report(now, 'the job succeeded without counters');
    const counters = Object.fromEntries(entriesOf(totals));
    const expected = this.sums();
    for (const [name, sum] of expected) {
      const reported = counters[name] ?? 0;
      if (reported === sum) continue;
      return this.violation.report(now, `${name} is ${reported}, expected ${sum}`);
    }
    const unknown = Object.keys(counters).find((name) => !expected.has(name));
    if (unknown !== undefined)
      this.violation.report(now, `no committed attempt counted ${unknown}`);
  }

  /** Sums what the attempts counted when they ran, not what the journal says that they counted. */
  private sums(): Map<string, number> {
    const sums = new Map<string, number>();
    for (const winner of [...this.journal.maps, ...this.journal.parts]) {
      if (winner === undefined) continue;
      const counted = this.history.recordOf(winner.entry.attempt).execution?.counters ?? {};
      for (const [name, n] of entriesOf(counted)) sums.set(name, (sums.get(name) ?? 0) + n);
    }
    return sums;
  }

  override verdict(): Verdict {
    const reason = this.journal.noOutputReason;
    return reason === null ? this.violation.verdict() : this.violation.skipped(reason);
  }
}

/** Drops the description from the name of a warning's counter, since it differs between tasks. */
function entriesOf(counters: TaskCounters): [string, number][] {
  return Object.entries(counters).map(([name, n]) => [
    name.replace(/^(lisping\.warning\.\w+) .*/s, '$1'),
    n,
  ]);
}
