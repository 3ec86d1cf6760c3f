// Chooses which subset of a slow suite runs. The commit decides, so that running it again repeats
// its result. Different commits pick their subsets at random, and so cover the suite over time.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/**
 * Returns a number from 0 to `subsets - 1` that depends only on the commit that is checked out in
 * `directory`. Outside a git checkout, or without git, it is 0.
 */
export function subsetOfCommit(
  subsets: number,
  directory: string = fileURLToPath(new URL('.', import.meta.url)),
): number {
  // In a container, the checkout often belongs to another user, and git would refuse to read it.
  const args = ['-c', 'safe.directory=*', 'rev-parse', 'HEAD'];
  const { status, stdout } = spawnSync('git', args, { cwd: directory, encoding: 'utf8' });
  return status === 0 ? Number.parseInt(stdout.slice(0, 8), 16) % subsets : 0;
}
