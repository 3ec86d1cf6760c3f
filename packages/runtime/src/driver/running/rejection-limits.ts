// Decides whether the verdict pass of a `maxRejected` must run. That pass follows all outputs, and
// reads the rows once more to count them. But an earlier pass has usually counted them already.
//
// For example, with `maxRejected: 0.1`, a pass that has rejected 5 of 100 records makes the verdict
// pass needless. If it has rejected 20, the verdict pass runs at once, and fails the run with
// examples of them. Without complete counts, as on a Hadoop cluster that reports no counters, it
// runs in its place at the end. The output is committed only after that.
import { failedRowsCounterOf, isSample, rowCountsIn, type ProgramOperator } from '@lisping/core';
import type { Program } from '../program.ts';
import type { FinishedPass } from '../summary/summary.ts';

/** The limits on the rejected rows of one run. */
export class RejectionLimits {
  readonly #operators: readonly ProgramOperator[];
  /** Whether the counts are within the limit, by the index of the verdict pass. */
  readonly #isWithin = new Map<number, boolean>();

  constructor(operators: readonly ProgramOperator[]) {
    this.#operators = operators;
  }

  /**
   * Compares the counts of some passes with the limits. Returns the indexes of the verdict passes
   * whose limits they exceed.
   */
  compare(passes: readonly FinishedPass[]): number[] {
    const exceeded: number[] = [];
    for (const { plan, result } of passes.filter(hasCountedAll)) {
      const counted = plan.operators?.counted ?? [];
      const counts = rowCountsIn(result.counters, counted.length);
      for (const [position, operator] of counted.entries()) {
        const limit = this.#operators[operator]?.rejectionLimit;
        const rows = counts[position];
        // A pass also lists the operators of the join strategies that have not run, without rows.
        if (limit === undefined || rows === undefined || rows.in === 0) continue;
        if (this.#isWithin.has(limit.verdictPass)) continue;
        // Each further line of a rejected CSV record counts as a row, as in the verdict pass.
        const extraLines = result.counters[failedRowsCounterOf(position)] ?? 0;
        const isWithin = (rows.rejected + extraLines) / (rows.in + extraLines) <= limit.fraction;
        this.#isWithin.set(limit.verdictPass, isWithin);
        if (!isWithin) exceeded.push(limit.verdictPass);
      }
    }
    return exceeded;
  }

  /** Returns true if the counts have made the verdict pass with this index needless. */
  isNeedless(index: number): boolean {
    return this.#isWithin.get(index) === true;
  }
}

/**
 * Returns the indexes of the verdict passes whose rows another pass counts. A successful run
 * usually skips them, so its progress must reach 100% without them.
 */
export function findCountedVerdictPasses({ passes, facts }: Program): Set<number> {
  const counted = passes.flatMap(({ operators }) => operators?.counted ?? []);
  return new Set(counted.flatMap((at) => facts.operators[at]?.rejectionLimit?.verdictPass ?? []));
}

/** An abandoned trial may stop before the end of its input, and a sample reads only a part. */
function hasCountedAll({ plan, result, trial }: FinishedPass): boolean {
  return result.isPartial !== true && trial !== 'abandoned' && !isSample(plan);
}
