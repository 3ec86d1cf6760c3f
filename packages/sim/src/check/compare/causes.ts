// Finds out why two runs of `whole-runs.ts` have given different outputs. The second run differs
// from the first in up to three ways at once, so further runs change only one of them:
//
// 1. If the program has read a source, such as the clock, the first run is repeated with the other
//    sources. If its output changes, they are the cause.
// 2. Otherwise the rows go to the tasks of the second run, but in their usual order. If the output
//    changes, the division into tasks is the cause.
// 3. Otherwise the cause is the order of the rows.
import type { TaskFailure } from '../engine/engine.ts';
import type { DifferingLines } from './output-difference.ts';
import type { ComparedProgram, Variant } from './variants.ts';

/** The cause is `unknown` if a further run could not finish. */
export type Cause = 'sources' | 'division' | 'order' | 'unknown';

/** How another run differs from the first, which has finished. */
export interface RunDifference {
  readonly lines: DifferingLines;
  /** Present if the other run has ended with an error of the program. */
  readonly failure?: TaskFailure;
}

/** A difference, with its cause. */
export interface ExplainedDifference extends RunDifference {
  readonly cause: Cause;
  /** Two runs that show it. Unless the cause is `unknown`, nothing else sets them apart. */
  readonly variants: readonly [Variant, Variant];
}

/** Runs a variant on the same rows, and compares its output with that of the first run. */
type CompareWithFirst = (variant: Variant) => Promise<RunDifference | 'same' | 'unknown'>;

/**
 * Returns the cause of the difference between two runs. The lines and the variants in the result
 * are those of two runs that differ only in that cause.
 */
export async function findCause(
  program: ComparedProgram,
  { variants: [first, second], ...difference }: Omit<ExplainedDifference, 'cause'>,
  compareWithFirst: CompareWithFirst,
): Promise<ExplainedDifference> {
  const { monitor } = program;
  const { layout, change } = second;
  const startsTask = layout === 'reversed' ? program.findSuspects?.(first, second) : undefined;
  const divided: Variant = { ...first, layout: 'many-tasks', startsTask };
  const keepsOrder = layout === 'small-tasks';
  const tests: [Cause, Variant][] = keepsOrder ? [] : [['division', divided]];
  if (change !== undefined && (monitor.hasReadSource || monitor.sourcesRead().length > 0))
    tests.unshift(['sources', { ...first, change }]);
  for (const [cause, variant] of tests) {
    const own = await compareWithFirst(variant);
    if (own === 'unknown') return { ...difference, cause: 'unknown', variants: [first, second] };
    if (own !== 'same') return { ...own, cause, variants: [first, variant] };
  }
  if (keepsOrder) return { ...difference, cause: 'division', variants: [first, second] };
  return { ...difference, cause: 'order', variants: [divided, second] };
}
