// The rules of fencing that apply to every role.
//
// Fencing means that a stale message has no effect. A message is stale if it belongs to an older
// epoch (the term of one primary) or an older incarnation (one life of a process). The only reply
// allowed is a notice of the current epoch.
import type { Effect, JobId, Message, Microseconds, NodeId } from '@lisping/core/protocol';
import { nodeName } from '../../../cluster/nodes.ts';
import type { FirstViolation } from '../../base-checker.ts';
import type { AttemptHistory } from '../../support/attempt-history.ts';

/** What the models of all nodes share. */
export interface SharedState {
  readonly job: JobId;
  readonly history: AttemptHistory;
  readonly violation: FirstViolation;
  /** By node: when the replica was last journaled as lost. */
  readonly lostAt: Microseconds[];
}

/** What one incarnation of a process must know, given the messages that it has received. */
export abstract class NodeModel {
  protected readonly shared: SharedState;
  protected readonly node: NodeId;

  constructor(shared: SharedState, node: NodeId) {
    this.shared = shared;
    this.node = node;
  }

  protected get name(): string {
    return nodeName(this.node);
  }

  protected report(now: Microseconds, detail: string): void {
    this.shared.violation.report(now, detail);
  }

  /** Whether the node must reply to this stale message with an epoch notice. */
  protected abstract needsEpochNotice(stale: Message): boolean;

  /** A stale message may cause one epoch notice, unless it is an epoch notice itself. */
  protected onStale(
    now: Microseconds,
    from: NodeId,
    message: Message,
    pushed: readonly Effect[],
  ): void {
    // After a pause, any event makes a primary list the journal to look for a successor. That is
    // not a reaction to this message, so it does not count.
    const effects = pushed.filter(({ kind }) => kind !== 'journal-list');
    const [first] = effects;
    if (first === undefined) {
      if (this.needsEpochNotice(message))
        this.report(now, `${this.name} sent no epoch notice in reply to a stale ${message.kind}`);
      return;
    }
    const isAnswer = first.kind === 'send' && first.message.kind === 'epoch-notice';
    if (effects.length === 1 && isAnswer && message.kind !== 'epoch-notice') return;
    const what = effects.map((effect) => effect.kind).join(', ');
    const { kind, epoch, incarnation } = message;
    this.report(
      now,
      `${this.name} reacted with ${what} to a stale ${kind} from ${nodeName(from)} ` +
        `(epoch ${epoch}, incarnation ${incarnation})`,
    );
  }

  protected expectNoEffects(
    now: Microseconds,
    message: Message,
    effects: readonly Effect[],
    why: string,
  ): void {
    if (effects.length === 0) return;
    this.report(now, `${this.name} acted on a ${message.kind} message ${why}`);
  }
}
