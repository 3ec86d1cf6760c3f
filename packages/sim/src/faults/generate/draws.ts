/**
 * The random choices behind one fault: times, durations, nodes and links, biased toward values at
 * which protocols tend to break. Each fault draws under its own key, so it does not depend on the
 * draws of any other fault. A protocol subclasses this to supply its nodes and timers.
 */
import type { Draws } from '@lisping/host/instruments';
import type { Microseconds } from '@lisping/protocol';
import { Choices } from './choices.ts';

/** Correlates the faults of one schedule. */
export interface Theme {
  /** The node that most faults target, or null to choose independently. */
  readonly victim: string | null;
  /** Most faults begin within a few seconds of this time, or null to spread them out. */
  readonly focus: Microseconds | null;
}

/** The kinds of fault whose target {@link BaseFaultDraws.target} chooses. */
export type NodeFaultKind = 'crash' | 'crash-at-write' | 'pause' | 'slow' | 'clock' | 'disk';

export abstract class BaseFaultDraws extends Choices {
  protected readonly theme: Theme;
  /** The duration of a fault-free run. */
  private readonly makespan: Microseconds;

  constructor(draws: Draws, key: number, makespan: Microseconds, theme: Theme) {
    super(draws, key);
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
