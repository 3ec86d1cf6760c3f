/** The simulator's keyed randomness (ADR 3): the seed of each schedule, and the draws from it. */
import { createHash } from 'node:crypto';

export { Draws, mixKey, textKey, unboxed } from '@lisping/bundle/random';

/** The seed of the schedule with this index. Schedule 0 uses `seed` itself. */
export function scheduleSeed(seed: string, schedule: number): string {
  if (schedule === 0) return seed;
  return createHash('sha256')
    .update(`${seed.length}:${seed}:${schedule}`)
    .digest('hex')
    .slice(0, 16);
}
