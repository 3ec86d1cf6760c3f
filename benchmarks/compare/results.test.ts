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
