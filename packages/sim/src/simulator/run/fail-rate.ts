/** The fault model behind `--fail-rate`: independent replica crashes and nothing else. */
import { Draws, mixKey } from '@lisping/runtime/host/instruments';
import type { Microseconds } from '@lisping/core/protocol';
import { nodeName, replicaNode } from '../cluster/nodes.ts';
import { sortByTime, type CrashFault } from '../faults/fault.ts';

/** The range of downtimes. It spans the expiry timeout, so only some replicas are declared lost. */
const DOWNTIME_MIN: Microseconds = 1_000_000;
const DOWNTIME_MAX: Microseconds = 12_000_000;

/**
 * Returns the crashes of one schedule, sorted by time. Each replica crashes once with probability
 * `rate`, at a uniformly random time within `makespan`. Half of the crashes wipe the disk, and
 * every replica restarts after 1 to 12 seconds.
 */
export function faultsAtRate(
  seed: string,
  rate: number,
  replicas: number,
  makespan: Microseconds,
): CrashFault[] {
  const draws = new Draws(seed, 'fail-rate');
  const threshold = rate * 0x1_0000_0000;
  const faults: CrashFault[] = [];
  for (let replica = 0; replica < replicas; replica++) {
    if (draws.bits(mixKey(1, replica)) >= threshold) continue;
    const at = draws.below(Math.max(1, makespan), mixKey(2, replica));
    faults.push({
      at,
      kind: 'crash',
      target: nodeName(replicaNode(replica)),
      disk: draws.perMille(500, mixKey(3, replica)) ? 'wiped' : 'kept',
      until: at + draws.between(DOWNTIME_MIN, DOWNTIME_MAX, mixKey(4, replica)),
    });
  }
  return sortByTime(faults);
}
