/**
 * R1, for capacity: a replica never works on more attempts than it has slots, whatever it is
 * assigned. If a heartbeat lists more attempts than that, the primary revokes the excess.
 */
import {
  includesAttempt,
  type AttemptId,
  type Effect,
  type Message,
  type Microseconds,
  type NodeId,
} from '@lisping/core/protocol';
import { nodeName, replicaIndex } from '../../cluster/nodes.ts';
import type { Interest } from '../../cluster/protocol.ts';
import { BaseChecker } from '../base-checker.ts';
import { heartbeatResponseIn } from '../support/responses.ts';

/**
 * The number of reports to remember per replica. It exceeds the number that a replica has in
 * flight.
 */
const REPORTS = 16;

export class SlotLimitChecker extends BaseChecker {
  readonly name: string = 'slot-limit-holds';
  readonly title: string = 'No replica exceeds its slots';
  readonly failureTitle: string = 'A replica exceeded its slots';
  readonly interest: Interest = { of: 'primaries', messages: ['heartbeat', 'report'] };
  /** By node: the recently reported attempts, which a delayed heartbeat may still list. */
  private readonly reported: AttemptId[][] = [];

  /** Sampling at each heartbeat is enough, since attempts last longer than the interval. */
  private check(now: Microseconds, node: NodeId): void {
    const index = replicaIndex(node);
    if (index < 0 || this.world === null) return;
    const { working } = this.world.replica(index);
    if (working <= this.context.slots) return;
    const count = `${working} attempts in ${this.context.slots} slots`;
    this.violation.report(now, `${nodeName(node)} is working on ${count}`);
  }

  delivered(
    now: Microseconds,
    _node: NodeId,
    from: NodeId,
    message: Message,
    effects: readonly Effect[],
  ): void {
    const reported = (this.reported[from] ??= []);
    if (message.kind === 'report') {
      if (reported.push(message.attempt) > REPORTS) reported.shift();
    } else if (message.kind === 'heartbeat') {
      this.check(now, from);
      if (message.running.length <= this.context.slots) return;
      const left = message.running.filter((attempt) => !includesAttempt(attempt, reported));
      this.onResponse(now, from, left, effects);
    }
  }

  /**
   * Checks that the primary's response to a heartbeat stops enough of `running` for the rest to fit
   * the slots.
   */
  private onResponse(
    now: Microseconds,
    from: NodeId,
    running: readonly AttemptId[],
    effects: readonly Effect[],
  ): void {
    const answer = heartbeatResponseIn(effects);
    // A response lists at most `pageSize` attempts to kill, so a full list may be incomplete and
    // proves nothing.
    const isComplete =
      answer !== undefined && answer.attemptsToKill.length < this.context.timing.pageSize;
    if (!isComplete || answer.resync) return;
    const { attemptsToKill: unwanted, endedJobs } = answer;
    const kept = running.filter(
      (attempt) => !includesAttempt(attempt, unwanted) && !endedJobs.includes(attempt.job),
    );
    if (kept.length <= this.context.slots) return;
    const count = `${kept.length} attempts in ${this.context.slots} slots`;
    this.violation.report(now, `the primary left ${nodeName(from)} with ${count}`);
  }
}
