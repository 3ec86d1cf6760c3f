// The number of parts of an output, and how a sort fills them.
import { lines } from '@lisping/formats';
import { describe, expect, test } from 'vitest';
import { read } from '../src/index.ts';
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
    ['40 distinct rows', (at: number) => `city${at % 40}`, 500],
    ['rows with a long common start', (at: number) => 'x'.repeat(600) + at, 700],
    ['distinct rows', (at: number) => `row${(at * 7919) % 4001}`, 700],
  ])('balances %s, whatever the splits', async (_, line, largest) => {
    const inputs = { t: linesOf(4000, line) };
    const { parts } = await runInMemory(sorted, inputs, { parts: 8 });
    expect(Math.max(...rowsOf(parts))).toBeLessThanOrEqual(largest);
    const splitBytes = inputs.t.join('').length >> 3;
    expect((await runInMemory(sorted, inputs, { parts: 8, splitBytes })).parts).toEqual(parts);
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
