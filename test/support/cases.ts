// Chooses the cases of a random or a slow test. The choice depends only on environment variables,
// so the same tree always runs the same cases.
import { IS_FULL_RUN, IS_QUICK_RUN } from './tiers.ts';

/** The seed of the property tests and of other generated cases. `FC_SEED` overrides it. */
export const SEED: number = integerVariable('FC_SEED', 0) ?? 20_261_128;

/**
 * Returns the number of random cases. A plain `npm test` runs `quick` of them, by default a
 * quarter. `.ci/run` runs `ci` of them, by default all, and the tier `full` runs all. `FC_RUNS`
 * overrides the three.
 *
 * @example
 * await fc.assert(property, { numRuns: caseCount(600, { quick: 20, ci: 200 }) });
 */
export function caseCount(all: number, { quick = Math.ceil(all / 4), ci = all } = {}): number {
  const byTier = IS_QUICK_RUN ? quick : ci;
  return integerVariable('FC_RUNS', 1) ?? (IS_FULL_RUN ? all : byTier);
}

/**
 * Returns the slow variations of one rule. A plain `npm test` runs only the first, and a run with
 * any other tier runs all.
 *
 * @example
 * test.each(variations(['directory', 'Delta Lake', 'Iceberg']))('a load of %s is atomic', check);
 */
export function variations<const T>(cases: readonly T[]): readonly T[] {
  return IS_QUICK_RUN ? cases.slice(0, 1) : cases;
}

/**
 * Reads an environment variable, if it is set. With an invalid count, a property would pass without
 * a single case.
 */
function integerVariable(name: string, least: number): number | undefined {
  const text = process.env[name];
  if (text === undefined) return undefined;
  if (/^\d+$/.test(text) && Number(text) >= least) return Number(text);
  throw new Error(`${name} must be an integer of at least ${least}, got "${text}"`);
}
