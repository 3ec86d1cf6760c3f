/**
 * Hosts a replica state machine and performs its effects: runs attempts, stores map outputs on
 * disk, uploads parts, and fetches and serves segments.
 */
import { assert } from '@lisping/core';
import { mixKey } from '@lisping/runtime/host/instruments';
import {
  createReplica,
  incarnation,
  sameAttempt,
  type AttemptId,
  type Effect,
  type Fetch,
  type Machine,
  type Microseconds,
  type Replica,
  type RunMap,
  type RunReduce,
  type Store,
} from '@lisping/core/protocol';
import { PRIMARY, SUCCESSOR } from '../nodes.ts';
import { dataTransferTime } from '../config.ts';
import { attemptKey } from '../keys.ts';
import { ReplicaDisk, StoredMapOutput } from './disk.ts';
import {
  ClusterOperation,
  type ClusterProcess,
  type MapReduce,
  type Payload,
  type Request,
} from '../protocol.ts';
import { taskDuration, type HostContext } from '../context.ts';
import type { TaskFault } from '../faults/fault.ts';
import type { Execution, ReplicaView, WorkView } from '../observer.ts';
import type { Host } from '../../kernel/process.ts';
import { requestStore, storeAnswered, storeTimedOut } from '../store/client.ts';
import { slowDiskDelay } from '../../faults/active.ts';
import { faultedDuration, taskFaultError, ReplicaFaults } from './task-faults.ts';
import { AttemptDir, isExecuting } from './attempt-dir.ts';
import { triggeredCrashPoint, type CrashPoint } from '../../faults/crash-point.ts';
import { sizeOfPart } from '../task-result.ts';
import {
  allFetched,
  consumedOutputs,
  fetchKey,
  hasIntactSegment,
  verifySegment,
} from './segments.ts';

export interface ReplicaHostOptions {
  readonly slots: number;
}

export class ReplicaHost implements Host<MapReduce>, ReplicaView {
  readonly disk: ReplicaDisk = new ReplicaDisk();
  readonly faults: ReplicaFaults = new ReplicaFaults();
  private readonly context: HostContext;
  private readonly options: ReplicaHostOptions;
  /** The attempts in progress. Replaced instead of mutated, so that it can change during a loop. */
  private dirs: readonly AttemptDir<ClusterOperation>[] = [];
  private replica: Replica | null = null;
  /**
   * True while `died` finishes the writes that survive a crash. Those must not trigger another
   * crash.
   */
  private isCrashing = false;

  constructor(context: HostContext, options: ReplicaHostOptions) {
    this.context = context;
    this.options = options;
  }

  boot(process: ClusterProcess): Machine {
    this.replica = createReplica({
      self: process.node,
      endpoint: `node-${process.node}:7070`,
      incarnation: incarnation(process.incarnation),
      slots: this.options.slots,
      primaries: [PRIMARY, SUCCESSOR],
      timing: this.context.timing,
      outputs: this.disk.outputs(),
      effects: this.context.effects,
    });
    return this.replica;
  }

  // ------------------------------------------------------------------ ReplicaView

  get executing(): readonly AttemptId[] {
    return this.dirs.filter((dir) => dir.executing).map((dir) => dir.attempt);
  }

  get working(): number {
    return this.dirs.length;
  }

  get workspaces(): readonly AttemptId[] {
    return this.dirs.map((dir) => dir.attempt);
  }

  get works(): readonly WorkView[] {
    return this.dirs.map(({ attempt, operations, segments }) => ({
      attempt,
      asks: operations.filter(({ open }) => open).map(({ request }) => request),
      segments,
    }));
  }

  get held(): readonly StoredMapOutput[] {
    return this.disk.outputs();
  }

  /** The number of map outputs and attempt directories. It must reach 0 after all jobs end. */
  get leftovers(): number {
    return this.disk.size + this.dirs.length;
  }

  // ------------------------------------------------------------------ effects

