/**
 * Runs one schedule: a simulated cluster, from startup until its jobs have finished. The outcome is
 * a pure function of the options. A run has three phases:
 *
 * 1. Faults are injected until the last one has ended.
 * 2. The cluster heals, and every job must finish before a deadline (see `deadline.ts`).
 * 3. The run continues briefly, so that the protocol can delete its temporary data.
 */
import { assert } from '@lisping/core';
import { Draws } from '@lisping/runtime/host/instruments';
import {
  jobId,
  type AttemptId,
  type Fetch,
  type JobCompleted,
  type JobId,
  type JobProgress,
  type JournalEntry,
  type Microseconds,
  type NodeId,
  type Primary,
  type ScoreboardEntry,
  type StepDown,
  type Timing,
} from '@lisping/core/protocol';
import { CLIENT, nodeCount } from './nodes.ts';
import { journalOpenTime, recoveryDelay } from './deadline.ts';
import { diagnose } from './diagnosis.ts';
import { hasLeftovers } from './leftovers.ts';
import { ClusterMembers } from './members.ts';
import { RunLimits } from './run-limits.ts';
import { ROUND_TRIP } from './codec.ts';
import { ClusterTargets } from './fault-targets.ts';
import { FaultInjector } from '../faults/injector.ts';
import type { Fault, FaultKind } from './faults/fault.ts';
import { ScheduleStats, type HostContext, type HostListener } from './context.ts';
import { chooseMinority, NO_MINORITY, type Minority } from './liveness-mode.ts';
import { OutputLosses } from './output-losses.ts';
import { Journal } from './primary/journal.ts';
import { Network } from '../kernel/network.ts';
import type { ClusterEvent, MapReduce, Observer } from './protocol.ts';
import type { ProcessView, ReplicaView, WorldView } from './observer.ts';
import { PrimaryHost } from './primary/host.ts';
import type { Process } from '../kernel/process.ts';
import { EVENT } from '../kernel/event-queue.ts';
import type { ClusterConfig } from './config.ts';
import type { StoreHost } from './store/host.ts';
import { Dispatcher } from '../kernel/dispatch.ts';
import type { WorkloadPort } from './workload-port.ts';
import { World, type Controller } from '../kernel/world.ts';
import type { CrashPoint } from '../faults/crash-point.ts';
import { INTEREST_FILTER, type Arena } from './arena.ts';
import { WorkEstimator } from './work-estimator.ts';

export interface ScheduleOptions {
  readonly work: WorkloadPort;
  readonly replicas: number;
  readonly slots: number;
  readonly timing: Timing;
  readonly config: ClusterConfig;
  readonly seed: string;
  readonly faults: readonly Fault[];
  readonly arena: Arena;
  /**
   * The run is stuck after this many events, plus an allowance for the fault phase. Progress that
   * postpones the deadline also allows this many events again.
   */
  readonly eventLimit: number;
  /** The earliest time at which the cluster heals, even if the last fault has ended. */
  readonly healNotBefore?: Microseconds;
  /** Heal only a core of the cluster until the jobs have finished. See `liveness-mode.ts`. */
  readonly livenessMode?: boolean;
}

/** A job's final status, and the time at which the client first reported it. */
export interface JobCompletion {
  readonly result: JobCompleted;
  readonly at: Microseconds;
}

export interface ScheduleOutcome {
  /** `stuck`: the deadline or the event limit was reached. `stopped`: the run was aborted. */
  readonly end: 'converged' | 'stuck' | 'stopped';
  /** When the last job completed, or 0 if none did. */
  readonly completedAt: Microseconds;
  readonly completions: ReadonlyMap<JobId, JobCompletion>;
  /** The simulated time at which the run ended. */
  readonly now: Microseconds;
  readonly events: number;
  readonly hash: string;
  /** The number of injected faults, by kind. */
  readonly applied: ReadonlyMap<FaultKind, number>;
  /** The number of faults that had no effect. */
  readonly ineffectiveFaults: number;
  /** Permanently crashed nodes that were restarted because no job could finish without them. */
  readonly forcedRestarts: number;
  readonly stats: ScheduleStats;
  /** If the run is stuck, a description of the unfinished work. Otherwise empty. */
  readonly diagnosis: string;
}

