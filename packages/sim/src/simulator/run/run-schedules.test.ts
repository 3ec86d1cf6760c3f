// Schedules that run ahead on other threads give the same result as one loop.
import { job, sum, type AnyJob } from '@lisping/core';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { swarmKnobs } from '../search/swarm/swarm-knobs.ts';
import { swarmFaults } from '../search/swarm/swarm.ts';
import type { SimulationOptions } from './options.ts';
import type { RunAhead, SchedulePool } from './run-schedules.ts';
import { runAhead, simulate } from './simulate.ts';

/** Enough for each of 7 threads to run one after the first schedule. */
const SCHEDULES = 9;
const CLUSTER = { replicas: 4, slots: 2, failRate: 0.5, seed: 'a', schedules: SCHEDULES };

function optionsFor(subject: AnyJob, overrides: Partial<SimulationOptions>): SimulationOptions {
  return {
    ...CLUSTER,
    job: subject,
    jobName: 'job',
    inputs: [{ path: 'in', bytes: new TextEncoder().encode('a\nbb\nccc\n') }],
    reduces: 2,
    splitBytes: 3,
    keepGoing: false,
    faults: swarmFaults,
    knobs: swarmKnobs,
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
    ...overrides,
  };
}

/** Deals the schedules to `threads - 1` helpers and to the loop itself, which runs one ahead. */
function poolOf(threads: number, createHelper: () => RunAhead): SchedulePool {
  const helpers = Array.from({ length: threads - 1 }, createHelper);
  const ahead = new Map<number, ReturnType<RunAhead>>();
  return (schedule, simulation) => {
    const next = schedule + 1;
    if (next % threads === 0) ahead.set(next, simulation.runAhead(next));
    return helpers[(schedule % threads) - 1]?.(schedule) ?? ahead.get(schedule) ?? null;
  };
}

const count = job({
  map: (line: string, emit) => emit('bytes', line.length),
  reduce: (key, values: Iterable<number>, emit) => emit(key, sum(values)),
});

const orderDependent = job({
  map: (line: string, emit) => emit('first', line),
  reduce: (key, values, emit) => emit(key, [...values][0] ?? ''),
});

const alwaysFails = job({
  map(): never {
    throw new Error('Invalid record');
  },
  reduce: (key, _values, emit) => emit(key),
});

const failsOnRetry = job({
  map(line: string, emit, context) {
    emit('bytes', context.attempt > 0 ? 0 : line.length);
  },
  reduce: (key, values: Iterable<number>, emit) => emit(key, sum(values)),
});

// `keepGoing` matters only after a failure.
const SUBJECTS = [
  ['a job that fails in a later schedule', failsOnRetry, 'failed', false],
  ['a job that fails in a later schedule, with keepGoing', failsOnRetry, 'failed', true],
  ['a correct job', count, 'passed', false],
  ['a job that depends on the order of values', orderDependent, 'passed', true],
] as const;

test('keepGoing counts the failed schedules by check, and names the first of each', () => {
  const crashes = { keepGoing: true, faults: null, knobs: {}, failRate: 0.7 };
  const options = optionsFor(failsOnRetry, crashes);
  const all = Array.from({ length: SCHEDULES }, (_, index) => index);
  const failed = all.filter((index) => {
    const skipped = new Set(all.filter((other) => other !== index));
    return simulate({ ...options, skipped }).verdict !== 'passed';
  });
  const { failureGroups } = simulate(options);
  expect(failed.length).toBeGreaterThan(1);
  expect(failureGroups.reduce((total, group) => total + group.count, 0)).toBe(failed.length);
  expect(failureGroups[0]?.schedule).toBe(failed[0]);
  expect(simulate(optionsFor(alwaysFails, crashes)).failureGroups).toEqual([
    { check: 'LISPING_E_JOB_THREW', count: SCHEDULES, schedule: 0 },
  ]);
  expect(simulate(optionsFor(count, crashes)).failureGroups).toEqual([]);
});

test.each(SUBJECTS.slice(0, caseCount(SUBJECTS.length)))(
  '1, 2 and 7 threads agree on %s',
  (_name, subject, verdict, keepGoing) => {
    const options = optionsFor(subject, { keepGoing });
    const alone = simulate(options);
    expect(alone.verdict).toBe(verdict);
    for (const threads of [2, 7]) {
      const pool = poolOf(threads, () => runAhead(options));
      expect(simulate(options, pool)).toEqual(alone);
    }
  },
);

test('the loop runs only the schedules that fill the memo or are reported', () => {
  const options = optionsFor(count, { faults: null, knobs: {} });
  const ranHere: number[] = [];
  const observe = (schedule: number): [] => (ranHere.push(schedule), []);
  simulate({ ...options, observe }, runAhead(options));
  expect(ranHere).toEqual([0, SCHEDULES - 1]);
});

test('the slowest schedule is reported with any number of threads, unless one fails', () => {
  const options = optionsFor(count, { reportsSlowest: true, timesJob: true });
  const alone = simulate(options);
  const times = [...(alone.jobTimes?.bySchedule.values() ?? [])];
  expect(alone.resolved.completedAt).toBe(Math.max(...times));
  expect(alone.resolved.schedule).toBeLessThan(SCHEDULES - 1);
  const jobTimes = { ...alone.jobTimes, timeWithoutFaults: expect.any(Function) };
  expect(simulate(options, runAhead(options))).toEqual({ ...alone, jobTimes });

  const failed = simulate(optionsFor(failsOnRetry, { reportsSlowest: true, keepGoing: true }));
  expect(failed.verdict).toBe('failed');
});

test('a failure that occurs only on a helper is an error, not a pass', () => {
  const options = optionsFor(count, { faults: null, knobs: {}, memo: false });
  const helper = runAhead({ ...options, job: alwaysFails });
  expect(() => simulate(options, helper)).toThrow(/The job is nondeterministic/);
});
