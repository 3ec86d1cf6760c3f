/**
 * Measures how long faults had kept reduces from fetching when a job failed. The job rightly fails
 * with `LISPING_E_SHUFFLE_STALLED` only if that is at least the shuffle timeout.
 *
 * For example, all links are cut from 10 s to 40 s and from 42 s to 200 s. A job that fails at 50 s
 * has seen a disruption of 38 s. One that fails at 600 s has seen none, as it could recover.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { Fault } from '../../cluster/faults/fault.ts';
import { chooseMinority } from '../../cluster/liveness-mode.ts';
import { splitLink } from '../../faults/target.ts';
import type { CheckContext } from '../checker.ts';

/**
 * Returns the length of the disruption that led up to the time `end`. A break shorter than the time
 * to recover does not end a disruption, but does not count toward it either. Faults that spare a
 * majority of the replicas do not count, since that majority can finish the job.
 */
export function measureFetchDisruption(
  { faults, replicas, recovery }: Pick<CheckContext, 'faults' | 'replicas' | 'recovery'>,
  end: Microseconds,
): Microseconds {
  const spans = faults.spans.filter(({ fault, from }) => from < end && breaksFetches(fault));
  const minority = chooseMinority(
    spans.map(({ fault }) => fault),
    replicas,
  );
  let duration = 0;
  let countedUntil = 0;
  for (const span of spans) {
    const until = Math.min(span.until, end);
    if (minority.faults.has(span.fault) || until <= countedUntil) continue;
    if (span.from > countedUntil + recovery) duration = 0;
    duration += until - Math.max(span.from, countedUntil);
    countedUntil = until;
  }
  return end > countedUntil + recovery ? 0 : duration;
}

/** A fetch times out after a second, which takes about this delay in each direction. */
const DELAY_MIN = 400_000;
const PER_MILLE_MIN = 100;

const LINK_KINDS = ['cut', 'loss', 'delay', 'reorder', 'hold'] as const;

function breaksFetches(fault: Fault): boolean {
  // A fault of one kind of control message leaves fetches alone, and so does a slight one.
  if ('message' in fault && fault.message !== undefined) return false;
  if ('by' in fault && fault.by < DELAY_MIN) return false;
  if ('perMille' in fault && fault.perMille < PER_MILLE_MIN) return false;
  if (fault.kind === 'corrupt-reads' || fault.kind === 'disk-slow') return true;
  const link = LINK_KINDS.some((kind) => kind === fault.kind) ? splitLink(fault.target) : null;
  const isReplica = (name: string): boolean => name === '*' || name.startsWith('replica-');
  return link !== null && link.left.some(isReplica) && link.right.some(isReplica);
}
