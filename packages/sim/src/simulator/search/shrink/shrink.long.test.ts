// Shrinks the failures of user code to the smallest input, cluster and list of faults.
import { encodeUtf8, job, sum, type AnyJob, type MapContext } from '@lisping/core';
import { csv } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import type { SimulationOptions } from '../../run/options.ts';
import { simulate } from '../../run/simulate.ts';
import { shrink, type ShrinkResult } from './shrink.ts';

function optionsFor(
  subject: AnyJob,
  text: string,
  overrides: Partial<SimulationOptions>,
): SimulationOptions {
  return {
    job: subject,
    jobName: subject.name,
    inputs: [{ path: 'in', bytes: encodeUtf8(text) }],
    replicas: 3,
    slots: 2,
    failRate: 0,
    reduces: 1,
    splitBytes: 1000,
    seed: 's',
    schedules: 1,
    keepGoing: false,
    faults: null,
    parameters: {},
    memo: true,
    ...overrides,
  };
}

function shrinkFailure(options: SimulationOptions, { failing } = simulate(options)): ShrinkResult {
  if (failing === undefined) return expect.unreachable('the simulation passed');
  return shrink(options, failing) ?? expect.unreachable('the failure did not reproduce');
}

function inputTexts({ inputs }: ShrinkResult): string[] {
  return inputs.map(({ bytes }) => new TextDecoder().decode(bytes));
}

test.each(['a', 'b', 'c', 'd'])('keeps the record that the error names (seed %s)', (seed) => {
  const throwing = job({
    name: 'throwing',
    map(line: string): never {
      throw new Error(`Invalid record "${line}"`);
    },
    reduce: (line, _, emit) => emit(line),
  });
  const options = optionsFor(throwing, 'one\ntwo\nthree\nfour\nfive\n', {
    slots: 1,
    splitBytes: 5,
    seed,
  });
  const result = simulate(options);
  expect(inputTexts(shrinkFailure(options, result))).toEqual([`${result.error?.record?.text}\n`]);
});

test.each([
  ['a header', 'country,price,qty\nDE,3,3\nFR,4,4\nDE,5,5\nFR,6,6\n'],
  ['a quoted line break', 'country,price\n"D\nE",3\nFR,4\n"D\nE",5\nFR,6\n'],
])('does not turn the failure into a parse error in a CSV file with %s', (_, text) => {
  const onePrice = job({
    name: 'one-price',
    input: csv({ header: true }),
    map(row, emit: (country: string, price: string) => void) {
      emit(row['country'] ?? '', row['price'] ?? '');
    },
    reduce(country, prices, emit) {
      if ([...prices].length > 1) throw new Error('Several prices');
      emit(country);
    },
  });
  const shrunk = shrinkFailure(optionsFor(onePrice, text, { seed: 'a' }));
  expect(shrunk.error?.code).toBe('LISPING_E_JOB_THREW');
  expect(shrunk.error?.message).toContain('Several prices');
});

test('shrinks a join by key, which keeps its two sides together', () => {
  const join = job({
    name: 'join',
    input: csv({ header: true }),
    map: (row, emit: (id: string, side: string) => void) =>
      emit(row['id'] ?? '', row['side'] ?? ''),
    reduce(id, sides, emit) {
      const all = new Set(sides);
      if (all.has('closed') && all.has('order')) throw new Error('An order of a closed account');
      emit(id);
    },
  });
  const ids = Array.from({ length: 2000 }, (_, id) => id);
  const accounts = ids.map((id) => `${id},${id === 1234 ? 'closed' : 'open'}\n`);
  const text = ['id,side\n', ...accounts, ...ids.map((id) => `${id},order\n`)].join('');
  const shrunk = shrinkFailure(optionsFor(join, text, {}));
  expect(inputTexts(shrunk)).toEqual(['id,side\n1234,closed\n1234,order\n']);
  expect(shrunk.runs).toBeLessThan(50);
});

