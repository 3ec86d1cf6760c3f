/**
 * Generates a random fault of each base kind for a cluster. The base kinds apply to any protocol:
 * they affect processes, clocks, links and disks. The order of the draws determines which fault a
 * seed produces, so reordering them changes the trace hashes that the golden tests expect.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type {
  BaseFault,
  BaseFaultKind,
  CrashAtWriteFault,
  CrashFault,
} from '../../faults/fault.ts';
import type { FaultDraws } from './draws.ts';

export function baseFaultOfKind(kind: BaseFaultKind, draws: FaultDraws): BaseFault {
  const at = draws.at();
  const until = at + draws.duration();
  switch (kind) {
    case 'crash':
      return crash(draws);
    case 'crash-at-write':
      return crashAtWrite(draws);
    case 'pause': {
      const target = draws.target(kind);
      const start = startTime(draws, target, at);
      return { at: start, kind, target, until: start + draws.duration() };
    }
    case 'slow':
      return slow(draws);
    case 'clock': {
      const offset = draws.pick(0, draws.timer(), -draws.timer(), draws.below(86_400_000_000));
      const drift = draws.pick(0, 250, -250, draws.below(501) - 250);
      return { at, kind, target: draws.target(kind), until, offset, drift };
    }
    case 'cut':
    case 'hold':
      return { at, kind, target: draws.link(), until };
    case 'loss':
      return { at, kind, target: draws.link(), until, perMille: draws.pick(50, 300, 700) };
    case 'duplication': {
      const perMille = draws.pick(100, 500, 1000);
      const fault = { at, kind, target: draws.link(), until, perMille };
      const by = draws.duration();
      return draws.oneIn(2) ? { ...fault, by } : fault;
    }
    case 'delay':
      return delay(draws);
    case 'reorder':
      return { at, kind, target: draws.link(), until, by: draws.duration() };
    case 'disk-full':
      return { at, kind, target: draws.target('disk'), until };
    case 'disk-slow':
      return { at, kind, target: draws.target('disk'), until, factor: draws.pick(3, 30, 600) };
    case 'tie': {
      const grain = draws.pick(100, 1_000, 10_000, 100_000);
      return { at, kind, target: '*', until, grain, prefer: draws.pick('last', 'shuffled') };
    }
  }
}

/**
 * Returns `at`, except that half of the primary's faults begin during or just after a journal
 * write.
 */
function startTime(draws: FaultDraws, target: string, at: Microseconds): Microseconds {
  return target === 'primary' ? draws.momentOr(at) : at;
}

function crash(draws: FaultDraws): CrashFault {
  const target = draws.target('crash');
  const at = startTime(draws, target, draws.at());
  const unsynced = draws.pick('kept', 'unsynced-lost', 'torn');
  const disk = isReplica(target) && draws.oneIn(2) ? 'wiped' : unsynced;
  const until = isReplica(target) && draws.oneIn(4) ? null : at + draws.duration();
  return { at, kind: 'crash', target, disk, until };
}

export function crashAtWrite(draws: FaultDraws): CrashAtWriteFault {
  const target = draws.target('crash-at-write');
  const at = draws.oneIn(2) ? 0 : draws.at();
  const early = draws.between(1, 4);
  const write = isReplica(target) ? early : draws.pick(early, draws.between(1, 30));
  const when = draws.pick('before', 'torn', 'after');
  const downtime = draws.duration();
  const down = target !== 'primary' && draws.oneIn(5) ? null : downtime;
  return { at, kind: 'crash-at-write', target, until: at + draws.wholeRun(), write, when, down };
}

/** Draws a slowdown, which usually lasts long enough to make the node a straggler. */
function slow(draws: FaultDraws): BaseFault {
  const at = draws.at();
  const until = at + draws.pick(draws.duration(), draws.wholeRun(), draws.wholeRun());
  const target = draws.target('slow');
  return { at, kind: 'slow', target, until, factor: draws.pick(2, 4, 10, 10) };
}

/** Usually delays packets by about one of the protocol's timers. */
function delay(draws: FaultDraws): BaseFault {
  const at = draws.at();
  const target = draws.link();
  const by = draws.pick(draws.timer(), draws.timer(), draws.duration());
  const perMille = draws.pick(50, 300, 1000, 1000);
  const until = at + draws.duration();
  return { at, kind: 'delay', target, until, by, perMille };
}

function isReplica(node: string): boolean {
  return node.startsWith('replica-');
}
