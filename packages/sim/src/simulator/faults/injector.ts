/**
 * Injects a fault schedule into a world: queues the start and end of each fault, applies them, and
 * heals everything on request. Faults of processes, clocks and links are applied here. Faults of
 * disks, and the kinds that a protocol adds, are delegated to its {@link FaultTargets}.
 */
import type { Microseconds, NodeId } from '@lisping/core/protocol';
import { ClockSkew } from '../kernel/clock.ts';
import { EVENT } from '../kernel/event-queue.ts';
import type { LinkFault } from '../kernel/link-faults.ts';
import type { Protocol } from '../kernel/machine.ts';
import type { DiskAfterCrash, Process } from '../kernel/process.ts';
import type { World } from '../kernel/world.ts';
import { ActiveFaults } from './active.ts';
import { CrashPoint } from './crash-point.ts';
import { isBaseFault, type BaseFault, type CrashAtWriteFault, type FaultRecord } from './fault.ts';
import { parseLink } from './target.ts';

/** A protocol whose faults are the base faults plus any number of its own kinds. */
interface InjectableProtocol extends Protocol {
  readonly fault: FaultRecord;
}

/** The parts of fault injection that only the hosts of a protocol can perform. */
export interface FaultTargets<P extends InjectableProtocol> {
  readonly world: World<P>;
  /** Resolves a node name. Returns null if there is no such node. */
  nodeOf(name: string): NodeId | null;
  /** Erases the node's disk. */
  wipe(process: Process<P>): void;
  /** Makes the node's computation take `factor` times as long as normal from now on. */
  changeSpeed(process: Process<P>, factor: number): void;
  /** Sets the crash points that count the node's durable writes. The injector updates them. */
  setCrashPoints(process: Process<P>, crashPoints: ReadonlySet<CrashPoint>): void;
  /** Applies a disk fault or one of the protocol's own kinds. `active` already includes it. */
  apply(fault: P['fault'], active: ActiveFaults<P['fault']>): void;
  /** Ends such a fault. `active` no longer includes it. */
  revert(fault: P['fault'], active: ActiveFaults<P['fault']>): void;
  /** True if one of the protocol's own kinds has no effect on a node that is down. */
  needsRunningTarget?(fault: P['fault']): boolean;
  /** False if the fault would have no effect now, for example because its task does not exist. */
  isApplicable?(fault: P['fault']): boolean;
}

export class FaultInjector<P extends InjectableProtocol> {
  /**
   * The time by which every fault has begun, every temporary fault has ended, and every clock that
   * was set back runs again.
   */
  healTime: Microseconds = 0;
  /** The number of faults injected, by kind. */
  readonly applied: Map<P['fault']['kind'], number> = new Map();
  readonly active: ActiveFaults<P['fault']> = new ActiveFaults();
  /** The crash points that are armed and have not triggered. */
  readonly crashPoints: Map<P['fault'], CrashPoint> = new Map();
  /** The same crash points, by the name of their node. */
  private readonly crashPointsByTarget = new Map<string, Set<CrashPoint>>();
  /** The number of faults that are not due yet. */
  private pending = 0;
  /** The number of faults that were not injected, for example because their node was down. */
  private skipped = 0;
  /**
   * The crash points that have ended without a crash. One leaves this set again if a slow write,
   * which began while it was armed, triggers it later.
   */
  private readonly unusedCrashPoints = new Set<CrashAtWriteFault>();
  private readonly targets: FaultTargets<P>;
  /** For each triggered crash point, when its process restarts. */
  private readonly restartTimes = new Map<FaultRecord, Microseconds>();
  /** The names of the nodes that crashed permanently. */
  private readonly permanentlyDown = new Set<string>();
  /** For each node whose clock is set back, the time by which that clock runs again. */
  private readonly clocksHeldUntil = new Map<number, Microseconds>();

  constructor(targets: FaultTargets<P>) {
    this.targets = targets;
  }

  /** The number of faults that had no effect. None of them is also counted in {@link applied}. */
  get missed(): number {
    return this.skipped + this.unusedCrashPoints.size;
  }

