/**
 * The two limits at which a run is stuck: the deadline, which healing sets, and the number of
 * events. Progress restarts both. `deadline.ts` explains what counts as progress.
 */
import type { AttemptId, JournalEntry, Microseconds } from '@lisping/core/protocol';
import { isPartitioned, type ClusterConfig } from './config.ts';
import { ReplacedOutputs, ShuffleProgress } from './deadline.ts';
import type { OutputLosses } from './output-losses.ts';
import type { ClusterWorld } from './protocol.ts';

/** The limit on time, from healing on. */
interface TimeLimit {
  readonly healedAt: Microseconds;
  /** The time that the jobs are allowed after healing. */
  readonly timeAllowed: Microseconds;
  /** The time by which all jobs must have finished. Progress may postpone it. */
  deadline: Microseconds;
}

interface LimitOptions {
  readonly config: ClusterConfig;
  readonly replicas: number;
  readonly eventLimit: number;
}

/** An upper bound on the journal reads of a primary that does nothing else. */
const READS_PER_SECOND = 2_000;
/** An upper bound on the timer, request and response events of one replica's heartbeats. */
const HEARTBEAT_EVENTS_PER_SECOND = 10;

export class RunLimits {
  maxEvents = 0;
  /** Null until the cluster has healed. */
  time: TimeLimit | null = null;
  private readonly world: ClusterWorld;
  private readonly options: LimitOptions;
  private readonly shuffleProgress = new ShuffleProgress();
  private readonly replacedOutputs: ReplacedOutputs;

  constructor(world: ClusterWorld, options: LimitOptions, losses: OutputLosses) {
    this.world = world;
    this.options = options;
    // Under a permanent partition, any output may be out of a reduce's reach.
    this.replacedOutputs = new ReplacedOutputs(
      (rerun) => isPartitioned(options.config) || losses.isExplained(rerun),
    );
  }

  /**
   * Sets the limit on events. Its allowance for the fault phase covers heartbeats, and the journal
   * reads of a primary that restarts in a loop because the journal is full.
   */
  limitEvents(faultPhase: Microseconds): void {
    const { eventLimit, replicas } = this.options;
    const perSecond = READS_PER_SECOND + HEARTBEAT_EVENTS_PER_SECOND * replicas;
    this.maxEvents = eventLimit + Math.ceil((faultPhase / 1_000_000) * perSecond);
  }

  /** Sets the deadline, when the cluster heals. */
  limitTime(now: Microseconds, timeAllowed: Microseconds): void {
    this.time = { healedAt: now, timeAllowed, deadline: now + timeAllowed };
  }

  /** Under a permanent partition, it is progress if a reduce holds more segments than ever. */
  recordFetch(attempt: AttemptId, maps: number): void {
    if (this.time === null || !isPartitioned(this.options.config)) return;
    if (this.shuffleProgress.record(attempt, maps)) this.restart(this.time);
  }

  /** It is progress if a new version replaces a map output that a fault has cost. */
  recordEntry(entry: JournalEntry): void {
    if (this.time !== null && this.replacedOutputs.record(entry)) this.restart(this.time);
  }

  private restart(time: TimeLimit): void {
    const { world } = this;
    time.deadline = world.now + time.timeAllowed;
    this.maxEvents = Math.max(this.maxEvents, world.events + this.options.eventLimit);
    for (const observer of world.dispatcher.subscribers('progressed'))
      observer.progressed(world.now);
  }
}
