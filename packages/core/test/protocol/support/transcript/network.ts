// Network faults: rules that hold, drop or duplicate messages, and blocked fetches.
import type { Message, NodeId } from '../../../../src/protocol/index.ts';
import { nodeName } from './names.ts';

export interface Packet {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Message;
}

export interface Rule {
  readonly action: 'hold' | 'drop' | 'duplicate';
  /** A node name, or `*` for any node. */
  readonly from: string;
  readonly to: string;
  /** A message kind, or `*` for any kind. */
  readonly kind: string;
  /** How many more messages the rule applies to. */
  remaining: number;
}

/** Fetches that fail. An end that is undefined matches every replica. */
interface BlockedFetches {
  readonly source: NodeId | undefined;
  readonly reader: NodeId | undefined;
}

export class Network {
  private rules: Rule[] = [];
  private heldPackets: Packet[] = [];
  blockedFetches: BlockedFetches[] = [];
  /** How long a fetch takes to fail. */
  fetchTimeout = 1_000_000;

  add(rule: Rule): void {
    this.rules.push(rule);
  }

  /** Removes all rules with this action. */
  remove(action: Rule['action']): void {
    this.rules = this.rules.filter((rule) => rule.action !== action);
  }

  /** Applies the first matching rule, and returns what to do with the packet. */
  applyRules(packet: Packet): Rule['action'] | 'deliver' {
    const rule = this.rules.find((other) => other.remaining > 0 && matches(other, packet));
    if (rule === undefined) return 'deliver';
    rule.remaining--;
    return rule.action;
  }

  hold(packet: Packet): void {
    this.heldPackets.push(packet);
  }

  /** Removes and returns the held packets, oldest first. */
  takeHeld(): Packet[] {
    return this.heldPackets.splice(0);
  }

  held(): readonly Packet[] {
    return this.heldPackets;
  }

  canFetch(by: NodeId, from: NodeId): boolean {
    const isBlocked = this.blockedFetches.some(
      ({ source = from, reader = by }) => source === from && reader === by,
    );
    return by === from || !isBlocked;
  }
}

function matches(rule: Rule, { from, to, message }: Packet): boolean {
  const is = (pattern: string, value: string): boolean => pattern === '*' || pattern === value;
  return is(rule.from, nodeName(from)) && is(rule.to, nodeName(to)) && is(rule.kind, message.kind);
}
