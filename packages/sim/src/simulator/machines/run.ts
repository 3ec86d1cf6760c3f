/**
 * Runs one schedule of a user's system: starts the nodes, injects the faults, heals them, and
 * evaluates the checks after every event. The outcome depends only on the seed and the faults.
 */
import { assert } from '@lisping/core';
import { Draws } from '@lisping/runtime/host/instruments';
import { nodeId, type Microseconds, type NodeId } from '@lisping/core/protocol';
import { FaultInjector, type FaultTargets } from '../faults/injector.ts';
import type { BaseFault, BaseFaultKind } from '../faults/fault.ts';
import type { ActiveFaults } from '../faults/active.ts';
import { Network } from '../kernel/network.ts';
import { Process } from '../kernel/process.ts';
import { EVENT, type QueuedEvent } from '../kernel/event-queue.ts';
import { Dispatcher } from '../kernel/dispatch.ts';
import { World, type Controller, type WorldMemory } from '../kernel/world.ts';
import type { CrashPoint } from '../faults/crash-point.ts';
import { Names, type RecordEffect, type UserObserver, type UserProtocol } from './protocol.ts';
import type { MachineFactory, MachineOutput } from './machine.ts';
import { MachineHost, type Latency } from './host.ts';
import { digestOf } from './plain-data.ts';
import { formatError } from './format-error.ts';
import {
  firstFailure,
  startChecks,
  type Check,
  type CheckFailure,
  type CheckOption,
  type Checks,
  type View,
} from './checks.ts';
import { History } from './history.ts';

export interface RunConfig extends Readonly<Record<CheckOption, Checks<View>>> {
  readonly nodes: Readonly<Record<string, MachineFactory>>;
  readonly duration: Microseconds;
  readonly timeout: Microseconds;
  readonly maxEvents: number;
  readonly network: Latency;
  readonly disk: Latency;
}

/** A failed check. */
export interface Violation extends CheckFailure {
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
  /** The names of the `sometimes` goals that held at some time. */
  readonly reachedGoals: ReadonlySet<string>;
  readonly history: View['history'];
}

