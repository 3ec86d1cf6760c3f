// Runs the reference workload over a matrix of cluster sizes, fail rates and reduce counts. In
// every cell the job must finish with the same output as a sequential run.
import { writeFileSync } from 'node:fs';
import {
  referenceWorkload,
  simulate,
  type SimulationOptions,
  type SimulationResult,
} from '@lisping/sim';
import { describe, expect, test } from 'vitest';
import { lispingJson, partsIn, scratch } from '@lisping/test-support/cli';

const SCHEDULES = 2;
const MAPS = 200;
const workload = referenceWorkload();

type Cell = Pick<SimulationOptions, 'replicas' | 'failRate' | 'reduces'>;

/** Each cluster size meets each fail rate and, alternately, each reduce count. */
const CELLS: readonly Cell[] = [3, 10, 50, 200].flatMap((replicas, row) =>
  [0, 0.1, 0.5, 1].map((failRate, column) => {
    return { replicas, failRate, reduces: (row + column) % 2 === 0 ? 1 : 64 };
  }),
);
const TITLE = '$replicas replicas, fail rate $failRate, $reduces reduces';

function expectPass(options: Cell & Partial<SimulationOptions>): SimulationResult {
  const result = simulate({
    ...workload,
    jobName: 'word-count',
    slots: 2,
    seed: 'matrix',
    schedules: SCHEDULES,
    keepGoing: false,
    faults: null,
    parameters: {},
    memo: true,
    taskTimeoutMs: Infinity,
    ...options,
  });
  expect(result.checks.filter(({ ok }) => !ok)).toEqual([]);
  expect(result.verdict).toBe('passed');
  return result;
}

/** The output digest by reduce count. It must not depend on anything else in the cell. */
const digests = new Map<number, string>();

test.each(CELLS)(TITLE, (cell) => {
  const { output, tasks, faults } = expectPass(cell);
  expect(tasks.map.total).toBe(SCHEDULES * MAPS);
  expect(tasks.reduce.total).toBe(SCHEDULES * cell.reduces);
  expect(output.sha256).toBe(digests.get(cell.reduces) ?? output.sha256);
  digests.set(cell.reduces, output.sha256);
  if (cell.failRate === 0) {
    expect(faults).toEqual({});
    expect(tasks.map.lost + tasks.reduce.lost).toBe(0);
  }
  if (cell.failRate === 1) {
    // Nearly every replica crashes before the job ends, so work is lost and re-executed.
    expect(faults['crash']).toBeGreaterThan(0.75 * SCHEDULES * cell.replicas);
    expect(tasks.map.lost).toBeGreaterThan(0);
    expect(tasks.map.attempts).toBeGreaterThan(tasks.map.total);
  }
});

describe('without input', () => {
  test.each(CELLS)(TITLE, (cell) => {
    const { output, tasks } = expectPass({ ...cell, inputs: [] });
    expect(tasks.map.total).toBe(0);
    expect(output.records).toBe(0);
    expect(output.parts.map(({ bytes }) => bytes.length)).toEqual(new Array(cell.reduces).fill(0));
  });

  test('the command line writes empty parts for an empty file', () => {
    const input = `${scratch()}/empty.txt`;
    const output = `${scratch()}/empty`;
    writeFileSync(input, '');
    const flags = '--replicas 5 --fail-rate 0.5 --reduces 3 --seed nothing'.split(' ');
    lispingJson('sim', 'examples/word-count', ...flags, '--input', input, '--output', output);
    expect([...partsIn(output)]).toEqual([
      ['part-00000', ''],
      ['part-00001', ''],
      ['part-00002', ''],
    ]);
  });
});

test('at a fail rate of 0.1, 5 of 50 replicas crash on average', () => {
  const { faults, schedules, tasks } = expectPass({
    replicas: 50,
    failRate: 0.1,
    reduces: 16,
    schedules: 50,
  });
  // The standard error over 50 schedules is 0.3. Crashes drawn for after the job's end do not
  // count.
  const average = (faults['crash'] ?? 0) / schedules;
  expect(average).toBeGreaterThan(4.2);
  expect(average).toBeLessThan(5.6);
  expect(tasks.map.lost).toBeGreaterThan(schedules);
});
