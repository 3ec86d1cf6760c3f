// The output does not depend on where the input is split. The combine function is turned off, so
// that it is not blamed here.
import { cut, findDifference, randomCuts, type Variant } from '../difference.ts';
import type { Subject } from '../harness.ts';
import type { InputRecord } from '../records.ts';
import { combiner, combinerTypes } from './combiner.ts';
import { fold } from './fold.ts';
import { passed, property, report, type Property } from './invariance.ts';

/** Up to this many records, each one also gets a split of its own. */
const SINGLES_MAX = 32;

export const splits: Property = property(
  'splits',
  (subject) => {
    const difference = findDifference(subject, (records) => {
      const whole: Variant = { label: 'as one split', splits: [records], combine: 'never' };
      return splittings(subject, records).map((splits) => {
        const label =
          splits.length === 2
            ? `split after record ${splits[0]!.length}`
            : `as ${splits.length} splits`;
        return [whole, { ...whole, label, splits }];
      });
    });
    if (difference === null) return passed('Output does not depend on split boundaries');
    const finding = report(difference, {
      cause: 'split boundaries',
      hint:
        subject.job.combine.kind === 'fold'
          ? 'reduce() receives one accumulator from each map task, not the values that map() emitted. Merge all of them: after `combine: sum`, call sum(values), not count(values). Also keep no variables between calls of map().'
          : 'Each map task sees only its own split, and starts with fresh variables. Keep no variables between calls of map(): emit the data under a key, and aggregate, number or deduplicate it in reduce(). To skip a header, use `csv({ header: true })` or test `context.input.offset === 0`.',
    });
    if (difference === 'unstable' || !difference.outcomes.some((run) => run.usesTaskContext))
      return finding;
    const { code: _, ...warning } = finding;
    return {
      ...warning,
      status: 'warning',
      hint: 'This can be intended in a job that uses context.random(), context.task, or setup or cleanup functions. To get the same output for any split size, derive random choices and ids from the record, and merge the results of map tasks in reduce().',
    };
  },
  [combinerTypes, combiner, fold],
);

/** Returns ways to divide the records into consecutive splits, starting with the fewest splits. */
export function splittings(subject: Subject, records: readonly InputRecord[]): InputRecord[][][] {
  if (records.length < 2) return [];
  const [two, few, many] = [1, 4, 24].map((count) => cut(records, randomCuts(subject, count)));
  return [two!, few!, records.length > SINGLES_MAX ? many! : records.map((record) => [record])];
}
