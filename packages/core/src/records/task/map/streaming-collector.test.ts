import { describe, expect, test } from 'vitest';
import { taskConfigOf } from '../../../../test/records/support/run-records.ts';
import { decodeUtf8 } from '../../bytes/native-text.ts';
import { encodeUtf8 } from '../../bytes/utf8-encode.ts';
import { sum } from '../../fold/sum.ts';
import type { AnyJob } from '../../job/any-job.ts';
import type { Emit } from '../../job/functions.ts';
import { job } from '../../job/job.ts';
import { createStreamingMapTask, type MapTask } from './map-task.ts';

interface StreamingRun {
  /** The lines written so far. */
  readonly lines: string[];
  readonly task: MapTask;
}

function startStreaming(
  one: AnyJob,
  combineBytes: number,
  { reduces = 3, tokens = null }: { reduces?: number; tokens?: readonly Uint8Array[] | null } = {},
): StreamingRun {
  const lines: string[] = [];
  const task = createStreamingMapTask(
    { ...taskConfigOf(one, { reduces }), task: 0, file: 'in.txt' },
    {
      combineBytes,
      tokens,
      lines: (bytes, length) => lines.push(...linesOf(decodeUtf8(bytes, 0, length))),
    },
  );
  return { lines, task };
}

function linesOf(text: string): string[] {
  expect(text === '' || text.endsWith('\n')).toBe(true);
  return text.split('\n').slice(0, -1);
}

function pairOf(line: string): readonly [key: string, value: string] {
  const [key = '', value = ''] = line.split('\t');
  return [key, value];
}

const words = (combine: object): AnyJob =>
  job({
    map: (line: string, emit: Emit<string, number>) => emit(line, 1),
    ...combine,
    reduce() {},
  });
const adding = {
  combine: (key: string, values: Iterable<number>, emit: Emit<string, number>): void =>
    emit(key, sum(values)),
};
const LINES = Array.from({ length: 40_000 }, (_, i) => `key ${i % 50}`);

describe.each([
  ['a fold', words({ combine: sum })],
  ['a combine function', words(adding)],
])('%s', (_what, one) => {
  test('flushes early only if the memory limit is small, with the same totals', () => {
    for (const [combineBytes, isSmall] of [
      [2000, true],
      [1e9, false],
    ] as const) {
      const { lines, task } = startStreaming(one, combineBytes);
      for (const line of LINES) task.record(line, 0);
      const before = lines.length;
      task.finish();
      expect(before > 0).toBe(isSmall);
      expect(lines.length > 50).toBe(isSmall);
      const totals = new Map<string, number>();
      for (const [key, value] of lines.map(pairOf)) {
        totals.set(key, (totals.get(key) ?? 0) + Number(value));
      }
      expect(new Set(totals.values())).toEqual(new Set([800]));
      expect(totals.size).toBe(50);
    }
  });

  test('restores the current record after a flush', () => {
    const { task } = startStreaming(one, 100);
    for (const line of LINES.slice(0, 100)) task.record(line, 7);
    expect(task.where()).toEqual({ kind: 'record', input: 'in.txt', offset: 7, text: 'key 49' });
  });
});

test('flushes an accumulator that keeps growing', () => {
  const lists = job({
    map: (line: string, emit: Emit<string, string>) => emit('one key', line),
    combine: {
      start: (): string[] => [],
      add: (all: string[], line: string) => [...all, line],
      merge: (a: string[], b: string[]) => [...a, ...b],
    },
    reduce() {},
  });
  const { lines, task } = startStreaming(lists, 5000);
  for (const line of LINES.slice(0, 1000)) task.record(line, 0);
  task.finish();
  expect(lines.length).toBeGreaterThan(4);
  expect(lines.flatMap((line) => JSON.parse(pairOf(line)[1]) as string[])).toHaveLength(1000);
});

test('counts string accumulators toward the memory limit', () => {
  const texts = job({
    map: (line: string, emit: Emit<string, string>) => emit(line.slice(0, 5), line),
    combine: {
      start: () => '',
      add: (a: string, b: string) => a + b,
      merge: (a: string, b: string) => a + b,
    },
    reduce() {},
  });
  const { lines, task } = startStreaming(texts, 100_000);
  for (let i = 0; i < 100; i++) task.record('long '.repeat(1000), 0);
  expect(lines.length).toBeGreaterThan(4);
});

