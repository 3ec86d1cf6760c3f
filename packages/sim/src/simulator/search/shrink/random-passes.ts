/** Shrinking passes that search at random: they shift faults in time and try other seeds. */
import { Draws, mixKey } from '@lisping/runtime/host/instruments';
import type { Fault } from '../../cluster/faults/fault.ts';
import { derivedSeeds } from '../../faults/shrink/list-passes.ts';
import { withoutFault, type ShrinkCase } from './shrink-case.ts';
import type { ShrinkRunner } from './runner.ts';
import { sortByTime } from '../../faults/fault.ts';

/** A schedule with at most this many faults is short enough to read. */
export const FEW_FAULTS = 3;
const SUBSET_TRIES = 600;
const MAX_SUBSET_SHIFT = 2_000_000;

/**
 * Tries small random subsets of `origin`, an earlier list of faults, with other seeds, and half of
 * them with shifted times. Even if no single fault can be removed from a long schedule, fewer
 * faults at other times may expose the bug.
 */
export function tryRandomSubsets(runner: ShrinkRunner, origin: readonly Fault[]): void {
  const draws = new Draws(runner.best.seed, 'shrink');
  for (const [run, seed] of derivedSeeds(runner.best.seed, SUBSET_TRIES).entries()) {
    if (runner.best.faults.length <= FEW_FAULTS || runner.exhausted) return;
    const key = mixKey(1, run);
    const count = draws.between(1, FEW_FAULTS, key);
    const faults: Fault[] = [];
    for (let i = 0; i < count; i++) {
      const fault = origin[draws.below(origin.length, mixKey(key, 3 * i + 1))];
      if (fault === undefined || faults.includes(fault)) continue;
      const by = draws.between(-MAX_SUBSET_SHIFT, MAX_SUBSET_SHIFT, mixKey(key, 3 * i + 2));
      faults.push(run % 2 === 0 ? fault : shifted(runner, fault, by));
    }
    runner.improves({ faults: sortByTime(faults), seed });
  }
}

const ISOLATION_TRIES = 40;
/** Shifting by whole seconds keeps round times round. */
const SECOND = 1_000_000;

/**
 * If removing one fault from the best case produces a different failure, the case exposes two bugs
 * at once. Searches for a seed and timing at which it exposes only the original one.
 */
export function isolateFailure(runner: ShrinkRunner): void {
  const { best } = runner;
  if (best.faults.length === 0 || isIsolated(runner, best)) return;
  const draws = new Draws(best.seed, 'shrink-moments');
  for (const [run, seed] of derivedSeeds(best.seed, ISOLATION_TRIES).entries()) {
    if (runner.exhausted) return;
    const faults = best.faults.map((fault, i) => {
      const by = SECOND * draws.between(-3, 5, mixKey(run, i));
      return run % 2 === 0 ? fault : shifted(runner, fault, by);
    });
    const candidate = { ...best, seed, faults: sortByTime(faults) };
    if (runner.fails(candidate) && isIsolated(runner, candidate)) {
      runner.best = candidate;
      return;
    }
  }
}

/** True if the case passes whenever any single fault is removed. */
function isIsolated(runner: ShrinkRunner, candidate: ShrinkCase): boolean {
  return candidate.faults.every(
    (_, index) => runner.run(withoutFault(candidate, index)).verdict === 'passed',
  );
}

/** Moves a fault in time. Returns it unchanged if the result would be invalid. */
function shifted(runner: ShrinkRunner, fault: Fault, by: number): Fault {
  const until = 'until' in fault && fault.until !== null ? { until: fault.until + by } : {};
  return runner.valid({ ...fault, at: fault.at + by, ...until }) ?? fault;
}
