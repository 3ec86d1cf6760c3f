/**
 * Generates a random fault schedule by swarm testing: each schedule enables only a random subset of
 * the fault kinds. See A. Groce et al., "Swarm Testing", ISSTA 2012.
 */
import { mixKey, type Draws } from '@lisping/runtime/host/instruments';
import type { FaultDraws } from '../../cluster/faults/draws.ts';
import type { Fault, FaultKind } from '../../cluster/faults/fault.ts';
import { FAULT_WEIGHTS, faultOfKind } from '../../cluster/faults/kinds.ts';
import { sortByTime } from '../../faults/fault.ts';

/**
 * Draws a schedule, sorted by time. Most have one to three faults, and a few have up to about 20.
 *
 * @param allowed The kinds that may occur. Their order affects the result.
 * @param scenarios Generators of faults that belong together. If there are any, they supply half
 *   of the entries.
 * @param drawsOf Creates the draws for one entry from its key.
 */
export function drawFaults(
  draws: Draws,
  allowed: readonly FaultKind[],
  scenarios: readonly ((draws: FaultDraws) => readonly Fault[])[],
  drawsOf: (key: number) => FaultDraws,
): Fault[] {
  const enabled = allowed.filter((_, index) => draws.perMille(500, mixKey(16, index)));
  const weighted = (enabled.length === 0 ? allowed : enabled).flatMap((kind) =>
    Array.from({ length: FAULT_WEIGHTS[kind] }, () => kind),
  );
  const isAllowed = ({ kind }: Fault): boolean => allowed.includes(kind);
  const count = drawCount(draws);
  const faults: Fault[] = [];
  for (let index = 0; faults.length < count && index < 2 * count; index++) {
    const entry = drawsOf(mixKey(4, index));
    const scenario = scenarios.length > 0 && entry.oneIn(2) ? entry.among(scenarios) : undefined;
    const kind = entry.among(weighted);
    // A scenario's faults matter only together, so it may use any allowed kind, even one that is
    // not enabled.
    if (scenario !== undefined) faults.push(...scenario(entry).filter(isAllowed));
    else if (kind !== undefined) faults.push(faultOfKind(kind, entry));
  }
  return sortByTime(faults);
}

function drawCount(draws: Draws): number {
  const percentile = draws.below(100, 17);
  if (percentile < 35) return 1;
  if (percentile < 70) return 2;
  if (percentile < 85) return 3;
  return percentile < 93 ? draws.between(4, 6, 18) : draws.between(7, 20, 18);
}
