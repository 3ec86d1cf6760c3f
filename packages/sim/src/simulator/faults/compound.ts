/**
 * Draws a compound fault: several kinds of fault that begin together on one node and its
 * links. For example, the disk of `a` is slow while `a<->b` is cut.
 *
 * A protocol often has two safeguards for one rule, such as a message that revokes a lease and a
 * clock that ends it. A bug then shows only if both fail on the same node at the same time, which
 * independent faults rarely do. Both swarms draw compound faults: the one for a user's protocol,
 * and the one for MapReduce.
 */
import type { Choices } from './choices.ts';
import type { BaseFault, IntervalFault } from './fault.ts';
import { joinLink } from './target.ts';

/**
 * Returns one fault each of a random subset of the kinds, three or four on average.
 *
 * @param outage The node and the interval.
 * @param peers The other nodes. The link leads to one or several of them.
 */
export function drawCompoundFault(
  outage: IntervalFault,
  peers: readonly string[],
  choices: Choices,
): BaseFault[] {
  const length = outage.until - outage.at;
  // A stopped node would hide the other faults, so it comes back while they last.
  const stop = { ...outage, until: outage.at + choices.between(1, length) };
  const link = { ...outage, target: drawLink(outage.target, peers, choices) };
  const by = choices.between(1, length);
  // After a backward jump, the clock is paused for the whole interval.
  const offset = choices.pick(-length, -length, length);
  // Kinds that stop the node's work are rare, since a node that does nothing violates nothing.
  const candidates: readonly (readonly [fault: BaseFault, percent: number])[] = [
    [{ ...link, kind: choices.pick('cut', 'cut', 'hold') }, 70],
    [{ ...link, kind: 'loss', perMille: 700 }, 20],
    [{ ...link, kind: 'delay', perMille: 1000, by }, 20],
    [{ ...link, kind: 'reorder', by }, 20],
    [{ ...link, kind: 'duplication', perMille: 1000, by }, 30],
    [{ ...outage, kind: 'clock', offset, drift: 0 }, 70],
    [{ ...outage, kind: 'slow', factor: 10 }, 30],
    [{ ...outage, kind: 'disk-slow', factor: choices.pick(30, 600) }, 30],
    [{ ...outage, kind: 'disk-full' }, 15],
    [{ ...stop, kind: 'pause' }, 20],
    [{ ...stop, kind: 'crash', disk: choices.pick('kept', 'unsynced-lost', 'torn') }, 20],
  ];
  return candidates.filter(([, percent]) => choices.below(100) < percent).map(([fault]) => fault);
}

function drawLink(node: string, peers: readonly string[], choices: Choices): string {
  const first = choices.among(peers);
  const share = choices.pick(0, 50);
  const group = peers.filter((peer) => peer === first || choices.below(100) < share);
  const others = group.length === 0 ? ['*'] : group;
  const both = joinLink({ left: [node], arrow: '<->', right: others });
  const outward = joinLink({ left: [node], arrow: '->', right: others });
  const inward = joinLink({ left: others, arrow: '->', right: [node] });
  return choices.pick(both, both, outward, inward);
}
