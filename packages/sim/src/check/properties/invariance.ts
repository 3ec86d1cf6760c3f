// What the properties of the form "the output does not depend on X" have in common: how a
// difference becomes a result, and which property is blamed for a bug that violates several.
import { WARNINGS, type ErrorCode } from '@lisping/core';
import {
  counterexampleOf,
  findDifference,
  type Comparisons,
  type Difference,
} from '../harness/difference.ts';
import { changesFinalLines, compareFinalOutputs } from '../harness/downstream.ts';
import type { Subject } from '../harness/harness.ts';
import type { PropertyName, PropertyResult } from '../result.ts';

export const ROUNDING_HINT =
  'Floating-point addition is not associative. Add fractions with exactSum, as in `combine: exactSum` and `exactSum(values)` in reduce(), or scale them to integers (such as cents). For a mean, pass on [sum, count], and divide only at the end.';

/** A result, without the property and the pass that it belongs to. */
export type Finding = Omit<PropertyResult, 'name' | 'pass'>;

export type Property = (subject: Subject) => PropertyResult;

/** How to report a difference. */
export interface Wording {
  /** Completes "Output depends on". */
  readonly cause: string;
  /** [default: "Output depends on" and the cause] */
  readonly message?: string;
  readonly hint: string;
}

/** Remembers the result of a test for each subject. */
export function oncePerSubject<T>(test: (subject: Subject) => T): (subject: Subject) => T {
  const results = new WeakMap<Subject, T>();
  return (subject) => results.getOrInsertComputed(subject, test);
}

/**
 * Defines a property. It is skipped if one of the `moreSpecific` properties fails, or if both
 * warn about the order of lines, so a caller must report those too.
 */
export function property(
  name: PropertyName,
  test: (subject: Subject) => Finding,
  moreSpecific: readonly Property[] = [],
): Property {
  return oncePerSubject((subject) => {
    const others = moreSpecific.map((other) => other(subject));
    const failed = others.find(({ status }) => status === 'failed');
    let finding = failed ? blockedBy(failed) : test(subject);
    const warned = others.find(({ isLineOrder }) => isLineOrder);
    if (warned && finding.isLineOrder) finding = skipped(`See the warning of ${warned.name}`);
    return { name, pass: subject.pass, ...finding };
  });
}

export function passed(message: string): Finding {
  return { status: 'passed', message };
}

export function skipped(message: string): Finding {
  return { status: 'skipped', message };
}

/** Skips a property that the same bug would fail. */
export function blockedBy({ name }: PropertyResult): Finding {
  return skipped(`Fix the failure of ${name} first`);
}

/** Reports a difference: as a warning if only the order of lines differs, and else as a failure. */
export function report(
  difference: Difference | 'unstable',
  code: ErrorCode,
  wording: Wording,
): Finding {
  if (difference === 'unstable') return skipped('The output differs even between identical runs');
  const hang = reportHang(difference);
  if (hang !== null) return hang;
  const { cause, message = `Output depends on ${cause}`, hint } = wording;
  const counterexample = counterexampleOf(difference);
  if (difference.kind === 'order') {
    return {
      status: 'warning',
      isLineOrder: true,
      message: `The order of output lines depends on ${cause}`,
      hint: 'The lines themselves are the same. If their order matters, sort the values in reduce() by the fields that should decide it, before emitting them.',
      counterexample,
    };
  }
  const failure = { status: 'failed', code, counterexample } as const;
  if (difference.kind === 'rounding') {
    return {
      ...failure,
      message: `Floating-point rounding in the output depends on ${cause}`,
      hint: ROUNDING_HINT,
    };
  }
  const where = difference.outcomes.find(({ error }) => error !== null)?.error?.where;
  return { ...failure, message, hint, ...(where && { where }) };
}

/** Returns true if two runs differ only because they have added fractions in another order. */
export function isRounding(difference: Difference | 'unstable'): boolean {
  return difference !== 'unstable' && difference.kind === 'rounding';
}

/**
 * Reports a difference that the order of values has caused, as `describe` words it. In a pipeline,
 * it is only a warning if none of the `comparisons` changes the final output.
 *
 * For example, one job lists each buyer's items in any order, and the next counts the pairs of
 * items. The warning remains, because a later threshold may merely hide a bug on these records.
 */
export function judgeByFinalOutput(
  subject: Subject,
  comparisons: Comparisons,
  difference: Difference | 'unstable',
  describe: (difference: Difference | 'unstable') => Finding,
): Finding {
  if (!subject.later?.length || difference === 'unstable') return describe(difference);
  // If only the order of pairs differs, the check of the next job shows whether it depends on that
  // order.
  const reachesOutput = (each: Difference): boolean =>
    each.kind === 'error' || (each.kind !== 'order' && changesFinalLines(subject, each));
  const lasting = reachesOutput(difference)
    ? difference
    : findDifference(subject, comparisons, reachesOutput);
  if (lasting !== null) return describe(lasting);
  if (compareFinalOutputs(subject, difference) !== null)
    return describe({ ...difference, kind: 'order' });
  const warningCode = 'LISPING_W_INTERMEDIATE_ORDER';
  const { summary, hint } = WARNINGS[warningCode];
  return {
    status: 'warning',
    warningCode,
    message: summary,
    hint: isRounding(difference)
      ? `Other data could expose the difference. ${ROUNDING_HINT}`
      : hint,
    counterexample: counterexampleOf(difference),
  };
}

/** Returns a failure if one of the two runs has not ended. */
export function reportHang(difference: Difference): Finding | null {
  const error = difference.outcomes.find(
    (run) => run.error?.code === 'LISPING_E_TASK_STUCK',
  )?.error;
  if (!error) return null;
  const { code, message, hint } = error;
  return { status: 'failed', code, message, hint, counterexample: counterexampleOf(difference) };
}
