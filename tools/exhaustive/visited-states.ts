/**
 * The set of states from which the search has branched. Each state is stored with the kinds of
 * fault that led to it, because checkers tolerate some outcomes only after certain faults.
 */
import { assert } from '@lisping/core';
import { FAULT_KINDS, type Fault } from '../../packages/sim/src/simulator/cluster/faults/fault.ts';

/** Returns a bit mask of the fault kinds, with an extra bit if a kind occurs twice. */
export function kindMask(faults: readonly Fault[]): number {
  let mask = 0;
  for (const { kind } of faults) {
    const bit = 1 << FAULT_KINDS.indexOf(kind);
    mask |= (mask & bit) === 0 ? bit : REPEATED_KIND;
  }
  return mask;
}

const REPEATED_KIND = 1 << 30;

export class VisitedStates {
  private readonly kinds = new Map<number, number>();

  constructor() {
    assert(FAULT_KINDS.length < 30, 'every fault kind fits in the mask');
  }

  get size(): number {
    return this.kinds.size;
  }

  /**
   * Records a visit, and returns whether the state must be explored. An earlier visit covers this
   * one only if its fault kinds are a subset of `kinds`, since more faults make checkers more
   * tolerant.
   */
  visit(state: number, kinds: number): boolean {
    const before = this.kinds.get(state);
    if (before !== undefined && (before & ~kinds) === 0) return false;
    if (before === undefined) this.kinds.set(state, kinds);
    return true;
  }
}
