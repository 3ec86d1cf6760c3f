// Tests that output can be read back: as CSV, and by the next pass of a pipeline.
import { inspect } from 'node:util';
import {
  createMapTask,
  job,
  pipeline,
  runMapTask,
  warningsIn,
  type AnyJob,
  type OutputFormat,
} from '@lisping/core';
import { parse } from 'csv-parse/sync';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import {
  bytes,
  csv,
  json,
  inputFormatOf,
  jsonLines,
  keyValue,
  lines,
} from '../../src/formats/index.ts';

type Pair = readonly [unknown, unknown?];

/** Runs a map-only job on its source, or on `input`. */
function run(one: AnyJob, input?: Uint8Array) {
  const config = { job: one, task: 0, attempt: 0, reduces: 0, parameters: {}, file: 'in' };
  const size = input?.length ?? 0;
  const split = { file: 'in', fileSize: size, start: 0, length: size };
  const chunks = [input];
  const { part, counters } = runMapTask(
    createMapTask(config),
    input === undefined
      ? null
      : {
          open: (record, context) => inputFormatOf(one).open(split, record, context),
          next: () => chunks.shift() ?? null,
        },
  );
  return { part: Buffer.from(part!), warnings: warningsIn(counters) };
}

const emitting = (source: readonly Pair[], output?: OutputFormat): AnyJob =>
  job<Pair, unknown>({
    source,
    ...(output && { output }),
    map: ([key, value], emit) => emit(key, value),
  });
const field = fc.string({ unit: fc.constantFrom(...'\t\n\r\\tn",; é'.split('')), maxLength: 5 });

test('csv() output is read back by csv-parse', async () => {
  const rows = fc.array(fc.tuple(field, field, field), { minLength: 1 });
  await fc.assert(
    fc.property(rows, fc.constantFrom(',', '\t', ';;'), (table, delimiter) => {
      const columns = ['a', 'b,', 'c'];
      const pairs = table.map(([a, b, c]): Pair => [[a, b], c]);
      const { part, warnings } = run(emitting(pairs, csv({ columns, header: true, delimiter })));
      expect(parse(part, { delimiter })).toEqual([columns, ...table]);
      expect(warnings).toEqual([]);
    }),
  );
});

test.each<[Pair, string]>([
  [[{ c: 3, a: null, b: [1, 2] }], ',"[1,2]",3\n'],
  [['k', { c: true, b: 1.5 }], 'k,1.5,true\n'],
  [[{ b: 'k' }, [1, 2]], '1,k,2\n'],
])('csv() places %j by column', (pair, row) => {
  expect(run(emitting([pair], csv({ columns: ['a', 'b', 'c'] }))).part.toString()).toBe(row);
});

test.each<[Pair, RegExp]>([
  [['k'], /expected 2 fields, got 1/],
  [['k', { z: 1 }], /no column "z"/],
  [['k', NaN], /NaN/],
])('csv() rejects the row %j', (pair, message) => {
  expect(() => run(emitting([pair], csv({ columns: ['a', 'b'] })))).toThrow(message);
});

test('job() rejects csv() options of the other direction', () => {
  expect(() => emitting([], csv({ trim: true }))).toThrow(/applies only to input/);
  expect(() => emitting([], csv({ header: true }))).toThrow(/needs "columns"/);
  const input = csv({ header: true, columns: ['a'] }) as never;
  expect(() => job({ input, map() {} })).toThrow(/must be an input format/);
});

test('warns about each field that the default format escapes', () => {
  const pairs: Pair[] = [['a\tb'], ['k', 'a\tb\\'], ['u\tmon', 1], ['k', Uint8Array.of(10)]];
  expect(run(emitting(pairs)).warnings).toMatchObject([
    { code: 'LISPING_W_OUTPUT_ESCAPED', count: 2, message: expect.stringContaining('"u\\tmon"') },
  ]);
});

