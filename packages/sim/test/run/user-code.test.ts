// How the simulator reports user code that throws, hangs or is nondeterministic.
import { job, sum, type AnyJob, type Emit, type MapContext } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import { referenceWorkload } from '../../src/workload/reference/workload.ts';
import { simulate } from '../../src/run/simulate.ts';
import type { SimulationOptions } from '../../src/run/options.ts';
import { JobWorkload } from '../../src/workload/job-workload.ts';

const { inputs } = referenceWorkload();
const input = inputs.map(({ path, bytes }) => ({ path, bytes: bytes.subarray(0, 20_000) }));

/** One map and one reduce, which may make no progress for 300 ms. */
function workloadOf(userJob: AnyJob, text: string): JobWorkload {
  const file = { path: 'in', bytes: Buffer.from(text) };
  return new JobWorkload({ ...options(userJob), inputs: [file], reduces: 1, taskTimeoutMs: 300 });
}

/** Blocks for 5 ms, and returns 0. */
function pause(): number {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
  return 0;
}

function forever(action: () => unknown): void {
  for (;;) action();
}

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

  test('a map that never returns is stopped, and its record is reported', { tags: 'long' }, () => {
    const workload = new JobWorkload({
      job: countWords((line) => {
        while (line.includes('lighthouse'));
      }),
      inputs: input,
      reduces: 3,
      splitBytes: 20_000,
      parameters: {},
      taskTimeoutMs: 1_000,
    });
    const { error } = workload.map(0, 0);
    expect(error?.code).toBe('LISPING_E_TASK_STUCK');
    expect(error?.record?.text).toContain('lighthouse');
    expect(workload.firstTimeout).toBe(error);
  });

  test('a task that makes progress may take longer than the timeout', { tags: 'long' }, () => {
    const slow = job({
      map(line, emit: Emit<string, number>) {
        pause();
        emit(line, 1);
      },
      combine(key, counts, emit) {
        for (const count of counts) emit(key, count + pause());
      },
      reduce: (key, counts, emit) => emit(key, sum(Array.from(counts, (n) => n + pause()))),
    });
    const workload = workloadOf(slow, 'a\n'.repeat(80));
    const { segments, error } = workload.map(0, 0);
    expect(error).toBeNull();
    // A new workload does not know yet that tasks are slow.
    const { part } = workloadOf(slow, '').reduce(0, 0, segments);
    expect(Buffer.from(part?.bytes ?? []).toString()).toBe('a\t80\n');
  });

  test.each<[string, AnyJob]>([
    [
      'emits',
      job({ map: (line, emit) => forever(() => emit(line, 1)), combine: sum, reduce() {} }),
    ],
    [
      'counts',
      job({ map: (_line, _emit, context) => forever(() => context.counter('n')), reduce() {} }),
    ],
    [
      'asks for values',
      job({
        map: (line, emit) => emit(line, 1),
        combine(_key, values, _emit) {
          const iterator = values[Symbol.iterator]();
          forever(() => iterator.next());
        },
        reduce() {},
      }),
    ],
    [
      'reads its source',
      job({
        *source() {
          for (;;) yield 'a';
        },
        map() {},
        reduce() {},
      }),
    ],
  ])('a task that %s forever is stopped', (_, endless) => {
    expect(workloadOf(endless, 'a\n').map(0, 0).error?.code).toBe('LISPING_E_TASK_STUCK');
  });

  test('a slow task does not time out because another task hung', { tags: 'long' }, () => {
    const workload = new JobWorkload({
      job: countWords((line) => {
        while (line === 'hangs');
        const end = performance.now() + (line === 'slow' ? 100 : 0);
        while (performance.now() < end);
      }),
      inputs: [{ path: 'in', bytes: new TextEncoder().encode('hangs\nslow\n') }],
      reduces: 1,
      splitBytes: 6,
      parameters: {},
      taskTimeoutMs: 1_000,
    });
    expect(workload.map(0, 0).error?.code).toBe('LISPING_E_TASK_STUCK');
    expect(workload.map(1, 0).error).toBeNull();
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
