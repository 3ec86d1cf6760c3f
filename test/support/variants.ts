/**
 * The small clusters that the exhaustive search explores. The baseline has a primary, two replicas,
 * two maps and one reduce, and the other variants differ from it in a few features.
 *
 * Latencies and task durations have no jitter, so events that would be close together coincide and
 * the search can try both orders. Tasks are short relative to leases, which keeps runs to few
 * events.
 *
 * The exhaustive search (tools/exhaustive) injects single faults and pairs of faults at every
 * moment of a run at which they could matter. Those moments are its injection points.
 */
import { job, sum, type AnyJob, type InputBytes } from '@lisping/core';
import { DEFAULT_TIMING, type Microseconds, type Timing } from '@lisping/core/protocol';
import {
  FAULT_KINDS,
  NO_KNOBS,
  type ClusterConfig,
  type FaultKind,
  type Knobs,
  type SimulationOptions,
} from '@lisping/sim';

/** Jitter is drawn below this bound, so it is always 0. */
const NO_JITTER = 1;

export const BASELINE_TIMING: Timing = {
  ...DEFAULT_TIMING,
  heartbeatInterval: 1_000_000,
  leaseDuration: 2_500_000,
  suspectTimeout: 2_200_000,
  expiryTimeout: 3_200_000,
  fetchBackoff: 300_000,
  maxFetchBackoff: 1_200_000,
  storeRetryDelay: 600_000,
  maxStoreDelay: 7_000_000,
  speculationDelay: 2_000_000,
  tickInterval: 1_000_000,
  clientPollInterval: 1_500_000,
};

export const BASELINE_CLUSTER: ClusterConfig = {
  // Packets of all sizes take equally long, so that different schedules reach equal states.
  network: { latency: 1_000, jitter: NO_JITTER, bytesPerMicrosecond: 1_000_000 },
  extraTransferTime: 0,
  roundTripsMessages: false,
  replicaGroups: 1,
  map: { base: 500_000, jitter: NO_JITTER, bytesPerMicrosecond: 1_000 },
  reduce: { base: 500_000, jitter: NO_JITTER, bytesPerMicrosecond: 1_000 },
  attemptJitter: NO_JITTER,
  syncWindow: 50_000,
  journal: { base: 2_000, jitter: NO_JITTER, bytesPerMicrosecond: 1_000_000 },
  store: { base: 3_000, jitter: NO_JITTER, bytesPerMicrosecond: 100 },
  journalTimeout: 2_000_000,
  plan: 2_000,
  diskRead: 1_000,
  taskTimeout: 3_000_000,
  fetchTimeout: 400_000,
  storeTimeout: 500_000,
  restartDelay: 400_000,
  clientStart: 10_000,
  replicaStartWindow: NO_JITTER,
};

/**
 * Fault durations, chosen to fall on either side of the protocol's timeouts in the baseline. In
 * other variants, some of them end closer to a timeout.
 */
export const DURATIONS: Readonly<
  Record<
    | 'restart'
    | 'short'
    | 'superseded'
    | 'wholeJob'
    | 'lease'
    | 'expiry'
    | 'straggler'
    | 'heartbeatWindow'
    | 'long',
    Microseconds
  >
> = {
  /** An immediate restart. */
  restart: 150_000,
  /** Longer than the fetch and store timeouts, shorter than the heartbeat interval. */
  short: 700_000,
  /**
   * Longer than the heartbeat and client poll intervals, so that a newer response arrives first.
   */
  superseded: 1_600_000,
  /** Longer than a fault-free job. */
  wholeJob: 2_000_000,
  /** Longer than the lease and two ticks of the primary, shorter than the expiry timeout. */
  lease: 2_800_000,
  /** Long enough for the primary to declare a replica lost. */
  expiry: 4_600_000,
  /** Long enough for a slowed attempt to be detected as a straggler. */
  straggler: 8_000_000,
  /** Longer than the 16 heartbeats that a replica keeps track of. */
  heartbeatWindow: 17_500_000,
  /** So long that the protocol should work around the fault instead of waiting. */
  long: 30_000_000,
};

/** A job and a cluster configuration to search. */
export interface Variant {
  readonly name: string;
  readonly title: string;
  readonly job: AnyJob;
  readonly inputs: readonly InputBytes[];
  readonly reduces: number;
  readonly replicas: number;
  readonly slots: number;
  readonly timing: Timing;
  readonly cluster: ClusterConfig;
  readonly knobs: Knobs;
  /** The ordered pairs of fault kinds to try. Every kind is also tried on its own. */
  readonly pairs: readonly Pair[];
}

type Pair = readonly [first: FaultKind, second: FaultKind];

/** Returns all ordered pairs, including each kind with itself. */
function allPairsOf(kinds: readonly FaultKind[]): readonly Pair[] {
  return kinds.flatMap((first) => kinds.map((second): Pair => [first, second]));
}

const ALL_PAIRS: readonly Pair[] = allPairsOf(FAULT_KINDS);

