// The number of parts of an output, and how a sort fills them.
import { passesOf } from '@lisping/core';
import { programOf, runPasses, type PassPlan } from '@lisping/driver';
import { lines, parquet } from '@lisping/formats';
import { describe, expect, test } from 'vitest';
import { read } from '../src/index.ts';
import { analyzer, HOST_WITHOUT_FILES, runInMemory } from './support/run-in-memory.ts';

const text = read('t', lines());
const rowsOf = (parts: Record<string, string>): number[] =>
  Object.values(parts).map((part) => part.split('\n').length - 1);
const linesOf = (count: number, line: (at: number) => string): string[] => [
  Array.from({ length: count }, (_, at) => `${line(at)}\n`).join(''),
];

describe('a sort into 8 parts', () => {
  const sorted = text.sortBy((line) => line);

  test.each([
    ['40 distinct rows', (at: number) => `city${at % 40}`, 500],
    ['distinct rows', (at: number) => `row${(at * 7919) % 4001}`, 700],
  ])('balances %s, whatever the splits', async (_, line, largest) => {
    const inputs = { t: linesOf(4000, line) };
    const { parts } = await runInMemory(sorted, inputs, { parts: 8 });
    expect(Math.max(...rowsOf(parts))).toBeLessThanOrEqual(largest);
    expect((await runInMemory(sorted, inputs, { parts: 8, splitBytes: 5000 })).parts).toEqual(
      parts,
    );
  });

  test('gives a frequent row a part of its own, and balances the others', async () => {
    const inputs = { t: linesOf(4000, (at) => (at < 350 ? `a${at}` : 'frequent')) };
    const { parts } = await runInMemory(sorted, inputs, { parts: 8 });
    expect(rowsOf(parts)).toEqual([50, 50, 50, 50, 50, 50, 50, 3650]);
  });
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

describe('the plan for 1 TiB of Parquet', () => {
  const GIB = 2 ** 30;
  const table = (name: string) => read(name, parquet({ schema: { k: 'int', n: 'int' } }));
  const totals = table('t')
    .groupBy('k')
    .aggregate((a) => ({ n: a.sum('n') }));

  /** Returns the reduce tasks of each pass, on an engine whose passes all write `rows` rows. */
  async function reducesOf(exported: unknown, rows: number, parts?: number): Promise<number[]> {
    const jobs = passesOf(exported, { ...HOST_WITHOUT_FILES, analyzer });
    const program = {
      ...programOf(jobs, { read: () => expect.unreachable() }),
      planSplits: async () => [{ start: 0, length: GIB }],
    };
    const files = Array.from({ length: 1024 }, (_, at) => ({
      path: `f${at}`,
      location: `f${at}`,
      size: GIB,
      version: '',
    }));
    const reduces: number[] = [];
    const runPass = async (plan: PassPlan) => {
      reduces.push(plan.reduces);
      const file = { path: 'part', location: 'part', size: rows * 20, version: '' };
      return { parts: [{ file }], counters: { 'lisping.reduce_output_records': rows } };
    };
    const request = {
      inputs: { bound: new Map(), files: new Map([['t', files]]), sideFiles: {} },
      reduces: undefined,
      parts,
      splitBytes: GIB,
      parameters: {},
      environment: { passed: { TZ: 'UTC' }, unpassed: [] },
      strict: false,
      warnings: [],
    };
    await runPasses(program, request, { runPass });
    return reduces;
  }

  test.each([
    ['writes 4 groups into one part', totals, 4, undefined, [4096, 1]],
    ['sorts 4 groups without a sample', totals.sortBy('n'), 4, undefined, [4096, 1]],
    ['sizes a sort by the decompressed rows', table('t').sortBy('n'), 4, undefined, [1, 16_384]],
    ['applies `parts` only to the output', totals.sortBy('n'), 4, 3, [4096, 1, 3]],
  ])('%s', async (_, program, rows, parts, expected) => {
    expect(await reducesOf(program, rows, parts)).toEqual(expected);
  });
});
