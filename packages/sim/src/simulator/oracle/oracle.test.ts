// Tests the oracle against hand-written answers, and against the engine, which shares no code with
// it.
import {
  bytesCodec,
  int,
  job,
  json,
  pipeline,
  sortableInt,
  sum,
  text,
  type AnyJob,
  type Emit,
} from '@lisping/core';
import { csv, lines } from '@lisping/core/formats';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { expectedOutput } from './oracle.ts';
import { JobWorkload } from '../workload/job-workload.ts';

function evaluate(
  userJob: AnyJob,
  input: string | string[],
  { reduces = 1, splitBytes = 1 << 20 }: { reduces?: number; splitBytes?: number } = {},
) {
  const inputs = [input].flat().map((content, i) => ({
    path: `input-${i}`,
    bytes: new Uint8Array(Buffer.from(content)),
  }));
  const run = {
    job: userJob,
    inputs,
    reduces,
    splitBytes,
    parameters: {},
    taskTimeoutMs: Infinity,
  };
  const { splits } = new JobWorkload(run);
  return { expected: expectedOutput({ ...run, splits }), workload: new JobWorkload(run) };
}

function partsOf(...args: Parameters<typeof evaluate>): string[] {
  const { expected } = evaluate(...args);
  if (expected.kind !== 'parts') throw new Error(JSON.stringify(expected));
  return expected.parts.map((part) => Buffer.from(part).toString());
}

const wordCount = job({
  name: 'word-count',
  map(line: string, emit) {
    for (const word of line.split(/[ \t]+/)) if (word !== '') emit(word, 1);
  },
  combine: sum,
  reduce(word, counts, emit) {
    emit(word, sum(counts));
  },
});

test('groups JSON keys whatever their property order, and writes one CSV header', () => {
  const table = job({
    key: json(),
    output: csv({ columns: ['b', 'a', 'n'], header: true }),
    map: (line: string, emit) => emit(JSON.parse(line), 1),
    combine: sum,
    reduce: (key, counts, emit) => emit(key, sum(counts)),
  });
  const input = '{"a":1,"b":2}\n{"b":2,"a":1}\n{"b":0,"a":3}\n';
  expect(partsOf(table, input)).toEqual(['b,a,n\n2,1,2\n0,3,1\n']);
});

const readsLines = job({ input: lines(), map() {} });

test('escapes backslashes between the passes of a pipeline', () => {
  const first = job({ map: (line: string, emit) => emit(line, ['\n']) });
  expect(partsOf(pipeline([first, readsLines]).jobs[0]!, 'a\\b', { reduces: 0 })).toEqual([
    'a\\\\b\t["\\\\n"]\n',
  ]);
});

test('protects a leading U+FEFF between the passes of a pipeline', () => {
  const first = job({ map: (line: string, emit) => emit(`\uFEFF${line}`) });
  const [part] = partsOf(pipeline([first, readsLines]).jobs[0]!, 'a\nb', { reduces: 0 });
  expect(part).toBe('\uFEFF\uFEFFa\n\uFEFFb\n');
});

test('counts words and sorts them by bytes', () => {
  expect(partsOf(wordCount, 'b a\na Z\n')).toEqual(['Z\t1\na\t2\nb\t1\n']);
});

test('writes a part for every partition, even an empty one', () => {
  const parts = partsOf(wordCount, 'a\n', { reduces: 3 });
  // 31 * 1 + 97 = 128, and 128 mod 3 = 2.
  expect(parts).toEqual(['', '', 'a\t1\n']);
});

test('a job without input has empty parts', () => {
  expect(partsOf(wordCount, [], { reduces: 2 })).toEqual(['', '']);
});

test('a map-only job has one part for every split, longest split first', () => {
  const upper = job({
    map(line: string, emit) {
      emit(line.toUpperCase());
    },
  });
  const parts = partsOf(upper, ['a\n', 'bb\ncc\n'], { reduces: 0, splitBytes: 3 });
  expect(parts).toEqual(['BB\nCC\n', '', 'A\n']);
});

test('text sorts by its bytes, not by its UTF-16 units', () => {
  const lines = job({
    map(line: string, emit) {
      emit(line, 1);
    },
    reduce(line, _ones, emit) {
      emit(line);
    },
  });
  expect(partsOf(lines, '\u{10000}\n\uff61\n')).toEqual(['\uff61\n\u{10000}\n']);
});

test.each([sortableInt(), int()])('sortValues orders numbers by value (%#)', (value) => {
  const sorted = job({
    sortValues: true,
    value,
    map(line: string, emit) {
      emit('n', Number(line));
    },
    reduce(key, values, emit) {
      emit(key, [...values].join());
    },
  });
  expect(partsOf(sorted, '10\n-3\n9\n0\n')).toEqual(['n\t-3,0,9,10\n']);
});

test('with sortValues, keys compare as if followed by a TAB', () => {
  const sorted = job({
    sortValues: true,
    map(line: string, emit) {
      emit(line, 'x');
    },
    reduce(key, _values, emit) {
      emit(JSON.stringify(key));
    },
  });
  expect(partsOf(sorted, 'a\na\u0001\n')).toEqual(['"a\\u0001"\n"a"\n']);
});

test('the output escapes only what would break a line', () => {
  const special = job({
    map(line: string, emit) {
      emit(line, 1);
    },
    reduce(_line, _ones, emit) {
      emit('a\tb\\', 'c\td\ne');
      emit('a\tb');
      emit('k', '');
      emit(['k'], { v: -0 });
    },
  });
  expect(partsOf(special, 'x\n')).toEqual(['a\\tb\\\tc\td\\ne\na\tb\nk\t\n["k"]\t{"v":0}\n']);
});

