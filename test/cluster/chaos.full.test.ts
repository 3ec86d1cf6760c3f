// Runs of a job on live clusters with injected faults. FC_SEED sets the first seed, and FC_RUNS the
// number of runs.
import { caseCount, SEED } from '../support/cases.ts';
import { vi } from 'vitest';
import { testChaos } from './support/chaos.ts';

// A run has four daemons, and mostly waits.
vi.setConfig({ maxConcurrency: 3 });

await testChaos(Array.from({ length: caseCount(10) }, (_, run) => SEED + run));
