/**
 * Computes the deadline of liveness invariant L1. After the cluster heals, the jobs must finish
 * within the recovery delay plus twice the fault-free makespan of the remaining work on the
 * surviving replicas. In two cases, that time starts again with each step of progress: under a
 * permanent partition (`ShuffleProgress`), and if a fault makes a map's output change
 * (`ReplacedOutputs`).
 *
 * The makespan is the time from the start of the work to its end. For example, four maps of 10 s on
 * two slots take at most 10 + 30 / 2 = 25 s, so they are allowed 50 s plus the recovery delay.
 */
import type { AttemptId, JournalEntry, Microseconds, Timing } from '@lisping/core/protocol';
import type { ClusterConfig } from './config.ts';

/** The work that remains, according to the cluster's real state and not the primary's. */
export interface RemainingWork {
  readonly maps: number;
  readonly reduces: number;
  /** The individual tasks. Required unless `makespan` is given. */
  readonly tasks?: readonly RemainingTask[];
  /** The total slots of the live replicas. */
  readonly slots: number;
  /** An upper bound on the fault-free duration, if the workload can compute one itself. */
  readonly makespan?: Microseconds;
}

/** An unfinished task: a representative attempt, and an upper bound on its input size. */
export interface RemainingTask {
  readonly attempt: AttemptId;
  readonly bytes: number;
}

/**
 * The time that the protocol may need to resume normal work after a fault: a primary restarts and
 * opens its journal, dead replicas expire, live ones register, and pending retries fire.
 */
export function recoveryDelay(timing: Timing, config: ClusterConfig): Microseconds {
  const { heartbeatInterval, expiryTimeout, tickInterval, storeRetryDelay } = timing;
  const opening = config.restartDelay + journalOpenTime(config);
  // Replicas and clients try the next primary address after a few unanswered requests.
  const resync = 5 * heartbeatInterval;
  const fetching = timing.maxFetchBackoff + config.fetchTimeout + heartbeatInterval;
  const storing = config.storeTimeout + storeRetryDelay + tickInterval;
  return opening + expiryTimeout + tickInterval + resync + fetching + storing;
}

/** An allowance for a primary to open a healthy journal. */
export function journalOpenTime({ journal }: ClusterConfig): Microseconds {
  return 20 * (journal.base + journal.jitter);
}

/** The maximum latency of a small packet on a healthy link. */
export function maxLatency({ network }: ClusterConfig): Microseconds {
  return network.latency + network.jitter;
}

/**
 * The most that `extraTransferTime` adds to an attempt that fetches `segments` and uploads a part.
 */
export function extraTransferBound(config: ClusterConfig, segments: number): Microseconds {
  return (segments + 1) * config.extraTransferTime;
}

/** How long the primary lets an attempt run before it speculates, given maps of average length. */
export function speculationDelay(timing: Timing, { map }: ClusterConfig): Microseconds {
  const ordinary = map.base + map.jitter / 2;
  const percent = Math.floor((ordinary * timing.speculationPercent) / 100);
  return Math.max(timing.speculationDelay, percent);
}

/**
 * An upper bound on the makespan of the maps followed by the reduces, for any scheduler that never
 * leaves a slot idle. This is the list scheduling bound (Graham, 1966).
 */
export function makespanBound(
  maps: readonly Microseconds[],
  reduces: readonly Microseconds[],
  slots: number,
): Microseconds {
  return phaseBound(maps, slots) + phaseBound(reduces, slots);
}

function phaseBound(durations: readonly Microseconds[], slots: number): Microseconds {
  let sum = 0;
  let longest = 0;
  for (const duration of durations) {
    sum += duration;
    longest = Math.max(longest, duration);
  }
  return longest + Math.ceil((sum - longest) / Math.max(1, slots));
}

/**
 * The location log is the list from which reduces learn where map outputs are. The deadline allows
 * this many entries per map: an output, its loss, a rerun and a speculative output.
 */