/** How often to check whether cleanup is complete, or whether a paused client has resumed. */
const POLL_INTERVAL: Microseconds = 100_000;
/**
 * Faults scheduled this long after the last job has completed are skipped. An idle cluster still
 * sends heartbeats, so waiting days for a fault would exhaust the event limit.
 */
const MAX_IDLE_TIME: Microseconds = 600_000_000;

export class Schedule implements Controller<MapReduce>, HostListener, WorldView {
  readonly timing: Timing;
  readonly replicas: number;
  readonly slots: number;
  readonly journal: Journal = new Journal();
  readonly world: World<MapReduce>;
  private readonly options: ScheduleOptions;
  private readonly stats = new ScheduleStats();
  private readonly members: ClusterMembers;
  private readonly faults: FaultInjector<MapReduce>;
  /**
   * The replicas and faults that do not heal until the jobs have finished. Empty outside liveness
   * mode.
   */
  private readonly minority: Minority;
  private readonly completions = new Map<JobId, JobCompletion>();
  private completedAt: Microseconds = 0;
  private end: ScheduleOutcome['end'] = 'stopped';
  private readonly estimator: WorkEstimator;
  private readonly outputLosses: OutputLosses;
  private readonly limits: RunLimits;
  private forcedRestarts = 0;

  constructor(options: ScheduleOptions) {
    this.options = options;
    const { timing, replicas, slots, seed, work } = options;
    this.timing = timing;
    this.replicas = replicas;
    this.slots = slots;
    this.outputLosses = new OutputLosses(recoveryDelay(timing, options.config));
    this.minority =
      options.livenessMode === true ? chooseMinority(options.faults, replicas) : NO_MINORITY;
    const network = new Network<MapReduce>(seed, options.config.network);
    this.world = new World<MapReduce>(options.arena, network);
    this.world.controller = this;
    if (options.config.roundTripsMessages) this.world.codec = ROUND_TRIP;
    this.world.queue.reserveLanes([
      timing.heartbeatInterval,
      timing.tickInterval,
      options.config.fetchTimeout,
    ]);
    this.limits = new RunLimits(this.world, options, this.outputLosses);
    const context: HostContext = {
      world: this.world,
      listener: this,
      config: options.config,
      timing,
      work,
      steps: new Draws(seed, 'steps'),
      crashes: new Draws(seed, 'crashes'),
      stats: this.stats,
      effects: [],
    };
    this.members = new ClusterMembers(context, this.journal, options);
    this.faults = new FaultInjector<MapReduce>(
      new ClusterTargets({
        world: this.world,
        replicas,
        hosts: this.members.replicas,
        primaries: this.members.primaries,
        store: this.members.store,
        client: this.members.client,
        work,
      }),
    );
    this.estimator = new WorkEstimator(context, {
      hosts: this.members.replicas,
      slots,
      store: this.store,
      losses: this.outputLosses,
      minority: this.minority,
    });
    this.queueStartup(new Draws(seed, 'arrivals'));
  }

  /** Queues the process starts, job submissions, faults and healing. The primary starts first. */
  private queueStartup(draws: Draws): void {
    const { queue } = this.world;
    const { clientStart, replicaStartWindow } = this.options.config;
    const firstStarts = this.members.queueStarts(draws);
    for (const { after } of this.options.work.jobs) {
      if (after > 0) queue.add(clientStart + after, EVENT.workload, CLIENT);
    }
    this.faults.plan(this.options.faults, firstStarts);
    // Start the deadline only after every node has started.
    const { healNotBefore = 0 } = this.options;
    const healTime = Math.max(
      this.faults.healTime,
      clientStart + replicaStartWindow,
      healNotBefore,
    );
    queue.add(healTime, EVENT.heal, CLIENT);
  }

  /** Runs the schedule to its end. */
  run(observers: readonly Observer[]): ScheduleOutcome {
    this.begin(observers);
    this.runToEnd();
    return this.outcome();
  }

  /** Starts a stepwise run. Call {@link step} until it returns false, then {@link outcome}. */
  begin(observers: readonly Observer[]): void {
    const { world } = this;
    world.dispatcher = new Dispatcher<MapReduce>(
      [this.outputLosses, ...observers],
      INTEREST_FILTER,
    );
    for (const observer of world.dispatcher.subscribers('begin')) observer.begin(this);
    this.limits.limitEvents(this.faults.healTime);
  }

