/**
 * A shrinking pass that removes a fault which only delays the others.
 *
 * Suppose that a cut blocks a request until 3.1 s, the retry gets through at 3.2 s, and a crash at
 * 3.21 s then exposes a bug. Removing the cut alone makes the crash come too late. So this pass
 * also moves the crash earlier, by the 3.2 s for which the cut has delayed the system.
 */
import type { Microseconds } from '@lisping/core/protocol';
import type { BaseFault } from '../faults/fault.ts';
import { derivedSeeds, type Candidate, type Trials } from '../faults/shrink/list-passes.ts';
import { isEqual } from './plain-data.ts';
import { kindOf } from './protocol.ts';
import type { Trigger } from './swarm/triggers.ts';

type TriggersOf = (candidate: Candidate<BaseFault>) => readonly Trigger[];

/** Moved faults meet other latencies, so each proposal is also tried with this many other seeds. */
const OTHER_SEEDS = 3;
/** The most events of the undelayed run with which one event of the failing run is aligned. */
const MATCHES_MAX = 4;

/** Removes one such fault, and returns true if it has found one. The faults must be sorted. */
export function removeDelayingFault(trials: Trials<BaseFault>, triggersOf: TriggersOf): boolean {
  const { best } = trials;
  if (best.faults.length < 2) return false;
  const delayedRun = triggersOf(best);
  const proposals = best.faults.flatMap((removed) => {
    const others = best.faults.filter((fault) => fault !== removed);
    const delays = [
      ...measureDelays(best, removed, delayedRun, triggersOf),
      ...guessDelays(removed, others),
    ];
    return [...new Set(delays)]
      .filter((delay) => delay > 0)
      .flatMap((delay) => [
        others.map((fault) => moveEarlier(fault, removed.at, delay)),
        others.map((fault) => cutOutTime(fault, removed.at, delay)),
      ]);
  });
  const distinct = new Map(proposals.map((faults) => [JSON.stringify(faults), faults]));
  const valid = [...distinct.values()].flatMap((proposal) => {
    const faults = proposal.map((fault) => trials.valid({ ...fault }));
    return faults.every((fault) => fault !== null) ? [faults] : [];
  });
  const seeds = [best.seed, ...derivedSeeds(best.seed, OTHER_SEEDS)];
  return seeds.some((seed) => valid.some((faults) => trials.improves({ seed, faults })));
}

/**
 * Takes the events just before and just after the start of the next fault, and returns how much
 * earlier they happen in a run that has only the faults before the removed one.
 */
function measureDelays(
  { seed, faults }: Candidate<BaseFault>,
  removed: BaseFault,
  delayedRun: readonly Trigger[],
  triggersOf: TriggersOf,
): Microseconds[] {
  const next = faults.find(({ at }) => at > removed.at);
  if (next === undefined) return [];
  const earlier = faults.filter((fault) => fault !== removed && fault.at < next.at);
  const undelayedRun = triggersOf({ seed, faults: earlier });
  const anchors = [
    delayedRun.findLast(({ at }) => at < next.at),
    delayedRun.find(({ at }) => at >= next.at),
  ].filter((anchor) => anchor !== undefined);
  return anchors.flatMap((anchor) => {
    const alike = undelayedRun.filter(
      (event) => event.at >= removed.at && event.at < anchor.at && isAlike(event, anchor),
    );
    // A message with a timestamp or a counter has no exact match.
    const exact = alike.filter(({ content }) => isEqual(content, anchor.content));
    const matches = exact.length > 0 ? exact : alike;
    return matches.slice(0, MATCHES_MAX).map(({ at }) => anchor.at - at);
  });
}

function isAlike(one: Trigger, other: Trigger): boolean {
  if (one.kind !== other.kind || one.node !== other.node || one.peer !== other.peer) return false;
  return kindOf(one.content) === kindOf(other.content);
}

/** Returns the length of the removed fault, and the time from its start to each other one. */
function guessDelays(removed: BaseFault, others: readonly BaseFault[]): Microseconds[] {
  const length = (removed.until ?? removed.at) - removed.at;
  return [length, ...others.map(({ at }) => at - removed.at)];
}

/** Moves a fault that begins after `start` earlier, but not before `start`. It keeps its length. */
function moveEarlier(fault: BaseFault, start: Microseconds, delay: Microseconds): BaseFault {
  const at = advanceTime(fault.at, start, delay);
  if (fault.until === null) return { ...fault, at };
  return { ...fault, at, until: fault.until - (fault.at - at) };
}

/** Like {@link moveEarlier}, but a fault that overlaps the delay gets shorter by the overlap. */
function cutOutTime(fault: BaseFault, start: Microseconds, delay: Microseconds): BaseFault {
  const at = advanceTime(fault.at, start, delay);
  if (fault.until === null) return { ...fault, at };
  return { ...fault, at, until: advanceTime(fault.until, start, delay) };
}

function advanceTime(time: Microseconds, start: Microseconds, delay: Microseconds): Microseconds {
  return time <= start ? time : Math.max(start, time - delay);
}
