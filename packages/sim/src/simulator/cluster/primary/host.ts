/**
 * Hosts a primary state machine and performs its effects: journal I/O, input planning and store
 * requests.
 *
 * The journal is shared storage that outlives the process. A write that has been issued continues
 * while its issuer is paused, and after a crash it still completes or is torn at a random entry.
 */
import { assert } from '@lisping/core';
import { hashText, mixKey } from '@lisping/runtime/host/instruments';
import {
  createPrimary,
  type Effect,
  type EffectResult,
  type JournalCheckpoint,
  type JournalWrite,
  type Machine,
  type Microseconds,
  type NodeId,
  type Plan,
} from '@lisping/core/protocol';
import {
  ClusterOperation,
  type ClusterProcess,
  type MapReduce,
  type Payload,
  type Request,
} from '../protocol.ts';
import type { DiskAfterCrash, Host } from '../../kernel/process.ts';
import { stepDuration, type HostContext } from '../context.ts';
import type { Journal, PendingWrite } from './journal.ts';
import type { AdoptedPrefix } from '../observer.ts';
import type { StepDuration } from '../config.ts';
import { requestStore, storeAnswered, storeTimedOut } from '../store/client.ts';
import { triggeredCrashPoint, type CrashPoint } from '../../faults/crash-point.ts';

/** The combined effect of the journal faults on one primary. */
export interface JournalFaults {
  /** The delay added to every operation. */
  readonly by: Microseconds;
  readonly cut: boolean;
  readonly full: boolean;
}

const NO_FAULTS: JournalFaults = { by: 0, cut: false, full: false };

/** A journal write in progress. */
interface InFlightWrite {
  readonly operation: ClusterOperation;
  readonly write: PendingWrite;
  /** Whether the journal was full when the write was issued. */
  readonly full: boolean;
  /** The fate of its unsynced entries if the issuer has crashed. */
  loss: DiskAfterCrash;
}

interface InFlightCheckpoint {
  readonly prefixes: readonly AdoptedPrefix[];
  readonly full: boolean;
}

export class PrimaryHost implements Host<MapReduce> {
  /**
   * The armed `crash-at-write` faults. Each counts durable writes, and crashes the process at a
   * given one.
   */
  crashPoints: ReadonlySet<CrashPoint> = new Set();
  private faults = NO_FAULTS;
  private readonly context: HostContext;
  private readonly journal: Journal;
  /** A process's journal operations run one at a time, in the order in which they were issued. */
  private journalBusyUntil: Microseconds = 0;
  /** An array instead of a map, because there is rarely more than one. */
  private writes: InFlightWrite[] = [];
  /** The checkpoints in progress, with the state in which they were issued. */
  private readonly checkpoints = new Map<ClusterOperation, InFlightCheckpoint>();
  /** Writes at whose completion the process crashes. */
  private readonly crashingWrites = new Map<ClusterOperation, CrashPoint>();
  /** Operations that wait for a `journal-cut` fault to end. */
  private waiting: ClusterOperation[] = [];

  /** How many entries of each earlier epoch this process has recovered from the journal. */
  private prefixes: readonly AdoptedPrefix[] = [];

  /** The duration of journal operations other than writes, which need no sync. */
  private readonly readStep: StepDuration;

  constructor(context: HostContext, journal: Journal) {
    this.context = context;
    this.journal = journal;
    const step = context.config.journal;
    this.readStep = { ...step, jitter: Math.min(500, step.jitter) };
  }

  /** The time at which this primary's queued journal operations will have completed. */
  get journalFreeAt(): Microseconds {
    return this.journalBusyUntil;
  }

  boot(process: ClusterProcess): Machine {
    return createPrimary({ self: process.node, timing: this.context.timing });
  }

  perform(now: Microseconds, process: ClusterProcess, effect: Effect): void {
    switch (effect.kind) {
      case 'step-down': {
        const { world, listener } = this.context;
        world.stop(process, 'exited');
        return listener.steppedDown(now, process, effect.reason);
      }
      case 'store':
        requestStore(this.context, now, process, effect, null);
        return;
      case 'plan': {
        const operation = this.begin(now, process, effect, false);
        return this.context.world.completeAt(operation, now + this.context.config.plan);
      }
      case 'journal-list':
      case 'journal-read':
        return this.useJournal(now, this.begin(now, process, effect, true));
      case 'journal-create':
      case 'journal-checkpoint':
      case 'journal-write':
        return this.write(now, process, effect);
      case 'journal-delete':
        // Under a fault, the deletion fails, which leaves the old files to the next primary.
        if (!this.faults.cut && this.faults.by === 0) this.journal.deleteBefore(effect.before);
        return;
      case 'send':
      case 'set-timer':
      case 'cancel-timer':
      case 'run-map':
      case 'fetch':
      case 'run-reduce':
      case 'abandon':
      case 'discard':
      case 'job-completed':
      case 'status-received':
        assert(false, `a primary cannot perform ${effect.kind}`);
    }
  }

