// Knobs are generated, take effect, replay and shrink.
import { job, sum } from '@lisping/core';
import { DEFAULT_TIMING, type JobId, type JournalEntry } from '@lisping/core/protocol';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import { NO_KNOBS, timingWithKnobs, type Knobs } from '../../../src/simulator/cluster/knobs.ts';
import type { Observer } from '../../../src/simulator/cluster/protocol.ts';
import {
  reverseValues,
  withoutCombiner,
} from '../../../src/simulator/workload/nondeterministic-map.ts';
import { shrink } from '../../../src/simulator/search/shrink/shrink.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import type { SimulationOptions } from '../../../src/simulator/run/options.ts';
import { swarmFaults } from '../../../src/simulator/search/swarm/swarm.ts';
import { swarmKnobs } from '../../../src/simulator/search/swarm/swarm-knobs.ts';
import { JobWorkload } from '../../../src/simulator/workload/job-workload.ts';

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

const lines = Array.from({ length: 40 }, (_, i) => `the word ${i % 5} and ${i % 7} again`);
const common: SimulationOptions = {
  job: wordCount,
  jobName: 'word-count',
  inputs: [{ path: 'text', bytes: new Uint8Array(Buffer.from(lines.join('\n'))) }],
  replicas: 4,
  slots: 2,
  reduces: 3,
  splitBytes: 150,
  memo: true,
  failRate: 0,
  seed: 'knobs',
  schedules: 1,
  keepGoing: false,
  faults: [],
  parameters: {},
};

test('the swarm sets every knob sometimes, and often none', () => {
  const generated = Array.from({ length: 300 }, (_, i) =>
    swarmKnobs(`seed ${i}`, { makespan: 2e7, reduces: 4 }),
  );
  const names = new Set(generated.flatMap((knobs) => Object.keys(knobs)));
  expect([...names].sort()).toEqual([
    'attemptsPerTask',
    'compaction',
    'extraTransferTime',
    'fetchesInFlight',
    'heartbeat',
    'jitter',
    'latency',
    'lease',
    'livenessMode',
    'maxReplicas',
    'noInput',
    'noSpeculation',
    'nondeterministicMaps',
    'outputExists',
    'page',
    'permanentPartition',
    'roundTripsMessages',
    'secondJob',
    'slots',
  ]);
  expect(generated.filter((knobs) => Object.keys(knobs).length === 0).length).toBeGreaterThan(30);
  for (const knobs of generated) {
    // A replica that misses one heartbeat must keep its lease and not become suspect.
    const {
      heartbeatInterval: heartbeat,
      leaseDuration: lease,
      suspectTimeout: silence,
    } = timingWithKnobs(DEFAULT_TIMING, knobs);
    expect(2 * heartbeat).toBeLessThan(Math.min(lease, silence));
  }
  expect(swarmKnobs('again', { makespan: 2e7, reduces: 4 })).toEqual(
    swarmKnobs('again', { makespan: 2e7, reduces: 4 }),
  );
});

test('the seed, the faults and the knobs reproduce a schedule', () => {
  const hashes = new Set<string>();
  const seeds = caseCount(12, { quick: 1 });
  for (let i = 0; i < seeds; i++) {
    const seed = `replay ${i}`;
    const { resolved } = simulate({ ...common, seed, faults: swarmFaults, knobs: swarmKnobs });
    const { faults, knobs, traceHash } = resolved;
    const again = simulate({ ...common, seed, faults: () => faults, knobs, makespan: 0 });
    expect(again.resolved.traceHash).toBe(traceHash);
    hashes.add(traceHash);
  }
  expect(hashes.size).toBe(seeds);
});

/** Runs one schedule, and records each job's final status and the journaled map output versions. */
function observed(knobs: Knobs, faults: readonly Fault[], seed = 'watched') {
  const ends: [job: JobId, status: string][] = [];
  const versions: number[] = [];
  const observer: Observer = {
    jobCompleted: (_now, _node, result) => ends.push([result.job, result.status]),
    journalDurable: (_now, _node, _epoch, _first, entries: readonly JournalEntry[]) => {
      for (const entry of entries) if (entry.kind === 'map-committed') versions.push(entry.version);
    },
  };
  const result = simulate({ ...common, seed, faults, knobs, observe: () => [observer] });
  return { ends, versions, result };
}

