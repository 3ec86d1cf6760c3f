/**
 * Runs swarm schedules against one mutant until a check fails. Every mutant gets the same
 * schedules; the search knows nothing about the bug that it is looking for.
 *
 * A mutant is a deliberate bug. A swarm schedule is one simulated run with random faults and
 * cluster settings.
 */
import type { Check, SimulationResult } from '@lisping/sim';
import { CLUSTERS, optionsFor, withStragglersFromStart } from '../../clusters.ts';
import { buildMutant } from './build.ts';
import type { Mutant } from './mutant.ts';

/** The first schedule that exposed a mutant. */
export interface Kill {
  /** How many schedules ran, including this one. */
  readonly schedules: number;
  readonly failedChecks: readonly Check[];
  readonly failing: NonNullable<SimulationResult['failing']>;
}

export interface SearchOptions {
  /** The most schedules to run. */
  readonly schedules: number;
  readonly seed?: string;
}

/** Schedules to run on one cluster before moving on to the next. */
const BATCH = 10;

/** Returns null if the mutant survives. The result depends only on the code and the options. */
export async function findKill(
  mutant: Pick<Mutant, 'edits'>,
  { schedules, seed = 'mutants' }: SearchOptions,
): Promise<Kill | null> {
  const { simulate, swarmFaults, swarmKnobs } = await buildMutant(mutant);
  let done = 0;
  while (done < schedules) {
    for (const cluster of CLUSTERS) {
      const batchEnd = Math.min(done + BATCH, schedules);
      // A run also stops early at a job that fails legitimately, so a batch may take several runs.
      while (done < batchEnd) {
        const { failing, checks } = simulate({
          ...optionsFor(cluster),
          seed: `${seed}-${done}`,
          schedules: batchEnd - done,
          faults: withStragglersFromStart(swarmFaults),
          knobs: swarmKnobs,
        });
        done = failing === undefined ? batchEnd : done + failing.schedule + 1;
        const failedChecks = checks.filter(({ ok }) => !ok);
        if (failing !== undefined && failedChecks.length > 0) {
          return { schedules: done, failedChecks, failing };
        }
      }
    }
  }
  return null;
}
