// The two whole runs of a job find the bugs that need a record outside its sample, and fail no job
// that the sample would pass. The input has 3,000 long lines, of which the sample lacks the last.
import { appendFileSync } from 'node:fs';
import { checkProgram, type CheckProgress, type CheckResult } from '@lisping/sim/check';
import {
  count,
  job,
  LispingError,
  max,
  pipeline,
  sum,
  type CompiledProgram,
  type InputFormat,
} from '@lisping/core';
import { resolveSettings, type SettingOptions } from '@lisping/runtime/driver';
import { lines, wholeFiles } from '@lisping/core/formats';
import { compileExport } from '@lisping/runtime/host';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Meter } from '../../src/check/budget.ts';
import type { CheckSettings } from '../../src/check/request.ts';

const RECORDS = 3000;
const LAST = RECORDS - 1;
const PADDING = ' '.repeat(2000);
const idOf = (line: string): number => Number.parseInt(line);
/** Only the last two records have the same key. */
const keyOf = (line: string): string => `k${Math.min(idOf(line), LAST - 1)}`;
/** The properties that are not listed take most of the time, and do not depend on the two runs. */
const TESTED = ['retry', 'state', 'splits', 'value-order', 'combiner', 'fold'] as const;

interface Options extends Partial<CheckSettings>, Pick<SettingOptions, 'allow' | 'reduces'> {
  /** The first id of each file. [default: one file] */
  readonly starts?: readonly number[];
  /** Passes the job as an object, of which there is only one instance. */
  readonly isObject?: boolean;
  readonly progress?: (event: CheckProgress) => void;
}

/** `program` stands for a job file: each call has fresh variables. */
function check(program: () => unknown, options: Options = {}): Promise<CheckResult> {
  const {
    starts = [0],
    isObject = false,
    allow,
    reduces,
    progress = () => {},
    ...settings
  } = options;
  const compile = (): CompiledProgram => compileExport(program(), {}, {}) ?? expect.unreachable();
  const first = compile();
  const passes = first.passes.map((pass, index) => ({
    ...pass,
    instantiate: () => compile().passes[index] ?? expect.unreachable(),
  }));
  const inputs = starts.map((start, at) => {
    const length = (starts[at + 1] ?? RECORDS) - start;
    const text = Array.from({ length }, (_, line) => `${start + line}${PADDING}\n`).join('');
    return { name: '', source: { path: `from-${start}-${at}`, bytes: Buffer.from(text) } };
  });
  return checkProgram(
    isObject ? first : { ...first, passes, instantiate: compile },
    {
      inputs,
      seed: 's',
      run: resolveSettings({ allow, reduces }),
      limit: { seconds: 3600 },
      only: TESTED,
      taskTimeoutMs: 120_000,
      ...settings,
    },
    { progress },
  );
}

function failureOf({ properties }: CheckResult) {
  return properties.find(({ status }) => status === 'failed') ?? expect.unreachable();
}

/** Stops the clock of the check, so that only the test decides how much time has passed. */
function stopClock(): { ms: number } {
  const clock = { ms: 0 };
  const spy = vi.spyOn(Meter.prototype, 'spent', 'get').mockImplementation(() => clock.ms);
  onTestFinished(() => spy.mockRestore());
  return clock;
}

/** Lets the sampling seem to take ten minutes, so that a first comparison has only 100 records. */
function withSlowSampling(): Options {
  const clock = stopClock();
  const progress = ({ kind }: CheckProgress): void => {
    if (kind === 'sampling') clock.ms = 600_000;
  };
  return { progress };
}

const firstValue = () =>
  job({
    map: (line: string, emit) => emit(keyOf(line), idOf(line)),
    reduce: (key, [first], emit) => emit(key, first),
  });

/** Fills the one gap, in the last record, with the value before it. */
function forwardFill(hooks: { mapSetup?: () => void } = {}) {
  let previous = -1;
  return job({
    ...hooks,
    map(line: string, emit) {
      previous = idOf(line) === LAST ? previous : idOf(line);
      emit(String(idOf(line)), previous);
    },
  });
}

/** Returns a map-only job that calls `rare` only for one record, which the sample lacks too. */
const withRare = (rare: (context: { random: () => number }) => unknown) => () =>
  job({
    map: (line: string, emit, context) =>
      emit(keyOf(line), idOf(line) === 1490 ? rare(context) : 0),
  });

/** Emits the keys that occur twice, of which the sample has none. */
const repeatedKeys = () =>
  job({
    map: (line: string, emit) => emit(keyOf(line), 1),
    reduce(key: string, ones: Iterable<number>, emit) {
      if (sum(ones) > 1) emit(key);
    },
  });

/** Returns a job whose combiner throws unless `accepts` the ids of a key. 1 and 2 share a key. */
const withCombiner = (accepts: (ids: number[]) => boolean) => () =>
  job({
    map: (line: string, emit) =>
      emit([1, 2].includes(idOf(line)) ? 'pair' : keyOf(line), idOf(line)),
    combine(key: string, values: Iterable<number>, emit) {
      const ids = [...values];
      if (!accepts(ids)) throw new Error('Unexpected ids');
      emit(key, max(ids));
    },
    reduce: (key: string, ids: Iterable<number>, emit) => emit(key, max(ids)),
  });

