/**
 * Hosts a user's state machine. It simulates the node's key-value disk, which survives restarts,
 * and translates the machine's effects for the kernel.
 */
import { assert, requireInteger } from '@lisping/core';
import { hashText, mixKey, type Draws } from '@lisping/runtime/host/instruments';
import type { EffectId, Microseconds, NodeId } from '@lisping/core/protocol';
import type { DiskAfterCrash, Host, Process } from '../kernel/process.ts';
import { Operation } from '../kernel/operation.ts';
import type { StateMachine } from '../kernel/machine.ts';
import type { World } from '../kernel/world.ts';
import { triggeredCrashPoint, type CrashPoint } from '../faults/crash-point.ts';
import type { DiskSlowFault } from '../faults/fault.ts';
import type {
  InterruptedWrite,
  UserProtocol,
  UserEffect,
  UserRequest,
  Names,
  RecordEffect,
  Write,
} from './protocol.ts';
import type { MachineFactory, Machine, MachineEffectResult, NodeContext } from './machine.ts';
import { deepCopy, digestOf } from './plain-data.ts';

/** A duration of at least `base` and less than `base + jitter` microseconds. */
export interface Latency {
  readonly base: Microseconds;
  readonly jitter: Microseconds;
}

interface HostContext {
  readonly world: World<UserProtocol>;
  readonly names: Names;
  readonly disk: Latency;
  /** Draws for disk latencies. */
  readonly steps: Draws;
  /** Draws for how much of a write survives a crash. */
  readonly crashes: Draws;
  /** Draws for `NodeContext.random`. */
  readonly userDraws: Draws;
  /** False if each message is delivered at most once, and no observer keeps it. */
  readonly sharesMessages: () => boolean;
  onRecord(node: string, effect: RecordEffect): void;
  onDiskChange(): void;
}

type UserOperation = Operation<UserProtocol>;

export class MachineHost implements Host<UserProtocol> {
  readonly disk: Map<string, unknown> = new Map();
  diskFull = false;
  /** The active faults that slow this disk down. */
  diskSlowdowns: Iterable<DiskSlowFault> = [];
  crashPoints: ReadonlySet<CrashPoint> = new Set();
  /** The current incarnation's machine, or null while the node is down. */
  machine: Machine | null = null;
  private readonly context: HostContext;
  private readonly factory: MachineFactory;
  /** Disk I/O in progress, in request order, each with the crash point that it triggers. */
  private readonly pending = new Map<UserOperation, CrashPoint | null>();
  private busyUntil: Microseconds = 0;
  /** The writes that the current crash has interrupted, until the observers are told of them. */
  private readonly interrupted: InterruptedWrite[] = [];

  constructor(context: HostContext, factory: MachineFactory) {
    this.context = context;
    this.factory = factory;
  }

  boot(process: Process<UserProtocol>): StateMachine<UserProtocol> {
    const machine = requireMachine(this.factory(this.contextOf(process)));
    this.machine = machine;
    return new MachineAdapter(machine, this.context);
  }

  private contextOf({ name, node, incarnation }: Process<UserProtocol>): NodeContext {
    let drawn = 0;
    const key = mixKey(mixKey(hashText(name), node), incarnation);
    return {
      name,
      incarnation,
      disk: deepCopy(this.disk),
      random: (limit) => {
        requireInteger('random(): limit', limit, 1);
        return drawBelow(this.context.userDraws, limit, mixKey(key, drawn++));
      },
    };
  }

  perform(now: Microseconds, process: Process<UserProtocol>, effect: UserEffect): void {
    switch (effect.kind) {
      case 'output':
      case 'call':
      case 'return':
        return this.context.onRecord(process.name, effect);
      case 'write':
        return this.write(now, process, effect);
      case 'read':
        return this.enqueueDiskIo(now, this.begin(now, process, effect, true), null);
      case 'work': {
        const operation = this.begin(now, process, effect, false);
        return this.context.world.completeAt(operation, now + effect.duration * process.slowdown);
      }
      case 'send':
      case 'set-timer':
      case 'cancel-timer':
        assert(false, `the kernel executes ${effect.kind}`);
    }
  }

