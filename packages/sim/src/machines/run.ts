/**
 * Runs one schedule of a user's system: starts the nodes, injects the faults, heals them, and
 * evaluates the checks after every event. The outcome depends only on the seed and the faults.
 */
import { assert } from '@lisping/core';
import { Draws } from '@lisping/host/instruments';
import { nodeId, type Microseconds, type NodeId } from '@lisping/protocol';
import { FaultInjector, type FaultTargets } from '../faults/injector.ts';
import type { BaseFault, BaseFaultKind } from '../faults/fault.ts';
import type { ActiveFaults } from '../faults/active.ts';
import { Network } from '../kernel/network.ts';
import type { WorldObserver } from '../kernel/observer.ts';
import { Process } from '../kernel/process.ts';
import { EVENT, type QueuedEvent } from '../kernel/event-queue.ts';
import { Dispatcher } from '../kernel/dispatch.ts';
import { World, type Controller, type WorldMemory } from '../kernel/world.ts';
import type { CrashPoint } from '../faults/crash-point.ts';
import { Names, type UserProtocol } from './protocol.ts';
import type { MachineFactory, Machine, MachineOutput } from './machine.ts';
import { MachineHost, type Latency } from './host.ts';
import { digestOf } from './plain-data.ts';
import { formatError } from './format-error.ts';

/** The untyped form of `MachineWorld`. */
export interface View {
  readonly now: Microseconds;
  readonly machine: (name: string) => Machine | null;
  readonly disk: (name: string) => ReadonlyMap<string, unknown>;
  readonly outputs: readonly MachineOutput[];
}

/** Returns true if the property holds; otherwise false or a description of the violation. */
export type CheckOf<Of> = (world: Of) => boolean | string;
export type Checks<Of> = Readonly<Record<string, CheckOf<Of>>>;

export interface RunConfig {
  readonly nodes: Readonly<Record<string, MachineFactory>>;
  readonly duration: Microseconds;
  readonly timeout: Microseconds;
  readonly maxEvents: number;
  readonly network: Latency;
  readonly disk: Latency;
  readonly always: Checks<View>;
  readonly eventually: Checks<View>;
  readonly atEnd: Checks<View>;
}

/** A failed check. */
export interface Violation {
  readonly name: string;
  readonly detail: string;
  readonly at: Microseconds;
  /** True for an `eventually` check that timed out. */
  readonly isLiveness: boolean;
}

export interface MachineOutcome {
  readonly violation: Violation | null;
  readonly events: number;
  readonly now: Microseconds;
  readonly hash: string;
  readonly applied: ReadonlyMap<BaseFaultKind, number>;
  /** The number of faults that had no effect. */
  readonly ineffectiveFaults: number;
}

export class MachineRun implements Controller<UserProtocol>, FaultTargets<UserProtocol> {
  readonly world: World<UserProtocol>;
  readonly names: Names;
  readonly view: View;
  private readonly hosts: readonly MachineHost[];
  private readonly faults: FaultInjector<UserProtocol>;
  private readonly config: RunConfig;
  /** `config.maxEvents`, scaled up if faults prolong the fault phase. */
  private readonly maxEvents: number;
  private readonly outputs: MachineOutput[] = [];
  private violation: Violation | null = null;
  /**
   * When the `eventually` checks begin: `duration` after healing, to let delayed packets arrive.
   */
  private settledAt: Microseconds = Infinity;

  constructor(
    config: RunConfig,
    memory: WorldMemory<UserProtocol>,
    seed: string,
    faults: readonly BaseFault[],
  ) {
    this.config = config;
    const { base, jitter } = config.network;
    const network = { latency: base, jitter, bytesPerMicrosecond: 1 };
    this.world = new World<UserProtocol>(memory, new Network<UserProtocol>(seed, network));
    this.world.controller = this;
    this.names = new Names(Object.keys(config.nodes));
    const context = {
      world: this.world,
      names: this.names,
      disk: config.disk,
      steps: new Draws(seed, 'steps'),
      crashes: new Draws(seed, 'crashes'),
      userDraws: new Draws(seed, 'machines'),
      onOutput: (node: string, value: unknown) => this.recordOutput(node, value),
      onDiskChange: () => this.evaluate(),
    };
    this.hosts = Object.values(config.nodes).map((boot) => new MachineHost(context, boot));
    this.view = this.createView();
    this.faults = new FaultInjector<UserProtocol>(this);
    // A fault at time 0 precedes the starts, so that it affects their messages, unless it needs a running process.
    const isEarly = (fault: BaseFault): boolean =>
      fault.at === 0 && !this.faults.needsRunningTarget(fault);
    this.faults.plan(faults.filter(isEarly));
    this.addProcesses();
    this.faults.plan(faults.filter((fault) => !isEarly(fault)));
    const healTime = Math.max(this.faults.healTime, config.duration);
    this.world.queue.add(healTime, EVENT.heal, 0);
    this.maxEvents = Math.ceil(config.maxEvents * (healTime / config.duration));
  }

  private addProcesses(): void {
    for (const [index, host] of this.hosts.entries()) {
      const node = nodeId(index);
      this.world.processes.push(new Process<UserProtocol>(node, host, this.names.nameOf(node)));
      this.world.queue.add(0, EVENT.start, node);
    }
  }