export class MachineRun
  implements Controller<UserProtocol>, UserObserver, FaultTargets<UserProtocol>
{
  readonly world: World<UserProtocol>;
  readonly names: Names;
  readonly view: View;
  private readonly hosts: readonly MachineHost[];
  private readonly faults: FaultInjector<UserProtocol>;
  private readonly config: RunConfig;
  /** `config.maxEvents`, scaled up if faults prolong the fault phase. */
  private readonly maxEvents: number;
  private readonly outputs: MachineOutput[] = [];
  private readonly history = new History();
  private readonly checks: Readonly<Record<CheckOption, readonly Check[]>>;
  private readonly reachedGoals = new Set<string>();
  /** True if a fault can deliver a message twice. */
  private readonly hasDuplicates: boolean;
  private isObserved = false;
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
    this.hasDuplicates = faults.some(({ kind }) => kind === 'duplication');
    this.checks = {
      always: startChecks(config.always),
      eventually: startChecks(config.eventually),
      atEnd: startChecks(config.atEnd),
      sometimes: startChecks(config.sometimes),
    };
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
      sharesMessages: () => this.hasDuplicates || this.isObserved,
      onRecord: (node: string, effect: RecordEffect) => this.record(node, effect),
      onDiskChange: () => this.evaluate(),
    };
    this.hosts = Object.values(config.nodes).map((boot) => new MachineHost(context, boot));
    this.view = this.createView();
    this.faults = new FaultInjector<UserProtocol>(this);
    // A fault at time 0 precedes the starts, so that it affects their messages, unless it needs a
    // running process.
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

  run(observers: readonly UserObserver[]): MachineOutcome {
    const { world } = this;
    this.isObserved = observers.length > 0;
    world.dispatcher = new Dispatcher<UserProtocol>([...observers, this]);
    world.run(this.maxEvents);
    if (!world.stopped) {
      const detail = `still running after ${this.maxEvents} events. Raise maxEvents if that is expected`;
      this.fail({ name: 'the run terminates', detail });
    } else if (this.violation === null) this.check(this.checks.atEnd);
    const { events, now, hash } = world;
    const { applied, missed: ineffectiveFaults } = this.faults;
    return {
      violation: this.violation,
      events,
      now,
      hash: hash.toString(),
      applied,
      ineffectiveFaults,
      reachedGoals: this.reachedGoals,
      history: this.history.calls,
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
      history: this.history.calls,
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
    const failure = firstFailure(this.checks.eventually, this.view);
    if (failure !== null)
      this.fail({ ...failure, detail: failure.detail || this.describeTimeout() }, true);
  }

  private describeTimeout(): string {
    const up = this.world.processes.filter((process) => process.up).map(({ name }) => name);
    const after = this.config.timeout / 1_000_000;
    return `still false after the timeout of ${after} s (nodes up: ${up.join(', ') || 'none'})`;
  }

  // ------------------------------------------------------------------ WorldObserver

  processStarted(): void {
    this.evaluate();
  }

  processStopped(): void {
    this.evaluate();
  }

  delivered(): void {
    this.evaluate();
  }

  timerFired(): void {
    this.evaluate();
  }

  completed(): void {
    this.evaluate();
  }

  machineThrew(_now: Microseconds, node: NodeId, error: unknown): void {
    const detail = `${this.names.nameOf(node)}: ${formatError(error)}`;
    this.fail({ name: 'no machine throws', detail });
  }

  // ------------------------------------------------------------------ checks

  private record(node: string, effect: RecordEffect): void {
    const { now, hash } = this.world;
    switch (effect.kind) {
      case 'output':
        hash.add(digestOf(effect.value));
        this.outputs.push({ at: now, node, value: effect.value });
        break;
      case 'call':
        hash.add(digestOf(effect));
        this.history.begin(now, node, effect.id, effect.input);
        break;
      case 'return': {
        hash.add(digestOf(effect));
        if (this.history.end(now, node, effect.id, effect.output)) break;
        const detail = `${node} has no such open call. Record only the first response to a call, with the same id as the call`;
        this.fail({ name: 'every return has a call', detail });
      }
    }
    this.evaluate();
  }

  /**
   * Evaluates the goals and the `always` checks, and ends the run once all `eventually` checks
   * hold.
   */
  private evaluate(): void {
    const { world, checks, settledAt } = this;
    if (this.violation !== null) return;
    this.noteGoals();
    this.check(checks.always);
    if (this.violation !== null || world.now < settledAt) return;
    if (firstFailure(checks.eventually, this.view) === null) world.stopped = true;
  }

  private noteGoals(): void {
    for (const goal of this.checks.sometimes) {
      if (this.reachedGoals.has(goal.name)) continue;
      const failure = goal.evaluate(this.view);
      if (failure === null) this.reachedGoals.add(goal.name);
      else if (failure.isBroken === true) this.fail(failure);
    }
  }

  private check(checks: readonly Check[]): void {
    const failure = firstFailure(checks, this.view);
    if (failure !== null) this.fail(failure);
  }

  private fail(failure: CheckFailure, isLiveness = false): void {
    this.violation ??= { ...failure, at: this.world.now, isLiveness };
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

  setCrashPoints({ name }: Process<UserProtocol>, crashPoints: ReadonlySet<CrashPoint>): void {
    this.host(name).crashPoints = crashPoints;
  }

  revert(fault: BaseFault, active: ActiveFaults): void {
    this.apply(fault, active);
  }

  /** Recomputes the state of every disk from the active faults. */
  apply(_fault: BaseFault, active: ActiveFaults): void {
    for (const [node, host] of this.hosts.entries()) {
      const name = this.names.nodes[node] ?? '';
      host.diskFull = active.all('disk-full', name).size > 0;
      host.diskSlowdowns = active.all('disk-slow', name);
    }
  }
}
