/**
 * A builder for fault schedules in the style of turmoil: partition, repair, hold, release, crash,
 * bounce. The script has its own clock, which `after` advances.
 */
import { LispingError, requireInteger } from '@lisping/core';
import type { Microseconds } from '@lisping/protocol';
import type { DiskAfterCrash } from '../kernel/process.ts';
import { sortByTime, type BaseFault } from './fault.ts';

/** A fault that has begun and whose end is not known yet. */
interface OpenFault {
  readonly at: Microseconds;
  readonly target: string;
  readonly close: (until: Microseconds | null) => BaseFault;
  readonly verb: 'crash' | 'hold' | 'partition';
}

/** Create one with {@link faultScript}. The methods can be chained. */
export class FaultScript {
  private now: Microseconds = 0;
  private readonly done: BaseFault[] = [];
  private open: OpenFault[] = [];

  /** Advances the script's clock by `duration` microseconds. */
  after(duration: Microseconds): this {
    requireInteger('after(): duration', duration, 0);
    this.now += duration;
    return this;
  }

  /** Drops all packets between two nodes until {@link repair}. */
  partition(one: string, other: string): this {
    return this.begin('partition', `${one}<->${other}`, (at, target, until) => ({
      at,
      kind: 'cut',
      target,
      until,
    }));
  }

  /** Drops all packets in one direction until {@link repair}. */
  partitionOneway(from: string, to: string): this {
    return this.begin('partition', `${from}->${to}`, (at, target, until) => ({
      at,
      kind: 'cut',
      target,
      until,
    }));
  }

  /**
   * Ends the partitions between two nodes, in both directions.
   *
   * @throws LISPING_E_USAGE if there is none.
   */
  repair(one: string, other: string): this {
    return this.end('partition', one, other);
  }

  /** Holds all packets between two nodes until {@link release}. */
  hold(one: string, other: string): this {
    return this.begin('hold', `${one}<->${other}`, (at, target, until) => ({
      at,
      kind: 'hold',
      target,
      until,
    }));
  }

  /**
   * Delivers the held packets, in sending order.
   *
   * @throws LISPING_E_USAGE if the link is not held.
   */
  release(one: string, other: string): this {
    return this.end('hold', one, other);
  }

  /** Crashes a node. It stays down until {@link bounce}. */
  crash(node: string, disk: DiskAfterCrash = 'kept'): this {
    const at = this.now;
    this.open.push({
      at,
      verb: 'crash',
      target: node,
      close: (until) => {
        const restartAt = until === null ? null : endAfter(at, until);
        return { at, kind: 'crash', target: node, disk, until: restartAt };
      },
    });
    return this;
  }

  /** Restarts a crashed node. A running node is crashed and restarted immediately. */
  bounce(node: string): this {
    const { now } = this;
    if (!this.isOpen('crash', node)) {
      this.done.push({ at: now, kind: 'crash', target: node, disk: 'kept', until: now + 1 });
      return this;
    }
    return this.close('crash', (target) => target === node);
  }

  /** Pauses a node for `duration` microseconds. */
  pause(node: string, duration: Microseconds): this {
    requireInteger('pause(): duration', duration, 1);
    const { now } = this;
    this.done.push({ at: now, kind: 'pause', target: node, until: now + duration });
    return this;
  }

  /** Makes a node's computation take `factor` times as long for `duration` microseconds. */
  slow(node: string, factor: number, duration: Microseconds): this {
    requireInteger('slow(): factor', factor, 1);
    requireInteger('slow(): duration', duration, 1);
    const { now } = this;
    this.done.push({ at: now, kind: 'slow', target: node, until: now + duration, factor });
    return this;
  }

  /**
   * Returns the schedule, sorted by time. Crashed nodes that were not bounced stay down. Open
   * partitions and holds end at the script's current time.
   *
   * @throws LISPING_E_USAGE if an open partition or hold would have no duration, and so test
   * nothing.
   */
  faults(): BaseFault[] {
    for (const { verb, target, at } of this.open) {
      if (verb === 'crash' || at < this.now) continue;
      throw new LispingError('LISPING_E_USAGE', `The ${verb} of ${target} has no duration`, {
        hint: `Call .after(microseconds) between .${verb}() and .faults().`,
      });
    }
    const remaining = this.open.map(({ verb, close }) => close(verb === 'crash' ? null : this.now));
    return sortByTime([...this.done, ...remaining]);
  }

  private begin(
    verb: OpenFault['verb'],
    target: string,
    make: (at: Microseconds, target: string, until: Microseconds) => BaseFault,
  ): this {
    const at = this.now;
    this.open.push({
      at,
      verb,
      target,
      close: (until) => make(at, target, endAfter(at, until)),
    });
    return this;
  }

  private end(verb: OpenFault['verb'], one: string, other: string): this {
    const targets = [`${one}<->${other}`, `${other}<->${one}`, `${one}->${other}`];
    targets.push(`${other}->${one}`);
    if (!targets.some((target) => this.isOpen(verb, target))) {
      throw new LispingError('LISPING_E_USAGE', `No ${verb} between ${one} and ${other} to end`, {
        hint: `Call .${verb}('${one}', '${other}') first.`,
      });
    }
    return this.close(verb, (target) => targets.includes(target));
  }

  private isOpen(verb: OpenFault['verb'], target: string): boolean {
    return this.open.some((other) => other.verb === verb && other.target === target);
  }

  private close(verb: OpenFault['verb'], matches: (target: string) => boolean): this {
    const matching = this.open.filter((one) => one.verb === verb && matches(one.target));
    this.open = this.open.filter((one) => !matching.includes(one));
    for (const one of matching) this.done.push(one.close(this.now));
    return this;
  }
}

/** A fault lasts at least one microsecond. */
function endAfter(at: Microseconds, until: Microseconds | null): Microseconds {
  return Math.max(at + 1, until ?? 0);
}

/**
 * Starts a fault script with the verbs `partition`, `repair`, `hold`, `release`, `crash`, `bounce`,
 * `pause` and `slow`. Nodes have the same names as in fault files. Times are in microseconds.
 *
 * @example
 * const faults = faultScript()
 *   .after(2_000_000).partition('replica-1', 'primary').crash('replica-2', 'wiped')
 *   .after(5_000_000).repair('replica-1', 'primary').bounce('replica-2')
 *   .faults();
 */
export function faultScript(): FaultScript {
  return new FaultScript();
}
