// Compares the local engine and the simulator with Hadoop's LocalJobRunner on generated jobs.
// `npm run soak -- hadoop` runs many more.
import { expect, test } from 'vitest';
import { caseCount, SEED } from '@lisping/test-support/cases';
import { STARTING_MS } from '@lisping/test-support/hadoop';
import { checkFidelity } from '../fidelity/src/check.ts';

const CASES = caseCount(100);
const CASE_MS = 10_000; // about 0.3 s on an idle machine

test(
  `${CASES} generated jobs match Hadoop`,
  { timeout: STARTING_MS + CASES * CASE_MS },
  async () => {
    const differences: string[] = [];
    const onDifference = (message: string): void => void differences.push(message);
    await checkFidelity({ cases: CASES, seed: SEED, onDifference });
    expect(differences).toEqual([]);
  },
);