/** Every word occurs in both splits, so the reduce has to merge. */
const wordCount = job({
  name: 'word-count',
  map(line: string, emit) {
    for (const word of line.split(' ')) emit(word, 1);
  },
  combine: sum,
  reduce(word, counts, emit) {
    emit(word, sum(counts));
  },
});

/** Map output differs by attempt while the job's output does not, which exposes mixed versions. */
const nondeterministicCount = job({
  name: 'nondeterministic-count',
  map(line: string, emit, context) {
    const { attempt } = context;
    context.counter('attempts', attempt + 1);
    for (const word of line.split(' ')) emit(word, `attempt ${attempt}`);
  },
  reduce(word, attempts, emit) {
    let count = 0;
    for (const _ of attempts) count++;
    emit(word, count);
  },
});

/** Throws on the second line in every attempt. */
const failingCount = job({
  name: 'failing-count',
  map(line: string, emit) {
    if (line === SECOND_LINE) throw new Error('Invalid record');
    emit(line, 1);
  },
  combine: sum,
  reduce(line, counts, emit) {
    emit(line, sum(counts));
  },
});

const [FIRST_LINE, SECOND_LINE] = ['the word and the other', 'the other and the word'] as const;

/** Returns an input with one line per map. */
function linesFor(maps: number): readonly InputBytes[] {
  const lines = Array.from({ length: maps }, (_, i) => (i === 0 ? FIRST_LINE : SECOND_LINE));
  return [{ path: 'text', bytes: new Uint8Array(Buffer.from(`${lines.join('\n')}\n`)) }];
}

/** With `SLOW_MAP_READS`, the second map is still running when a reduce has fetched the first. */
const SHORT_AND_LONG: readonly InputBytes[] = [
  { path: 'short', bytes: new Uint8Array(Buffer.from('a\n')) },
  { path: 'text', bytes: new Uint8Array(Buffer.from(`${FIRST_LINE}\n`)) },
];
const SLOW_MAP_READS: ClusterConfig = {
  ...BASELINE_CLUSTER,
  map: { ...BASELINE_CLUSTER.map, bytesPerMicrosecond: 1 / 300_000 },
};

/** Tasks that outlast the lease. */
const LONG_TASKS: ClusterConfig = {
  ...BASELINE_CLUSTER,
  map: { ...BASELINE_CLUSTER.map, base: 3_000_000 },
  reduce: { ...BASELINE_CLUSTER.reduce, base: 3_000_000 },
};

/**
 * The faults most likely to affect which map output version is read and which slot runs a task. The
 * baseline covers the pairs of all other kinds.
 */
const TASK_RELATED_KINDS: readonly FaultKind[] = [
  'crash-at-write',
  'pause',
  'successor',
  'slow',
  'task',
  'corruption',
  'corrupt-reads',
  'disk-full',
];

/** These faults have few injection points, so all their pairs can be tried in seconds. */
const CHEAP_KINDS: readonly FaultKind[] = ['slow', 'task', 'crash-at-write', 'journal-slow'];

const defaults = {
  inputs: linesFor(2),
  reduces: 1,
  replicas: 2,
  slots: 2,
  timing: BASELINE_TIMING,
  cluster: BASELINE_CLUSTER,
  knobs: NO_KNOBS,
  pairs: [],
} as const;

