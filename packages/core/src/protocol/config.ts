/**
 * The protocol's configuration: its timeouts and limits. A replica adopts the primary's values when
 * it registers. Durations are integer microseconds, measured on the local clock of the node that
 * waits.
 */
import type { Microseconds } from './ids.ts';

/** The protocol's timeouts and limits. See {@link DEFAULT_TIMING} for the defaults. */
export interface Timing {
  /** The time between a replica's heartbeats. */
  readonly heartbeatInterval: Microseconds;
  /** How long a replica may run attempts after *sending* its last acknowledged heartbeat. */
  readonly leaseDuration: Microseconds;
  /** A replica that sends no heartbeat for this long is suspect, and gets no new work. */
  readonly suspectTimeout: Microseconds;
  /**
   * A replica that sends no heartbeat for this long is lost. This must exceed the lease plus clock
   * drift, so that a replica normally stops its attempts before the primary reassigns them.
   */
  readonly expiryTimeout: Microseconds;
  /** The maximum drift of a node's clock, in parts per million. */
  readonly driftPpm: number;
  /** The backoff after a failed fetch. It doubles with each failure, up to `maxFetchBackoff`. */
  readonly fetchBackoff: Microseconds;
  readonly maxFetchBackoff: Microseconds;
  /** Consecutive failed fetches by one attempt after which the source's outputs are dropped. */
  readonly fetchFailuresPerSource: number;
  /** The least number of distinct failing sources at which the reporter is blamed instead. */
  readonly failedSourcesPerReporter: number;
  /** The maximum number of concurrent fetch requests per reduce attempt. */
  readonly fetchesInFlight: number;
  /** Failed fetches can fail a job only after its shuffle has not progressed for this long. */
  readonly shuffleTimeout: Microseconds;
  /** The delay before an unsuccessful store operation is retried. */
  readonly storeRetryDelay: Microseconds;
  /** How many times an attempt tries to upload its part before it aborts. */
  readonly maxUploadTries: number;
  /** The job fails when this many attempts of one task have aborted because the store is full. */
  readonly maxStoreFullAborts: number;
  /** The assumed upper bound on the time between sending a store operation and its effect. */
  readonly maxStoreDelay: Microseconds;
  /** How long a replica gets no work after it reports a full disk, or unavailable code or input. */
  readonly outageBackoff: Microseconds;
  /** A job fails when every replica has kept reporting such problems with it for this long. */
  readonly outageTimeout: Microseconds;
  /** The job fails when this many attempts of one task have failed. */
  readonly attemptsPerTask: number;
  /** A straggler takes more than this percentage of the expected duration of its task. */
  readonly speculationPercent: number;
  /** The minimum straggler threshold, however short the mean task duration is. */
  readonly speculationDelay: Microseconds;
  /** The time between the primary's checks for stragglers, expired replicas and due retries. */
  readonly tickInterval: Microseconds;
  /** The time between a client's status polls and retransmissions. */
  readonly clientPollInterval: Microseconds;
  /** The maximum number of entries in a paginated list in one message. */
  readonly pageSize: number;
  /** The minimum number of journal entries between two checkpoints of one primary. */
  readonly checkpointEntries: number;
  /** How many ended jobs the primary remembers. At least 1. */
  readonly retainedJobs: number;
  /** The minimum time for which the primary remembers a lost replica. */
  readonly lostReplicaRetention: Microseconds;
}

/** The default configuration. */
export const DEFAULT_TIMING: Timing = {
  heartbeatInterval: 1_000_000,
  leaseDuration: 3_000_000,
  suspectTimeout: 2_500_000,
  expiryTimeout: 4_000_000,
  driftPpm: 500,
  fetchBackoff: 500_000,
  maxFetchBackoff: 4_000_000,
  fetchFailuresPerSource: 3,
  failedSourcesPerReporter: 2,
  fetchesInFlight: 5,
  shuffleTimeout: 300_000_000, // longer than any generated fault that heals
  storeRetryDelay: 1_000_000,
  maxUploadTries: 5,
  maxStoreFullAborts: 8,
  maxStoreDelay: 30_000_000,
  outageBackoff: 1_000_000,
  outageTimeout: 30_000_000,
  attemptsPerTask: 4,
  speculationPercent: 150,
  speculationDelay: 5_000_000,
  tickInterval: 1_000_000,
  clientPollInterval: 2_000_000,
  pageSize: 128,
  checkpointEntries: 1_000,
  retainedJobs: 200,
  lostReplicaRetention: 3_600_000_000,
};

/** The default `shuffleTimeout` of a cluster of real machines. */
export const LIVE_SHUFFLE_TIMEOUT: Microseconds = 60_000_000;

/**
 * Derives a consistent configuration from the lease duration, for a cluster of real machines. The
 * failure detector's timeouts keep their default ratios to the lease. Heartbeats are never less
 * frequent than by default, because they also drive retries, and clients poll twice a second.
 */
export function timingForLease(leaseDuration: Microseconds): Timing {
  const scaled = (duration: Microseconds): Microseconds =>
    Math.ceil(duration * (leaseDuration / DEFAULT_TIMING.leaseDuration));
  const { heartbeatInterval, suspectTimeout, expiryTimeout } = DEFAULT_TIMING;
  const interval = Math.min(heartbeatInterval, scaled(heartbeatInterval));
  return {
    ...DEFAULT_TIMING,
    heartbeatInterval: interval,
    leaseDuration,
    suspectTimeout: scaled(suspectTimeout),
    expiryTimeout: scaled(expiryTimeout),
    tickInterval: interval,
    clientPollInterval: 500_000,
    shuffleTimeout: LIVE_SHUFFLE_TIMEOUT,
  };
}
