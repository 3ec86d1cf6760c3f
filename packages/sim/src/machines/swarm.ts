/**
 * Generates random fault schedules for a user's system. It uses the same base kinds as the
 * cluster's swarm, aimed at the user's nodes and at the durations of the user's timers.
 */
import { Draws, mixKey } from '@lisping/host/instruments';
import type { Microseconds } from '@lisping/protocol';
import {
  BASE_FAULT_KINDS,
  isLinkKind,
  type BaseFault,
  type BaseFaultKind,
} from '../faults/fault.ts';
import { BaseFaultDraws, type Theme } from '../faults/generate/draws.ts';
import { BASE_MIX } from '../faults/generate/kinds.ts';
import { drawFaults } from '../faults/generate/schedule.ts';

export interface MachineSwarmOptions {
  readonly nodes: readonly string[];
  /** Nodes that get no node faults. Their links still get faults. */
  readonly spare: readonly string[];
  /** Most faults begin within this time. */
  readonly duration: Microseconds;
  readonly without: readonly BaseFaultKind[];
  /** The timer durations seen in a fault-free run. */
  readonly timers: readonly Microseconds[];
}

/** Returns the faults of one schedule, sorted by time. Disks survive and crashed nodes restart. */
export function machineSwarm(seed: string, options: MachineSwarmOptions): BaseFault[] {
  const { nodes, spare, duration, without } = options;
  const draws = new Draws(seed, 'swarm');
  const targets = nodes.filter((name) => !spare.includes(name));
  const allowed = BASE_FAULT_KINDS.filter(
    (kind) => !without.includes(kind) && (targets.length > 0 || isLinkKind(kind) || kind === 'tie'),
  );
  if (allowed.length === 0) return [];
  const theme: Theme = {
    victim: draws.perMille(600, 13) ? (targets[draws.below(targets.length, 11)] ?? null) : null,
    focus: draws.perMille(400, 14) ? draws.below(duration, 15) : null,
  };
  const drawsOf = (key: number): BaseFaultDraws =>
    new MachineDraws(draws, key, theme, options, targets);
  return drawFaults(BASE_MIX, draws, allowed, [], drawsOf).map((fault, index) =>
    // Few systems tolerate the permanent loss of an arbitrary node.
    fault.kind === 'crash-at-write' && fault.down === null
      ? { ...fault, down: drawsOf(mixKey(5, index)).duration() }
      : fault,
  );
}

class MachineDraws extends BaseFaultDraws {
  private readonly options: MachineSwarmOptions;
  private readonly targets: readonly string[];

  constructor(
    draws: Draws,
    key: number,
    theme: Theme,
    options: MachineSwarmOptions,
    targets: readonly string[],
  ) {
    super(draws, key, options.duration, theme);
    this.options = options;
    this.targets = targets;
  }

  duration(): Microseconds {
    const short = 1 + this.below(200_000);
    const timer = this.timer();
    const long = 1 + this.below(this.options.duration);
    return this.pick(short, timer, timer, long);
  }

  timer(): Microseconds {
    const timer = this.among(this.options.timers) ?? 1_000_000;
    return Math.max(1, timer + this.epsilon());
  }

  target(): string {
    return this.victimOr(this.targets);
  }

  link(): string {
    const one = this.victimOr(this.options.nodes);
    const any = this.among(this.options.nodes) ?? '';
    const other = any === one ? '*' : this.pick('*', any, any);
    return this.pick(`${one}->${other}`, `${other}->${one}`, `${one}<->${other}`);
  }

  isWorker(): boolean {
    return false;
  }

  isCoordinator(): boolean {
    return false;
  }

  /** The theme's victim three times in four, if there is one; otherwise any of `names`. */
  private victimOr(names: readonly string[]): string {
    const { victim } = this.theme;
    const any = this.among(names) ?? '';
    return this.below(4) > 0 && victim !== null ? victim : any;
  }
}