  /** Handles one event. Returns false if the run is over. */
  step(): boolean {
    const { world } = this;
    const before = world.events;
    world.run(Math.min(before + 1, this.limits.maxEvents));
    return !world.stopped && world.events > before;
  }

  /** Handles all remaining events. */
  runToEnd(): void {
    // Progress may raise the limit while the world runs.
    for (let limit = 0; limit < this.limits.maxEvents;) {
      limit = this.limits.maxEvents;
      this.world.run(limit);
    }
  }

  /** Adds a fault to a stepwise run. The time of healing stays the same. */
  addFault(fault: Fault): void {
    this.faults.plan([fault]);
  }

  /** Ends a fault of a stepwise run at an earlier time than its `until`. */
  endFault(fault: Fault, at: Microseconds): void {
    this.world.queue.add(at, EVENT.repair, CLIENT).fault = fault;
  }

  outcome(): ScheduleOutcome {
    const { world } = this;
    if (!world.stopped) this.end = 'stuck';
    const { end } = this;
    for (const observer of world.dispatcher.subscribers('end')) observer.end(world.now, end);
    return {
      end,
      completedAt: this.completedAt,
      completions: this.completions,
      now: world.now,
      events: world.events,
      hash: this.hash(),
      applied: this.faults.applied,
      ineffectiveFaults: this.faults.missed,
      forcedRestarts: this.forcedRestarts,
      stats: this.stats,
      diagnosis: end === 'stuck' ? this.diagnose() : '',
    };
  }

  /** Hashes the events of the run together with the final contents of the store. */
  private hash(): string {
    const { hash } = this.world;
    for (const { parts, success } of this.store.outputs()) {
      hash.add(success ? 1 : 2);
      for (const [task, part] of parts) {
        hash.add(task);
        hash.addWide(part.content.checksum);
      }
    }
    return hash.toString();
  }

  // ------------------------------------------------------------------ control events

  handleControlEvent(now: Microseconds, event: ClusterEvent): void {
    const { world } = this;
    switch (event.type) {
      case EVENT.start: {
        const process = world.process(event.node);
        if (!process.up) world.start(process);
        return;
      }
      case EVENT.fault:
      case EVENT.repair: {
        const { fault } = event;
        assert(fault !== null, 'a fault event carries its fault');
        if (event.type === EVENT.fault) return this.faults.inject(fault);
        return this.minority.faults.has(fault) ? undefined : this.faults.end(fault);
      }
      case EVENT.workload:
        return this.submit(now);
      case EVENT.heal:
        return this.healed ? undefined : this.heal(now);
      default:
        return this.poll(now);
    }
  }

  steppedDown(now: Microseconds, process: Process<MapReduce>, reason: StepDown['reason']): void {
    // Like a process supervisor, restart the primary, unless another one has taken over.
    if (reason === 'superseded' && this.members.livePrimaries().length > 0) return;
    this.world.queue.add(now + this.options.config.restartDelay, EVENT.start, process.node);
  }

  jobCompleted(now: Microseconds, result: JobCompleted): void {
    if (this.completions.has(result.job)) return;
    this.completions.set(result.job, { result, at: now });
    this.completedAt = now;
    if (!this.allJobsCompleted) return;
    if (this.healed) this.poll(now);
    else this.world.queue.add(now + MAX_IDLE_TIME, EVENT.poll, CLIENT);
  }

  fetched(request: Fetch, issued: Microseconds, maps: number): void {
    this.outputLosses.recordFetch(issued, request);
    this.limits.recordFetch(request.attempt, maps);
  }

  fetchFailed(source: NodeId): void {
    this.outputLosses.recordFailedFetch(this.world.now, source);
  }

  outputWritten(node: NodeId, attempt: AttemptId): void {
    this.outputLosses.recordOutput(this.world.now, node, attempt);
  }

  journaled(entry: JournalEntry): void {
    this.limits.recordEntry(entry);
  }

  get allJobsCompleted(): boolean {
    return this.completions.size === this.options.work.jobs.length;
  }

  /** Submits the jobs that are due. A crashed client submits them when it restarts. */
  private submit(now: Microseconds): void {
    const { world } = this;
    const process = world.process(CLIENT);
    if (process.machine === null) return;
    if (process.paused) return void world.queue.add(now + POLL_INTERVAL, EVENT.workload, CLIENT);
    this.members.client.submitDue(process.clock(now), now);
    world.drain(process, process.machine);
  }

