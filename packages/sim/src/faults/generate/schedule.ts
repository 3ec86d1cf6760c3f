/**
 * Generates a random fault schedule by swarm testing: each schedule enables only a random subset of
 * the fault kinds. See A. Groce et al., "Swarm Testing", ISSTA 2012.
 */
import { mixKey, type Draws } from '@lisping/host/instruments';
import type { FaultRecord } from '../fault.ts';
import type { BaseFaultDraws } from './draws.ts';

/** The fault kinds of a protocol: their relative frequencies, and how to generate each. */
export interface FaultMix<F extends FaultRecord, D extends BaseFaultDraws> {
  readonly weights: Readonly<Record<F['kind'], number>>;
  generate(kind: F['kind'], draws: D): F;
}

/**
 * Draws a schedule, sorted by time. Most have one to three faults, and a few have up to about 20.
 *
 * @param allowed The kinds that may occur. Their order affects the result.
 * @param combinations Generators of faults that belong together. If there are any, they supply half
 *   of the entries.
 * @param drawsOf Creates the draws for one entry from its key.
 */
export function drawFaults<F extends FaultRecord, D extends BaseFaultDraws>(
  mix: FaultMix<F, D>,
  draws: Draws,
  allowed: readonly F['kind'][],
  combinations: readonly ((draws: D) => readonly F[])[],
  drawsOf: (key: number) => D,
): F[] {
  const enabled = allowed.filter((_, index) => draws.perMille(500, mixKey(16, index)));
  const weighted = (enabled.length === 0 ? allowed : enabled).flatMap((kind) =>
    Array.from({ length: mix.weights[kind] }, () => kind),
  );
  const isAllowed = ({ kind }: F): boolean => allowed.includes(kind);
  const count = drawCount(draws);
  const faults: F[] = [];
  for (let index = 0; faults.length < count && index < 2 * count; index++) {
    const entry = drawsOf(mixKey(4, index));
    const combination =
      combinations.length > 0 && entry.oneIn(2) ? entry.among(combinations) : undefined;
    const kind = entry.among(weighted);
    // Half of a combination finds little, so combinations may use kinds that are not enabled.
    if (combination !== undefined) faults.push(...combination(entry).filter(isAllowed));
    else if (kind !== undefined) faults.push(mix.generate(kind, entry));
  }
  return faults.sort((a, b) => a.at - b.at);
}

function drawCount(draws: Draws): number {
  const percentile = draws.below(100, 17);
  if (percentile < 35) return 1;
  if (percentile < 70) return 2;
  if (percentile < 85) return 3;
  return percentile < 93 ? draws.between(4, 6, 18) : draws.between(7, 20, 18);
}
