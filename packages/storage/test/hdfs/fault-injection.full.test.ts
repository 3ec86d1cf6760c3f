// More random operations on a real HDFS under injected faults. FC_SEED and FC_RUNS choose them.
import { test } from 'vitest';
import { caseCount, SEED } from '@lisping/test-support/cases';
import { STARTING_MS } from '@lisping/test-support/hadoop';
import { expectNoCorruption } from './support/fault-lanes.ts';

const COUNT = caseCount(2000);

test(
  `none of ${COUNT} faulted operations is silently wrong, with the seed ${SEED}`,
  { timeout: STARTING_MS + COUNT * 200 },
  () => expectNoCorruption(COUNT, SEED),
);
