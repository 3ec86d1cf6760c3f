// The slower cases of whole-runs-of-jobs.test.ts.
import { appendFileSync } from 'node:fs';
import { type CheckResult } from '@lisping/sim/check';
import { count, job, LispingError, pipeline, sum, type InputFormat } from '@lisping/core';
import { lines, wholeFiles } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import {
  RECORDS,
  LAST,
  PADDING,
  idOf,
  keyOf,
  type Options,
  check,
  failureOf,
  stopClock,
  withSlowSampling,
  forwardFill,
  withRare,
  repeatedKeys,
  withCombiner,
  emitRefund,
} from './support/whole-runs-of-jobs.ts';

/** With a limit in rows, a job gets no whole runs. */
const ONLY_SAMPLE: Options = { limit: { rows: 1e9 } };

describe('a wrong job fails', () => {
  const clamp = (key: string, values: Iterable<number>, emit: (key: string, n: number) => void) =>
    emit(key, Math.max(0, sum(values)));
  const keepFirst = (a: number | null, b: number | null) => a ?? b;

  test.each<[string, () => unknown]>([
    ['splits', forwardFill],
    ['retry', withRare(() => Date.now())],
    ['runs', withRare(() => expect.unreachable())],
    [
      'fold',
      () =>
        job({
          map: (line: string, emit) => emit(keyOf(line), idOf(line)),
          combine: { start: () => null, add: keepFirst, merge: keepFirst },
          reduce: (key, totals, emit) => emit(key, [...totals].reduce(keepFirst)),
        }),
    ],
    [
      'splits',
      () =>
        job({
          map: (line: string, emit) => emit(idOf(line) === LAST ? 'k0' : `k${idOf(line)}`, 1),
          combine: sum,
          reduce: (key, subtotals, emit) => emit(key, count(subtotals)),
        }),
    ],
    [
      'side-effects',
      withRare(() => {
        try {
          appendFileSync('/nonexistent/log', '');
        } catch {
          // The check must notice the call all the same.
        }
      }),
    ],
  ])('the property %s, although its sample passes', async (name, program) => {
    expect((await check(program, ONLY_SAMPLE)).verdict).toBe('passed');
    expect(failureOf(await check(program)).name).toBe(name);
  });

  test('for a combiner that goes wrong in the same way in any split of a file', async () => {
    const program = () => job({ map: emitRefund, combine: clamp, reduce: clamp });
    expect(failureOf(await check(program, { starts: [0, 2000] }))).toMatchObject({
      name: 'combiner',
      counterexample: { records: [], outputs: [{ lines: ['ann\t2'] }, { lines: ['ann\t5'] }] },
    });
  });

  test('for an error of its combiner, as a run does', async () => {
    const result = await check(withCombiner((ids) => !ids.includes(LAST)));
    expect(failureOf(result)).toMatchObject({
      name: 'runs',
      message: 'combine() threw Error: Unexpected ids',
    });
  });

  test('for a tie between two parts of a map-only pass, of which the earlier is larger', async () => {
    const copy = job({ map: (line: string, emit) => emit(line) });
    const first = job({
      input: lines(),
      map: (line, emit) => emit(idOf(line) === LAST ? 'k1490' : `k${idOf(line)}`, idOf(line)),
      reduce: (key, [id], emit) => emit(key, id),
    });
    expect(failureOf(await check(() => pipeline([copy, first])))).toMatchObject({
      name: 'value-order',
      counterexample: { records: [] },
    });
  });

  test('in the pass that is at fault, also as an object', async () => {
    const copy = job({ map: (line: string, emit) => emit(line) });
    const second = job({
      input: lines(),
      map: (line, emit) => emit(keyOf(line), idOf(line)),
      reduce: (key, [first], emit) => emit(key, first),
    });
    const result = await check(() => pipeline([copy, second]), { isObject: true });
    expect(failureOf(result)).toMatchObject({ name: 'value-order', pass: 1 });
    expect(result.error?.pass).toMatchObject({ index: 1 });
  });
});

