// A simulation is a pure function of its options, and any one schedule can be replayed alone.
import { job, sum } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import type { Fault } from '../../../src/simulator/cluster/faults/fault.ts';
import type { SimulationOptions } from '../../../src/simulator/run/options.ts';
import { scheduleSeed } from '../../../src/simulator/kernel/random.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import { swarmFaults } from '../../../src/simulator/search/swarm/swarm.ts';
import type { TraceEvent } from '../../../src/simulator/trace/tracer.ts';
import { clusterOptions } from '../support/run-schedule.ts';

function options(seed: string): SimulationOptions {
  const schedules = { seed, schedules: 2, keepGoing: true };
  return { ...clusterOptions('default'), ...schedules, failRate: 0.5, faults: null };
}

function seeds(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `seed ${index}`);
}

function traced(given: SimulationOptions) {
  const events: TraceEvent[] = [];
  return { ...simulate({ ...given, trace: (event) => events.push(event) }), events };
}

describe('the same seed', () => {
  test.each(seeds(caseCount(3)))('produces the same events and hash: %s', (seed) => {
    const swarm = { ...options(seed), faults: swarmFaults };
    const [first, second] = [traced(swarm), traced(swarm)];
    expect(JSON.stringify(second.events) === JSON.stringify(first.events)).toBe(true);
    expect(second.traceHash).toBe(first.traceHash);
  });

  test('produces the same hash with or without tracing and caching', () => {
    const plain = simulate(options('traced'));
    const uncached = simulate({ ...options('traced'), memo: false });
    expect(traced(options('traced')).traceHash).toBe(plain.traceHash);
    expect(uncached.traceHash).toBe(plain.traceHash);
    expect(uncached.memo.hits).toBe(0);
  });

  test('produces the same hash whether the makespan is measured or given', () => {
    const measured = simulate(options('makespan given'));
    const given = simulate({ ...options('makespan given'), makespan: measured.makespan });
    expect(given.traceHash).toBe(measured.traceHash);
  });

  test('produces the same hash for any input path, even if the primary rereads its journal', () => {
    const crash: Fault = {
      at: 5_000_000,
      kind: 'crash',
      target: 'primary',
      disk: 'unsynced-lost',
      until: 6_000_000,
    };
    const hashes = ['here', '/there/and/elsewhere'].map((path) => {
      const given = options('moved');
      const moved = given.inputs.map(({ bytes }) => ({ path, bytes }));
      return simulate({ ...given, inputs: moved, faults: [crash], schedules: 1 }).traceHash;
    });
    expect(hashes[1]).toBe(hashes[0]);
  });
});

test('different seeds produce different hashes', () => {
  expect(simulate(options('one')).traceHash).not.toBe(simulate(options('two')).traceHash);
});

test('a later schedule is reproduced by its own seed', () => {
  const many = simulate({ ...options('many'), schedules: 3 });
  const third = simulate({ ...options(scheduleSeed('many', 2)), schedules: 1 });
  expect(third.resolved).toEqual({ ...many.resolved, schedule: 0 });
});

test('a generated schedule is reproduced by its fault list', () => {
  const generated = simulate({ ...options('list'), schedules: 1, faults: swarmFaults });
  const listed = simulate({ ...options('list'), schedules: 1, faults: generated.resolved.faults });
  expect(listed.traceHash).toBe(generated.traceHash);
});

test('the simulator calls neither Date.now() nor Math.random()', () => {
  const { now } = Date;
  const { random } = Math;
  const leak = (): never => {
    throw new Error('Nondeterministic call');
  };
  Date.now = leak;
  Math.random = leak;
  try {
    expect(simulate({ ...options('leak'), faults: swarmFaults }).verdict).toBe('passed');
  } finally {
    Date.now = now;
    Math.random = random;
  }
});

// The trace comes from a second run, which must repeat the first even though the job does not.
test.each(seeds(caseCount(6, { quick: 1 })))(
  'the trace of a nondeterministic job matches the checked run: %s',
  (seed) => {
    const text = Array.from({ length: 30 }, (_, i) => `line ${i}\n`).join('');
    const { events, simulatedMicroseconds } = traced({
      ...options(seed),
      job: job({
        map: (line, emit, { attempt }) => emit(line, attempt + 1),
        combine: sum,
        reduce: (line, counts, emit) => emit(line, sum(counts)),
      }),
      inputs: [{ path: 'in.txt', bytes: Buffer.from(text) }],
      splitBytes: 10,
      reduces: 2,
      failRate: 0.6,
      schedules: 1,
    });
    expect(events.at(-1)?.at).toBe(simulatedMicroseconds);
  },
);
