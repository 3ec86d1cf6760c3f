// Tests how the schedules of a simulation carry over from one pass to the next.
import { compileJobs, job, pipeline, sum, type AnyJob } from '@lisping/core';
import { programOf, resolveSettings } from '@lisping/driver';
import { NO_WATCHERS } from '@lisping/host';
import { FileSystems } from '@lisping/io';
import type { SimulationResult } from '@lisping/sim';
import { assert, beforeAll, expect, test } from 'vitest';
import { simulatePasses, type PassesResult } from './engine.ts';
import type { PreparedSimulation } from './prepare.ts';
import { sumResults } from './totals.ts';

const counting = (name: string): AnyJob =>
  job({
    name,
    map(record: unknown, emit) {
      emit(String(record), 1);
    },
    combine: sum,
    reduce(line, counts, emit) {
      emit(line, sum(counts));
    },
  });

function load(): PreparedSimulation {
  const compiled = compileJobs(pipeline(['one', 'two', 'three'].map(counting)));
  const fileSystems = new FileSystems(() => expect.unreachable());
  return {
    compiled,
    program: programOf(compiled, fileSystems),
    fileSystems,
    inputs: [{ name: '', path: 'in', bytes: Buffer.from('a\nb\n'), isEmbedded: true }],
    share: 1,
    wholeInput: [],
    isAlone: false,
    jobHash: null,
    settings: resolveSettings({ reduces: 1 }),
    locator: null,
    fingerprint: '',
    sideFiles: {},
    watchers: NO_WATCHERS,
  };
}

function simulateSwarm(seed: string, schedules: number): Promise<PassesResult> {
  return simulatePasses(load(), {
    dividesSmallInput: false,
    warnings: [],
    directory: () => expect.unreachable(),
    faults: { kind: 'swarm', seed: 's' },
    shared: {
      replicas: 3,
      slots: 2,
      seed,
      schedules,
      keepGoing: false,
      memo: true,
      taskTimeoutMs: Infinity,
    },
  });
}

let whole: PassesResult;
beforeAll(async () => void (whole = await simulateSwarm('s', 30)));

test('a schedule ends with the first pass that has no output', () => {
  const ended = ({ cancelled, failedJobs }: SimulationResult): number => cancelled + failedJobs;
  const [first, second] = whole.passes.map(({ result }) => result);
  assert(first !== undefined && second !== undefined);
  expect(ended(first)).toBeGreaterThan(0);
  expect(second.schedules).toBe(30 - ended(first));
  expect(sumResults(whole)).toMatchObject({ verdict: 'passed', schedules: 30 });
});

test('every pass reports the same schedule, even if a later one has ended in the first pass', async () => {
  const ended = [...(whole.passes[1]?.options.skipped ?? [])].find((schedule) => schedule > 0);
  assert(ended !== undefined);
  const run = await simulateSwarm('s', ended + 1);
  expect(run.schedule).toBeLessThan(ended);
  const hashesOf = (each: PassesResult): string[] =>
    each.passes.map(({ reported }) => reported.resolved.traceHash);
  expect(hashesOf(run)).toEqual(hashesOf(await simulateSwarm(run.last.result.resolved.seed, 1)));
});