const ENTRIES_PER_MAP = 4;

/** The time that a reduce needs to read the whole location log, at one round trip per page. */
export function locationLogReadTime(
  maps: number,
  timing: Timing,
  config: ClusterConfig,
): Microseconds {
  return Math.ceil((ENTRIES_PER_MAP * maps) / timing.pageSize) * 2 * maxLatency(config);
}

/**
 * The time that a reduce spends on the round trips of its fetches, given the longest one-way
 * `latency`. The reduce asks a few replicas at a time, and each replica for one page of segments at
 * a time. For example, 1,000 maps on as many replicas take 200 round trips with 5 fetches in
 * flight.
 */
export function fetchRoundTripTime(
  { maps, replicas }: { readonly maps: number; readonly replicas: number },
  { fetchesInFlight, pageSize }: Timing,
  latency: Microseconds,
): Microseconds {
  const sources = Math.min(maps, replicas);
  return (Math.ceil(sources / fetchesInFlight) + Math.floor(maps / pageSize)) * 2 * latency;
}

/** The time that the jobs are allowed after healing, given the makespan of the remaining work. */
export function convergenceBound(
  timing: Timing,
  config: ClusterConfig,
  makespan: Microseconds,
): Microseconds {
  return recoveryDelay(timing, config) + 2 * makespan;
}

/**
 * The time in which the jobs must succeed, fail or make progress under a permanent partition, given
 * the `usual` bound for their work without the reduces' transfers. A reduce that has moved fetches
 * all its segments again before it makes progress, and may have to move once more.
 */
export function partitionedBound(
  { shuffleTimeout }: Timing,
  config: ClusterConfig,
  usual: Microseconds,
  maps: number,
): Microseconds {
  return shuffleTimeout + usual + 2 * extraTransferBound(config, maps);
}

/**
 * Recognizes progress under a permanent partition: a reduce holds more segments than any earlier
 * attempt of its task did. Repeated maps and fetches do not count, so a livelock runs out of
 * progress.
 */
export class ShuffleProgress {
  private readonly mostSegments = new Map<string, number>();

  /** Records the number of segments that an attempt holds. Returns true if that is progress. */
  record({ job, task }: AttemptId, segments: number): boolean {
    const key = `${job} ${task}`;
    if (segments <= (this.mostSegments.get(key) ?? 0)) return false;
    this.mostSegments.set(key, segments);
    return true;
  }
}

/**
 * Recognizes progress in a job whose maps write other bytes when they run again.
 *
 * A fault can corrupt or delete a map output unnoticed, so a reduce may find that out long after
 * the cluster has healed. The map then runs again. If its bytes differ, the primary commits a new
 * version, and each reduce that is already reducing the old one restarts. It can then meet the next
 * damaged output. So the reduces may have to start once for each damaged output.
 *
 * Call the time between two such restarts a round. In one round, the reduces run at most once, and
 * some of the damaged maps run again. That work was part of the remaining work at healing, so a
 * round fits into the usual time. The deadline therefore starts again with each round.
 *
 * A new version counts only if an injected fault explains the loss of the old one. An output that
 * is written after healing stays intact, so each map ends at most one round. A further version of
 * the same map therefore does not count, and a livelock runs out of progress.
 */
export class ReplacedOutputs {
  private readonly maps = new Set<string>();
  private readonly isLossExplained: (rerun: AttemptId) => boolean;

  constructor(isLossExplained: (rerun: AttemptId) => boolean) {
    this.isLossExplained = isLossExplained;
  }

  /** Records an entry that is journaled after healing. Returns true if it is progress. */
  record(entry: JournalEntry): boolean {
    if (entry.kind !== 'map-committed' || entry.version === 1) return false;
    const key = `${entry.attempt.job} ${entry.attempt.task}`;
    if (this.maps.has(key) || !this.isLossExplained(entry.attempt)) return false;
    this.maps.add(key);
    return true;
  }
}