describe('a right job passes, with every record compared,', () => {
  const expectCompared = ({ verdict, warnings, sample }: CheckResult): void =>
    expect({ verdict, warnings, compared: sample.compared }).toEqual({
      verdict: 'passed',
      warnings: [],
      compared: { records: RECORDS, isWhole: true },
    });

  test('if it finds its file in a setup function, and one file is empty', async () => {
    const program = () => {
      let file = '';
      let records = 0;
      return job({
        mapSetup: ({ input }) => void (file = input.file),
        map: (_: string) => void (records += 1),
        mapCleanup: (emit) => emit(file, records),
        reduce: (key: string, counts: Iterable<number>, emit) => emit(key, sum(counts)),
      });
    };
    expectCompared(await check(program, { starts: [0, 10, 10, 2000] }));
  });

  test('although the first records alone would differ', async () => {
    const scores: Record<number, number> = { 80: 1, 81: 1, 1490: 2 };
    const program = () =>
      job({
        map(line: string, emit) {
          const id = idOf(line);
          emit(id in scores ? 'best' : `k${id}`, { id, score: scores[id] ?? 0 });
        },
        reduce: (key: string, all: Iterable<{ id: number; score: number }>, emit) =>
          emit(key, [...all].sort((a, b) => b.score - a.score)[0]?.id),
      });
    expectCompared(await check(program, withSlowSampling()));
  });

  test('if its cleanup needs a record, and a first comparison ends with a file', async () => {
    const program = () => {
      let least = Infinity;
      return job({
        input: wholeFiles(),
        map: (text) => void (least = Math.min(least, idOf(text))),
        mapCleanup: (emit) => emit('least', least),
        reduce: (key: string, ids: Iterable<number>, emit) => emit(key, Math.min(...ids)),
      });
    };
    const starts = Array.from({ length: 120 }, (_, file) => 25 * file);
    const { verdict, sample } = await check(program, { ...withSlowSampling(), starts, only: [] });
    expect(verdict).toBe('passed');
    expect(sample.compared).toEqual({ records: starts.length, isWhole: true });
  });

  test('if only its sample has no output', async () => {
    const warnings = async (options: Options) => (await check(repeatedKeys, options)).warnings;
    expect(await warnings(ONLY_SAMPLE)).toMatchObject([
      { code: 'LISPING_W_EMPTY_OUTPUT', hint: expect.stringContaining('--sample all') as unknown },
    ]);
    expectCompared(await check(repeatedKeys));
  });
});

