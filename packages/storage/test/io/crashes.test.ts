// Random races and crashes of commits to a directory. `FC_RUNS=20000` runs more cases.
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { test } from 'vitest';
import { racingCommits } from './support/racing-commits.ts';

test('after recovery, the table equals a serial order of whole commits, with every acknowledged one', async () => {
  await fc.assert(racingCommits(), { numRuns: caseCount(300, { quick: 12, ci: 150 }) });
});
