// The values that the direct tests of the state machines share. They differ from the defaults and
// from each other, so a machine that reads the wrong field, or a constant, fails a test.
import {
  attemptName,
  epoch,
  incarnation,
  jobId,
  nodeId,
  type AttemptId,
  type JobSpec,
  type Message,
  type MessageKind,
  type NodeId,
  type Outcome,
  type TaskError,
  type Timing,
} from '../../../src/protocol/index.ts';

export const TIMING: Timing = {
  heartbeatInterval: 900_000,
  leaseDuration: 3_100_000,
  suspectTimeout: 2_300_000,
  expiryTimeout: 4_300_000,
  driftPpm: 400,
  fetchBackoff: 300_000,
  maxFetchBackoff: 1_100_000,
  fetchFailuresPerSource: 4,
  failedSourcesPerReporter: 3,
  fetchesInFlight: 2,
  shuffleTimeout: 20_000_000,
  storeRetryDelay: 1_300_000,
  maxUploadTries: 6,
  maxStoreFullAborts: 7,
  maxStoreDelay: 17_000_000,
  outageBackoff: 1_700_000,
  outageTimeout: 11_000_000,
  attemptsPerTask: 5,
  speculationPercent: 170,
  speculationDelay: 6_100_000,
  tickInterval: 700_000,
  clientPollInterval: 1_900_000,
  pageSize: 8,
  checkpointEntries: 9,
  retainedJobs: 10,
  lostReplicaRetention: 29_000_000,
};

/** The reading of a machine's clock when the machine starts. */
export const START = 5_000_000_000;
export const EPOCH = epoch(3);
export const INCARNATION = incarnation(5);

/** The nodes by name. A single letter is a replica. */
export const NODES = {
  client: nodeId(7),
  primary: nodeId(1),
  successor: nodeId(2),
  A: nodeId(0),
  B: nodeId(12),
  C: nodeId(13),
  D: nodeId(14),
  E: nodeId(21),
  F: nodeId(22),
  G: nodeId(23),
  H: nodeId(24),
} as const;
export type NodeName = keyof typeof NODES;

export function nameOfNode(node: NodeId | number): string {
  return Object.entries(NODES).find(([, id]) => id === node)?.[0] ?? 'nowhere';
}

/** Parses the name of an attempt, such as `map-0/3.1`. Another job than `a` is a prefix: `b:`. */
export function attempt(name: string): AttemptId {
  const [, job = 'a', kind, task, term, number] =
    /^(?:(\w+):)?(map|reduce)-(\d+)\/(\d+)\.(\d+)$/.exec(name) ?? [];
  if (kind !== 'map' && kind !== 'reduce') throw new Error(`Invalid attempt "${name}"`);
  const numbers = { task: Number(task), epoch: epoch(Number(term)), number: Number(number) };
  return { job: jobId(job), kind, ...numbers };
}

/** The inverse of {@link attempt}. */
export function nameOf(id: AttemptId): string {
  return (id.job === 'a' ? '' : `${id.job}:`) + attemptName(id);
}

/** Returns the names of the five attempts that differ from an attempt of job `a` in one field. */
export function neighborsOf(name: string): string[] {
  const id = attempt(name);
  const neighbors: AttemptId[] = [
    { ...id, job: jobId('b') },
    { ...id, kind: id.kind === 'map' ? 'reduce' : 'map' },
    { ...id, task: id.task + 1 },
    { ...id, epoch: epoch(id.epoch - 1) },
    { ...id, number: id.number + 1 },
  ];
  return neighbors.map(nameOf);
}

export function specOf(job: string, reduces: number): JobSpec {
  const texts = { name: `name of ${job}`, input: 'input', output: `out-${job}`, code: 'code' };
  return { job: jobId(job), ...texts, splitBytes: 64, reduces, pass: 2, parameters: { p: 'q' } };
}

/** An error with every optional field that an attempt can report. */
export const ERROR: TaskError = {
  code: 'LISPING_E_JOB_THREW',
  message: 'map() threw',
  hint: 'Fix it.',
  record: { kind: 'key', input: 'in.txt', offset: 3, text: 'bad' },
  functionName: 'map',
  where: { file: 'job.ts', line: 4, column: 5 },
  printed: 'last words',
};
export const FAILED: Outcome = { kind: 'failed', error: ERROR };

export type MessageOf<Kind extends MessageKind> = Extract<Message, { kind: Kind }>;

/** A message whose epoch and incarnation are optional. A driver fills in the current ones. */
export type Draft = {
  [Kind in MessageKind]: Omit<MessageOf<Kind>, 'epoch' | 'incarnation'> &
    Partial<Pick<Message, 'epoch' | 'incarnation'>>;
}[MessageKind];
