/**
 * Derives the seed of each schedule from the user's seed. A schedule is one simulated run, and all
 * of its random choices are computed from its seed (ADR 3).
 */
import { createHash } from 'node:crypto';

/** The seed of the schedule with this index. Schedule 0 uses `seed` itself. */
export function scheduleSeed(seed: string, schedule: number): string {
  if (schedule === 0) return seed;
  return createHash('sha256')
    .update(`${seed.length}:${seed}:${schedule}`)
    .digest('hex')
    .slice(0, 16);
}
