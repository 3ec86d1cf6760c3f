// The laws of a custom fold: a neutral start, associativity and commutativity. They are judged by
// the job's output, since accumulators may differ in ways that `reduce` ignores, as when it sorts a
// list.
//
// A fold is a combiner of the form `{ start, add, merge }`. Each law compares adding a key's values
// in order with other ways to fold them. For example, a sum whose `start()` returns 1 changes when
// it is merged with `start()`.
import { cloneValue, deepEqual, json, type AnyJob, type FoldDefinition } from '@lisping/core';
import {
  cut,
  findDifference,
  randomCuts,
  type Comparisons,
  type Variant,
} from '../harness/difference.ts';
import { roundTrip, type Subject } from '../harness/harness.ts';
import type { InputRecord } from '../records.ts';
import {
  isRounding,
  judgeByFinalOutput,
  passed,
  property,
  report,
  skipped,
  type Finding,
  type Wording,
  type Property,
} from './invariance.ts';

type AnyFold = FoldDefinition<unknown, unknown>;

/** Accumulators that `reduce` receives unmerged. */
class Unmerged extends Array<unknown> {}

/** One way to fold all the values of a key, into one accumulator or `Unmerged` ones. */
type Evaluate = (fold: AnyFold, values: readonly unknown[]) => unknown;

interface Law extends Wording {
  /** Evaluations, by label, that must equal `addAll`. */
  readonly evaluations: Readonly<Record<string, Evaluate>>;
  /** Set if the evaluations only reorder the values. */
  readonly isAboutOrder?: true;
}

export const fold: Property = property('fold', (subject) => {
  const { combine } = subject.job;
  if (combine.kind !== 'fold') return skipped('The job has no fold');
  const holds = passed('The fold is associative, commutative and starts neutral');
  if (typeof combine.fold === 'function') return holds; // built in
  let warning: Finding | undefined;
  for (const law of lawsOf(subject)) {
    const comparisons: Comparisons = (records) => {
      const inOrder = variant(records, 'values added in order', addAll);
      return Object.entries(law.evaluations).map((each) => [inOrder, variant(records, ...each)]);
    };
    const difference = findDifference(subject, comparisons);
    if (difference === null) continue;
    const describe = (each: typeof difference) => report(each, 'LISPING_E_COMBINE_RESULT', law);
    const finding =
      law.isAboutOrder || isRounding(difference)
        ? judgeByFinalOutput(subject, comparisons, difference, describe)
        : describe(difference);
    if (finding.status !== 'warning') return finding;
    warning ??= finding;
  }
  return warning ?? holds;
});

/**
 * Returns a quick test of whether the values of one key give another accumulator in some order or
 * grouping.
 */
export function screenFor(
  subject: Subject,
  fold: AnyFold,
): (values: readonly unknown[]) => boolean {
  const evaluations = lawsOf(subject).flatMap((law) => Object.values(law.evaluations));
  return (values) => {
    try {
      const total = addAll(fold, values);
      return evaluations.some((evaluate) => !deepEqual(total, evaluate(fold, values)));
    } catch {
      return true;
    }
  };
}

