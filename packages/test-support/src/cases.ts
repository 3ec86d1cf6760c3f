// Chooses which cases of a slow or random suite run. The choice depends only on environment variables, so the same
// tree always runs the same cases. `npm run soak -- fresh` sets those variables to reach the other cases.
import { RUNS_LONG } from './hadoop/runs-long.ts';

/** The seed of the property tests and of other generated cases. `FC_SEED` overrides it. */
export const SEED: number = Number(process.env['FC_SEED'] ?? 20_261_128);

/** True if the slowest suites run all their cases, and not only their fixed subsets. */
export const RUNS_ALL_CASES: boolean = process.env['LISPING_ALL_CASES'] === 'true';

/** Returns the number of random cases: `full` with the long tests, otherwise a quarter. `FC_RUNS` overrides both. */
export function caseCount(full: number): number {
  return Number(process.env['FC_RUNS'] ?? (RUNS_LONG ? full : Math.ceil(full / 4)));
}
