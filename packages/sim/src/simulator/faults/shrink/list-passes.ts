/**
 * Shrinking passes over a fault schedule: each tries to make it shorter or simpler.
 *
 * Shrinking turns a failing run into one that is easier to understand. A pass proposes a change,
 * such as one pause in place of two, and the change is kept if the simulation still fails in the
 * same way.
 */
import type { FaultRecord } from '../fault.ts';
import { ddmin } from './ddmin.ts';
import { simplerFaults, type Validator } from './simpler-faults.ts';

/** The inputs that determine a run. */
export interface Candidate<F> {
  readonly seed: string;
  readonly faults: readonly F[];
}

/** Runs candidates for the passes, and keeps the smallest one that reproduces the failure. */
export interface Trials<F extends FaultRecord> {
  readonly best: Candidate<F>;
  /** True once the budget is spent. */
  readonly exhausted: boolean;
  /** Runs `best` with this change. If it fails in the same way, it becomes the new `best`. */
  improves(change: Partial<Candidate<F>>): boolean;
  readonly valid: Validator<F>;
}

/** Variants of a seed. The same faults then meet different latencies and task durations. */
export function derivedSeeds(seed: string, count: number): string[] {
  const [root = ''] = seed.split('~');
  return Array.from({ length: count }, (_, i) => `${root}~${i + 1}`);
}

/** Removes unnecessary faults. A sublist that passes is retried with up to `seeds` other seeds. */
export function removeFaults<F extends FaultRecord>(trials: Trials<F>, seeds: number): void {
  const fails = (faults: readonly F[]): boolean => {
    if (trials.improves({ faults })) return true;
    return derivedSeeds(trials.best.seed, seeds).some((seed) => trials.improves({ faults, seed }));
  };
  ddmin(trials.best.faults, fails, () => trials.exhausted);
}

/** Simplifies each fault as far as possible. */
export function simplifyFaults<F extends FaultRecord>(trials: Trials<F>): void {
  for (let index = 0; index < trials.best.faults.length; index++) {
    while (!trials.exhausted && simplifyOnce(trials, index));
  }
}

function simplifyOnce<F extends FaultRecord>(trials: Trials<F>, index: number): boolean {
  const { faults } = trials.best;
  const fault = faults[index];
  if (fault === undefined) return false;
  return simplerFaults(fault, trials.valid).some((simpler) =>
    trials.improves({ faults: faults.with(index, simpler) }),
  );
}

/** Replaces several faults of one kind by a single fault that spans them. */
export function mergeFaults<F extends FaultRecord>(trials: Trials<F>): void {
  for (let index = 0; index < trials.best.faults.length; index++) {
    while (!trials.exhausted && mergeOnce(trials, index));
  }
}

function mergeOnce<F extends FaultRecord>(trials: Trials<F>, index: number): boolean {
  const { faults } = trials.best;
  const first = faults[index];
  if (first === undefined) return false;
  return faults.some((second, other) => {
    const fault = other > index && !trials.exhausted ? merge(first, second, trials.valid) : null;
    if (fault === null) return false;
    return trials.improves({ faults: faults.toSpliced(other, 1).with(index, fault) });
  });
}

function merge<F>(first: FaultRecord, second: FaultRecord, valid: Validator<F>): F | null {
  if (first.kind !== second.kind) return null;
  if (typeof first.until !== 'number' || typeof second.until !== 'number') return null;
  const target = commonTarget(first.target, second.target);
  const until = Math.max(first.until, second.until);
  return target === null ? null : valid({ ...first, target, until });
}

/** A target that covers both, such as `a->*` for `a->b` and `a->c`, or null if there is none. */
function commonTarget(first: string, second: string): string | null {
  if (first === second) return first;
  const [source] = /^.+?<?->/.exec(first) ?? [];
  return source !== undefined && second.startsWith(source) ? `${source}*` : null;
}

/**
 * The world heals when the last fault ends, so that fault may serve only to postpone the healing.
 * Tries to remove it and to extend another fault to the same time.
 */
export function replaceLastFault<F extends FaultRecord>(trials: Trials<F>): void {
  const { faults } = trials.best;
  const ends = faults.map(({ at, until }) => until ?? at);
  const end = ends.reduce((latest, time) => Math.max(latest, time), 0);
  const last = ends.indexOf(end);
  faults.some((fault: FaultRecord, index) => {
    if (trials.exhausted || index === last || typeof fault.until !== 'number') return false;
    const extended = trials.valid({ ...fault, until: end });
    if (extended === null) return false;
    return trials.improves({ faults: faults.with(index, extended).toSpliced(last, 1) });
  });
}

/**
 * A fault may serve only to stall the system until a later fault begins. Tries to remove it and to
 * start the later fault at its time. Returns true if that reproduced the failure.
 */
export function advanceLaterFault<F extends FaultRecord>(trials: Trials<F>): boolean {
  const { faults } = trials.best;
  return faults.some(
    ({ at }, index) =>
      !trials.exhausted &&
      faults.some((later: FaultRecord, other) => {
        const advanced = other > index && !trials.exhausted ? trials.valid({ ...later, at }) : null;
        if (advanced === null) return false;
        return trials.improves({ faults: faults.with(index, advanced).toSpliced(other, 1) });
      }),
  );
}