function lawsOf(subject: Subject): Law[] {
  const cuts = randomCuts(subject, 4);
  const totals = (fold: AnyFold, values: readonly unknown[], at: readonly number[]): unknown[] =>
    cut(values, at).map((group) => addAll(fold, group));
  return [
    {
      cause: "the fold's start()",
      message: "The fold's start() is not neutral",
      hint: 'start() runs once per key in every map task. Return a new accumulator that changes nothing when merged: 0 for a sum, 1 for a product, -Infinity for a maximum, [] for a list. Apply any initial value in reduce().',
      evaluations: {
        'merged with start()': (fold, values) => {
          const total = addAll(fold, values);
          // A placeholder for "no value yet" never reaches merge().
          if ((fold.start() ?? null) === null) return total;
          return fold.merge(fold.merge(fold.start(), total), fold.start());
        },
        'without start()': (fold, values) =>
          valuesAreAccumulators(fold, values) ? mergeAll(fold, values) : addAll(fold, values),
      },
    },
    {
      cause: 'how the fold groups values',
      message: 'The fold is not associative',
      hint: 'merge(a, b) must return what add() returns for the values of both a and b. Keep enough in the accumulator for that, such as [sum, count] for a mean, and compute the final result in reduce().',
      evaluations: {
        'first value merged with the rest': (fold, values) =>
          mergeAll(fold, totals(fold, values, [0])),
        'added in groups, then merged': (fold, values) =>
          mergeAll(fold, totals(fold, values, cuts)),
        'groups merged from the right': (fold, values) =>
          totals(fold, values, cuts).reduceRight((right, left) => fold.merge(left, right)),
        // If reduce() calls a faulty merge() too, that can hide the fault in a single accumulator.
        'merged by reduce()': (fold, values) => {
          const total = addAll(fold, values);
          if (deepEqual(total, mergeAll(fold, totals(fold, values, [0])))) return total;
          return Unmerged.from(totals(fold, values, [0]));
        },
      },
    },
    {
      cause: 'the order of values in the fold',
      isAboutOrder: true,
      message: 'The fold is not commutative',
      hint: 'add() and merge() receive values in any order. Break ties by comparing the values themselves instead of keeping the first or last, and sort a collected list in reduce().',
      evaluations: {
        'values added in reverse': (fold, values) => addAll(fold, values.toReversed()),
        'groups merged in reverse': (fold, values) =>
          mergeAll(fold, totals(fold, values, cuts).reverse()),
      },
    },
  ];
}

/** Folds all the values of each key into one accumulator, although several tasks map them. */
export function foldedOnce(splits: Variant['splits']): Variant {
  return { ...variant([], 'folded into one accumulator', addAll), splits };
}

function addAll(fold: AnyFold, values: readonly unknown[]): unknown {
  return values.reduce((total, value) => fold.add(total, cloneValue(value)), fold.start());
}

function mergeAll(fold: AnyFold, totals: readonly unknown[]): unknown {
  return totals.reduce((left, right) => fold.merge(left, right));
}

/**
 * Returns whether `add` and `merge` are the same operation on these numbers. If so, `start` can be
 * left out, which exposes a maximum that starts at 0.
 */
function valuesAreAccumulators(fold: AnyFold, values: readonly unknown[]): boolean {
  const start = fold.start();
  if (values.length < 2 || ![start, ...values].every((each) => typeof each === 'number'))
    return false;
  return values.every((value, i) =>
    [start, values.at(i - 1)].every((total) => fold.add(total, value) === fold.merge(total, value)),
  );
}

/**
 * Folds each key's values just before `reduce`, however the input is split. The shuffle
 * carries indexes, because the job's codec encodes only accumulators.
 */
function variant(records: readonly InputRecord[], label: string, evaluate: Evaluate): Variant {
  const held: { readonly value: unknown; readonly fold: AnyFold }[] = [];
  const adapt = (job: AnyJob): AnyJob => {
    const { combine, map, mapCleanup, reduce, value: codec } = job;
    if (combine.kind !== 'fold' || reduce === null) return job;
    const holding =
      (emit: (key: unknown, index: number) => void) => (key: unknown, value?: unknown) =>
        emit(key, held.push({ value: cloneValue(value), fold: combine.fold }) - 1);
    return {
      ...job,
      combine: { kind: 'none' },
      value: json(),
      sortValues: false,
      map: (record, emit, context) => map(record, holding(emit), context),
      mapCleanup: mapCleanup && ((emit, context) => mapCleanup(holding(emit), context)),
      reduce(key, indexes, emit, context) {
        const group = Array.from(indexes, (index) => held[Number(index)]!);
        // The fold of a map task, because it may read what mapSetup() has stored.
        const total = evaluate(
          group[0]!.fold,
          group.map(({ value }) => value),
        );
        const totals = total instanceof Unmerged ? [...total] : [total];
        const received = totals.map((each) => roundTrip(codec, each));
        reduce(key, received.values(), emit, context);
      },
    };
  };
  return { label, splits: [records], adapt };
}
