// The swarm finds each of these protocol mutants, and the failure shrinks to at most three faults,
// all of which are necessary.
import { job, sum } from '@lisping/core';
import { expect, test } from 'vitest';
import { buildMutant, mutantNamed } from '@lisping/test-support/mutation';
import type { FaultGenerator } from '../../../src/simulator/cluster/faults/generator.ts';
import type { SimulationOptions } from '../../../src/simulator/run/options.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import type { ShrinkResult } from '../../../src/simulator/search/shrink/shrink.ts';

const REPLICAS = 4;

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

function optionsFor(seed: string, faults: FaultGenerator): SimulationOptions {
  const lines = Array.from({ length: 60 }, (_, i) => `the word ${i % 7} and ${i % 11} again`);
  return {
    job: wordCount,
    jobName: wordCount.name,
    inputs: [{ path: 'text', bytes: new Uint8Array(Buffer.from(lines.join('\n'))) }],
    replicas: REPLICAS,
    slots: 2,
    failRate: 0,
    reduces: 3,
    splitBytes: 150,
    seed,
    schedules: 1000,
    keepGoing: false,
    faults,
    parameters: {},
    memo: true,
  };
}

/** Replays a shrunk case, optionally without the fault at index `without`. */
function replay(
  run: typeof simulate,
  options: SimulationOptions,
  { seed, faults, replicas, reduces, splitBytes, inputs }: ShrinkResult,
  without = -1,
): ReturnType<typeof simulate> {
  const kept = faults.filter((_, index) => index !== without);
  const testCase = { seed, replicas, reduces, splitBytes, inputs, schedules: 1 };
  return run({ ...options, ...testCase, faults: kept });
}

const lostOutput = mutantNamed('lost-output-not-recomputed');
const MUTANTS = [
  lostOutput,
  ...['counters-doubled', 'stale-primary-obeyed', 'success-before-last-part'].map(mutantNamed),
];

test.each(MUTANTS)('shrinks a failure of $name', async (mutant) => {
  const mutated = await buildMutant(mutant);
  const options = optionsFor('shrink', mutated.swarmFaults);
  const found = mutated.simulate(options);
  if (found.failing === undefined) return expect.unreachable('the mutant survived');
  const shrunk = mutated.shrink(options, found.failing);
  if (shrunk === null) return expect.unreachable('the failure did not reproduce');

  expect(shrunk.faults.length).toBeLessThanOrEqual(3);
  const first = found.checks.filter((check) => !check.ok).map((check) => check.name);
  const replayed = replay(mutated.simulate, options, shrunk);
  const stillFailing = replayed.checks.filter((check) => !check.ok).map((check) => check.name);
  expect(first.some((name) => stillFailing.includes(name))).toBe(true);
  expect(replayed).toMatchObject({ verdict: shrunk.verdict, traceHash: shrunk.traceHash });
  expect(replayed.failing?.timeline).toEqual(shrunk.timeline);
  for (const index of shrunk.faults.keys()) {
    const { verdict } = replay(mutated.simulate, options, shrunk, index);
    expect(verdict).toBe('passed');
  }
  // The unmodified protocol passes the same schedule.
  expect(replay(simulate, options, shrunk).verdict).toBe('passed');
});

test('shrinking is deterministic', async () => {
  const mutated = await buildMutant(lostOutput);
  const options = optionsFor('again', mutated.swarmFaults);
  const { failing } = mutated.simulate(options);
  if (failing === undefined) return expect.unreachable('the mutant survived');
  const one = mutated.shrink(options, failing);
  expect(mutated.shrink(options, failing)).toEqual(one);
});

test('returns a failing schedule even if the budget runs out immediately', async () => {
  const mutated = await buildMutant(lostOutput);
  const options = optionsFor('budget', mutated.swarmFaults);
  const { failing } = mutated.simulate(options);
  if (failing === undefined) return expect.unreachable('the mutant survived');
  const shrunk = mutated.shrink(options, failing, { budget: 1 });
  if (shrunk === null) return expect.unreachable('the failure did not reproduce');
  expect(shrunk.replicas).toBe(REPLICAS);
  expect(shrunk.minimal).toBe(true);
  expect(replay(mutated.simulate, options, shrunk).verdict).toBe(shrunk.verdict);
});
