/**
 * P1: a straggler has a bounded cost. With one replica up to ten times slower from the start, a job
 * takes at most 1.5 times as long as the same seed without faults, plus the speculation delay.
 *
 * The bound rests on the scheduler's heuristic for speculation, and says nothing about the job. So
 * this checker runs only in Lisping's own tests, which set `checksStragglerBound`.
 *
 * The bound does not hold for a replica that slows down later. A map that is slowed near its end
 * may get no speculative attempt. Its duration then raises the threshold for the next straggler.
 */
import { formatSeconds } from '@lisping/core';
import type { JobCompleted, JournalEntry, Microseconds, NodeId } from '@lisping/core/protocol';
import { BaseChecker } from '../base-checker.ts';
import type { CheckContext, Verdict } from '../checker.ts';
import type { JournalReader, CommittedLog } from '../support/committed-log.ts';

const MAX_SLOWDOWN = 10;
/** In a smaller cluster, the lost capacity alone exceeds the bound. */
const MIN_REPLICAS = 4;

export class StragglerChecker extends BaseChecker implements JournalReader {
  readonly name: string = 'one-slow-node-costs-little';
  readonly title: string = 'One slow replica delays the job by a bounded time';
  readonly failureTitle: string = 'One slow node delayed the job too much';
  /** False once something other than the slow replica may have delayed the job. */
  private isComparable = true;
  private finishedAt: Microseconds | null = null;

  constructor(context: CheckContext, journal: CommittedLog) {
    super(context);
    journal.subscribe(this);
  }

  /**
   * Whether one slow replica is the only fault, in a cluster and a job for which the bound holds.
   */
  private applies(): boolean {
    const { context } = this;
    const [only, ...others] = context.faults.acted;
    return (
      only?.kind === 'slow' &&
      only.at === 0 &&
      others.length === 0 &&
      !context.isPartitioned &&
      // The speculation delay below assumes tasks of the usual length, without long transfers.
      !context.hasSlowTransfers &&
      only.factor <= MAX_SLOWDOWN &&
      only.target.startsWith('replica-') &&
      context.replicas >= MIN_REPLICAS &&
      // Stragglers are found by comparison, which fails if one node runs all the maps.
      context.maps > context.slots &&
      // A failing task may be retried on the slow node.
      context.expected.kind === 'parts'
    );
  }

  entry(_now: Microseconds, entry: JournalEntry): void {
    // A nondeterministic map may restart reduces when its speculative attempt commits.
    if (entry.kind === 'map-committed' && entry.version > 1) this.isComparable = false;
    // The tasks of another job compete with speculative attempts for slots.
    if (entry.kind === 'job-submitted' && entry.plan.job !== this.context.job) {
      this.isComparable = false;
    }
  }

  jobCompleted(now: Microseconds, _node: NodeId, { job }: JobCompleted): void {
    if (job === this.context.job) this.finishedAt ??= now;
  }

  override verdict(): Verdict {
    const { speculation } = this.context;
    if (speculation === null || this.finishedAt === null || !this.isComparable || !this.applies())
      return this.violation.verdict();
    const faultFree = this.context.faultFreeMakespan();
    const { timing, replicas, slots, reduces } = this.context;
    // If reduces can fill every healthy slot, allow a second delay for preempting one.
    const waits = reduces >= (replicas - 1) * slots ? 2 : 1;
    // Detection takes up to a tick, once for a map and once for a reduce.
    const delay = waits * speculation + 2 * timing.tickInterval;
    const allowed = Math.floor((faultFree * 3) / 2) + delay;
    const description = `${formatSeconds(this.finishedAt, 1)} with a slow node, ${formatSeconds(faultFree, 1)} without`;
    if (this.finishedAt > allowed) this.violation.report(this.finishedAt, description);
    return this.violation.verdict(description);
  }
}
