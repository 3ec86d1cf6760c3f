/**
 * Recognizes faults that keep reduces from fetching for as long as the shuffle timeout, after which
 * the job rightly fails with `LISPING_E_SHUFFLE_STALLED`. The default timeout of the simulator is
 * longer than such faults, but the timeout of a live cluster (the knob `lease`) is not.
 */
import { LIVE_SHUFFLE_TIMEOUT } from '@lisping/core/protocol';
import type { Fault } from '../../cluster/faults/fault.ts';
import type { Knobs } from '../../cluster/knobs.ts';
import { chooseMinority } from '../../cluster/liveness-mode.ts';
import { splitLink } from '../../faults/target.ts';

/** Faults that spare a majority of the replicas do not count, since that can finish the job. */
export function hasShuffleOutage(
  knobs: Knobs,
  faults: readonly Fault[],
  replicas: number,
): boolean {
  if (knobs.lease === undefined) return false;
  const breaking = faults.filter(breaksFetches);
  const minority = chooseMinority(breaking, replicas);
  let duration = 0;
  let end = 0;
  for (const fault of breaking.toSorted((a, b) => a.at - b.at)) {
    if (minority.faults.has(fault) || fault.until <= end) continue;
    duration += fault.until - Math.max(fault.at, end);
    end = fault.until;
  }
  return duration >= LIVE_SHUFFLE_TIMEOUT;
}

/** A fetch times out after a second, which takes about this delay in each direction. */
const DELAY_MIN = 400_000;
const PER_MILLE_MIN = 100;

const LINK_KINDS = ['cut', 'loss', 'delay', 'reorder', 'hold'] as const;
type FetchFault = Extract<
  Fault,
  { kind: (typeof LINK_KINDS)[number] | 'corrupt-reads' | 'disk-slow' }
>;

function breaksFetches(fault: Fault): fault is FetchFault {
  // A fault of one kind of control message leaves fetches alone, and so does a slight one.
  if ('message' in fault && fault.message !== undefined) return false;
  if ('by' in fault && fault.by < DELAY_MIN) return false;
  if ('perMille' in fault && fault.perMille < PER_MILLE_MIN) return false;
  if (fault.kind === 'corrupt-reads' || fault.kind === 'disk-slow') return true;
  const link = LINK_KINDS.some((kind) => kind === fault.kind) ? splitLink(fault.target) : null;
  const isReplica = (name: string): boolean => name === '*' || name.startsWith('replica-');
  return link !== null && link.left.some(isReplica) && link.right.some(isReplica);
}
