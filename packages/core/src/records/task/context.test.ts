import { describe, expect, test } from 'vitest';
import { runMap, runRecords } from '../../../test/records/support/run-records.ts';
import type { MapContext } from '../job/context.ts';
import { graph } from '../plan/graph.ts';
import { job } from '../job/job.ts';
import { createRandom } from './random.ts';

function using(use: (context: MapContext, line: string) => unknown, name = 'job') {
  return job({
    name,
    map(line, emit, context) {
      emit(line, use(context, line));
    },
  });
}

describe('random', () => {
  const drawing = using((context) => context.random());

  test('repeats on a retry, and differs between tasks and jobs', () => {
    const [first, other] = runRecords(drawing, [
      ['a', 'a'],
      ['a', 'a'],
    ]).parts;
    expect(runRecords(drawing, [['a', 'a']], { attempt: 3 }).parts[0]).toBe(first);
    expect(other).not.toBe(first);
    const renamed = using((context) => context.random(), 'other');
    expect(runRecords(renamed, [['a', 'a']]).parts[0]).not.toBe(first);
    const [one, two] = first!.trimEnd().split('\n');
    expect(one).not.toBe(two);
  });

  test('differs between two passes of the same job', () => {
    const again = graph([
      { job: drawing, inputs: [{ origin: { input: '' } }] },
      { job: drawing, inputs: [{ origin: { pass: 0 } }] },
    ]);
    const [first, second] = again.jobs.map((pass) => runRecords(pass, [['a']]).parts[0]);
    expect(second).not.toBe(first);
  });

  test('throws in a combine function', () => {
    const combining = job({
      map: (line: string, emit) => emit(line, 1),
      combine: (key, _, emit, context) => emit(key, context.random()),
      reduce: (key, _, emit) => emit(key, 1),
    });
    expect(() => runRecords(combining, [['a']])).toThrow(/not available in combine/);
  });

  test('is uniform in [0, 1)', () => {
    const draw = createRandom('seed', 'job', 1);
    const buckets = Array.from({ length: 16 }, () => 0);
    for (let i = 0; i < 160_000; i++) buckets[Math.floor(draw() * 16)]!++;
    for (const n of buckets) expect(Math.abs(n - 10_000)).toBeLessThan(500);
  });

  test('is stable across versions', () => {
    const draw = createRandom('', 'word-count', 'map', 0);
    expect([draw(), draw()]).toMatchInlineSnapshot(`
      [
        0.6357248038233193,
        0.35207984884497057,
      ]
    `);
  });
});

test("input has the record's file and byte offset", () => {
  const positions = using(({ input }) => `${input.file}@${input.offset}`);
  expect(runRecords(positions, [['a', 'b']]).parts).toEqual(['a\tin.txt@0\nb\tin.txt@10\n']);
});

test('input is a snapshot that later records do not change', () => {
  const kept: unknown[] = [];
  runMap(
    using(({ input }) => kept.push(input)),
    ['a', 'b'],
  );
  expect(kept).toEqual([
    { file: 'in.txt', offset: 0 },
    { file: 'in.txt', offset: 10 },
  ]);
});

test('task and attempt start at 0', () => {
  const numbers = using(({ task, attempt }) => [task, attempt]);
  expect(runRecords(numbers, [['a'], ['b']], { attempt: 2 }).parts).toEqual([
    'a\t[0,2]\n',
    'b\t[1,2]\n',
  ]);
});

test('parameter returns the value or the fallback, or fails with LISPING_E_PARAMETER', () => {
  const asking = using((context) => [
    context.parameter('x', 'none'),
    context.parameter('toString', 'own'),
  ]);
  expect(runRecords(asking, [['a']], { parameters: { x: '1' } }).parts).toEqual([
    'a\t["1","own"]\n',
  ]);
  expect(runRecords(asking, [['a']]).parts).toEqual(['a\t["none","own"]\n']);
  const needing = using((context) => context.parameter('year'));
  expect(() => runMap(needing, ['a'])).toThrow(
    expect.objectContaining({
      code: 'LISPING_E_PARAMETER',
      exit: 2,
      hint: 'Pass it with `--param year=VALUE`.',
    }),
  );
});

describe('counter', () => {
  test('is summed over records and tasks, in map and reduce', () => {
    const counting = job({
      map(line, emit, context) {
        context.counter('Words.seen');
        context.counter('letters', line.length);
        emit(line);
      },
      reduce(_key, _values, _emit, context) {
        context.counter('Words.seen', -1);
      },
    });
    expect(runRecords(counting, [['ab', 'c'], ['ab']]).counters).toEqual({
      'Words.seen': 1,
      letters: 5,
      'lisping.map_input_records': 3,
      'lisping.map_output_records': 3,
      'lisping.reduce_input_groups': 2,
      'lisping.reduce_input_records': 3,
      'lisping.reduce_output_records': 0,
    });
  });

  test.each([
    ['a fraction', 'x', 0.5],
    ['NaN', 'x', NaN],
    ['an empty name', '', 1],
    ['a comma', 'a,b', 1],
    ['a reserved name', 'lisping.map_input_records', 1],
  ])('rejects %s', (_what, name, n) => {
    expect(() =>
      runMap(
        using((context) => context.counter(name, n)),
        ['a'],
      ),
    ).toThrow(expect.objectContaining({ code: 'LISPING_E_COUNTER' }));
  });
});

test.each([
  ['counter', ['a', 1]],
  ['status', ['a']],
  ['random', []],
  ['file', ['a']],
  ['parameter', ['a', 'b']],
] as const)('%s rejects an extra argument', (method, args) => {
  const calling = using((context) => Reflect.apply(context[method], context, [...args, 7]));
  expect(() => runMap(calling, ['a'])).toThrow(
    new RegExp(`^context.${method}.* got an extra argument: 7`),
  );
});
