// Tests that a sort fills its parts evenly, with enough rows for the sample to leave most of them out.
import { createHash } from 'node:crypto';
import { csv, lines, parquet } from '@lisping/formats';
import { describe, expect, test, vi } from 'vitest';
import { read } from '../src/index.ts';
import { linesOf, rowsOf } from './support/lines.ts';
import { parquetFile } from './support/parquet-file.ts';
import { runInMemory } from './support/run-in-memory.ts';

const text = read('t', lines());

describe('a sort into 8 parts', () => {
  const sorted = text.sortBy((line) => line);

  test.each([
    ['40 distinct rows', (at: number) => `city${at % 40}`, 4000, 500],
    ['rows with a long common start', (at: number) => 'x'.repeat(600) + at, 800, 140],
    ['distinct rows', (at: number) => `row${(at * 7919) % 4001}`, 4000, 700],
  ])('balances %s, whatever the splits', async (_, line, rows, largest) => {
    const inputs = { t: linesOf(rows, line) };
    const { parts } = await runInMemory(sorted, inputs, { parts: 8 });
    expect(Math.max(...rowsOf(parts))).toBeLessThanOrEqual(largest);
    const splitBytes = inputs.t.join('').length >> 3;
    expect((await runInMemory(sorted, inputs, { parts: 8, splitBytes })).parts).toEqual(parts);
  });

  test('divides equal keys of a table, with a sample of only some columns', async () => {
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
  });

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
