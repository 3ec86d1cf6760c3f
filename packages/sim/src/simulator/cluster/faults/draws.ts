/**
 * The random choices behind one fault of a cluster: its times, durations, nodes, links and tasks,
 * biased toward values at which the protocol tends to break.
 */
import type { Draws } from '@lisping/runtime/host/instruments';
import type { Microseconds, Timing } from '@lisping/core/protocol';
import { Choices } from '../../faults/choices.ts';
import { DEFAULT_CLUSTER_CONFIG } from '../config.ts';
import { nodeName, replicaNode } from '../nodes.ts';
import type { Fault } from './fault.ts';
import type { InjectionPoint } from './injection-point.ts';

/** The cluster and the job for which the swarm, the random fault generator, draws faults. */
export interface SwarmOptions {
  readonly replicas: number;
  /** The duration of a run without faults. */
  readonly makespan: Microseconds;
  readonly timing: Timing;
  readonly maps: number;
  readonly reduces: number;
  readonly jobs: number;
  /**
   * Runs the job under these faults, and returns the events at which a further fault can be aimed.
   */
  readonly injectionPoints: (faults: readonly Fault[]) => readonly InjectionPoint[];
}

/** A journal write and its immediate consequences are over within this time. */
const WRITE_WINDOW: Microseconds = 6_000;

/**
 * Limits {@link FaultDraws.others}. With this many, the primary can tell which node is at fault.
 */
const MAX_OTHERS = 8;

/** Correlates the faults of one schedule. */
export interface Theme {
  /** The node that most faults target, or null to choose independently. */
  readonly victim: string | null;
  /** Most faults begin within a few seconds of this time, or null to spread them out. */
  readonly focus: Microseconds | null;
}

/** The kinds of fault whose target {@link FaultDraws.target} chooses. */
type NodeFaultKind = 'crash' | 'crash-at-write' | 'pause' | 'slow' | 'clock' | 'disk';

/** The draws for one fault or one scenario. */
export class FaultDraws extends Choices {
  private readonly theme: Theme;
  private readonly options: SwarmOptions;

  constructor(draws: Draws, key: number, options: SwarmOptions, theme: Theme) {
    super(draws, key);
    this.theme = theme;
    this.options = options;
  }

  /** The number of jobs. */
  get jobs(): number {
    return this.options.jobs;
  }

  // ------------------------------------------------------------------ times

  /**
   * A start time: near the theme's focus if it has one, else mostly uniform over the run. A tenth
   * is late, and a tenth early.
   */
  at(): Microseconds {
    const { focus } = this.theme;
    const uniform = this.below(this.options.makespan);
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
    return (
      Math.floor(this.options.makespan * 0.7) + this.below(Math.floor(this.options.makespan * 0.4))
    );
  }

  /** A duration slightly longer than the fault-free run. */
  wholeRun(): Microseconds {
    return Math.max(1, this.options.makespan + this.below(2_000_000));
  }

  /** A small positive or negative offset, at a scale from microseconds to half a second. */
  private epsilon(): Microseconds {
    const scale = this.pick(2, 2_000, 50_000, 500_000);
    return this.below(2 * scale + 1) - scale;
  }

  /** A time during or just after a journal write of the fault-free run, if any is known. */
  moment(): Microseconds {
    const written = this.among(
      this.options.injectionPoints([]).filter(({ source }) => source === 'journal'),
    );
    const after = this.below(WRITE_WINDOW);
    return written === undefined ? this.at() : written.at + after;
  }

  /** Half of the time {@link moment}, and otherwise `at`, which needs no trial run. */
  momentOr(at: Microseconds): Microseconds {
    return this.oneIn(2) ? this.moment() : at;
  }

  /** A task assignment of the fault-free run. */
  assignment(): InjectionPoint | undefined {
    return this.among(this.options.injectionPoints([]).filter(({ kind }) => kind === 'assign'));
  }