test('with two jobs, a cancel fault affects only the one that it names', () => {
  const both = observed({ secondJob: 3_000_000 }, []);
  expect(both.result.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(both.ends.map(([, status]) => status)).toEqual(['succeeded', 'succeeded']);
  for (const jobIndex of [0, 1]) {
    const cancel: Fault = { at: 8_000_000, kind: 'cancel', target: 'client', job: jobIndex };
    const { ends, result } = observed({ secondJob: 3_000_000 }, [cancel]);
    expect(result.verdict).toBe('passed');
    const statuses = new Map(ends);
    // The ids that the simulator assigns.
    const names = ['word-count', 'word-count-again'] as JobId[];
    expect(names.map((name) => statuses.get(name))).toEqual(
      jobIndex === 0 ? ['cancelled', 'succeeded'] : ['succeeded', 'cancelled'],
    );
  }
});

test('nondeterministic maps create new output versions but the same job output', () => {
  const versions = new Set<number>();
  // Only some schedules lose a map output, so continue until one has.
  for (let i = 0; i < 20 && (i < caseCount(20, { quick: 1 }) || !versions.has(2)); i++) {
    const crash: Fault = {
      at: 9_000_000,
      kind: 'crash',
      target: `replica-${i % 4}`,
      disk: 'wiped',
      until: 11_000_000,
    };
    const run = observed({ nondeterministicMaps: true }, [crash], `other ${i}`);
    expect(run.result.checks.filter(({ ok }) => !ok)).toEqual([]);
    expect(run.result.verdict).toBe('passed');
    for (const version of run.versions) versions.add(version);
  }
  expect(Math.max(...versions)).toBeGreaterThan(1);
});

test('a variant map output has different bytes but the same pairs', () => {
  const options = { inputs: common.inputs, reduces: 3, splitBytes: 150, parameters: {} };
  const plain = job({
    name: 'plain',
    map(line: string, emit) {
      for (const word of line.split(' ')) emit(word, line);
    },
    reduce(word, all, emit) {
      for (const one of all) emit(word, one);
    },
  });
  for (const one of [wordCount, plain]) {
    const workload = new JobWorkload({ ...options, job: one, taskTimeoutMs: 10_000 });
    const usual = workload.map(0, 0);
    const other = workload.map(0, 0, true);
    expect(other.checksums).not.toEqual(usual.checksums);
    expect(workload.map(0, 1, true).checksums).toEqual(other.checksums);
    const uncombinedAgain = new JobWorkload({
      ...options,
      job: withoutCombiner(one),
      taskTimeoutMs: 10_000,
    });
    const back = other.segments.map(reverseValues);
    expect(back).toEqual(uncombinedAgain.map(0, 0).segments);
  }
});

test('the output of a job that shows the order of values is exact under any faults and knobs', () => {
  const rows = job({
    map: (line: string, emit) => emit(`${line.length % 3}`, line),
    reduce(key, lines, emit) {
      for (const line of lines) emit(key, line);
    },
  });
  const { verdict, checks } = simulate({
    ...common,
    job: rows,
    faults: swarmFaults,
    knobs: (seed, context) => ({ ...swarmKnobs(seed, context), nondeterministicMaps: true }),
    seed: 'rows',
    schedules: caseCount(30, { quick: 3 }),
  });
  expect([verdict, checks.filter(({ ok }) => !ok)]).toEqual(['passed', []]);
});

test('shrinking removes knobs that the failure does not need', () => {
  const throwing = job({
    name: 'throwing',
    map(line: string, emit) {
      emit('all', line);
    },
    reduce(word) {
      throw new Error(`Invalid key ${word}`);
    },
  });
  const options = {
    ...common,
    job: throwing,
    faults: swarmFaults,
    knobs: swarmKnobs,
    seed: 'hasty 1',
  };
  const { failing } = simulate(options);
  if (failing === undefined) throw new Error('Expected the job to fail');
  expect(shrink(options, { ...failing, knobs: { page: 2, slots: 1 } })?.knobs).toEqual(NO_KNOBS);
});
