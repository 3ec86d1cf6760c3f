// How the simulator reports user code that throws or is nondeterministic.
import { job, sum, type AnyJob, type MapContext } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import { referenceWorkload } from '../../../src/simulator/workload/reference/workload.ts';
import { simulate } from '../../../src/simulator/run/simulate.ts';
import type { SimulationOptions } from '../../../src/simulator/run/options.ts';

const { inputs } = referenceWorkload();
const input = inputs.map(({ path, bytes }) => ({ path, bytes: bytes.subarray(0, 20_000) }));

function options(userJob: AnyJob): SimulationOptions {
  return {
    job: userJob,
    jobName: 'job',
    inputs: input,
    splitBytes: 1000,
    reduces: 3,
    replicas: 6,
    slots: 2,
    failRate: 0.5,
    seed: 'user code',
    schedules: 3,
    keepGoing: true,
    faults: null,
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
  };
}

const countWords = (
  before: (line: string, emit: (key: string, value: number) => void, context: MapContext) => void,
): AnyJob =>
  job({
    name: 'words',
    map(line, emit, context) {
      before(line, emit, context);
      for (const word of line.split(' ')) if (word !== '') emit(word, 1);
    },
    combine: sum,
    reduce(word, counts, emit) {
      emit(word, sum(counts));
    },
  });

function raise(thrown: unknown): never {
  throw thrown;
}

function* failingAfter(records: readonly string[]): Generator<string> {
  yield* records;
  throw new Error('the connection was reset');
}

describe('user code', () => {
  test('a map that throws fails the job, with the record and the original error', () => {
    const result = simulate(
      options(
        countWords((line) => {
          if (line.includes('lighthouse')) throw new Error('dark');
        }),
      ),
    );
    expect(result.verdict).toBe('failed');
    expect(result.error?.code).toBe('LISPING_E_JOB_THREW');
    expect(result.error?.record?.text).toContain('lighthouse');
    expect(result.error?.cause).toMatchObject({ message: 'dark' });
  });

  test.each([
    ['throws', () => raise(new Error('the database is down')), 'source() threw'],
    ['throws after some records', () => failingAfter(['a', 'b']), 'source() threw'],
    ['throws after a bad record', () => failingAfter(['bad']), 'map() threw'],
    ['returns nothing iterable', () => 7 as unknown as string[], 'source() returned'],
  ])('a source that %s fails the job, not the simulator', (_, source, message) => {
    const sourced = job({
      source,
      map: (record, emit) => (record === 'bad' ? raise(new Error('bad')) : emit(record, 1)),
      reduce: (key, counts, emit) => emit(key, [...counts].length),
    });
    for (const reduces of [0, 2]) {
      const result = simulate({ ...options(sourced), inputs: [], reduces, schedules: 2 });
      expect([result.verdict, result.error?.code]).toEqual(['failed', 'LISPING_E_JOB_THREW']);
      expect(result.error?.message).toContain(message);
      expect(result.checks.filter(({ ok }) => !ok)).toEqual([]);
    }
  });

  test('an input format that throws is reported with the file that it was reading', () => {
    const open = () => ({ write: () => raise(new Error('bad parser')), end() {} });
    const parsing = job({ input: { name: 'own', splittable: true, open }, map() {} });
    expect(() => simulate({ ...options(parsing), reduces: 0 })).toThrow(
      expect.objectContaining({
        code: 'LISPING_E_RECORD',
        message: 'The input format threw while reading reference.txt: bad parser',
      }),
    );
  });

  test('a map may throw a value that cannot be converted to a string', () => {
    const result = simulate(options(countWords(() => raise(Object.create(null)))));
    expect(result.error?.code).toBe('LISPING_E_JOB_THREW');
  });

  test('a nondeterministic map fails the simulation', () => {
    let calls = 0;
    const nondeterministic = (): AnyJob =>
      countWords((_line, emit) => emit(`call ${calls++ % 7}`, 1));
    const result = simulate({
      ...options(nondeterministic()),
      memo: false,
      schedules: 40,
      keepGoing: false,
    });
    expect(result.verdict).toBe('failed');
  });
});

describe('the memo', () => {
  test('answers most attempts, but is bypassed for some re-executions', () => {
    const wordCount = countWords(() => {});
    const result = simulate({ ...options(wordCount), schedules: 15 });
    expect(result.verdict).toBe('passed');
    const { hits, misses } = result.memo;
    // The 20 maps and 3 reduces each miss once. Further misses are verified re-executions.
    expect(misses).toBeGreaterThan(23);
    expect(hits / (hits + misses)).toBeGreaterThan(0.9);
  });
});