  private begin(
    now: Microseconds,
    process: Process<UserProtocol>,
    request: UserRequest,
    onDisk: boolean,
  ): UserOperation {
    const name = mixKey(hashText(request.kind), process.incarnation);
    const key = mixKey(name, this.context.world.occurrence(name, process.node));
    return new Operation<UserProtocol>(request, process, mixKey(key, process.node), now, onDisk);
  }

  private write(now: Microseconds, process: Process<UserProtocol>, effect: Write): void {
    const operation = this.begin(now, process, effect, true);
    // The result does not include the values, so hash them here.
    this.context.world.hash.add(digestOf(effect.values));
    const crashPoint = this.crashPoints.size === 0 ? null : triggeredCrashPoint(this.crashPoints);
    if (crashPoint?.fault.when === 'before') return crashPoint.trigger();
    this.enqueueDiskIo(now, operation, crashPoint);
  }

  private enqueueDiskIo(
    now: Microseconds,
    operation: UserOperation,
    crashPoint: CrashPoint | null,
  ): void {
    this.pending.set(operation, crashPoint);
    const { disk, steps, world } = this.context;
    const start = Math.max(now, this.busyUntil);
    const latency = disk.base + steps.below(disk.jitter, operation.key);
    this.busyUntil = start + latency * this.slowdownAt(start);
    world.completeAt(operation, this.busyUntil);
  }

  /**
   * I/O that starts on a slow disk stays slow even if the fault ends first. I/O that is still
   * queued by then does not.
   */
  private slowdownAt(start: Microseconds): number {
    let slowdown = 1;
    for (const { factor, until } of this.diskSlowdowns)
      if (start < until) slowdown = Math.max(slowdown, factor);
    return slowdown;
  }

  finish(_now: Microseconds, operation: UserOperation): void {
    if (operation.request.kind === 'work') operation.result = { kind: 'worked' };
    else this.finishDiskIo(operation);
  }

  /**
   * Finishes all I/O up to `last`, so the disk stays FIFO even if a `tie` fault reorders events.
   */
  private finishDiskIo(last: UserOperation): void {
    for (const [operation, crashPoint] of this.pending) {
      this.pending.delete(operation);
      operation.applied = true;
      const { request } = operation;
      assert(request.kind !== 'work', 'only reads and writes are queued on the disk');
      if (request.kind === 'write') this.finishWrite(operation, request, crashPoint);
      else operation.result = { kind: 'read', value: deepCopy(this.disk.get(request.key)) };
      if (operation === last) return;
    }
  }

  private finishWrite(
    operation: UserOperation,
    request: Write,
    crashPoint: CrashPoint | null,
  ): void {
    operation.result = { kind: this.diskFull ? 'disk-full' : 'written' };
    const end = crashPoint?.fault.when ?? 'after';
    const persisted = this.survivingCount(operation, request, end);
    this.persist(request, persisted);
    if (end === 'torn') this.interrupted.push({ write: request, persisted });
    crashPoint?.trigger();
  }

  /** How many values of a write reach the disk, given how the write ended. */
  private survivingCount(
    operation: UserOperation,
    { values }: Write,
    end: 'before' | 'after' | DiskAfterCrash,
  ): number {
    if (this.diskFull) return 0;
    const all = Object.keys(values).length;
    const { crashes } = this.context;
    switch (end) {
      case 'after':
        return all;
      case 'before':
      case 'unsynced-lost':
      case 'wiped':
        return 0;
      case 'torn':
        return crashes.between(0, Math.max(0, all - 1), operation.key);
      case 'kept':
        return crashes.between(0, all, operation.key);
    }
  }

