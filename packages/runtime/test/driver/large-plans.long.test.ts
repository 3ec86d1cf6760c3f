// Tests the plans for input of a cluster's size.
import { expect, test } from 'vitest';
import { expectPlan, plan, SMALL_FILES, TERABYTE, totals } from './support/large-tables.ts';

test.each([
  ['aggregate', ['8192/1000', '1/1'], 1],
  ['join', ['64/1', '16384/8192'], 8192],
  ['sort', ['8192/1', '8192/4096'], 4096],
] as const)('1 TiB in 8,192 files: %s', (name, tasks, parts) =>
  expectPlan(name, TERABYTE, { tasks, parts }),
);

test('200,000 files of 16 KiB: aggregate', () =>
  expectPlan('aggregate', SMALL_FILES, { tasks: ['1575/16'], parts: 16 }));

test('a sort of few groups needs no sample, and `parts` applies only to its output', async () => {
  expect((await plan(totals.sortBy('n'), TERABYTE)).tasks).toEqual(['8192/1000', '1/1']);
  expect((await plan(totals.sortBy('n'), TERABYTE, 3)).tasks).toEqual(['8192/1000', '1/1', '1/3']);
});
