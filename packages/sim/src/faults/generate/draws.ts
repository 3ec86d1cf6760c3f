/**
 * The random choices behind one fault: times, durations, nodes and links, biased toward values at
 * which protocols tend to break. Each fault draws under its own key, so it does not depend on the
 * draws of any other fault. A protocol subclasses this to supply its nodes and timers.
 */
import { mixKey, type Draws } from '@lisping/host/instruments';
import type { Microseconds } from '@lisping/protocol';

/** Correlates the faults of one schedule. */
export interface Theme {
  /** The node that most faults target, or null to choose independently. */
  readonly victim: string | null;
  /** Most faults begin within a few seconds of this time, or null to spread them out. */
  readonly focus: Microseconds | null;
}

/** The kinds of fault whose target {@link BaseFaultDraws.target} chooses. */
export type NodeFaultKind = 'crash' | 'crash-at-write' | 'pause' | 'slow' | 'clock' | 'disk';

export abstract class BaseFaultDraws {
  protected readonly theme: Theme;
  private readonly draws: Draws;
  private readonly key: number;
  /** The duration of a fault-free run. */
  private readonly makespan: Microseconds;
  private count = 0;

  constructor(draws: Draws, key: number, makespan: Microseconds, theme: Theme) {
    this.draws = draws;
    this.key = key;
    this.makespan = makespan;
    this.theme = theme;
  }

  /** A node to which this kind of fault applies. */
  abstract target(kind: NodeFaultKind): string;

  /** The target of a link fault. */
  abstract link(): string;

  /** The duration of a fault: very short, close to one of the protocol's timers, or long. */
  abstract duration(): Microseconds;

  /** A duration close to one of the protocol's timers. */
  abstract timer(): Microseconds;

  /** True if the node is a worker, whose disk can be wiped and whose crash can be permanent. */
  abstract isWorker(node: string): boolean;

  /**
   * True if the node is the coordinator, which always restarts and gets faults at {@link moment}.
   */
  abstract isCoordinator(node: string): boolean;

  /** An integer from 0 to `limit` - 1. */
  below(limit: number): number {
    return this.draws.below(Math.max(1, limit), mixKey(this.key, this.count++));
  }

  /** An integer from `least` to `most`, inclusive. */
  between(least: number, most: number): number {
    return least + this.below(most - least + 1);
  }

  /** True with probability 1 / `times`. */
  oneIn(times: number): boolean {
    return this.below(times) === 0;
  }

  /** One of the arguments. Repeat an argument to give it more weight. */
  pick<T>(first: T, ...others: readonly T[]): T {
    const index = this.below(others.length + 1);
    return index === 0 ? first : (others[index - 1] ?? first);
  }

  /** One element, or undefined if the list is empty. */
  among<T>(all: readonly T[]): T | undefined {
    return all[this.below(all.length)];
  }

  /** A start time: near the theme's focus if it has one, else mostly uniform over the run. */
  at(): Microseconds {
    const { focus } = this.theme;
    const uniform = this.below(this.makespan);
    const late = this.late();
    const nearFocus = Math.max(0, (focus ?? 0) + this.below(4_000_000) - 500_000);
    const early = this.below(3_000_000);
    const draw = this.below(10);
    if (focus !== null && draw < 7) return nearFocus;
    if (draw === 7) return late;
    return draw === 8 ? early : uniform;
  }

  /** A time between 70% and 110% of the fault-free run. */
  late(): Microseconds {
    return Math.floor(this.makespan * 0.7) + this.below(Math.floor(this.makespan * 0.4));
  }

  /** A time at which the coordinator is especially vulnerable. By default, any start time. */
  moment(): Microseconds {
    return this.at();
  }

  /** A duration slightly longer than the fault-free run. */
  wholeRun(): Microseconds {
    return Math.max(1, this.makespan + this.below(2_000_000));
  }

  /** A small positive or negative offset, at a scale from microseconds to half a second. */
  protected epsilon(): Microseconds {
    const scale = this.pick(2, 2_000, 50_000, 500_000);
    return this.below(2 * scale + 1) - scale;
  }
}