  perform(now: Microseconds, process: ClusterProcess, effect: Effect): void {
    switch (effect.kind) {
      case 'run-map':
        return this.beginMap(now, process, effect);
      case 'fetch':
        return this.beginFetch(now, process, effect);
      case 'run-reduce':
        return this.beginReduce(now, process, effect);
      case 'store':
        return this.beginUpload(now, process, effect);
      case 'abandon':
        return this.abandon(effect.attempt);
      case 'discard':
        return this.disk.discard(effect.attempt);
      case 'send':
      case 'set-timer':
      case 'cancel-timer':
      case 'plan':
      case 'journal-list':
      case 'journal-create':
      case 'journal-read':
      case 'journal-checkpoint':
      case 'journal-write':
      case 'journal-delete':
      case 'step-down':
      case 'job-completed':
      case 'status-received':
        assert(false, `a replica cannot perform ${effect.kind}`);
    }
  }

  private beginMap(now: Microseconds, process: ClusterProcess, effect: RunMap): void {
    const { attempt, task } = effect;
    const operation = this.begin(now, process, effect, attempt, attemptKey(attempt));
    const bytes = task.split?.length ?? 0;
    const duration = taskDuration(this.context, this.context.config.map, bytes, attempt);
    const working = duration * process.slowdown;
    const { syncWindow } = this.context.config;
    const syncing = slowDiskDelay(this.faults.slowDisks, now + working, syncWindow);
    this.scheduleExecution(now, process, operation, working + syncing);
  }

  private beginReduce(now: Microseconds, process: ClusterProcess, effect: RunReduce): void {
    const { attempt } = effect;
    const operation = this.begin(now, process, effect, attempt, attemptKey(attempt));
    const bytes = operation.workspace?.fetchedBytes ?? 0;
    const duration = taskDuration(this.context, this.context.config.reduce, bytes, attempt);
    this.scheduleExecution(now, process, operation, duration * process.slowdown);
  }

  /**
   * Schedules the end of a task execution. An active task fault changes its duration and result.
   */
  private scheduleExecution(
    now: Microseconds,
    process: ClusterProcess,
    operation: ClusterOperation,
    normalDuration: Microseconds,
  ): void {
    const { world, config } = this.context;
    const { request } = operation;
    let duration = normalDuration;
    if ('attempt' in request) {
      const taskFault = this.faults.taskFaultFor(process.name, request.attempt);
      if (taskFault !== null)
        duration = faultedDuration(taskFault, now, normalDuration, config.taskTimeout);
      operation.taskFault = taskFault;
    }
    world.completeAt(operation, now + duration);
  }

  private beginFetch(now: Microseconds, process: ClusterProcess, effect: Fetch): void {
    const { world, config } = this.context;
    const name = fetchKey(effect);
    const key = mixKey(name, world.occurrence(name, process.node));
    const operation = this.begin(now, process, effect, effect.attempt, key);
    if (effect.from === process.node) return world.completeAt(operation, now + LOCAL_FETCH_TIME);
    world.request(operation, effect.from, 0, config.fetchTimeout);
  }

  private beginUpload(now: Microseconds, process: ClusterProcess, effect: Store): void {
    const { operation: storeOperation } = effect;
    assert(storeOperation.kind === 'upload', 'the only store operation of a replica is an upload');
    const dir = this.findDir(storeOperation.attempt);
    const operation = requestStore(this.context, now, process, effect, dir?.part ?? null);
    this.attach(operation, storeOperation.attempt);
  }

  private begin(
    now: Microseconds,
    process: ClusterProcess,
    request: Request,
    attempt: AttemptId,
    key: number,
  ): ClusterOperation {
    const operation = new ClusterOperation(request, process, mixKey(key, process.node), now);
    this.attach(operation, attempt);
    return operation;
  }