  private persist({ values }: Write, count: number): void {
    for (const [key, value] of Object.entries(values).slice(0, count)) this.disk.set(key, value);
    if (count > 0) this.context.onDiskChange();
  }

  /** Decides how much of each unfinished write survives the crash. */
  died(now: Microseconds, { node, diskAfterCrash }: Process<UserProtocol>): void {
    this.machine = null;
    this.busyUntil = 0;
    for (const operation of this.pending.keys()) {
      operation.open = false;
      operation.applied = true;
      const { request } = operation;
      if (request.kind !== 'write') continue;
      const persisted = this.survivingCount(operation, request, diskAfterCrash);
      this.persist(request, persisted);
      this.interrupted.push({ write: request, persisted });
    }
    this.pending.clear();
    const observers = this.context.world.dispatcher.subscribers('writeInterrupted');
    for (const interrupted of this.interrupted.splice(0)) {
      for (const observer of observers) observer.writeInterrupted(now, node, interrupted);
    }
  }

  serve(): void {
    assert(false, 'user machines have no remote operations');
  }

  answered(): void {
    assert(false, 'user machines have no remote operations');
  }

  timedOut(): void {
    assert(false, 'the operations of user machines have no timeout');
  }
}

const MAX_SINGLE_DRAW = 2 ** 32;

/** Like `Draws.below`, but also for limits above 32 bits, as used for random ids. */
function drawBelow(draws: Draws, limit: number, key: number): number {
  if (limit <= MAX_SINGLE_DRAW) return draws.below(limit, key);
  const high = draws.below(2 ** 21, mixKey(key, 1)); // 53 bits in all
  return (high * MAX_SINGLE_DRAW + draws.below(MAX_SINGLE_DRAW, key)) % limit;
}

/** Adapts a user's {@link Machine} to the kernel's interface. */
class MachineAdapter implements StateMachine<UserProtocol> {
  readonly effects: UserEffect[] = [];
  private readonly machine: Machine;
  private readonly names: Names;
  private readonly sharesMessages: boolean;

  constructor(machine: Machine, { names, sharesMessages }: HostContext) {
    this.machine = machine;
    this.names = names;
    this.sharesMessages = sharesMessages();
  }

  start(now: Microseconds): void {
    this.collectEffects(this.machine.start?.(now), 'start');
  }

  receive(now: Microseconds, from: NodeId, envelope: UserProtocol['message']): void {
    // The envelope holds a copy, which the receiver may change unless the copy is needed again.
    const message = this.sharesMessages ? deepCopy(envelope.message) : envelope.message;
    const returned = this.machine.receive?.(now, this.names.nameOf(from), message);
    this.collectEffects(returned, 'receive');
  }

  timer(now: Microseconds, timer: number): void {
    this.collectEffects(this.machine.timer?.(now, this.names.timerName(timer)), 'timer');
  }

  completed(now: Microseconds, effect: EffectId, result: MachineEffectResult): void {
    this.collectEffects(this.machine.completed?.(now, effect, result), 'completed');
  }

  private collectEffects(returned: unknown, method: string): void {
    rejectPromise(returned, method);
    const { effects } = this.machine;
    for (const effect of effects) this.effects.push(this.names.translate(effect));
    // Setting the length to 0 would free the backing store, and the next event would reallocate it.
    while (effects.length > 0) effects.pop();
  }
}

/** Asynchronous work would run outside the simulation, in an order that the seed does not fix. */
function rejectPromise(returned: unknown, method: string): void {
  if (!(returned instanceof Promise)) return;
  // Avoid an unhandled rejection on top of the error below.
  returned.catch(() => undefined);
  throw new Error(`${method}() returned a promise. State machines must be synchronous`);
}

/** Validates what a factory returned, for callers without type checking. */
function requireMachine(machine: Machine): Machine {
  rejectPromise(machine, 'factory');
  const effects: unknown = (machine as Machine | undefined)?.effects;
  if (Array.isArray(effects)) return machine;
  throw new Error('The factory must return an object with an "effects" array');
}