export const VARIANTS: readonly Variant[] = [
  { name: 'baseline', title: 'word count', ...defaults, job: wordCount, pairs: ALL_PAIRS },
  {
    name: 'nondeterministic',
    title: '1 slot, map output differs by attempt',
    ...defaults,
    job: nondeterministicCount,
    slots: 1,
    timing: { ...BASELINE_TIMING, pageSize: 1 },
    pairs: [...allPairsOf(TASK_RELATED_KINDS), ['delay', 'crash-at-write']],
  },
  {
    name: 'one-replica',
    title: '1 replica, tasks outlast the lease',
    ...defaults,
    job: wordCount,
    replicas: 1,
    cluster: LONG_TASKS,
    pairs: allPairsOf(['pause', 'loss', 'successor']),
  },
  {
    name: 'one-map',
    title: '1 replica, 1 map, fast heartbeats, low retry limit for a full store',
    ...defaults,
    job: wordCount,
    inputs: linesFor(1),
    replicas: 1,
    timing: { ...BASELINE_TIMING, heartbeatInterval: 500_000, maxStoreFullAborts: 2 },
    pairs: [
      ['pause', 'duplication'],
      ['delay', 'cut'],
    ],
  },
  {
    name: 'slow-map',
    title: 'one map takes much longer',
    ...defaults,
    job: wordCount,
    inputs: SHORT_AND_LONG,
    cluster: SLOW_MAP_READS,
    pairs: allPairsOf(['loss', 'slow']),
  },
  {
    name: 'slow-map-one-slot',
    title: 'one map takes much longer, 1 slot, fast heartbeats',
    ...defaults,
    job: wordCount,
    inputs: SHORT_AND_LONG,
    slots: 1,
    timing: { ...BASELINE_TIMING, heartbeatInterval: 500_000 },
    cluster: SLOW_MAP_READS,
  },
  {
    name: 'three-replicas',
    title: '3 replicas, 3 maps, 3 reduces',
    ...defaults,
    job: nondeterministicCount,
    inputs: linesFor(3),
    reduces: 3,
    replicas: 3,
    pairs: [
      ...allPairsOf([...CHEAP_KINDS, 'corrupt-reads']),
      ['crash', 'journal-slow'],
      ['cut', 'journal-slow'],
      ['cut', 'cut'],
    ],
  },
  {
    name: 'many-maps',
    title: '4 replicas, 10 long maps, 3 long reduces',
    ...defaults,
    job: nondeterministicCount,
    inputs: linesFor(10),
    reduces: 3,
    replicas: 4,
    timing: { ...BASELINE_TIMING, fetchesInFlight: 2 },
    cluster: LONG_TASKS,
    pairs: allPairsOf(['slow', 'corrupt-reads']),
  },
  {
    name: 'slow-reduce',
    title: 'one reduce takes much longer',
    ...defaults,
    job: wordCount,
    inputs: linesFor(3),
    reduces: 3,
    cluster: {
      ...BASELINE_CLUSTER,
      reduce: { ...BASELINE_CLUSTER.reduce, bytesPerMicrosecond: 1 / 100_000 },
    },
    // No pairs of corrupt reads: two replicas that both have them cannot progress until one heals.
    pairs: allPairsOf(CHEAP_KINDS),
  },
  {
    name: 'paged',
    title: '1 replica, 5 maps, page size 1',
    ...defaults,
    job: wordCount,
    inputs: linesFor(5),
    replicas: 1,
    timing: { ...BASELINE_TIMING, pageSize: 1 },
    pairs: [
      ['crash', 'crash'],
      ['journal-slow', 'cut'],
    ],
  },
  {
    name: 'reduce-waves',
    title: 'more long reduces than slots',
    ...defaults,
    job: wordCount,
    inputs: linesFor(1),
    reduces: 3,
    slots: 1,
    cluster: { ...BASELINE_CLUSTER, reduce: { ...BASELINE_CLUSTER.reduce, base: 4_000_000 } },
  },
  {
    name: 'two-jobs',
    title: 'a second job soon after the first',
    ...defaults,
    job: nondeterministicCount,
    inputs: linesFor(9),
    reduces: 3,
    replicas: 3,
    timing: { ...BASELINE_TIMING, fetchesInFlight: 2 },
    cluster: LONG_TASKS,
    knobs: { secondJob: 600_000 },
    pairs: [['corrupt-reads', 'corrupt-reads']],
  },
  {
    name: 'reordering',
    title: 'two jobs, packets are reordered',
    ...defaults,
    job: wordCount,
    inputs: linesFor(3),
    reduces: 3,
    knobs: { secondJob: 600_000, heartbeat: 500_000, latency: 300, jitter: 60_000 },
  },
  {
    name: 'paged-reordering',
    title: 'page size 1, packets are reordered',
    ...defaults,
    job: wordCount,
    inputs: linesFor(3),
    reduces: 3,
    slots: 1,
    knobs: { page: 1, heartbeat: 500_000, latency: 300, jitter: 60_000 },
  },
  {
    name: 'map-only',
    title: 'no reduces',
    ...defaults,
    job: wordCount,
    reduces: 0,
  },
  {
    name: 'failing-map',
    title: 'a map fails twice, which fails the job',
    ...defaults,
    job: failingCount,
    timing: { ...BASELINE_TIMING, attemptsPerTask: 2 },
  },
  {
    name: 'empty-input',
    title: 'no input files',
    ...defaults,
    job: wordCount,
    inputs: [],
    reduces: 0,
  },
  {
    name: 'missing-input',
    title: 'the input cannot be read',
    ...defaults,
    job: wordCount,
    knobs: { noInput: true },
  },
  {
    name: 'output-exists',
    title: 'the output directory already exists',
    ...defaults,
    job: wordCount,
    knobs: { outputExists: 'whole' },
  },
  {
    name: 'output-conflict',
    title: 'another writer adds a part to the output',
    ...defaults,
    job: wordCount,
    knobs: { outputExists: 'part' },
  },
];

/** The largest number of replicas in any variant. */
export const MAX_REPLICAS: number = Math.max(...VARIANTS.map(({ replicas }) => replicas));

export const VARIANT_SPLIT_BYTES: number = FIRST_LINE.length + 1;

/** The seed of every run. It affects only torn writes, and jitter in the variants that add it. */
export const VARIANT_SEED = 'exhaustive';

/** Returns the options that run a variant once, without faults, to shrink a schedule or test it. */
export function variantOptions(variant: string): SimulationOptions {
  const found = VARIANTS.find(({ name }) => name === variant);
  if (found === undefined) throw new Error(`Unknown variant "${variant}"`);
  const { name: _name, title: _title, pairs: _pairs, ...options } = found;
  return {
    ...options,
    jobName: options.job.name,
    splitBytes: VARIANT_SPLIT_BYTES,
    seed: VARIANT_SEED,
    parameters: {},
    memo: false,
    faults: [],
    failRate: 0,
    schedules: 1,
    keepGoing: false,
  };
}
