import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { OPEN_COST_BYTES, packSplits, rangesOf } from './pack-splits.ts';
import { planSplits, type InputFile } from './plan-splits.ts';

const MIB = 1024 * 1024;

function pack(files: readonly InputFile[], taskBytes: number, keepsOrder = true) {
  const ranges = planSplits(files, taskBytes, () => true);
  return packSplits(ranges, files, { taskBytes, keepsOrder }).map(rangesOf);
}

/** Returns the files of each task. */
function tasksOf(mebibytes: readonly number[], keepsOrder = true): number[][] {
  const files = mebibytes.map((size) => ({ path: 'a', size: size * MIB }));
  return pack(files, 8 * MIB, keepsOrder).map((ranges) => ranges.map(({ file }) => file));
}

test('each file but the last of a task costs 1 MiB more than its size', () => {
  expect(tasksOf([3, 4, 4, 4])).toEqual([[0, 1], [2], [3]]);
  expect(tasksOf(Array<number>(10).fill(0)).map(({ length }) => length)).toEqual([9, 1]);
});

test('a divided file shares no task', () => {
  expect(tasksOf([1, 9, 1, 1])).toEqual([[0], [1], [1], [2, 3]]);
});

test('the longest tasks come first, unless the order matters', () => {
  expect(tasksOf([4, 5, 1, 7], false)).toEqual([[3], [1, 2], [0]]);
});

test('the tasks have every range in order, one input each, and a bounded cost', async () => {
  const file = fc.record({ path: fc.constant('a'), size: fc.nat(6 * MIB), input: fc.nat(1) });
  await fc.assert(
    fc.property(fc.array(file), fc.integer({ min: MIB, max: 16 * MIB }), (files, taskBytes) => {
      const tasks = pack(files, taskBytes);
      const ranges = planSplits(files, taskBytes, () => true);
      expect(tasks.flat()).toEqual(ranges.sort((a, b) => a.file - b.file || a.start - b.start));
      for (const task of tasks.filter(({ length }) => length > 1)) {
        expect(new Set(task.map((range) => files[range.file]?.input)).size).toBe(1);
        const cost = task.reduce((sum, { length }) => sum + length + OPEN_COST_BYTES, 0);
        expect(cost).toBeLessThanOrEqual(taskBytes + OPEN_COST_BYTES);
      }
    }),
  );
});
