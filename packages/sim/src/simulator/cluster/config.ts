/** The simulated hardware and hosts: latencies, durations and host-side timeouts. */
import type { Microseconds } from '@lisping/core/protocol';
import { transferTime, type NetworkConfig } from '../kernel/network.ts';

/** A duration of `base + bytes / bytesPerMicrosecond`, plus a random amount below `jitter`. */
export interface StepDuration {
  readonly base: Microseconds;
  readonly jitter: Microseconds;
  readonly bytesPerMicrosecond: number;
}

/** The speed of a healthy cluster. The protocol's own timeouts are in `Timing`. */
export interface ClusterConfig {
  readonly network: NetworkConfig;
  /** Lengthens every transfer of segments or of a part, as if the data were large. */
  readonly extraTransferTime: Microseconds;
  /**
   * Whether control messages are encoded and decoded, as in a live cluster. If not, they have no
   * size.
   */
  readonly roundTripsMessages: boolean;
  /** Replicas can fetch from each other only if their indexes are equal modulo this number. */
  readonly replicaGroups: number;
  /** A map attempt, from its start until its segments are synced. */
  readonly map: StepDuration;
  /** A reduce attempt, from when it holds all its segments. */
  readonly reduce: StepDuration;
  /** The maximum difference between the durations of two attempts at one task. */
  readonly attemptJitter: Microseconds;
  /** The final stretch of a map attempt, during which its output is written but not yet synced. */
  readonly syncWindow: Microseconds;
  /** A journal write. */
  readonly journal: StepDuration;
  /** How long a primary waits for the journal before a write counts as failed. */
  readonly journalTimeout: Microseconds;
  /** An operation of the output store, excluding network time. */
  readonly store: StepDuration;
  /** Listing the input and planning its splits. */
  readonly plan: Microseconds;
  /** Reading the segments for one fetch request from disk. */
  readonly diskRead: Microseconds;
  /** How long a replica waits for an attempt that a fault makes hang. */
  readonly taskTimeout: Microseconds;
  /** The idle timeout of a fetch. As on a socket, transfer time does not count. */
  readonly fetchTimeout: Microseconds;
  /** The idle timeout of a store request, after which its status is `unknown`. */
  readonly storeTimeout: Microseconds;
  /** The delay before a primary that has stepped down is restarted. */
  readonly restartDelay: Microseconds;
  /** When the client starts. The primary and the store start at time 0. */
  readonly clientStart: Microseconds;
  /** Each replica starts at a random time within this window after `clientStart`. */
  readonly replicaStartWindow: Microseconds;
}

/** A rack of commodity machines on which a task takes 3 to 10 seconds. */
export const DEFAULT_CLUSTER_CONFIG: ClusterConfig = {
  network: { latency: 300, jitter: 1_200, bytesPerMicrosecond: 100 },
  extraTransferTime: 0,
  roundTripsMessages: false,
  replicaGroups: 1,
  map: { base: 3_000_000, jitter: 6_400_000, bytesPerMicrosecond: 20 },
  reduce: { base: 3_000_000, jitter: 6_400_000, bytesPerMicrosecond: 20 },
  attemptJitter: 500_000,
  syncWindow: 50_000,
  journal: { base: 500, jitter: 2_500, bytesPerMicrosecond: 100 },
  journalTimeout: 2_000_000,
  store: { base: 1_000, jitter: 7_000, bytesPerMicrosecond: 100 },
  plan: 20_000,
  diskRead: 2_000,
  taskTimeout: 20_000_000,
  fetchTimeout: 1_000_000,
  storeTimeout: 2_000_000,
  restartDelay: 1_500_000,
  clientStart: 50_000,
  replicaStartWindow: 200_000,
};

/** The time it takes to transmit segments or a part of this size, excluding latency. */
export function dataTransferTime(config: ClusterConfig, bytes: number): Microseconds {
  return bytes === 0 ? 0 : transferTime(config.network, bytes) + config.extraTransferTime;
}

/** An upper bound on the duration of a step on a healthy node. */
export function maxStepDuration(step: StepDuration, bytes: number): Microseconds {
  return step.base + step.jitter + Math.ceil(bytes / step.bytesPerMicrosecond);
}

/** Whether the replicas are divided into groups that can never fetch from each other. */
export function isPartitioned(config: ClusterConfig): boolean {
  return config.replicaGroups > 1;
}