  private get healed(): boolean {
    return this.limits.time !== null;
  }

  /**
   * Ends the fault phase: ends the faults, restarts the nodes that a job needs, and sets the
   * deadline.
   */
  private heal(now: Microseconds): void {
    const { world } = this;
    this.faults.healAll(this.minority.faults);
    const drainedAt = this.members.journalsFreeAt();
    if (drainedAt > now + journalOpenTime(this.options.config)) {
      // Operations queued on a slow journal stay slow, so the cluster is not healthy until they
      // end.
      return void world.queue.add(drainedAt, EVENT.heal, CLIENT);
    }
    for (const node of this.members.missingNodes()) this.forceRestart(node);
    const timeAllowed = this.estimator.timeAllowed();
    this.limits.limitTime(now, timeAllowed);
    for (const observer of world.dispatcher.subscribers('healed')) {
      observer.healed(now, timeAllowed);
    }
    world.queue.add(now + timeAllowed + 1, EVENT.poll, CLIENT);
    if (this.allJobsCompleted) this.poll(now);
  }

  /** A job needs the client, a primary and a replica, so healing overrides a permanent crash. */
  private forceRestart(node: NodeId): void {
    const process = this.world.process(node);
    if (this.faults.isPermanentlyDown(process)) this.forcedRestarts++;
    this.world.start(process);
  }

  /** Ends the run if the deadline has passed, or if the jobs and their cleanup are complete. */
  private poll(now: Microseconds): void {
    const { world } = this;
    const { time } = this.limits;
    if (world.stopped) return;
    if (time === null) {
      this.faults.skipPending();
      return this.heal(now);
    }
    if (!this.allJobsCompleted) {
      if (now > time.deadline) return this.finish('stuck');
      return void world.queue.add(time.deadline + 1, EVENT.poll, CLIENT);
    }
    // In liveness mode, some replicas are still faulty. They must recover before they can delete
    // their data.
    this.faults.healAll();
    const cleanupTime = recoveryDelay(this.timing, this.options.config) + this.timing.maxStoreDelay;
    const late = now > Math.max(this.completedAt, time.healedAt) + cleanupTime;
    if (late || !hasLeftovers(world, this.members, this.completions))
      return this.finish('converged');
    world.queue.add(now + POLL_INTERVAL, EVENT.poll, CLIENT);
  }

  private finish(end: ScheduleOutcome['end']): void {
    this.end = end;
    this.world.stopped = true;
  }

  /** Before the run, lets a foreign job own the output directory or write one of its parts. */
  createOutputConflict(output: string, what: 'whole' | 'part'): void {
    const job = jobId('foreign job');
    if (what === 'part') this.store.addForeignWriter(output, job);
    else this.store.apply({ kind: 'make-output', output, job }, null);
  }

  /** Aborts the run after the current event. */
  stop(): void {
    this.world.stopped = true;
  }

  private diagnose(): string {
    return diagnose({
      events: this.world.events,
      maxEvents: this.limits.maxEvents,
      jobs: this.options.work.jobs.length,
      completedJobs: this.completions.size,
      remaining: this.estimator.remainingWork(),
      primaries: this.members.livePrimaries().map(({ name }) => name),
    });
  }

  // ------------------------------------------------------------------ exhaustive search

  get activeFaults(): Iterable<Fault> {
    return this.faults.active;
  }

  /** Armed `crash-at-write` faults. */
  get crashPoints(): Iterable<readonly [Fault, CrashPoint]> {
    return this.faults.crashPoints;
  }

  // ------------------------------------------------------------------ WorldView

  get now(): Microseconds {
    return this.world.now;
  }

  get store(): StoreHost['store'] {
    return this.members.store.store;
  }

  process(node: NodeId): ProcessView {
    assert(node < nodeCount(this.replicas), 'the node exists');
    return this.world.process(node);
  }

  progress(job: JobId): JobProgress | undefined {
    return this.members.client.progress(job);
  }

  scoreboard(node: NodeId): readonly ScoreboardEntry[] {
    const { machine, host } = this.world.process(node);
    if (machine === null || !(host instanceof PrimaryHost)) return [];
    return (machine as Primary).scoreboard(); // A PrimaryHost always boots a Primary.
  }

  replica(index: number): ReplicaView {
    const host = this.members.replicas[index];
    assert(host !== undefined, 'the replica exists');
    return host;
  }
}