  /** The duration of a fault: very short, close to one of the protocol's timers, or long. */
  duration(): Microseconds {
    const short = 1 + this.below(200_000);
    const timer = this.timer();
    const long = this.options.timing.leaseDuration + this.below(12_000_000);
    return this.pick(short, timer, timer, long);
  }

  /** A duration long enough for the primary to expire a node and re-execute its work. */
  long(): Microseconds {
    return this.options.timing.expiryTimeout + 2_000_000 + this.below(14_000_000);
  }

  /** A duration close to one of the protocol's timers. */
  timer(): Microseconds {
    const { timing } = this.options;
    const timer = this.pick(
      timing.leaseDuration,
      timing.leaseDuration,
      timing.expiryTimeout,
      timing.expiryTimeout,
      timing.suspectTimeout,
      timing.heartbeatInterval,
      2 * timing.heartbeatInterval,
      timing.clientPollInterval,
      timing.fetchBackoff,
      timing.storeRetryDelay,
      DEFAULT_CLUSTER_CONFIG.storeTimeout,
      DEFAULT_CLUSTER_CONFIG.fetchTimeout,
    );
    return Math.max(1, timer + this.epsilon());
  }

  /** A duration between one and two expiry timeouts. */
  pastExpiry(): Microseconds {
    const { expiryTimeout } = this.options.timing;
    return expiryTimeout + this.below(expiryTimeout);
  }

  // ------------------------------------------------------------------ targets

  /** A node to which this kind of fault applies. */
  target(kind: NodeFaultKind): string {
    switch (kind) {
      case 'crash':
        return this.node('primary', 'client', 'primary');
      case 'crash-at-write':
        return this.node('primary', 'primary', 'successor');
      case 'pause':
        return this.node('primary', 'successor', 'store', 'client');
      case 'clock':
        return this.node('primary', 'client', 'successor');
      case 'slow':
      case 'disk':
        return this.replica();
    }
  }

  /** A replica, usually the theme's victim if that is one. */
  replica(): string {
    const { victim } = this.theme;
    const any = nodeName(replicaNode(this.below(this.options.replicas)));
    const preferVictim = this.below(4) > 0;
    return victim?.startsWith('replica-') === true && preferVictim ? victim : any;
  }

  /** A replica chosen uniformly, regardless of the theme. */
  anyReplica(): string {
    return nodeName(replicaNode(this.below(this.options.replicas)));
  }

  /** The other replicas, or the first few of them in a large cluster. */
  others(one: string): string[] {
    const names = Array.from({ length: Math.min(this.options.replicas, MAX_OTHERS) }, (_, index) =>
      nodeName(replicaNode(index)),
    );
    return names.filter((name) => name !== one);
  }

  /** A replica or one of `others`, usually the theme's victim if that qualifies. */
  node(...others: readonly string[]): string {
    const { victim } = this.theme;
    const preferVictim = this.below(4) > 0;
    const which = this.below(others.length * 2);
    const replica = this.replica();
    const isVictim = victim !== null && (others.includes(victim) || victim.startsWith('replica-'));
    return isVictim && preferVictim ? victim : (others[which] ?? replica);
  }

  /** A link from one node to another node or to all nodes, in one or both directions. */
  link(): string {
    const one = this.node('primary', 'store', 'client', 'primary');
    const other = this.pick('*', 'primary', 'store', this.replica(), this.replica());
    const arrow = this.pick('->', '<->', '->');
    if (one === other) return arrow === '->' ? this.pick(`${one}->*`, `*->${one}`) : `${one}<->*`;
    return this.pick(`${one}${arrow}${other}`, `${other}${arrow}${one}`);
  }

  /** The target of a journal fault. */
  journal(): string {
    return this.pick('journal', 'primary', 'primary', 'successor');
  }

  task(): string {
    const { maps, reduces } = this.options;
    const map = `map-${this.below(maps)}`;
    const reduce = reduces === 0 ? map : `reduce-${this.below(reduces)}`;
    return this.pick(map, reduce, map, '*');
  }
}