test('text reaches the next pass unchanged, without a warning', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(field, fc.oneof(field, fc.array(field)))), (pairs) => {
      const texts = pairs.map(([k, v]) => [k, typeof v === 'string' ? v : JSON.stringify(v)]);
      const joined = texts.map((pair) => pair.join('\t'));
      const seen: unknown[] = [];
      const readers = [
        job({ input: keyValue(), map: (pair) => void seen.push(pair) }),
        job({ input: lines(), map: (line) => void seen.push(line) }),
        job({ input: bytes(), map: (line) => void seen.push(Buffer.from(line).toString()) }),
      ];
      for (const reader of readers) {
        const [first, second] = pipeline([emitting(pairs), reader]).jobs;
        const { part, warnings } = run(first!);
        expect(warnings).toEqual([]);
        run(second!, part);
      }
      expect(seen).toEqual([...texts, ...joined, ...joined]);
    }),
  );
});

test('a job without input receives the pairs with their types', async () => {
  const value = fc.anything({
    withBigInt: true,
    withDate: true,
    stringUnit: 'binary',
    values: [
      fc.double(),
      fc.boolean(),
      fc.constant(null),
      field,
      fc.constantFrom('~', '~d1', '\ud800', '\ufeff'),
    ],
  });
  await fc.assert(
    fc.property(fc.array(fc.tuple(value, value)), (pairs) => {
      fc.pre(!/Invalid Date/.test(inspect(pairs, { depth: null })));
      const seen: unknown[] = [];
      const reader = job({ map: (pair: unknown) => void seen.push(pair) });
      const [first, second] = pipeline([emitting(pairs), reader]).jobs;
      run(second!, run(first!).part);
      expect(seen).toEqual(pairs);
    }),
    { numRuns: caseCount(100, { quick: 15 }) },
  );
});

test.each([new Map(), () => 0, [undefined], new (class Point {})()])('%o is not a row', (value) => {
  const [first] = pipeline([emitting([['k', value]]), job({ map(_: unknown) {} })]).jobs;
  expect(() => run(first!)).toThrow(expect.objectContaining({ code: 'LISPING_E_VALUE' }));
});

test.each([
  [csv({ columns: ['a'] }), undefined, 'has no input format, but job "job" writes csv()'],
  [csv({ columns: ['a'] }), keyValue(), 'reads keyValue(), but job "job" writes csv()'],
  [csv({ columns: ['a'], header: true }), csv(), 'expects no header'],
  [
    csv({ delimiter: ';' }),
    csv(),
    'expects the delimiter ",", but job "job" writes csv({ delimiter: ";" })',
  ],
  [csv({ quote: false }), csv(), 'or `escape`, but job "job" writes csv({ quote: false })'],
  [{ openOutput: () => ({ header: '', format: String }) }, undefined, 'has an `output`'],
  [csv({ columns: ['a'] }), csv({ header: true }), 'expects a header'],
])('rejects a job whose input does not fit the output before it (%#)', (output, input, message) => {
  const reader: AnyJob = job<unknown>({ ...(input && { input }), map() {} } as never);
  expect(() => pipeline([emitting([], output), reader])).toThrow(message);
});

test('accepts a job that reads the JSON Lines of the job before it', () => {
  const reader = job({ input: jsonLines(), map() {} });
  expect(() => pipeline([emitting([], jsonLines()), reader])).not.toThrow();
});

test('a first key keeps its U+FEFF in the next pass', () => {
  const seen: unknown[] = [];
  const reader = job({ input: keyValue(), map: ([key]) => void seen.push(key) });
  for (const key of ['\uFEFFk', Buffer.from('\uFEFFk')]) {
    const [first, second] = pipeline([
      emitting([
        [key, 1],
        [key, 2],
      ]),
      reader,
    ]).jobs;
    run(second!, run(first!).part);
  }
  expect(seen).toEqual(['\uFEFFk', '\uFEFFk', '\uFEFFk', '\uFEFFk']);
});

test('json() cannot read the pairs of the previous job', () => {
  const copy = job({ input: json(), output: json(), map() {} });
  expect(() => pipeline([copy, copy])).toThrow('separate records of the keys and values');
});