  private begin(
    now: Microseconds,
    process: ClusterProcess,
    request: Request,
    onDisk: boolean,
  ): ClusterOperation {
    const name = mixKey(hashText(request.kind), process.incarnation);
    const key = mixKey(name, this.context.world.occurrence(name, process.node));
    return new ClusterOperation(request, process, key, now, onDisk);
  }

  /** Starts a durable write. Each one counts toward the armed `crash-at-write` faults. */
  private write(now: Microseconds, process: ClusterProcess, effect: DurableEffect): void {
    const operation = this.begin(now, process, effect, true);
    const crashPoint = this.crashPoints.size === 0 ? null : triggeredCrashPoint(this.crashPoints);
    if (crashPoint?.fault.when === 'before') return crashPoint.trigger();
    if (crashPoint !== null) this.crashingWrites.set(operation, crashPoint);
    if (effect.kind === 'journal-write') {
      const write = this.journal.beginWrite(process.node, effect.epoch, effect.entries);
      this.writes.push({ operation, write, full: this.faults.full, loss: 'kept' });
    } else if (effect.kind === 'journal-checkpoint') {
      this.checkpoints.set(operation, { prefixes: this.prefixes, full: this.faults.full });
    }
    this.useJournal(now, operation);
  }

  /**
   * Queues an operation behind this process's earlier ones, and applies the active journal faults
   * to it.
   */
  private useJournal(now: Microseconds, operation: ClusterOperation): void {
    const { world, config, crashes } = this.context;
    const { request } = operation;
    const isDurable = !isRead(request);
    if (this.faults.cut) {
      if (isDurable) world.startTimeout(operation, config.journalTimeout);
      // Either the request is held until the cut ends, or it arrives and the response is lost.
      const hasArrived = isDurable && crashes.perMille(500, mixKey(operation.key, 6));
      if (!hasArrived) return void this.waiting.push(operation);
      operation.dropResult = true;
    }
    const step = 'entries' in request ? config.journal : this.readStep;
    const bytes = 'entries' in request ? request.entries.length * ENTRY_BYTES : 0;
    const from = Math.max(now, this.journalBusyUntil);
    const duration = stepDuration(this.context, step, bytes, operation.key) + this.faults.by;
    this.journalBusyUntil = from + duration;
    world.completeAt(operation, this.journalBusyUntil);
    // Reads never time out. A slow write times out for its issuer, but still takes effect later.
    const isLate = this.journalBusyUntil - operation.issued > config.journalTimeout;
    if (isDurable && isLate) world.startTimeout(operation, config.journalTimeout);
  }

  /** Replaces the journal faults. If a cut has ended, releases the operations that it held. */
  setJournalFaults(now: Microseconds, faults: JournalFaults): void {
    this.faults = faults;
    if (faults.cut) return;
    const { waiting } = this;
    this.waiting = [];
    for (const operation of waiting) {
      if (isRead(operation.request) && operation.orphaned) continue;
      this.useJournal(now, operation);
    }
  }

  finish(now: Microseconds, operation: ClusterOperation): void {
    const { request } = operation;
    switch (request.kind) {
      case 'plan':
        operation.result = this.planned(request);
        return;
      case 'journal-list':
        operation.result = { kind: 'journal-list', epochs: this.journal.epochs() };
        return;
      case 'journal-create':
        this.create(now, operation);
        return this.crashIfDue(operation);
      case 'journal-read':
        return this.read(now, operation);
      case 'journal-checkpoint':
        this.checkpoint(now, operation, request);
        return this.crashIfDue(operation);
      case 'journal-write':
        this.endWrite(now, operation, request);
        return this.crashIfDue(operation);
      case 'run-map':
      case 'fetch':
      case 'run-reduce':
      case 'store':
        assert(false, `${request.kind} is not a local operation of a primary`);
    }
  }

  private planned({ spec }: Plan): EffectResult {
    const { work } = this.context;
    const { planError } = work;
    return planError === null
      ? { kind: 'planned', plan: work.plan(spec) }
      : { kind: 'plan-failed', error: planError };
  }

  /** Crashes the issuer if a crash point is set on this write and the issuer is still alive. */
  private crashIfDue(operation: ClusterOperation): void {
    if (this.crashingWrites.size === 0) return;
    const crashPoint = this.crashPointOf(operation);
    this.crashingWrites.delete(operation);
    if (crashPoint !== undefined && !operation.orphaned) crashPoint.trigger();
  }

  private crashPointOf(operation: ClusterOperation): CrashPoint | undefined {
    const crashPoint = this.crashingWrites.get(operation);
    return crashPoint?.isArmed === true ? crashPoint : undefined;
  }

  private create(now: Microseconds, operation: ClusterOperation): void {
    const { request, issuer } = operation;
    const { world } = this.context;
    assert(request.kind === 'journal-create', 'the operation creates an epoch marker');
    if (this.isLostInCrash(operation)) return;
    const created = this.journal.create(request.epoch);
    operation.result ??= { kind: 'journal-created', created: created ? 'created' : 'exists' };
    if (!created) return;
    for (const observer of world.dispatcher.subscribers('journalCreated')) {
      observer.journalCreated(now, issuer.node, request.epoch);
    }
  }