describe('a job with an infinite loop', () => {
  const looping = job({
    name: 'looping',
    map(line: string, emit) {
      while (line.includes('lighthouse'));
      emit(line, 1);
    },
    reduce: (line, _, emit) => emit(line),
  });
  const lines = Array.from({ length: 40 }, (_, i) => (i === 23 ? 'the lighthouse' : `line ${i}`));
  const options = optionsFor(looping, lines.join('\n'), {
    replicas: 5,
    failRate: 0.5,
    reduces: 2,
    splitBytes: 60,
    taskTimeoutMs: 150,
  });

  test('is also stopped when the makespan is given', () => {
    const start = performance.now();
    const result = simulate({ ...options, makespan: 20_000_000 });
    expect(performance.now() - start).toBeLessThan(20_000);
    expect(result.error).toMatchObject({
      code: 'LISPING_E_TASK_STUCK',
      record: { input: 'in', text: 'the lighthouse' },
    });
  });

  test('shrinks to the record that hangs and its four attempts', () => {
    const shrunk = shrinkFailure(options);
    expect(shrunk).toMatchObject({ faults: [], replicas: 1, maps: 1, minimal: true });
    expect(inputTexts(shrunk)[0]?.trim()).toBe('the lighthouse');
    expect(shrunk.timeline.filter(({ text }) => text.includes('made no progress'))).toHaveLength(4);
  });
});

// The memo stores the results of such a job per attempt, so a schedule's outcome does not depend on
// the schedules that ran before it.
describe('a job that reads context.attempt', () => {
  type Hook = (line: string, context: Pick<MapContext, 'attempt'>) => number;

  function counting(
    name: string,
    { inMap, inReduce }: { inMap?: Hook; inReduce?: Hook },
  ): SimulationOptions {
    const subject = job({
      name,
      map(line: string, emit, context) {
        for (const word of line.split(' ')) emit(word, inMap?.(line, context) ?? 1);
      },
      combine: sum,
      reduce(word, counts, emit, context) {
        emit(word, sum(counts) + (inReduce?.(word, context) ?? 0));
      },
    });
    const text = Array.from({ length: 60 }, (_, i) => `line${i} a b c`).join('\n');
    return optionsFor(subject, text, {
      replicas: 6,
      failRate: 0.5,
      reduces: 3,
      splitBytes: 100,
      schedules: 40,
    });
  }

  const varyingMap = counting('varying-map', { inMap: (_, { attempt }) => 1 + attempt });

  test.each([
    varyingMap,
    counting('varying-reduce', { inReduce: (_, { attempt }) => attempt }),
    counting('throws-on-retry', {
      inMap(line, { attempt }) {
        if (attempt > 0 && line.includes('7')) throw new Error('Failed on a retry');
        return 1;
      },
    }),
  ])('shrinks and replays: $jobName', (options) => {
    const result = simulate(options);
    const { seed, faults } = result.resolved;
    const replayed = simulate({ ...options, seed, faults, schedules: 1 });
    expect(replayed.resolved.traceHash).toBe(result.resolved.traceHash);

    const shrunk = shrinkFailure(options, result);
    expect(shrunk).toMatchObject({ minimal: true, without: ['passed'], inputReduced: true });
    const replayedShrunk = simulate({ ...options, ...shrunk, schedules: 1, makespan: 0 });
    expect(replayedShrunk.resolved.traceHash).toBe(shrunk.traceHash);
  });

  test('gets a timeline that names the two attempts whose outputs differ', () => {
    // This error needs a map output to be lost after a reduce has committed, so try many seeds.
    const timelines = Array.from({ length: 30 }, (_, i) =>
      simulate({ ...varyingMap, seed: `${i}` }),
    )
      .filter(({ error }) => error?.code === 'LISPING_E_NONDETERMINISTIC_MAP')
      .map(({ failing }) => (failing?.timeline ?? []).map((line) => line.text).join('\n'));
    expect(timelines.length).toBeGreaterThan(0);
    for (const timeline of timelines) {
      expect(timeline).toMatch(
        /finishes (map-\d+) attempt \d+, whose output differs from \1 attempt \d+/,
      );
    }
  });

  test('is the only kind of job whose tasks are rerun for each attempt', () => {
    const result = simulate(counting('plain', {}));
    expect(result.verdict).toBe('passed');
    const { map, reduce } = result.tasks;
    expect(map.attempts + reduce.attempts).toBeGreaterThan(map.total + reduce.total);
    expect(result.memo.misses).toBeLessThan((map.total + reduce.total) / 10);
  });
});