  private attach(operation: ClusterOperation, attempt: AttemptId): void {
    let dir = this.findDir(attempt);
    if (dir === null) {
      dir = new AttemptDir<ClusterOperation>(attempt);
      this.dirs = this.dirs.concat([dir]);
      if (attempt.kind === 'map') this.context.stats.mapAttempts++;
      else this.context.stats.reduceAttempts++;
    }
    operation.workspace = dir;
    dir.add(operation);
  }

  private findDir(attempt: AttemptId): AttemptDir<ClusterOperation> | null {
    for (const dir of this.dirs) if (sameAttempt(dir.attempt, attempt)) return dir;
    return null;
  }

  private abandon(attempt: AttemptId): void {
    const dir = this.findDir(attempt);
    if (dir === null) return;
    dir.close();
    this.removeDir(dir);
  }

  private removeDir(dir: AttemptDir<ClusterOperation>): void {
    const at = this.dirs.indexOf(dir);
    if (at >= 0) this.dirs = this.dirs.toSpliced(at, 1);
  }

  // ------------------------------------------------------------------ completions

  finish(now: Microseconds, operation: ClusterOperation): void {
    const { request, taskFault } = operation;
    if (taskFault !== null && (request.kind === 'run-map' || request.kind === 'run-reduce')) {
      return this.fail(now, operation, taskFault, request);
    }
    switch (request.kind) {
      case 'run-map':
        this.context.stats.computeTime += now - operation.issued;
        return this.finishMap(now, operation, request);
      case 'run-reduce':
        this.context.stats.computeTime += now - operation.issued;
        return this.finishReduce(now, operation, request);
      case 'fetch':
        return this.acceptSegments(operation, request, this.lookUp(request));
      case 'store':
      case 'plan':
      case 'journal-list':
      case 'journal-create':
      case 'journal-read':
      case 'journal-checkpoint':
      case 'journal-write':
        assert(false, `${request.kind} is not a local operation of a replica`);
    }
  }

  /** Ends an execution with the failure that a task fault injects. User code does not run. */
  private fail(
    now: Microseconds,
    operation: ClusterOperation,
    taskFault: TaskFault,
    request: RunMap | RunReduce,
  ): void {
    const { attempt } = request;
    this.context.stats.endedAttempts++;
    if (taskFault.effect === 'killed') {
      operation.result = { kind: 'process-lost', record: taskFault.record };
      return;
    }
    const error = taskFaultError(taskFault, attempt);
    operation.result = { kind: 'failed', error };
    this.notifyExecuted(now, operation, {
      attempt,
      kind: attempt.kind,
      checksums: [],
      part: null,
      counters: null,
      error,
      consumed: request.kind === 'run-map' ? [] : consumedOutputs(operation, request).consumed,
    });
  }

  private finishMap(now: Microseconds, operation: ClusterOperation, { attempt }: RunMap): void {
    const { work } = this.context;
    const result = work.map(attempt);
    const { checksums, counters, part } = result;
    let crashPoint: CrashPoint | null = null;
    const error = result.error === null ? null : work.taskError(result.error);
    if (error !== null) operation.result = { kind: 'failed', error };
    else if (this.faults.diskFull) return this.failWithFullDisk(operation);
    else if (part !== null) this.keepPart(operation, part, counters);
    else crashPoint = this.writeMapOutput(operation, new StoredMapOutput(attempt, result));
    if (crashPoint?.fault.when === 'before') return crashPoint.trigger();
    this.notifyExecuted(now, operation, {
      attempt,
      kind: 'map',
      checksums,
      part,
      counters,
      error,
      consumed: [],
    });
    crashPoint?.trigger();
  }

  /** Writes a map output to disk. Returns the crash point that this write triggers, if any. */
  private writeMapOutput(operation: ClusterOperation, output: StoredMapOutput): CrashPoint | null {
    const { crashPoints } = this.faults;
    const crashPoint =
      crashPoints.size === 0 || this.isCrashing ? null : triggeredCrashPoint(crashPoints);
    const when = crashPoint?.fault.when;
    if (when !== 'before') {
      this.disk.add(output);
      this.context.listener.outputWritten(operation.issuer.node, output.attempt);
    }
    if (when === 'torn') output.tear(this.context.crashes.bits(operation.key));
    const { checksums, lengths, counters } = output;
    operation.result = { kind: 'mapped', checksums, lengths, counters };
    // The attempt's directory has become its output.
    if (operation.workspace !== null) this.removeDir(operation.workspace);
    return crashPoint;
  }