/** Emits a sale in the first file, and its refund in the second. Other records have own keys. */
function emitRefund(line: string, emit: (key: string, value: number) => void): void {
  const amount = { 1490: 5, [LAST]: -3 }[idOf(line)];
  emit(amount === undefined ? keyOf(line) : 'ann', amount ?? 0);
}

describe('a wrong job fails', () => {
  test('for a tie, with the lines that differ and the advice for a job', async () => {
    const result = await check(firstValue);
    expect(result.error?.code).toBe('LISPING_E_VALUE_ORDER');
    expect(failureOf(result)).toMatchObject({
      name: 'value-order',
      hint: expect.stringMatching(/sortValues[^]*exactSum[^]*small counterexample/) as unknown,
      counterexample: {
        records: [],
        outputs: [
          { label: 'records in order', lines: ['k2998\t2998'] },
          { label: 'records in reverse order', lines: ['k2998\t2999'] },
        ],
      },
    });
  });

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
    expect((await check(program, { keepsToSample: true })).verdict).toBe('passed');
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

  test('for a combiner that rejects the reverse order of the same pairs', async () => {
    // The sample has these records, so its test of the order is left out.
    const program = withCombiner(([first, second]) => first !== 2 || second !== 1);
    const result = await check(program, { only: [] });
    expect(failureOf(result)).toMatchObject({
      name: 'value-order',
      counterexample: { records: [] },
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

describe.each<[string, () => unknown]>([
  ['context.random() on a rare record', withRare(({ random }) => random())],
  ['a setup function', () => forwardFill({ mapSetup() {} })],
])('a job that is aware of its tasks through %s', (_, program) => {
  test('fails, unless that is allowed', async () => {
    expect(failureOf(await check(program))).toMatchObject({
      name: 'splits',
      hint: expect.stringContaining("allow: ['LISPING_W_PROPERTY']") as unknown,
    });
    expect(await check(program, { allow: ['LISPING_W_PROPERTY'] })).toMatchObject({
      verdict: 'passed',
      sample: { compared: { isWhole: false } },
    });
  });
});

test('`allow` does not accept the clock in a job that is aware of its tasks', async () => {
  const program = withRare(({ random }) => random() + Date.now());
  expect(failureOf(await check(program, { allow: ['LISPING_W_PROPERTY'] })).name).toBe('retry');
});

test.each<[string, () => unknown, RegExp]>([
  ['the whole runs have none either', () => job({ map() {} }), /^The whole input gives no output/],
  [
    'it has left a later job untested',
    () => pipeline([repeatedKeys(), job({ input: lines(), map: (line, emit) => emit(line) })]),
    /--sample all/,
  ],
])('the warning that the sample has no output stays if %s', async (_, program, hint) => {
  const { warnings } = await check(program);
  expect(warnings.find(({ code }) => code === 'LISPING_W_EMPTY_OUTPUT')?.hint).toMatch(hint);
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

  test('if it relies on its number of reduce tasks', async () => {
    const program = () =>
      job({
        reduces: 2,
        partition: (key: string) => Number(key.slice(1)) % 2,
        map: (line: string, emit) => emit(keyOf(line), idOf(line)),
        combine: max,
        reduce: (key, ids, emit) => emit(key, max(ids)),
      });
    expectCompared(await check(program));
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
    expect(await warnings({ keepsToSample: true })).toMatchObject([
      { code: 'LISPING_W_EMPTY_OUTPUT', hint: expect.stringContaining('--sample all') as unknown },
    ]);
    expectCompared(await check(repeatedKeys));
  });

  test('if its records come from a source', async () => {
    const source = () => Array.from({ length: RECORDS }, (_, id) => `${id}${PADDING}`);
    const map = (line: string, emit: (key: string) => void) => emit(keyOf(line));
    expectCompared(await check(() => job({ source, map }), { starts: [] }));
  });
});

describe('a right job passes, and is not compared, if it', () => {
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
    expect(sample.compared).toMatchObject({
      isWhole: false,
      obstacle: expect.stringMatching(reason) as unknown,
    });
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

test('no whole run begins once the sample has taken all of the time', async () => {
  const clock = stopClock();
  const progress = (event: CheckProgress): void => {
    if (event.kind === 'tested' && event.result.name === 'value-order') clock.ms = 3_600_000;
  };
  const { verdict, sample } = await check(firstValue, { only: ['value-order'], progress });
  expect(verdict).toBe('passed');
  expect(sample.compared).toEqual({ records: 0, isWhole: false });
});

test('a limit in rows, as that of `sim`, keeps a job to its sample', async () => {
  const { verdict, sample } = await check(firstValue, { limit: { rows: 1e9 } });
  expect(verdict).toBe('passed');
  expect(sample).not.toHaveProperty('compared');
});
