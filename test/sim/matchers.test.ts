// A matcher passes only if Lisping knows of no fault, and a failure names its place.
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import {
  check,
  csv,
  job,
  pipeline,
  read,
  simulate,
  sum,
  type Emit,
  type SimulateOptions,
} from 'lisping';
import { matchers } from 'lisping/testing';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { variations } from '../support/cases.ts';
import { useSandbox } from '../support/lisping.ts';

const sandbox = useSandbox({});
const orders = read('orders', csv({ header: true, schema: { customer: 'string', cents: 'int' } }));
const rows = ['ada', 'bob', 'ada'].map((customer, cents) => ({ customer, cents }));
const onRows = { input: { orders: rows }, seed: 1 };
const onLines = { input: { lines: ['b', 'a', 'b', 'c'] }, seed: 1 };
const countLine = (line: string, emit: Emit<string, number>): void => emit(line, 1);
const addUp = (key: string, counts: Iterable<number>, emit: Emit<string, number>): void =>
  emit(key, sum(counts));

/** Returns the place of the first line of this file that has `code`. */
function placeOf(code: string): string {
  const lines = readFileSync(import.meta.filename, 'utf8').split('\n');
  return `matchers.test.ts:${lines.findIndex((line) => line.includes(code)) + 1}`;
}

function spyOnWarnings() {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  return warn;
}

let count = 0;
const reset = (): void => {
  count = 0;
};
const countsPerMap = job({
  mapSetup: reset,
  map() {
    count++;
  },
  mapCleanup: (emit: Emit<string, number>) => emit('lines', count),
});
const numbersPerReduce = job({
  map: countLine,
  reduceSetup: reset,
  reduce: (line, _ones, emit) => emit(line, count++),
});
const withoutCents = orders
  .filter((order) => order.cents !== 0)
  .select('customer') as typeof orders;
const readsRemoved = withoutCents.filter((order) => order.cents !== 0);

type Program = Parameters<typeof matchers.toPassCheck>[0];
const toSurviveOnce = (program: Program, options: SimulateOptions) =>
  matchers.toSurviveFaults(program, { ...options, schedules: 1 });

describe.each([
  ['toSurviveFaults', toSurviveOnce],
  ['toPassCheck', matchers.toPassCheck],
])('%s', (name, match) => {
  test.each([
    ['countsPerMap', countsPerMap, onLines, 'LISPING_W_PROPERTY'],
    ['numbersPerReduce', numbersPerReduce, onLines, 'LISPING_W_PROPERTY'],
    ['readsRemoved', readsRemoved, onRows, 'LISPING_W_MISSING_COLUMN.row'],
  ] as const)(
    'fails on the warning of %s, unless it is allowed',
    async (id, program, options, code) => {
      const warn = spyOnWarnings();
      const result = await match(program, options);
      expect(result.pass).toBe(false);
      expect(result.message()).toContain(`allow: ['${code}']`);
      expect(result.message()).toContain(placeOf(`const ${id}`));
      const allow = [code, 'LISPING_W_NO_GUARDS'] as const;
      expect((await match(program, { ...options, allow })).pass).toBe(true);
      expect(warn).not.toHaveBeenCalled();
    },
  );

  test('passes partial results that a later job merges', async () => {
    const merged = pipeline([countsPerMap, job({ reduce: addUp })]);
    expect((await match(merged, onLines)).pass).toBe(true);
  });

  test.each(['start', 'merge'])('blocks a side effect in the %s of a fold', async (writer) => {
    const log = join(sandbox.path, `${name}-${writer}.log`);
    const logged = (step: string, total: number): number => {
      if (step === writer) writeFileSync(log, step);
      return total;
    };
    const program = orders.aggregate((a) => ({
      cents: a.fold({
        start: () => logged('start', 0),
        add: (total, order) => total + order.cents,
        merge: (left, right) => logged('merge', left + right),
      }),
    }));
    expect((await match(program, onRows)).message()).toContain('LISPING_E_SIDE_EFFECT');
    expect(existsSync(log)).toBe(false);
  });

  test('is silent about an empty input', async () => {
    const warn = spyOnWarnings();
    const program = orders.filter((order, context) => order.customer === context.parameter('who'));
    expect((await match(program, { input: { orders: [] }, parameters: { who: name } })).pass).toBe(
      true,
    );
    expect(warn).not.toHaveBeenCalled();
  });
});