test('copies an object, so that a fold cannot mutate what the job emitted', () => {
  const one = { n: 1 };
  const adding = job({
    map: (line: string, emit: Emit<string, object>) => {
      const match = /(?<word>\w+)/.exec(line);
      emit(match?.groups?.['word'] ?? 'none', one);
    },
    combine: {
      start: (): { n: number } | null => null,
      add: (sum: { n: number } | null, value: { n: number }) => {
        if (sum === null) return value;
        sum.n += value.n;
        return sum;
      },
      merge: (a: { n: number }) => a,
    },
    reduce() {},
  });
  const { lines, task } = startStreaming(adding, 1e9);
  for (const line of ['a', 'b', 'a', 'b', 'b']) task.record(line, 0);
  task.finish();
  expect(lines).toEqual(['a\t{"n":2}', 'b\t{"n":3}']);
});

test('copies a typed array, even if the accumulator starts as a number', () => {
  const add = (all: Float64Array | 0, more: Float64Array): Float64Array => {
    if (all === 0) return more;
    all[0]! += more[0]!;
    return all;
  };
  const one = new Float64Array([1]);
  const numbers = job({
    map: (line: string, emit: Emit<string, Float64Array>) => emit(line, one),
    value: {
      encode: (value: Float64Array | 0) => String(value),
      decode: (bytes: Uint8Array) => new Float64Array([Number(decodeUtf8(bytes, 0, bytes.length))]),
    },
    combine: { start: () => 0 as const, add, merge: add },
    reduce() {},
  });
  const { lines, task } = startStreaming(numbers, 1e9);
  for (const line of ['a', 'b', 'a', 'b', 'b']) task.record(line, 0);
  task.finish();
  expect(lines).toEqual(['a\t2', 'b\t3']);
});

test('distinguishes 0 from -0 if the codec does', () => {
  const signed = job({
    map: (line: string, emit: Emit<string, number>) => emit('k', line === '-' ? -0 : 0),
    value: {
      encode: (value: number) => (Object.is(value, -0) ? '-0' : String(value)),
      decode: (bytes: Uint8Array) => Number(decodeUtf8(bytes, 0, bytes.length)),
    },
    reduce() {},
  });
  const { lines, task } = startStreaming(signed, 0);
  for (const line of ['+', '-', '+']) task.record(line, 0);
  task.finish();
  expect(lines).toEqual(['k\t0', 'k\t-0', 'k\t0']);
});

test('writes pairs in emit order without a combiner, and output lines for a map-only job', () => {
  const plain = words({});
  const some = startStreaming(plain, 0);
  for (const line of ['b', 'a', 'b']) some.task.record(line, 0);
  expect(some.task.finish()).toMatchObject({ segments: [], part: null, records: 3 });
  expect(some.lines).toEqual(['b\t1', 'a\t1', 'b\t1']);
  const printed = startStreaming(plain, 0, { reduces: 0 });
  printed.task.record('x', 0);
  printed.task.finish();
  expect(printed.lines).toEqual(['x\t1']);
});

test('buffers at most a few thousand pairs', () => {
  const { lines, task } = startStreaming(words({}), 0);
  for (const line of LINES) task.record(line, 0);
  expect(lines.length).toBeGreaterThan(30_000);
  task.finish();
  expect(lines).toEqual(LINES.map((line) => `${line}\t1`));
});

test.each([
  ['no combiner', {}],
  ['a fold', { combine: sum }],
  ['a combine function', adding],
])("prefixes each pair with its partition's token, with %s", (_what, combine) => {
  const tokens = ['t0', 't1', 't2'].map((token) => encodeUtf8(token));
  const { lines, task } = startStreaming(words(combine), 1e9, { tokens });
  for (const line of ['hello', '世界', 'é']) task.record(line, 0);
  task.finish();
  // The partitions of these keys were recorded on Hadoop.
  expect(lines.toSorted()).toEqual(['t2\té\t1', 't0\t世界\t1', 't2\thello\t1'].toSorted());
});

test('with sortValues, writes the value as a second key field', () => {
  const sorted = job({
    sortValues: true,
    map: (line: string, emit: Emit<string, string>) => emit('k', line),
    reduce() {},
  });
  const { lines, task } = startStreaming(sorted, 0);
  task.record('b', 0);
  task.finish();
  expect(lines).toEqual(['k\tb\t']);
});