  /**
   * Queues the start and end of each fault. `firstStarts` gives the start time of each node that
   * starts late. A fault that needs such a node to be up waits for it, unless it ends before then.
   */
  plan(
    faults: readonly P['fault'][],
    firstStarts: ReadonlyMap<number, Microseconds> = new Map(),
  ): void {
    const { queue } = this.targets.world;
    this.pending += faults.length;
    for (const fault of faults) {
      const node = this.nodeOf(fault);
      const until = fault.until ?? null;
      const firstStart = firstStarts.get(node) ?? 0;
      const waits = this.needsRunningTarget(fault) && (until ?? Infinity) > firstStart;
      const at = waits ? Math.max(fault.at, firstStart) : fault.at;
      queue.add(at, EVENT.fault, node).fault = fault;
      if (until !== null) queue.add(until, EVENT.repair, node).fault = fault;
      const down = isCrashAtWrite(fault) ? (fault.down ?? 0) : 0;
      this.healTime = Math.max(this.healTime, at, (until ?? 0) + down);
      if (isBaseFault(fault) && fault.kind === 'clock' && fault.offset < 0) {
        // A clock that jumps back while it holds its value must catch up with both jumps.
        const heldUntil = Math.max(at, this.clocksHeldUntil.get(node) ?? 0) - fault.offset;
        this.clocksHeldUntil.set(node, heldUntil);
        this.healTime = Math.max(this.healTime, heldUntil);
      }
    }
  }

  /** Skips all faults that are not due yet, and counts them as missed. */
  skipPending(): void {
    this.skipped += this.pending;
    this.pending = 0;
  }

  /** Handles a `fault` event. */
  inject(fault: P['fault']): void {
    if (this.pending === 0) return;
    this.pending--;
    if (isCrashAtWrite(fault)) return this.arm(fault);
    const isDown = this.needsRunningTarget(fault) && !this.process(fault).up;
    if (isDown || this.targets.isApplicable?.(fault) === false) {
      this.skipped++;
      return;
    }
    this.activate(fault);
    if (isBaseFault(fault)) this.applyBase(fault);
    else this.targets.apply(fault, this.active);
  }

  /** Handles a `repair` event. Does nothing for a fault that is not active. */
  end(fault: P['fault'], healing = false): void {
    const { world } = this.targets;
    if (isCrashAtWrite(fault)) {
      if (this.disarm(fault)) this.unusedCrashPoints.add(fault);
      // This fault can get two `repair` events: when it is no longer armed, and when the crashed
      // process restarts. Only the restart ends it.
      if (!healing && world.now < (this.restartTimes.get(fault) ?? 0)) return;
    }
    if (!this.active.delete(fault)) return;
    for (const observer of world.dispatcher.subscribers('faultEnded')) {
      observer.faultEnded(world.now, fault);
    }
    if (isBaseFault(fault)) this.revertBase(fault);
    else this.targets.revert(fault, this.active);
  }

  /** Ends every fault that is not in `except`. Nodes that crashed permanently stay down. */
  healAll(except?: ReadonlySet<P['fault']>): void {
    // `end` deletes from both collections, which is safe during iteration.
    for (const fault of this.crashPoints.keys()) this.end(fault, true);
    for (const fault of this.active) if (except?.has(fault) !== true) this.end(fault, true);
    // A world may heal before `healTime`, and no deadline would pass on a clock that is paused.
    const { world } = this.targets;
    for (const node of this.clocksHeldUntil.keys()) world.process(node).skew?.release(world.now);
  }

  /** True if a permanent crash was injected into this process. */
  isPermanentlyDown({ name }: Process<P>): boolean {
    return this.permanentlyDown.has(name);
  }

  /** True if the fault has no effect on a node that is down. */
  needsRunningTarget(fault: P['fault']): boolean {
    const { kind } = fault;
    if (kind === 'crash' || kind === 'pause' || kind === 'slow') return true;
    return this.targets.needsRunningTarget?.(fault) ?? false;
  }

  private activate(fault: P['fault']): void {
    const { world } = this.targets;
    this.active.add(fault);
    this.applied.set(fault.kind, (this.applied.get(fault.kind) ?? 0) + 1);
    for (const observer of world.dispatcher.subscribers('faultApplied')) {
      observer.faultApplied(world.now, fault);
    }
  }

