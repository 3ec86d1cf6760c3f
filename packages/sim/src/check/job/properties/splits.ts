// The output does not depend on where the input is split. The combine function is turned off, so
// that it is not blamed here.
//
// For example, a `map` that numbers its records with a counter gives 1, 2 in one split, but 1, 1 in
// two splits.
import {
  cut,
  findDifference,
  randomCuts,
  type Comparisons,
  type Difference,
  type Variant,
} from '../../harness/difference.ts';
import { changesFinalLines } from '../../harness/downstream.ts';
import type { Subject } from '../../harness/harness.ts';
import { fold, foldedOnce } from '../../properties/fold.ts';
import {
  isRounding,
  judgeByFinalOutput,
  passed,
  property,
  report,
  type Finding,
  type Property,
} from '../../properties/invariance.ts';
import type { InputRecord } from '../../records.ts';
import { dependOnPredecessors } from './carried-state.ts';
import { combiner, combinerTypes } from './combiner.ts';

type Splitting = Variant['splits'];

/** Up to this many records, each one also gets a split of its own. */
const SINGLES_MAX = 32;
const CODE = 'LISPING_E_SPLIT_BOUNDARIES';
const CAUSE = 'split boundaries';
export const ACCUMULATORS_HINT =
  'reduce() receives one accumulator from each map task, not the values that map() emitted. Merge all of them: after `combine: sum`, call sum(values), not count(values).';

export const VARIABLES_HINT =
  'Each map task sees only its own split, and starts with fresh variables. Keep no variables between calls of map(): emit the data under a key, and aggregate, number or deduplicate it in reduce(). To skip a header, use `csv({ header: true })` or test `context.input.offset === 0`.';

export const TASK_STATE_HINT =
  'Each map task sees only its own split, and has its own variables and random numbers. Derive random choices and ids from the record. Drop partial results, such as all but the top ten, only after reduce() has merged them. To skip a header, test `context.input.offset === 0`.';

export const splits: Property = property('splits', test, [combinerTypes, combiner, fold]);

function test(subject: Subject): Finding {
  const comparisons: Comparisons = (records) => {
    const whole: Variant = { label: 'as one split', splits: [records], combine: 'never' };
    return splittings(subject, records).map((splits) => [
      whole,
      { ...whole, label: labelOf(splits), splits },
    ]);
  };
  // A job that keeps state for each task may emit partial results, which a later job of its
  // pipeline merges.
  const isMergedLater = (each: Difference): boolean =>
    usesTaskContext(each) && Boolean(subject.later?.length) && !changesFinalLines(subject, each);
  const difference = findDifference(subject, comparisons, (each) => !isMergedLater(each));
  if (difference === null) return passed('Output does not depend on split boundaries');
  const hasFold = subject.job.combine.kind === 'fold';
  const wording = {
    cause: CAUSE,
    hint: hasFold
      ? `${ACCUMULATORS_HINT} Also keep no variables between calls of map().`
      : VARIABLES_HINT,
  };
  const finding = isRounding(difference)
    ? judgeByFinalOutput(subject, comparisons, difference, (each) => report(each, CODE, wording))
    : report(difference, CODE, wording);
  const isStuck = finding.code === 'LISPING_E_TASK_STUCK';
  if (difference === 'unstable' || isStuck || !usesTaskContext(difference)) return finding;
  const ofFold = hasFold ? foldDifference(subject) : null;
  if (ofFold !== null && ofFold !== 'unstable')
    return report(ofFold, CODE, { cause: CAUSE, hint: ACCUMULATORS_HINT });
  // A job that asks for its task or for random numbers may intend the difference.
  const { code, ...rest } = finding;
  return {
    ...rest,
    status: 'warning',
    ...(code !== undefined && { failsAs: code }),
    ...(!isRounding(difference) && { hint: TASK_STATE_HINT }),
  };
}

function usesTaskContext({ outcomes }: Difference): boolean {
  return outcomes.some((run) => run.usesTaskContext);
}

/**
 * Compares giving `reduce` one accumulator per key with giving it one from each map task. Both runs
 * have the same map tasks, so a difference is a bug even in a job that uses `context.task` or
 * `context.random`.
 */
function foldDifference(subject: Subject): Difference | 'unstable' | null {
  return findDifference(
    subject,
    (records) =>
      splittings(subject, records).map((splits) => [
        foldedOnce(splits),
        { label: labelOf(splits), splits },
      ]),
    ({ kind }) => kind !== 'order',
  );
}

function labelOf(splits: Splitting): string {
  return splits.length === 2
    ? `split after record ${splits[0]!.length}`
    : `as ${splits.length} splits`;
}

/** Returns ways to divide the records into two or more consecutive splits. */
function splittings(subject: Subject, records: readonly InputRecord[]): Splitting[] {
  if (records.length < 2) return [];
  return [
    cut(records, randomCuts(subject, 1)),
    cut(records, randomCuts(subject, 4)),
    finestSplitting(subject, records),
    cutBefore(records, dependOnPredecessors(subject)),
  ].filter(({ length }) => length > 1);
}

/** Divides the records into as many splits as a run can afford. */
export function finestSplitting(subject: Subject, records: readonly InputRecord[]): Splitting {
  if (records.length > SINGLES_MAX) return cut(records, randomCuts(subject, 24));
  return records.map((record) => [record]);
}

function cutBefore(records: readonly InputRecord[], firsts: ReadonlySet<InputRecord>): Splitting {
  const starts = records.flatMap((record, i) => (i === 0 || firsts.has(record) ? [i] : []));
  return starts.map((start, i) => records.slice(start, starts[i + 1]));
}
