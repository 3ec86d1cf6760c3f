// Tests how the schedules of a simulation carry over from one pass to the next.
import { compileJobs, job, pipeline, sum, type AnyJob } from '@lisping/core';
import { programOf, resolveSettings } from '@lisping/runtime/driver';
import { NO_WATCHERS } from '@lisping/runtime/host';
import { FileSystems } from '@lisping/storage/io';
import type { SimulationResult, TraceEvent } from '@lisping/sim';
import { assert, beforeAll, expect, test } from 'vitest';
import { simulatePasses, type EngineOptions, type PassesResult } from './engine.ts';
import { programTimes } from './job-time.ts';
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

function load(names: readonly string[]): PreparedSimulation {
  const compiled = compileJobs(pipeline(names.map(counting)));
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

function simulateSwarm(
  seed: string,
  schedules: number,
  overrides: Partial<EngineOptions> = {},
  names = ['one', 'two', 'three'],
): Promise<PassesResult> {
  return simulatePasses(load(names), {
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
      timesJob: overrides.reportsSlowest === true,
    },
    ...overrides,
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

test('says which passes have failed as expected, and does not claim that the job finishes', () => {
  const failures = whole.listExpectedFailures();
  const counts = whole.passes.map(({ result }, pass) => ({ pass, count: result.failedJobs }));
  expect(failures).toMatchObject(counts.filter(({ count }) => count > 0));
  const [first] = failures;
  assert(first !== undefined);
  const { reported } = whole.rerun(first.schedule - 1).passes[first.pass]!;
  expect(reported).toMatchObject({ failedJobs: 1, error: first.error });
  const check = sumResults(whole).checks.find(({ name }) => name === 'finished-in-time');
  expect(check?.title).toBe('one: The job ends in time, even if a fault stops it');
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

test.each([[['one']], [['one', 'two', 'three']]])(
  'the slowest schedule of the passes %j is reported and traced',
  async (names) => {
    const traces: TraceEvent[][] = [];
    const nextTrace = () => {
      const events: TraceEvent[] = [];
      traces.push(events);
      return (event: TraceEvent) => events.push(event);
    };
    const run = await simulateSwarm('s', 8, { reportsSlowest: true, nextTrace }, names);
    const times = programTimes(run.passes.map(({ result }) => result))?.bySchedule;
    assert(times !== undefined);
    const slowest = Math.max(...times.values());
    expect(run.schedule).toBeLessThan(7);
    expect(times.get(run.schedule)).toBe(slowest);
    expect(sum(run.passes.map(({ reported }) => reported.resolved.completedAt ?? 0))).toBe(slowest);
    expect(traces.map((events) => events.length > 0)).toEqual(names.map(() => true));
  },
);
