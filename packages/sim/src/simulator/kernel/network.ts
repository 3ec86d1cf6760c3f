/**
 * The simulated network. Each packet gets a base latency plus a jitter drawn from its key, and
 * then passes through one rule per active link fault. A rule can delay, duplicate, hold or drop it.
 *
 * There is no per-link state: without faults a packet costs one draw, and idle links cost nothing.
 *
 * A packet's key is an integer that identifies it. A draw is a random number that is computed from
 * the seed and a key.
 */
import { Draws, hashText, mixKey } from '@lisping/runtime/host/instruments';
import type { Microseconds } from '@lisping/core/protocol';
import type { LinkFault } from './link-faults.ts';
import type { Protocol } from './machine.ts';
import type { QueuedEvent } from './event-queue.ts';

/** The wildcard for either end of a rule. */
export const ANY_NODE = -1;

interface Rule<P extends Protocol> {
  readonly fault: LinkFault;
  readonly from: number;
  readonly to: number;
  /** If set, the rule matches only the messages of this kind. */
  readonly message: string | undefined;
  /** Gives each rule its own draws. It does not depend on which other faults exist. */
  readonly key: number;
  /** The number of packets that have matched this rule. */
  packets: number;
  /** For a `hold` fault, the packets held so far, in sending order. */
  readonly held: QueuedEvent<P>[];
}

export interface NetworkConfig {
  readonly latency: Microseconds;
  readonly jitter: Microseconds;
  /** The bandwidth. */
  readonly bytesPerMicrosecond: number;
}

/** The time it takes to transmit `bytes`, excluding latency. */
export function transferTime({ bytesPerMicrosecond }: NetworkConfig, bytes: number): Microseconds {
  return Math.floor(bytes / bytesPerMicrosecond);
}

export class Network<P extends Protocol> {
  /** Set by {@link route}: the packet's delay, and whether it is dropped. */
  delay = 0;
  fate: 'in-flight' | 'lost' | 'cut' = 'in-flight';
  /** Set by {@link route}: the delay of a duplicate from the time of sending, or -1 for none. */
  duplicateDelay = -1;
  /** Set by {@link route}: the list in which to hold the packet, or null to deliver it. */
  held: QueuedEvent<P>[] | null = null;

  /** In the order in which they were added. */
  private readonly rules = new Set<Rule<P>>();
  private readonly rulesByFault = new Map<LinkFault, Rule<P>[]>();
  readonly config: NetworkConfig;
  private readonly latencies: Draws;
  private readonly faults: Draws;

  constructor(seed: string, config: NetworkConfig) {
    this.config = config;
    this.latencies = new Draws(seed, 'latency');
    this.faults = new Draws(seed, 'link-faults');
  }

  /** Activates a fault in one direction. Either end may be {@link ANY_NODE}. */
  addFault(fault: LinkFault, from: number, to: number): void {
    const key = mixKey(mixKey(mixKey(fault.at, hashText(fault.kind)), from), to);
    const siblings = this.rulesByFault.getOrInsert(fault, []);
    const message = 'message' in fault ? fault.message : undefined;
    const rule = { fault, from, to, message, key, packets: 0, held: siblings[0]?.held ?? [] };
    siblings.push(rule);
    this.rules.add(rule);
  }

  /** The active rules, for fingerprinting the state of a world. */
  get activeRules(): readonly object[] {
    return [...this.rules];
  }

  /** Deactivates a fault and returns the packets that it held, in sending order. */
  removeFault(fault: LinkFault): readonly QueuedEvent<P>[] {
    const rules = this.rulesByFault.get(fault) ?? [];
    this.rulesByFault.delete(fault);
    for (const rule of rules) this.rules.delete(rule);
    return rules[0]?.held ?? [];
  }

  /**
   * Decides the fate of one packet that takes `duration` to transmit. Stores the result in fields
   * to avoid an allocation.
   *
   * @param kind The kind of the message in the packet, if any.
   */
  route(
    from: number,
    to: number,
    key: number,
    duration: Microseconds,
    kind: string | null = null,
  ): void {
    const { latency, jitter } = this.config;
    this.delay = latency + this.latencies.below(jitter, key) + duration;
    this.fate = 'in-flight';
    this.duplicateDelay = -1;
    this.held = null;
    if (this.rules.size > 0 && from !== to) this.applyRules(from, to, key, kind);
  }

  private applyRules(from: number, to: number, key: number, kind: string | null): void {
    let heldUntil = 0;
    for (const rule of this.rules) {
      if (rule.from !== ANY_NODE && rule.from !== from) continue;
      if (rule.to !== ANY_NODE && rule.to !== to) continue;
      if (rule.message !== undefined && rule.message !== kind) continue;
      const { fault } = rule;
      rule.packets++;
      if ('packet' in fault && (fault.packet ?? rule.packets) !== rule.packets) continue;
      const drawKey = mixKey(rule.key, key);
      switch (fault.kind) {
        case 'cut':
          this.fate = 'cut';
          return;
        case 'loss':
          if (this.faults.perMille(fault.perMille, drawKey)) {
            this.fate = 'lost';
            return;
          }
          break;
        case 'hold':
          // If several holds match, the one that ends last releases the packet.
          if (this.held === null || fault.until > heldUntil) {
            this.held = rule.held;
            heldUntil = fault.until;
          }
          break;
        case 'reorder':
          this.delay += this.faults.below(fault.by, drawKey);
          break;
        case 'delay':
          if (this.faults.perMille(fault.perMille, drawKey)) this.delay += fault.by;
          break;
        case 'duplication':
          if (this.faults.perMille(fault.perMille, drawKey)) {
            this.duplicateDelay = this.delay + (fault.by ?? this.duplicateAfter(drawKey));
          }
          break;
      }
    }
  }

  /** Most duplicates follow within 20 ms; one in four takes up to 5 s. */
  private duplicateAfter(key: number): Microseconds {
    const late = this.faults.perMille(250, mixKey(key, 1));
    return this.faults.between(1, late ? 5_000_000 : 20_000, mixKey(key, 2));
  }
}
