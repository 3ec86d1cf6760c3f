// The number of parts of an output, and how a sort fills them.
import { createHash } from 'node:crypto';
import { csv, jsonLines, lines, parquet } from '@lisping/formats';
import { describe, expect, test, vi } from 'vitest';
import { outputs, read, tryRead } from '../src/index.ts';
import { parquetFile } from './support/parquet-file.ts';
import { runInMemory } from './support/run-in-memory.ts';

const text = read('t', lines());
const rowsOf = (parts: Record<string, string>): number[] =>
  Object.values(parts).map((part) => part.split('\n').length - 1);
const linesOf = (count: number, line: (at: number) => string): string[] => [
  Array.from({ length: count }, (_, at) => `${line(at)}\n`).join(''),
];

describe('a sort into 8 parts', () => {
  const sorted = text.sortBy((line) => line);

  test.each([
    ['40 distinct rows', (at: number) => `city${at % 40}`, 4000, 500],
    ['rows with a long common start', (at: number) => 'x'.repeat(600) + at, 800, 140],
    ['distinct rows', (at: number) => `row${(at * 7919) % 4001}`, 4000, 700],
  ])('balances %s, whatever the splits', { tags: 'long' }, async (_, line, rows, largest) => {
    const inputs = { t: linesOf(rows, line) };
    const { parts } = await runInMemory(sorted, inputs, { parts: 8 });
    expect(Math.max(...rowsOf(parts))).toBeLessThanOrEqual(largest);
    const splitBytes = inputs.t.join('').length >> 3;
    expect((await runInMemory(sorted, inputs, { parts: 8, splitBytes })).parts).toEqual(parts);
  });

  test(
    'divides equal keys of a table, with a sample of only some columns',
    { tags: 'long' },
    async () => {
      const schema = {
        id: 'int',
        a: 'int',
        b: 'int',
        c: 'int',
        d: 'int',
        e: 'int',
        kind: 'int',
      } as const;
      const program = read('t', csv({ schema, header: false }))
        .filter(({ e }) => e > 0)
        .sortBy('kind');
      const inputs = { t: linesOf(4000, (at) => `${at},0,0,0,${at},1,${at % 2}`) };
      const { parts } = await runInMemory(program, inputs, { parts: 8, optimize: true });
      expect(Math.max(...rowsOf(parts))).toBeLessThanOrEqual(700);
      expect((await runInMemory(program, inputs, { parts: 8, optimize: false })).parts).toEqual(
        parts,
      );
    },
  );

  test('gives a frequent row a part of its own, and balances the others', async () => {
    const inputs = { t: linesOf(4000, (at) => (at < 350 ? `a${at}` : 'frequent')) };
    const { parts } = await runInMemory(sorted, inputs, { parts: 8 });
    expect(rowsOf(parts)).toEqual([50, 50, 50, 50, 50, 50, 50, 3650]);
  });
});

test('a sort samples the same few rows of wide and narrow Parquet files on any engine', async () => {
  const fileOf = (first: number, textBytes: number) => {
    const rows = Array.from({ length: 4000 }, (_, at) => ({
      id: first + at,
      text: createHash('shake128', { outputLength: textBytes }).update(`${at}`).digest('hex'),
    }));
    return parquetFile(
      rows,
      { id: 'int', text: 'string' },
      { groupRows: 1000, pageBytes: 1e6, inDictionary: [] },
    );
  };
  const inputs = { t: [fileOf(0, 1), fileOf(4000, 200)] };
  const map = vi.fn((row: { id: number }) => row);
  const program = read('t', parquet({ schema: { id: 'int' } }))
    .map((row) => map(row))
    .sortBy('id');
  const { parts } = await runInMemory(program, inputs, { parts: 2 });
  expect(map.mock.calls.length).toBeLessThan(10_000);
  expect(Math.max(...rowsOf(parts))).toBeLessThan(4600);
  const other = await runInMemory(program, inputs, { parts: 2, optimize: true, splitBytes: 9000 });
  expect(other.parts).toEqual(parts);
});

test('`parts` adds a shuffle to an output without one', async () => {
  const { parts, summary } = await runInMemory(
    text.filter((_, c) => (c.counter('rows'), true)),
    { t: linesOf(90, String) },
    { parts: 3 },
  );
  expect(rowsOf(parts).filter((rows) => rows > 0)).toHaveLength(3);
  expect(summary).toMatchObject({
    inputRecords: 90,
    passes: [{ index: 0 }],
    counters: { rows: 90 },
  });
});

test('the sample of a sort has the number of its pass', async () => {
  const sorted = text.distinct().sortBy((line) => line);
  const passesWith = async (parts: number) =>
    (await runInMemory(sorted, { t: linesOf(9, String) }, { parts })).summary.passes;
  expect(await passesWith(1)).toMatchObject([{ index: 0 }, { index: 1 }]);
  expect(await passesWith(2)).toMatchObject([
    { index: 0 },
    { index: 1, role: 'sample' },
    { index: 1 },
  ]);
});

test.each([
  ['two outputs', outputs({ a: text, b: text })],
  ['two reads', text.union(read('t', lines()))],
  ['a sort', text.sortBy((line) => line)],
  [
    'a join with itself',
    text.join(
      text,
      (line) => line,
      (line) => line,
    ),
  ],
])('an input that is read twice counts once: %s', async (_, program) => {
  for (const taskMemoryBytes of [0, 1e6]) {
    const options = { parts: 2, optimize: true, taskMemoryBytes };
    const { summary } = await runInMemory(program, { t: linesOf(9, String) }, options);
    expect(summary.inputRecords).toBe(9);
  }
});

test('the input of tryRead() counts once, with its rejected records', async () => {
  const { rows, rejected } = tryRead('t', jsonLines());
  for (const results of [{ rows }, { rejected }, { rejected, rows }, { text, rows }]) {
    const { summary } = await runInMemory(outputs(results), { t: ['1\n2\nbad\n'] });
    expect(summary.inputRecords).toBe(3);
  }
});
