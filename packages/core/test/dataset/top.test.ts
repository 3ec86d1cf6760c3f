// A `limit` gives the first rows of the whole sort, whether or not they fit in a task's memory.
import { statisticsOf } from '@lisping/core';
import { jsonLines } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { read } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

/**
 * Each of 200 rows occurs three times. The one with `k` = 1 alone fills the memory for collected
 * rows.
 */
const ROWS = Array.from({ length: 600 }, (_, at) => {
  const k = (at * 37) % 200;
  return { k, note: 'é'.repeat(k === 1 ? 10_000 : 1) };
});
const toLines = (rows: readonly object[]): string =>
  rows.map((row) => `${JSON.stringify(row)}\n`).join('');

test.each([
  [0, false],
  [1, false],
  [10, false],
  [400, true],
  [1000, true],
])('limit(%i) gives the first rows, and shuffles all: %s', async (n, shufflesAll) => {
  const rows = read('t', jsonLines({ schema: { k: 'int', note: 'string' } }));
  const { parts, summary } = await runInMemory(
    rows.sortBy('k').limit(n),
    { t: [toLines(ROWS)] },
    { hostMemoryBytes: 40_000 },
  );
  expect(Object.values(parts).join('')).toBe(
    toLines(ROWS.toSorted((a, b) => a.k - b.k).slice(0, n)),
  );
  const shuffled = summary.passes.map(({ counters }) => statisticsOf(counters).mapOutputRecords);
  expect(shuffled.includes(ROWS.length)).toBe(shufflesAll);
});
