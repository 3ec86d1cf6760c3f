// The output does not depend on the order in which `reduce` or the combiner receives a key's
// values.
import { ERRORS, type AnyJob, type SourceRef } from '@lisping/core';
import {
  findDifference,
  type Comparisons,
  type Difference,
  type Variant,
} from '../../harness/difference.ts';
import type { Subject } from '../../harness/harness.ts';
import { fold } from '../../properties/fold.ts';
import {
  judgeByFinalOutput,
  passed,
  property,
  report,
  skipped,
  type Property,
} from '../../properties/invariance.ts';
import { combiner, combinerTypes } from './combiner.ts';
import { finestSplitting, splits } from './splits.ts';

const SHUFFLES = 3;

export const valueOrder: Property = property(
  'value-order',
  (subject) => {
    const { job } = subject;
    if (subject.reduces === 0) return skipped('The job is map-only');
    if (job.sortValues) return passed('sortValues fixes the order of values');
    const seeds = Array.from(
      { length: SHUFFLES },
      (_, index) => `${subject.seed} shuffle ${index}`,
    );
    // A fold or a cleanup function emits one value per task, so there must be several tasks.
    const emitsPerTask = job.combine.kind === 'fold' || job.mapCleanup !== null;
    const comparisons: Comparisons = (records) => {
      const inOrder: Variant = {
        label: 'values in input order',
        splits: emitsPerTask ? finestSplitting(subject, records) : [records],
        combine: 'never',
      };
      const others: Variant[] = [
        { ...inOrder, label: 'values reversed', valueOrder: 'reversed' },
        // One of these changes the first value, and one the last, unless all values are equal.
        { ...inOrder, label: 'values ascending', valueOrder: 'ascending' },
        { ...inOrder, label: 'values descending', valueOrder: 'descending' },
        ...seeds.map((seed) => ({
          ...inOrder,
          label: 'values shuffled',
          valueOrder: { seed },
        })),
      ];
      if (job.combine.kind === 'function') {
        const label = 'values reversed for the combiner';
        others.push({
          ...inOrder,
          label,
          combine: (values, combine) => combine(values.toReversed()),
        });
      }
      return others.map((other) => [inOrder, other]);
    };
    const difference = findDifference(subject, comparisons);
    if (difference === null) return passed('Output does not depend on the order of values');
    const code = 'LISPING_E_VALUE_ORDER';
    const finding = judgeByFinalOutput(subject, comparisons, difference, (each) =>
      report(each, code, { cause: 'the order of values', hint: ERRORS[code].hint }),
    );
    const where = finding.where ?? locateReadOfValues(subject, difference);
    return { ...finding, ...(where && { where }) };
  },
  [combinerTypes, combiner, fold, splits],
);

/**
 * Returns the place at which `reduce` starts to read its values. It repeats one run of the
 * difference, with values that capture the stack. Returns undefined if the combiner is at fault.
 */
function locateReadOfValues(
  subject: Subject,
  difference: Difference | 'unstable',
): SourceRef | undefined {
  if (difference === 'unstable') return undefined;
  const [inOrder, other] = difference.variants;
  if (other.valueOrder === undefined) return undefined;
  let read: Error | undefined;
  function* watch(values: Iterable<unknown>): Generator {
    read ??= new Error();
    yield* values;
  }
  const adapt = (job: AnyJob): AnyJob => ({
    ...job,
    reduce: (key, values, emit, context) => job.reduce?.(key, watch(values), emit, context),
  });
  subject.run({ ...inOrder, adapt });
  return read && subject.locate(read);
}