  private finishReduce(now: Microseconds, operation: ClusterOperation, request: RunReduce): void {
    const { attempt } = request;
    const { work } = this.context;
    const { outputs, consumed } = consumedOutputs(operation, request);
    const result = work.reduce(attempt, outputs);
    const { part, counters } = result;
    const error = result.error === null ? null : work.taskError(result.error);
    if (error !== null) operation.result = { kind: 'failed', error };
    else if (this.faults.diskFull) return this.failWithFullDisk(operation);
    else if (part !== null) this.keepPart(operation, part, counters);
    this.notifyExecuted(now, operation, {
      attempt,
      kind: 'reduce',
      checksums: [],
      part,
      counters,
      error,
      consumed,
    });
  }

  private failWithFullDisk(operation: ClusterOperation): void {
    if (!this.isCrashing) this.context.stats.endedAttempts++;
    operation.result = { kind: 'disk-full' };
  }

  private keepPart(
    operation: ClusterOperation,
    part: NonNullable<Execution['part']>,
    counters: StoredMapOutput['counters'],
  ): void {
    if (operation.workspace !== null) operation.workspace.part = part;
    const identity = { length: sizeOfPart(part), checksum: part.checksum };
    operation.result = { kind: 'part', part: identity, counters };
  }

  private notifyExecuted(
    now: Microseconds,
    { issuer }: ClusterOperation,
    execution: Execution,
  ): void {
    for (const observer of this.context.world.dispatcher.subscribers('executed')) {
      observer.executed(now, issuer.node, execution);
    }
  }

  /** Reports the progress of the running executions. Heartbeats are sent from a timer. */
  beforeTimer(now: Microseconds, process: ClusterProcess): void {
    for (const { attempt, operations } of this.dirs) {
      // An execution starts after all fetches have completed, so it is the latest operation.
      const operation = operations.at(-1);
      if (operation === undefined || !isExecuting(operation)) continue;
      advanceProgress(operation, now);
      this.replica?.reportProgress(process.clock(now), attempt, operation.progress);
    }
  }

  /** Sets the slowdown factor, and rescales the remaining time of the running executions. */
  changeSpeed(now: Microseconds, process: ClusterProcess, factor: number): void {
    for (const { operations } of this.dirs) {
      for (const operation of operations) {
        if (!isExecuting(operation) || operation.due <= now) continue;
        advanceProgress(operation, now);
        const left = Math.ceil(((operation.due - now) * factor) / process.slowdown);
        this.context.world.completeAt(operation, now + left);
      }
    }
    process.slowdown = factor;
  }

  wipe(): void {
    this.context.stats.mapsLost += this.disk.size;
    this.disk.wipe();
  }

  // ------------------------------------------------------------------ shuffle

  serve(now: Microseconds, process: ClusterProcess, operation: ClusterOperation): void {
    const { request } = operation;
    assert(request.kind === 'fetch', 'a replica serves only fetches');
    // Under a permanent partition, a replica of another group gets no response, so its fetch times
    // out.
    if ((operation.issuer.node - process.node) % this.context.config.replicaGroups !== 0) return;
    const found = this.lookUp(request);
    let bytes = 0;
    for (const output of found) bytes += output?.sizeOf(request.partition) ?? 0;
    const { world, config } = this.context;
    const reading = slowDiskDelay(this.faults.slowDisks, now, config.diskRead);
    world.respond(operation, process.node, found, dataTransferTime(config, bytes), reading);
  }

  private lookUp({ locations }: Fetch): readonly (StoredMapOutput | null)[] {
    const { disk } = this;
    return locations.map(({ attempt }) => disk.find(attempt));
  }