  private applyBase(fault: BaseFault): void {
    const { world } = this.targets;
    const process = this.process(fault);
    switch (fault.kind) {
      case 'crash':
        this.kill(process, fault.disk, fault.until === null);
        if (fault.disk === 'wiped') this.targets.wipe(process);
        return;
      case 'crash-at-write':
        return; // applied when its crash point triggers
      case 'pause':
        return world.pause(process);
      case 'slow':
        return this.targets.changeSpeed(process, fault.factor);
      case 'clock':
        process.skew ??= new ClockSkew();
        return process.skew.jump(world.now, fault.offset, fault.drift);
      case 'cut':
      case 'loss':
      case 'duplication':
      case 'delay':
      case 'reorder':
      case 'hold':
        return this.addLinkFault(fault);
      case 'disk-full':
      case 'disk-slow':
        return this.targets.apply(fault, this.active);
      case 'tie':
        return this.updateTieOrder();
    }
  }

  /** If faults of one kind overlap on a node, the most recent one that is still active applies. */
  private revertBase(fault: BaseFault): void {
    const { world } = this.targets;
    const process = this.process(fault);
    const active: ActiveFaults<FaultRecord> = this.active;
    switch (fault.kind) {
      case 'crash':
        if (fault.until !== null && !process.up) world.start(process);
        return;
      case 'crash-at-write':
        if (fault.down !== null && !process.up) world.start(process);
        return;
      case 'pause':
        if (active.all('pause', fault.target).size === 0) world.resume(process);
        return;
      case 'slow': {
        const remaining = active.all('slow', fault.target).last;
        return this.targets.changeSpeed(process, remaining?.factor ?? 1);
      }
      case 'clock': {
        const remaining = active.all('clock', fault.target).last;
        return process.skew?.jump(world.now, 0, remaining?.drift ?? 0);
      }
      case 'cut':
      case 'loss':
      case 'duplication':
      case 'delay':
      case 'reorder':
      case 'hold':
        return world.release(world.network.removeFault(fault));
      case 'disk-full':
      case 'disk-slow':
        return this.targets.revert(fault, this.active);
      case 'tie':
        return this.updateTieOrder();
    }
  }

  private addLinkFault(fault: LinkFault): void {
    const { targets } = this;
    for (const { from, to } of parseLink(fault.target, (name) => targets.nodeOf(name)) ?? []) {
      targets.world.network.addFault(fault, from, to);
      if (fault.kind === 'cut') targets.world.interruptTransfers(from, to);
    }
  }

  private updateTieOrder(): void {
    const active: ActiveFaults<FaultRecord> = this.active;
    const last = active.all('tie').last;
    this.targets.world.queue.setTieOrder(last?.prefer ?? 'first', last?.grain ?? 1);
  }

  private kill(process: Process<P>, disk: DiskAfterCrash, permanently: boolean): void {
    process.diskAfterCrash = disk;
    this.targets.world.stop(process, 'crashed');
    process.diskAfterCrash = 'kept';
    if (permanently) this.permanentlyDown.add(process.name);
  }

  private arm(fault: CrashAtWriteFault): void {
    const armed = this.crashPointsByTarget.getOrInsert(fault.target, new Set());
    const crashPoint = new CrashPoint(fault, () => this.trigger(fault));
    this.crashPoints.set(fault, crashPoint);
    armed.add(crashPoint);
    this.targets.setCrashPoints(this.process(fault), armed);
  }

  private trigger(fault: CrashAtWriteFault): void {
    const { world } = this.targets;
    const process = this.process(fault);
    this.disarm(fault);
    if (!process.up) {
      this.unusedCrashPoints.add(fault);
      return;
    }
    this.unusedCrashPoints.delete(fault);
    this.activate(fault);
    this.kill(process, 'kept', fault.down === null);
    const restartAt = world.now + (fault.down ?? Infinity);
    this.restartTimes.set(fault, restartAt);
    if (fault.down !== null) world.queue.add(restartAt, EVENT.repair, process.node).fault = fault;
  }

  /** Returns false if the crash point has already triggered or was never armed. */
  private disarm(fault: CrashAtWriteFault): boolean {
    const crashPoint = this.crashPoints.get(fault);
    if (crashPoint === undefined) return false;
    crashPoint.isArmed = false;
    this.crashPoints.delete(fault);
    this.crashPointsByTarget.get(fault.target)?.delete(crashPoint);
    return true;
  }

  /** The events of a fault whose target is not a node, such as a link, are queued at node 0. */
  private nodeOf({ target }: FaultRecord): number {
    return this.targets.nodeOf(target) ?? 0;
  }

  private process(fault: FaultRecord): Process<P> {
    return this.targets.world.process(this.nodeOf(fault));
  }
}

function isCrashAtWrite(fault: FaultRecord): fault is CrashAtWriteFault {
  return fault.kind === 'crash-at-write';
}
