/**
 * Small clusters and jobs, each of which reaches parts of the protocol that the others do not.
 * Tests, `npm run swarm` and `npm run mutants` share them.
 */
import { job, sum, type AnyJob } from '@lisping/core';
import type { FaultGenerator, SimulationOptions } from '@lisping/sim';

/** A cluster size together with a job and its input. */
export type ClusterFixture = { readonly name: string } & Pick<
  SimulationOptions,
  'job' | 'inputs' | 'replicas' | 'slots' | 'reduces' | 'splitBytes' | 'memo'
> &
  Partial<Pick<SimulationOptions, 'timing' | 'taskTimeoutMs'>>;

/** Every word of the input occurs in several splits, so every reduce has to merge. */
const wordCount: AnyJob = job({
  name: 'word-count',
  map(line: string, emit) {
    for (const word of line.split(' ')) emit(word, 1);
  },
  combine: sum,
  reduce(word, counts, emit) {
    emit(word, sum(counts));
  },
});

/** Each map attempt emits different bytes, but the output of the job is always the same. */
const nondeterministicCount: AnyJob = job({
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

/** Throws at the same record in every attempt. */
const failingCount: AnyJob = job({
  name: 'failing-count',
  map(line: string, emit) {
    if (line.includes(' 6 and 10 ')) throw new Error('bad record');
    emit(line, 1);
  },
  combine: sum,
  reduce(line, counts, emit) {
    emit(line, sum(counts));
  },
});

function text(lines: number): SimulationOptions['inputs'] {
  const all = Array.from({ length: lines }, (_, i) => `the word ${i % 7} and ${i % 11} again`);
  return [{ path: 'text', bytes: new Uint8Array(Buffer.from(all.join('\n'))) }];
}

const common = {
  job: wordCount,
  inputs: text(60),
  replicas: 4,
  slots: 2,
  reduces: 3,
  splitBytes: 150,
  memo: true,
  // These jobs always terminate, so user code needs no timeout.
  taskTimeoutMs: Infinity,
} as const;

export const CLUSTERS: readonly ClusterFixture[] = [
  { name: 'default', ...common },
  { name: 'more reduces than slots', ...common, replicas: 3, slots: 1, reduces: 5 },
  { name: 'nondeterministic map', ...common, job: nondeterministicCount },
  { name: 'map-only', ...common, reduces: 0 },
  { name: 'small pages', ...common, reduces: 2, timing: { pageSize: 3 } },
  { name: 'two replicas', ...common, replicas: 2, inputs: text(20) },
  { name: 'failing record', ...common, job: failingCount, inputs: text(80), splitBytes: 400 },
  { name: 'more replicas than work', ...common, replicas: 9, inputs: text(30), reduces: 2 },
  { name: 'no input', ...common, inputs: [], reduces: 0 },
];

/**
 * Options that simulate one fault-free schedule on the cluster. Callers override what they need.
 */
export function optionsFor({ name, ...cluster }: ClusterFixture): SimulationOptions {
  return {
    ...cluster,
    jobName: cluster.job.name,
    seed: name,
    schedules: 1,
    failRate: 0,
    faults: [],
    keepGoing: false,
    parameters: {},
    checksStragglerBound: true,
  };
}

/**
 * Wraps a fault generator, so that a slowdown that is a schedule's only fault begins at time 0. The
 * bound P1 applies only to such a schedule, and the swarm draws a later time.
 */
export function withStragglersFromStart(generate: FaultGenerator): FaultGenerator {
  return (seed, options) => {
    const faults = generate(seed, options);
    const [only] = faults;
    return faults.length === 1 && only?.kind === 'slow' ? [{ ...only, at: 0 }] : faults;
  };
}
