// The rules of fencing for a node that follows a primary: the client or a replica.
//
// Fencing keeps a replaced primary from having any effect. Each new primary has a higher epoch. For
// example, a replica that has seen epoch 2 must not run an assignment from epoch 1, and must reply
// with a notice of the newer epoch.
import type { Effect, Message, Microseconds, NodeId } from '@lisping/core/protocol';
import { NodeModel } from './node-model.ts';

/** The client needs no more than this. `ReplicaModel` adds the rules for a replica. */
export class FollowerModel extends NodeModel {
  /** The highest epoch seen. */
  private epoch = 0;

  delivered(now: Microseconds, from: NodeId, message: Message, effects: readonly Effect[]): void {
    if (message.epoch < this.epoch) return this.onStale(now, from, message, effects);
    const isNewer = message.epoch > this.epoch;
    this.epoch = message.epoch;
    this.onCurrent?.(now, from, message, effects, isNewer);
    this.onEffects(now, effects);
  }

  onEffects(now: Microseconds, effects: readonly Effect[]): void {
    for (const effect of effects) {
      if (effect.kind === 'send' && effect.message.epoch !== this.epoch) {
        const sent = `${this.name} sent ${effect.message.kind} for epoch ${effect.message.epoch}`;
        this.report(now, `${sent}, but the latest it has seen is ${this.epoch}`);
      } else this.onEffect?.(now, effect);
    }
  }

  /** A stale primary that assigns work must get an epoch notice. */
  protected needsEpochNotice({ kind, epoch }: Message): boolean {
    return kind === 'assign' && epoch < this.epoch;
  }

  /** Checks a message that is not from an older epoch. */
  protected onCurrent?(
    now: Microseconds,
    from: NodeId,
    message: Message,
    effects: readonly Effect[],
    isNewer: boolean,
  ): void;

  /** Checks an effect, unless it sends a message for the wrong epoch. */
  protected onEffect?(now: Microseconds, effect: Effect): void;
}