  answered(operation: ClusterOperation, payload: Payload | null): void {
    const { request } = operation;
    if (request.kind === 'store') return storeAnswered(operation, payload);
    assert(request.kind === 'fetch', 'the response is to a store request or a fetch');
    assert(payload !== null && typeof payload !== 'string', 'a fetch response carries map outputs');
    // The source's own checksum shows that an intact segment was damaged in the transfer.
    const isDamaged = this.faults.corruptsReads && hasIntactSegment(request, payload);
    if (isDamaged) this.failFetch(operation, request);
    else this.acceptSegments(operation, request, payload);
  }

  private failFetch(operation: ClusterOperation, { from }: Fetch): void {
    operation.result = { kind: 'unreachable' };
    this.context.listener.fetchFailed(from);
  }

  /** Verifies the fetched segments and adds the intact ones to the attempt's directory. */
  private acceptSegments(
    operation: ClusterOperation,
    request: Fetch,
    found: readonly (StoredMapOutput | null)[],
  ): void {
    if (this.faults.diskFull) return this.failWithFullDisk(operation);
    const { locations, partition } = request;
    let allIntact = true;
    for (let i = 0; i < locations.length; i++) {
      const output = found[i] ?? null;
      if (output === null || verifySegment(locations[i], output, partition) !== 'ok')
        allIntact = false;
      else operation.workspace?.keep(output, output.sizeOf(partition));
    }
    this.context.listener.fetched(request, operation.issued, operation.workspace?.fetchedMaps ?? 0);
    operation.result = allIntact
      ? allFetched(locations.length)
      : {
          kind: 'fetched',
          statuses: locations.map((location, i) =>
            verifySegment(location, found[i] ?? null, partition),
          ),
        };
  }

  timedOut(operation: ClusterOperation): void {
    if (operation.request.kind === 'fetch') this.failFetch(operation, operation.request);
    else storeTimedOut(operation);
  }

  // ------------------------------------------------------------------ crashes

  /**
   * Discards all attempts. A map that was in its sync window may still leave its output on disk,
   * intact or torn, without ever having reported it.
   */
  died(now: Microseconds, process: ClusterProcess): void {
    this.isCrashing = true;
    const { stats } = this.context;
    stats.endedAttempts += this.dirs.length;
    for (const dir of this.dirs) {
      if (dir.attempt.kind === 'map') stats.mapsLost++;
      else stats.reducesLost++;
      for (const operation of dir.operations) this.keepUnsyncedOutput(now, process, operation);
      dir.close();
    }
    this.dirs = [];
    this.isCrashing = false;
  }

  /** Leaves the output of a map in its sync window on disk, if the crash spares it. */
  private keepUnsyncedOutput(
    now: Microseconds,
    { diskAfterCrash }: ClusterProcess,
    operation: ClusterOperation,
  ): void {
    const { crashes, config } = this.context;
    const { request, key } = operation;
    if (request.kind !== 'run-map' || operation.taskFault !== null) return;
    const isSyncing = operation.open && operation.due - now < config.syncWindow;
    if (!isSyncing || diskAfterCrash === 'unsynced-lost') return;
    const survives = diskAfterCrash === 'torn' || crashes.perMille(500, key);
    if (!survives) return;
    this.finishMap(now, operation, request);
    if (diskAfterCrash === 'torn') this.disk.find(request.attempt)?.tear(key);
  }
}

/** Moves an execution's progress linearly toward its end. One that hangs makes no progress. */
function advanceProgress(operation: ClusterOperation, now: Microseconds): void {
  const { progress, progressAt, due, taskFault } = operation;
  if (taskFault?.effect === 'hangs') return;
  const share = now >= due ? 1 : (now - progressAt) / (due - progressAt);
  operation.progress = progress + (1 - progress) * share;
  operation.progressAt = now;
}

/** The duration of a fetch from the replica's own disk. */
const LOCAL_FETCH_TIME: Microseconds = 1_000;
