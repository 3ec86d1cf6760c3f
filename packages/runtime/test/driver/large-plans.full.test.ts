// Tests further plans for many small files. Listing those takes most of the time, and
// large-plans.long.test.ts does it once.
import { test } from 'vitest';
import { expectPlan, SMALL_FILES } from './support/large-tables.ts';

test.each([
  ['join', ['64/1', '3150/98'], 98],
  ['sort', ['1575/1', '1575/49'], 49],
] as const)('200,000 files of 16 KiB: %s', (name, tasks, parts) =>
  expectPlan(name, SMALL_FILES, { tasks, parts }),
);
