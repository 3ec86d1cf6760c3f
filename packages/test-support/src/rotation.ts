// Chooses how much of a slow suite runs.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { RUNS_LONG } from './hadoop/runs-long.ts';

/** Returns the number of random cases: `full` with the long tests, otherwise a quarter. `FC_RUNS` overrides both. */
export function caseCount(full: number): number {
  return Number(process.env['FC_RUNS'] ?? (RUNS_LONG ? full : Math.ceil(full / 4)));
}

/** Returns the first 32 bits of the commit that is checked out in `directory`. Outside a git checkout, or without git, it is 0. */
export function seedOfCommit(
  directory: string = fileURLToPath(new URL('.', import.meta.url)),
): number {
  // In a container, the checkout often belongs to another user, and git would refuse to read it.
  const args = ['-c', 'safe.directory=*', 'rev-parse', 'HEAD'];
  const { status, stdout } = spawnSync('git', args, { cwd: directory, encoding: 'utf8' });
  return status === 0 ? Number.parseInt(stdout.slice(0, 8), 16) : 0;
}

/**
 * Returns a number from 0 to `subsets - 1` that depends only on the commit that is checked out in
 * `directory`, so that a second run repeats the first and many commits cover the whole suite.
 */
export function subsetOfCommit(subsets: number, directory?: string): number {
  return seedOfCommit(directory) % subsets;
}

/** Returns one of every `subsets` cases, as the commit selects them. With `LISPING_ALL_CASES=true`, returns them all. */
export function casesOfCommit<T>(cases: readonly T[], subsets: number): readonly T[] {
  if (process.env['LISPING_ALL_CASES'] === 'true') return cases;
  const subset = subsetOfCommit(subsets);
  return cases.filter((_, index) => index % subsets === subset);
}
