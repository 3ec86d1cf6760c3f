/** Generates a random fault of each kind for a cluster. */
import type { Microseconds } from '@lisping/core/protocol';
import { isBaseKind } from '../../faults/fault.ts';
import { baseFaultOfKind } from './base-kinds.ts';
import type { FaultDraws } from './draws.ts';
import type { Fault, FaultKind } from './fault.ts';

/** The relative frequency of each kind in a swarm. */
export const FAULT_WEIGHTS: Readonly<Record<FaultKind, number>> = {
  crash: 5,
  'crash-at-write': 4,
  pause: 4,
  slow: 2,
  clock: 2,
  cut: 4,
  loss: 1,
  duplication: 2,
  delay: 3,
  reorder: 2,
  hold: 2,
  'disk-full': 2,
  'disk-slow': 2,
  tie: 2,
  successor: 2,
  corruption: 2,
  'corrupt-reads': 1,
  'journal-slow': 1,
  'journal-cut': 1,
  'journal-full': 2,
  'store-full': 1,
  'store-slow': 2,
  task: 2,
  cancel: 1,
  'output-deleted': 2,
};

export function faultOfKind(kind: FaultKind, draws: FaultDraws): Fault {
  if (isBaseKind(kind)) return baseFaultOfKind(kind, draws);
  const at = draws.at();
  const until = at + draws.duration();
  switch (kind) {
    case 'successor':
      return { at: draws.momentOr(at), kind, target: 'successor' };
    case 'corruption':
      return { at, kind, target: draws.replica(), partition: draws.pick(draws.below(64), null) };
    case 'corrupt-reads':
      return { at, kind, target: draws.replica(), until };
    case 'journal-slow':
      return { at, kind, target: draws.journal(), until, by: draws.duration() };
    case 'journal-cut':
    case 'journal-full': {
      const start = draws.momentOr(at);
      return { at: start, kind, target: draws.journal(), until: start + draws.duration() };
    }
    case 'store-full':
      return { at, kind, target: 'store', until };
    case 'store-slow':
      return { at, kind, target: 'store', until, by: draws.duration() };
    case 'output-deleted':
      return { at: draws.momentOr(at), kind, target: 'store' };
    case 'task':
      return taskFault(draws);
    case 'cancel':
      return cancel(draws, draws.momentOr(at));
  }
}

/** If several jobs run, usually cancels only one of them. */
function cancel(draws: FaultDraws, at: Microseconds): Fault {
  const all = { at, kind: 'cancel', target: 'client' } as const;
  return draws.jobs === 1 || draws.oneIn(4) ? all : { ...all, job: draws.below(draws.jobs) };
}

/**
 * Draws a fault of user code. One in nine affects every replica for long enough to exhaust the
 * retries.
 */
function taskFault(draws: FaultDraws): Fault {
  const isEverywhere = draws.oneIn(3);
  const isFatal = isEverywhere && draws.oneIn(3);
  const at = isFatal ? draws.below(5_000_000) : draws.at();
  const until = at + (isFatal ? 3 * draws.wholeRun() : draws.duration());
  const target = isEverywhere ? '*' : draws.replica();
  const task = draws.task();
  const effect = draws.pick('throws', 'hangs', 'killed', 'killed');
  if (effect !== 'killed') return { at, kind: 'task', target, until, task, effect };
  const record = draws.pick(null, 0, draws.below(40));
  return { at, kind: 'task', target, until, task, effect, record };
}