describe('a right job passes, and is not reversed, if it', () => {
  class Reused {
    readonly padding = PADDING;
    #id = 0;
    set(line: string): this {
      this.#id = idOf(line);
      return this;
    }
    get id(): number {
      return this.#id;
    }
  }
  const reused = new Reused();
  const reusing: InputFormat<Reused> = {
    name: 'reusing',
    splittable: true,
    open: (split, emit, context) =>
      lines().open(split, (line, offset) => emit(reused.set(line), offset), context),
  };

  function ascending(onDescent: () => void) {
    let previous = -1;
    return job({
      mapSetup: () => void (previous = -1),
      map(line: string, emit) {
        if (idOf(line) < previous) return onDescent();
        previous = idOf(line);
        emit(keyOf(line));
      },
    });
  }

  /** Drops the last record, whose key repeats. A split before it changes no minimum. */
  function skippingRepeats() {
    let previous = '';
    return job({
      map(line: string, emit) {
        if (keyOf(line) !== previous) emit(keyOf(line), idOf(line));
        previous = keyOf(line);
      },
      reduce: (key: string, ids: Iterable<number>, emit) => emit(key, Math.min(...ids)),
    });
  }

  function firstOfEachTask() {
    let first: number | undefined;
    return job({
      map: (line: string) => void (first ??= idOf(line)),
      mapCleanup: (emit) => emit('first', first ?? 0),
      reduce: (key: string, ids: Iterable<number>, emit) => emit(key, Math.min(...ids)),
    });
  }

  function checkingGaps() {
    let previous: number | undefined;
    return job({
      map(line: string, emit) {
        emit(keyOf(line), idOf(line) - (previous ?? idOf(line)));
        previous = idOf(line);
      },
      combine(key: string, gaps: Iterable<number>, emit) {
        for (const gap of gaps) emit(key, gap < 0 ? expect.unreachable() : 0);
      },
      reduce: (key: string, _: Iterable<number>, emit) => emit(key),
    });
  }

  test.each<[string, () => unknown, RegExp, Options?]>([
    ['rejects a descending id', () => ascending(() => expect.unreachable()), /relies on the order/],
    ['skips a descending id', () => ascending(() => {}), /relies on the order/],
    ['skips a rare repeated key', skippingRepeats, /relies on the order/],
    ['takes the first id of each task for its least', firstOfEachTask, /relies on the order/],
    [
      'reuses one instance for all records',
      () => job({ input: reusing, map: ({ id }, emit) => emit(String(id)) }),
      /instances of a class/,
    ],
    ['has a combiner that rejects a negative gap', checkingGaps, /combiner has failed only on rev/],
    [
      'needs more memory than the check has',
      withRare(() => {
        throw new LispingError('LISPING_E_TASK_MEMORY', 'Task output exceeds the buffer limit');
      }),
      /buffer limit/,
    ],
    [
      'has a source of random records',
      () =>
        job({
          source: () => Array.from({ length: RECORDS }, () => `${Math.random()}${PADDING}`),
          map: (line: string, emit) => emit(line.trim()),
        }),
      /other records each time/,
      { starts: [] },
    ],
  ])('%s', async (_, program, reason, options) => {
    const { verdict, sample } = await check(program, options);
    expect(verdict).toBe('passed');
    expect(sample.compared?.obstacle).toMatch(reason);
  });

  test('relies on the order of its file, but its other comparisons go on', async () => {
    const { sample } = await check(() => ascending(() => {}));
    expect(sample.compared).toMatchObject({ records: RECORDS, isWhole: true });
    const keepingFirst = () => {
      let previous = -1;
      return job({
        map(line: string, emit) {
          if (idOf(line) > previous) emit(`k${idOf(line) % 1500}`, idOf(line) > 2980);
          previous = idOf(line);
        },
        reduce: (key, [first], emit) => emit(key, first),
      });
    };
    expect(failureOf(await check(keepingFirst, { only: [] })).name).toBe('value-order');
  });
});

describe('a call that outlasts the whole runs', () => {
  const sleep = (): void => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);

  /** The watchdog waits for the rest of the time limit, and then for the timeout. */
  function checkBriefly(program: () => unknown): Promise<CheckResult> {
    stopClock();
    return check(program, { only: [], limit: { seconds: 0.1 }, taskTimeoutMs: 1000 });
  }

  const slowReduce = () =>
    job({
      map: (line: string, emit) => emit(keyOf(line), 1),
      reduce: (key: string, ones: Iterable<number>, emit) => (sum(ones) > 1 ? sleep() : emit(key)),
    });

  function slowCleanup() {
    let hasLast = false;
    return job({
      map(line: string, emit) {
        hasLast ||= idOf(line) === LAST;
        emit(keyOf(line));
      },
      mapCleanup() {
        if (hasLast) sleep();
      },
    });
  }

  test.each([slowReduce, slowCleanup])('leaves %o not compared', async (program) => {
    const { error, sample } = await checkBriefly(program);
    expect(error).toBeUndefined();
    expect(sample.compared?.obstacle).toMatch(/slow or never ends/);
  });

  test('fails a job if it is one of map()', async () => {
    expect((await checkBriefly(withRare(sleep))).error?.code).toBe('LISPING_E_TASK_STUCK');
  });
});
