/**
 * Draws the knobs of one run of `--faults swarm`. A knob overrides a setting of the cluster or the
 * workload. Knobs reach code that faults alone do not: paging, scarce slots, overlapping jobs, long
 * transfers. Each knob has its own random key, so adding one leaves the others unchanged.
 */
import { Draws, mixKey } from '@lisping/runtime/host/instruments';
import { NO_KNOBS, type KnobContext, type Knobs } from '../../cluster/knobs.ts';
import { drawStormKnobs, isStorm } from './storm.ts';

/** The share of schedules, storms aside, that set no knob but `lease`, in thousandths. */
const ALL_DEFAULTS = 500;

/** The share of all schedules that have the timeouts of a live cluster, in thousandths. */
const LIVE_TIMING = 350;
/** The default lease of `lisping primary`, in microseconds. */
const LIVE_LEASE = 10_000_000;

/** In microseconds: a fast network, a slow one, and one that reorders heavily. */
const NETWORKS: readonly Knobs[] = [
  { latency: 20, jitter: 60 },
  { latency: 15_000, jitter: 5_000 },
  { latency: 300, jitter: 60_000 },
];

/**
 * In microseconds. The second outlasts the expiry timeout, and the third every timeout of a host.
 */
const TRANSFER_TIMES = [1_500_000, 6_000_000, 25_000_000];
/**
 * The numbers of groups into which a permanent partition divides the replicas. The last isolates
 * every replica.
 */
const REPLICA_GROUPS = [2, 3, 1_000];

/**
 * Returns the knobs of one schedule. The same seed and context give the same knobs.
 *
 * @param seed Any string.
 *
 * @example
 * simulate({ ...options, faults: swarmFaults, knobs: swarmKnobs });
 */
export function swarmKnobs(seed: string, context: KnobContext): Knobs {
  const draws = new Draws(seed, 'knobs');
  const knobs = isStorm(seed) ? drawStormKnobs(seed) : drawKnobs(draws, context);
  return draws.perMille(LIVE_TIMING, 19) ? { ...knobs, lease: LIVE_LEASE } : knobs;
}

function drawKnobs(draws: Draws, { makespan, reduces }: KnobContext): Knobs {
  if (draws.perMille(ALL_DEFAULTS, 9)) return NO_KNOBS;
  /** Picks one of the choices with the given probability in thousandths, and otherwise none. */
  const maybe = (perMille: number, key: number, ...choices: readonly Knobs[]): Knobs | undefined =>
    draws.perMille(perMille, key)
      ? choices[draws.below(choices.length, mixKey(key, 1))]
      : undefined;
  const submitTimes = [0, draws.below(1_000_000, 21), draws.below(Math.max(1, makespan), 22)];
  const scarceSlots = [reduces - 1, reduces >> 1].map((maxReplicas) => ({ maxReplicas, slots: 1 }));
  return {
    ...maybe(500, 1, { page: 1 }, { page: 2 }, { page: 3 }, { page: 5 }),
    ...maybe(350, 2, { slots: 1 }, { slots: 3 }),
    ...maybe(250, 3, { fetchesInFlight: 1 }, { fetchesInFlight: 2 }),
    ...maybe(250, 4, { heartbeat: 500_000 }, { heartbeat: 1_200_000 }),
    ...maybe(300, 5, ...NETWORKS),
    ...maybe(220, 6, ...submitTimes.map((secondJob) => ({ secondJob }))),
    ...maybe(500, 7, { nondeterministicMaps: true }),
    ...maybe(300, 11, { attemptsPerTask: 1 }, { attemptsPerTask: 2 }),
    ...maybe(400, 12, { noSpeculation: true }),
    ...maybe(400, 13, { livenessMode: true }),
    ...maybe(200, 14, { roundTripsMessages: true }),
    ...maybe(250, 15, ...TRANSFER_TIMES.map((extraTransferTime) => ({ extraTransferTime }))),
    ...maybe(reduces > 1 ? 150 : 0, 17, ...scarceSlots),
    ...maybe(100, 18, ...REPLICA_GROUPS.map((permanentPartition) => ({ permanentPartition }))),
    // `compaction` makes the primary forget an ended job, but only when another ends. So one choice
    // adds a job.
    ...maybe(400, 16, { compaction: true }, { compaction: true, secondJob: 0 }),
    // These two fail the job and so exercise little else.
    ...maybe(25, 8, { noInput: true }),
    ...maybe(50, 10, { outputExists: 'whole' }, { outputExists: 'part' }),
  };
}