describe('a difference between two jobs', () => {
  const input = { lines: ['0.1', '0.2', '0.3', '0.7'] };
  const map = (line: string, emit: Emit<string, number>): void => emit('all', Number(line));
  const plus = (a: number, b: number): number => a + b;
  const reduce = (key: string, values: Iterable<number>, emit: Emit<string, number>): void =>
    emit(key, [...values].reduce(plus));
  const printing = (digits: number) =>
    job({ map: ([key, total]: [string, number], emit) => emit(key, total.toFixed(digits)) });

  test.each(
    variations([
      ['reduce', job({ map, reduce })],
      ['a combiner', job({ map, combine: reduce, reduce })],
      ['a fold', job({ map, combine: { start: () => 0, add: plus, merge: plus }, reduce })],
    ]),
  )('from the rounding in %s fails only if it reaches the output', async (_, adds) => {
    const exact = await matchers.toPassCheck(pipeline([adds, printing(20)]), { input, seed: 1 });
    expect(exact.message()).toMatch(/rounding[^]*\["all",[\d.]+\][^]*exactSum/);
    const rounded = await check(pipeline([adds, printing(2)]), { input, seed: 1 });
    expect(rounded.verdict).toBe('passed');
    expect(rounded.warnings.map(({ code }) => code)).toContain('LISPING_W_INTERMEDIATE_ORDER');
  });

  test.each(
    variations([
      ['LISPING_W_PROPERTY', job({ map: ([n]: [number, number], emit) => emit(String(n), 1) })],
      [
        'LISPING_W_INTERMEDIATE_ORDER',
        job({
          map: ([n]: [number, number], emit: Emit<string, number>) => emit(String(n), 1),
          reduce: (n, _, emit) => emit(n, 1),
        }),
      ],
    ]),
  )('in the order of pairs warns with %s, depending on the next job', async (code, next) => {
    const copies = job({
      map,
      reduce(_, values, emit: Emit<number, number>) {
        for (const value of values) emit(value, 1);
      },
    });
    const { warnings } = await check(pipeline([copies, next]), { input, seed: 1 });
    // These tests import their programs without the plugin.
    expect(warnings.map((warning) => warning.code)).toEqual(['LISPING_W_NO_GUARDS', code]);
  });
});

test.each([3, 11, 990])('a forward fill with one gap, in row %i, fails', async (gap) => {
  let last = 0;
  const filled = orders.map(({ cents }) => (last = cents || last));
  const input = Array.from({ length: gap + 2 }, (_, i) => ({
    customer: 'ada',
    cents: i + 1 - gap,
  }));
  expect((await check(filled, { input, seed: 1 })).error?.message).toContain('keeps state');
});

test('another order of the same lines passes, and is printed once', async () => {
  const warn = spyOnWarnings();
  const held: string[] = [];
  const sortsEachSplit = job({
    map(line: string) {
      held.push(line);
    },
    mapCleanup(emit: Emit<string, number>) {
      for (const line of held.splice(0).sort()) emit(line, 1);
    },
  });
  for (const seed of [1, 2])
    expect((await toSurviveOnce(sortsEachSplit, { ...onLines, seed })).pass).toBe(true);
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('order of output lines'));
});

test('a simulation tests the partition function', async () => {
  const roundRobin = job({ map: countLine, partition: (_, n) => count++ % n, reduce: addUp });
  expect((await toSurviveOnce(roundRobin, onLines)).message()).toContain('LISPING_E_PARTITION');
});

test.each([0, 1])(
  'a side effect of attempt %i is blocked and fails, though the job catches it',
  async (attempt) => {
    const log = join(sandbox.path, 'billed.log');
    const bills = job({
      map: countLine,
      reduce(line, ones, emit, context) {
        try {
          if (context.attempt === attempt) appendFileSync(log, line);
        } catch {
          context.counter('unbilled');
        }
        addUp(line, ones, emit);
      },
    });
    const result = await simulate(bills, {
      ...onLines,
      faults: 'swarm',
      schedules: 20,
      replicas: 3,
      shrink: false,
    });
    expect(result).toMatchObject({ error: { code: 'LISPING_E_SIDE_EFFECT' }, failing: {} });
    expect(`${result.error?.where?.file}:${result.error?.where?.line}`).toContain(
      placeOf('appendFileSync(log'),
    );
    expect(existsSync(log)).toBe(false);
  },
);

function hang(): never {
  for (;;);
}
const hangsInMap = orders.map((order) => (order.customer === 'ada' ? hang() : order));
const hangsInMerge = orders.groupBy('customer').aggregate((a) => ({
  last: a.fold({
    start: () => 0,
    add: (total, order) => total + order.cents,
    merge: (): number => hang(),
  }),
}));

test.each(
  variations([
    ['hangsInMap', hangsInMap],
    ['hangsInMerge', hangsInMerge],
  ]),
)('%s fails with its row and its place', async (id, program) => {
  const result = await toSurviveOnce(program, { ...onRows, taskTimeoutMs: 1000 });
  expect(result.message()).toMatch(/LISPING_E_TASK_STUCK[^]*ada/);
  expect(result.message()).toContain(placeOf(`const ${id}`));
});

test('an order of rows that depends on the host fails', async () => {
  const { pid } = process;
  const here = orders.flatMap((order) => (process.pid === pid ? [order, null] : [null, order]));
  expect((await toSurviveOnce(here, onRows)).message()).toContain('host');
});

test('toPassCheck tests a job beyond its first sample, as the command does', async () => {
  const lines = Array.from({ length: 3000 }, (_, id) => `${id}${' '.repeat(2000)}`);
  const failsAtEnd = job({
    map: (line: string, emit) => (line.startsWith('2999') ? expect.unreachable() : emit('a')),
  });
  const result = await matchers.toPassCheck(failsAtEnd, { input: { lines }, seed: 1 });
  expect(result.message()).toContain('LISPING_E_JOB_THREW');
});