/** A job that sums its lines and uses the given combiner. */
function combining(
  combine: (key: string, values: Iterable<number>, emit: Emit<string, number>) => void,
): AnyJob {
  return job({
    value: json<number>(),
    map(line: string, emit: Emit<string, number>) {
      emit('all', Number(line));
    },
    combine,
    reduce(key, values, emit) {
      emit(key, sum(values));
    },
  });
}

test('reports a failing combiner as an error', () => {
  const renaming = combining((key, values, emit) => emit(`${key}x`, sum(values)));
  const { expected } = evaluate(renaming, '1\n2\n');
  expect(expected).toEqual({
    kind: 'error',
    failures: [{ record: null, message: expect.any(String) }],
  });
});

test('reports the first failing record of each task', () => {
  const throwing = job({
    map(line: string, emit) {
      if (line === 'bad') throw new Error('no');
      emit(line, 1);
    },
    reduce(line, _ones, emit) {
      emit(line);
    },
  });
  const { expected } = evaluate(throwing, ['ok\nbad\nbad\n', 'x\nbad\n']);
  expect(expected).toEqual({
    kind: 'error',
    failures: [
      { record: { input: 'input-0', offset: 3 }, message: 'no' },
      { record: { input: 'input-1', offset: 2 }, message: 'no' },
    ],
  });
});

test('rejects a partition number that is out of range', () => {
  const outOfRange = job({
    map(line: string, emit) {
      emit(line, 1);
    },
    partition: () => 7,
    reduce(line, _ones, emit) {
      emit(line);
    },
  });
  expect(evaluate(outOfRange, 'a\n', { reduces: 4 }).expected.kind).toBe('error');
});

// -------------------------------------------------------------------- against the engine

const JOBS: AnyJob[] = [
  wordCount,
  job({
    name: 'index',
    key: json<[string, number]>(),
    map(line: string, emit, { input, task }) {
      emit([line.slice(0, 2), task], `${input.file}@${input.offset}`);
    },
    reduce(key, values, emit) {
      emit(
        key,
        [...values].sort((a, b) => (String(a) < String(b) ? -1 : 1)),
      );
    },
  }),
  job({
    name: 'lengths',
    key: int(),
    value: text(),
    sortValues: true,
    map(line: string, emit) {
      emit(line.length, line);
    },
    reduce(length, values, emit) {
      let number = 0;
      for (const value of values) emit(length, `${number++} ${value}`);
    },
  }),
  job({
    name: 'raw',
    key: bytesCodec,
    map(line: string, emit) {
      emit(Buffer.from(line.replaceAll('\t', ' ')), undefined);
    },
    partition: (key, partitions) => key.length % partitions,
    reduce(key, values, emit) {
      emit(key, [...values].length);
    },
  }),
  job({
    name: 'sample',
    map(line: string, emit, context) {
      if (context.random() < 0.5) emit(line, context.task);
    },
    reduce(line, tasks, emit, context) {
      emit(line, [[...tasks].length, context.random()]);
    },
  }),
  job({
    name: 'columns',
    input: csv(),
    map(row: unknown, emit) {
      if (Array.isArray(row)) emit(String(row[0]), row.length);
    },
    combine(key, values, emit) {
      let most = 0;
      for (const value of values) most = Math.max(most, Number(value));
      emit(key, most);
    },
    reduce(key, values, emit) {
      emit(key, Math.max(...[...values].map(Number)));
    },
  }),
  // These show the order of values, and which of them were combined.
  job({
    map: (line: string, emit) => emit(`${line.length}`, line),
    reduce: (key, values, emit) => emit(key, [...values]),
  }),
  job({
    map: (line: string, emit) => emit(`${line.length}`, 1),
    combine: sum,
    reduce: (key, counts, emit) => emit(key, [...counts]),
  }),
  ...[false, true].map((sortValues) =>
    job({
      sortValues,
      map: (line: string, emit: Emit<string, string>) => emit(`${line.length}`, line),
      combine: (key, values, emit, { task }) => emit(key, `${task}(${[...values].join()})`),
      reduce: (key, values, emit) => emit(key, [...values]),
    }),
  ),
];

const character = fc.constantFrom('a', 'b', 'é', '\u{10000}', '\uff61', '\\', ' ', '\t');
const line = fc.array(character, { maxLength: 5 }).map((letters) => letters.join(''));
const file = fc.tuple(fc.array(line, { maxLength: 12 }), fc.constantFrom('\n', '\r\n', '\r'));
const contents = file.map(([lines, end]) => lines.join(end));

test('agrees with the engine on any input, split and number of reduces', async () => {
  await fc.assert(
    fc.property(
      fc.constantFrom(...JOBS),
      fc.array(contents, { maxLength: 3 }),
      fc.integer({ min: 1, max: 4 }),
      fc.integer({ min: 1, max: 30 }),
      (userJob, inputs, reduces, splitBytes) => {
        const { expected, workload } = evaluate(userJob, inputs, { reduces, splitBytes });
        const maps = workload.splits.map((_split, task) => workload.map(task, 0));
        const failed = maps.find((result) => result.error !== null);
        if (failed !== undefined || expected.kind === 'error') {
          expect(expected.kind).toBe('error');
          expect(failed?.error?.code).toMatch(/^LISPING_E_/);
          return;
        }
        expected.parts.forEach((part, partition) => {
          const segments = maps.flatMap((result) =>
            result.segments.slice(partition, partition + 1),
          );
          const result = workload.reduce(partition, 0, segments);
          expect(Buffer.from(result.part?.bytes ?? []).toString()).toBe(
            Buffer.from(part).toString(),
          );
        });
      },
    ),
    { numRuns: caseCount(200) },
  );
});