  /** If its issuer crashes during an atomic operation, it may or may not take effect. */
  private isLostInCrash(operation: ClusterOperation): boolean {
    const isTorn = operation.orphaned || this.crashPointOf(operation)?.fault.when === 'torn';
    return isTorn && this.context.crashes.perMille(500, operation.key);
  }

  private checkpoint(
    now: Microseconds,
    operation: ClusterOperation,
    request: JournalCheckpoint,
  ): void {
    const { epoch, entries } = request;
    const { node } = operation.issuer;
    const inFlight = this.checkpoints.get(operation);
    assert(inFlight !== undefined, 'a checkpoint that completes is in progress');
    this.checkpoints.delete(operation);
    const { prefixes, full } = inFlight;
    const ok = !full && !this.isLostInCrash(operation);
    operation.result ??= { kind: 'journal-written', ok };
    if (!ok || !this.journal.checkpoint(epoch, entries, prefixes)) return;
    for (const observer of this.context.world.dispatcher.subscribers('journalAdopted')) {
      observer.journalAdopted(now, node, { epoch, prefixes });
    }
    this.notifyDurable(now, node, epoch, 0, entries.slice(0, 1));
  }

  private read(now: Microseconds, operation: ClusterOperation): void {
    const { request } = operation;
    const { crashes } = this.context;
    assert(request.kind === 'journal-read', 'the operation reads the journal');
    if (operation.orphaned) return;
    const { epoch } = request;
    const write = this.journal.writeInProgress(epoch);
    if (write !== null) {
      const first = this.journal.lengthOf(epoch);
      const visible = crashes.between(write.durable, write.entries.length, operation.key);
      const synced = this.journal.syncVisible(epoch, write, visible);
      this.notifyDurable(now, write.writer, epoch, first, synced);
    }
    const entries = this.journal.entries(epoch);
    if (entries.length > 0) this.prefixes = this.journal.prefixesOf(epoch);
    operation.result = { kind: 'journal-read', entries };
  }

  private endWrite(now: Microseconds, operation: ClusterOperation, request: JournalWrite): void {
    const { epoch } = request;
    const inFlight = this.writes.find((other) => other.operation === operation);
    assert(inFlight !== undefined, 'a write that completes is in progress');
    this.writes = this.writes.filter((other) => other !== inFlight);
    const first = this.journal.lengthOf(epoch);
    const { write } = inFlight;
    const count = this.surviving(operation, inFlight);
    const isWhole = count === write.entries.length;
    const written = isWhole
      ? this.journal.endWrite(epoch, write)
      : this.journal.tearWrite(epoch, write, count);
    operation.result ??= { kind: 'journal-written', ok: isWhole };
    this.notifyDurable(now, operation.issuer.node, epoch, first, written);
  }

  /** Returns how many entries of a completing write reach the disk. */
  private surviving(operation: ClusterOperation, { write, full, loss }: InFlightWrite): number {
    const { crashes } = this.context;
    const { durable } = write;
    const all = write.entries.length;
    const isTorn = full || this.crashPointOf(operation)?.fault.when === 'torn';
    // A torn write loses at least one entry, unless a reader has already synced them all.
    const most = Math.max(durable, all - 1);
    if (!operation.orphaned) return isTorn ? crashes.between(durable, most, operation.key) : all;
    switch (loss) {
      case 'unsynced-lost':
        return durable;
      case 'torn':
        return crashes.between(durable, most, operation.key);
      case 'kept':
      case 'wiped':
        return crashes.between(durable, isTorn ? most : all, operation.key);
    }
  }

  private notifyDurable(
    now: Microseconds,
    node: NodeId,
    epoch: JournalWrite['epoch'],
    first: number,
    entries: JournalWrite['entries'],
  ): void {
    if (entries.length === 0) return;
    for (const observer of this.context.world.dispatcher.subscribers('journalDurable')) {
      observer.journalDurable(now, node, epoch, first, entries);
    }
    for (const entry of entries) this.context.listener.journaled(entry);
  }

  answered(operation: ClusterOperation, payload: Payload | null): void {
    storeAnswered(operation, payload);
  }

  timedOut(operation: ClusterOperation): void {
    const { kind } = operation.request;
    if (kind === 'store') storeTimedOut(operation);
    else if (kind === 'journal-create') {
      operation.result = { kind: 'journal-created', created: 'unknown' };
    } else operation.result = { kind: 'journal-written', ok: false };
  }

  serve(): void {
    assert(false, 'a primary serves no data requests');
  }

  died(_now: Microseconds, process: ClusterProcess): void {
    this.journalBusyUntil = 0;
    this.prefixes = [];
    for (const inFlight of this.writes) {
      if (inFlight.loss === 'kept') inFlight.loss = process.diskAfterCrash;
    }
  }
}

type DurableEffect = Extract<
  Effect,
  { kind: 'journal-write' | 'journal-checkpoint' | 'journal-create' }
>;

function isRead({ kind }: Request): boolean {
  return kind === 'journal-list' || kind === 'journal-read';
}

/** The assumed size of a journal entry, which determines the duration of a write. */
const ENTRY_BYTES = 200;
