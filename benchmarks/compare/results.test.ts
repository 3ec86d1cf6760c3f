import { expect, test } from 'vitest';
import { formatChart, formatTable } from './report.ts';
import { replaceSuite, type Measurement } from './results.ts';
import type { Suite } from './workloads.ts';

function measurement(suite: Suite, day: string, seconds: Record<string, number>): Measurement {
  const results = Object.entries(seconds).map(([contender, wall]) => ({
    contender,
    runs: [{ wall, startUp: 0, repeat: 0 }],
  }));
  const comparisons = [{ workload: 'work', bytes: 1e6, results }];
  return { suite, day, machine: '2 cores', rounds: 1, comparisons };
}

const oldEvents = measurement('Events', '2026-01-01', { Lisping: 8, DuckDB: 2, Spark: 16 });
const newEvents = measurement('Events', '2026-02-02', { Lisping: 2, DuckDB: 1 });
const logic = measurement('Logic in code', '2026-01-01', { Lisping: 1, DuckDB: 3 });

test('a measurement replaces all of its suite, and keeps the other suites', () => {
  expect(replaceSuite([oldEvents, logic], newEvents)).toEqual([newEvents, logic]);
  expect(replaceSuite([logic], newEvents)).toEqual([newEvents, logic]);
});

test.each([formatTable, formatChart])('%o gives the day of each suite', (format) => {
  expect(format([newEvents, logic])).toMatch(/Events.*2026-02-02.*\n.*Logic in code.*2026-01-01/);
});

/** Returns a suite with one workload for each item, which has Lisping's and DuckDB's rounds. */
function threeRounds(...workloads: Record<'Lisping' | 'DuckDB', number[]>[]): Measurement {
  const comparisons = workloads.map((seconds) => ({
    workload: 'work',
    bytes: 1e6,
    results: Object.entries(seconds).map(([contender, walls]) => ({
      contender,
      runs: walls.map((wall) => ({ wall, startUp: 0, repeat: 0 })),
    })),
  }));
  return { ...newEvents, rounds: 3, comparisons };
}

test('a ratio divides the medians, and its range spans the ratios of the rounds', () => {
  const table = formatTable([threeRounds({ Lisping: [1, 2, 4], DuckDB: [3, 10, 8] })]);
  expect(table).toContain('| work, 1 MB | 2.0 s (1.0–4.0) | 8.0 s, 4.00× (2.00–5.00) |');
  expect(table).toContain('| Events (1) | 2.0 s | 4.00× (2.00–5.00) |');
});

test('the summary averages the ends of the ranges, and calls a suite level if its range includes 1', () => {
  const table = formatTable([
    threeRounds(
      { Lisping: [2, 2, 2], DuckDB: [1, 4, 8] },
      { Lisping: [2, 2, 2], DuckDB: [32, 16, 2] },
    ),
  ]);
  expect(table).toContain('| Events (2) | 2.0 s | level: 4.00× (0.71–8.00) |');
});