  run(observers: readonly WorldObserver<UserProtocol>[]): MachineOutcome {
    const { world, config } = this;
    const evaluate = (): void => this.evaluate();
    const checker: WorldObserver<UserProtocol> = {
      processStarted: evaluate,
      processStopped: evaluate,
      delivered: evaluate,
      timerFired: evaluate,
      completed: evaluate,
      machineThrew: (_now, node, error) =>
        this.fail('no machine throws', `${this.names.nameOf(node)}: ${formatError(error)}`),
    };
    world.dispatcher = new Dispatcher<UserProtocol>([...observers, checker]);
    world.run(this.maxEvents);
    if (!world.stopped) {
      const detail = `still running after ${this.maxEvents} events. Raise maxEvents if that is expected`;
      this.fail('the run terminates', detail);
    } else if (this.violation === null) this.check(config.atEnd);
    const { events, now, hash } = world;
    const { applied, missed: ineffectiveFaults } = this.faults;
    return {
      violation: this.violation,
      events,
      now,
      hash: hash.toString(),
      applied,
      ineffectiveFaults,
    };
  }

  /** The view uses closures instead of `this`, so that checks can destructure it. */
  private createView(): View {
    const { world, outputs } = this;
    return {
      get now() {
        return world.now;
      },
      machine: (name) => this.host(name).machine,
      disk: (name) => this.host(name).disk,
      outputs,
    };
  }

  private host(name: string): MachineHost {
    const host = this.hosts[this.names.nodeOf(name) ?? -1];
    if (host === undefined) throw new Error(this.names.unknownNode(name));
    return host;
  }

  // ------------------------------------------------------------------ Controller

  handleControlEvent(now: Microseconds, event: QueuedEvent<UserProtocol>): void {
    const { world } = this;
    switch (event.type) {
      case EVENT.start:
        return world.start(world.process(event.node));
      case EVENT.fault:
      case EVENT.repair: {
        const { fault } = event;
        assert(fault !== null, 'a fault event carries its fault');
        return event.type === EVENT.fault ? this.faults.inject(fault) : this.faults.end(fault);
      }
      case EVENT.heal:
        return this.heal(now);
      default:
        return this.poll(now);
    }
  }

  private heal(now: Microseconds): void {
    const { world, config } = this;
    this.faults.healAll();
    this.settledAt = now + config.duration;
    for (const observer of world.dispatcher.subscribers('healed'))
      observer.healed(now, config.timeout);
    // Poll when the `eventually` checks begin and when they time out, even if the system is idle.
    world.queue.add(now + config.duration, EVENT.poll, 0);
    world.queue.add(now + config.duration + config.timeout, EVENT.poll, 0);
  }

  private poll(now: Microseconds): void {
    this.evaluate();
    if (!this.world.stopped && now >= this.settledAt + this.config.timeout) this.failLiveness();
  }

  /** Reports the first `eventually` check that does not hold. */
  private failLiveness(): void {
    for (const [name, check] of Object.entries(this.config.eventually)) {
      const detail = this.failureOf(check);
      if (detail !== null)
        return this.fail(name, detail === '' ? this.describeTimeout() : detail, true);
    }
  }

  private describeTimeout(): string {
    const up = this.world.processes.filter((process) => process.up).map(({ name }) => name);
    const after = this.config.timeout / 1_000_000;
    return `still false after the timeout of ${after} s (nodes up: ${up.join(', ') || 'none'})`;
  }

  // ------------------------------------------------------------------ checks

  private recordOutput(node: string, value: unknown): void {
    this.outputs.push({ at: this.world.now, node, value });
    this.world.hash.add(digestOf(value));
    this.evaluate();
  }

  /** Evaluates the `always` checks, and ends the run once all `eventually` checks hold. */
  private evaluate(): void {
    const { world, config, settledAt } = this;
    if (world.stopped) return;
    this.check(config.always);
    if (this.violation !== null || world.now < settledAt) return;
    const isDone = Object.values(config.eventually).every(
      (check) => this.failureOf(check) === null,
    );
    if (isDone) world.stopped = true;
  }

  private check(checks: Checks<View>): void {
    for (const [name, check] of Object.entries(checks)) {
      const detail = this.failureOf(check);
      if (detail !== null) return this.fail(name, detail);
    }
  }

  /** Returns null if the check holds, otherwise its detail, which may be empty. */
  private failureOf(check: CheckOf<View>): string | null {
    try {
      const result = check(this.view);
      if (result === true) return null;
      if (result === false) return '';
      // An untyped check may return nothing, or a promise.
      return typeof result === 'string'
        ? result
        : `the check must return a boolean or a string, got ${typeof result}`;
    } catch (error) {
      return `the check threw: ${formatError(error)}`;
    }
  }

  private fail(name: string, detail: string, isLiveness = false): void {
    this.violation ??= { name, detail, at: this.world.now, isLiveness };
    this.world.stopped = true;
  }

  // ------------------------------------------------------------------ FaultTargets

  nodeOf(name: string): NodeId | null {
    return this.names.nodeOf(name);
  }

  wipe({ name }: Process<UserProtocol>): void {
    this.host(name).disk.clear();
    this.evaluate();
  }

  changeSpeed(process: Process<UserProtocol>, factor: number): void {
    process.slowdown = factor;
  }

  setCrashPoints({ name }: Process<UserProtocol>, crashPoints: readonly CrashPoint[]): void {
    this.host(name).crashPoints = crashPoints;
  }

  revert(fault: BaseFault, active: ActiveFaults): void {
    this.apply(fault, active);
  }

  /** Recomputes the state of every disk from the active faults. */
  apply(_fault: BaseFault, active: ActiveFaults): void {
    for (const [node, host] of this.hosts.entries()) {
      const name = this.names.nodes[node] ?? '';
      host.diskFull = active.all('disk-full').some(({ target }) => target === name);
      const factors = active
        .all('disk-slow')
        .filter(({ target }) => target === name)
        .map(({ factor }) => factor);
      host.diskSlowdown = Math.max(1, ...factors);
    }
  }
}
