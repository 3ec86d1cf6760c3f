// Hints that depend on how two outputs of a job differ. A job gets them both if it fails on its
// sample, and if it fails in the two whole runs.
import { compareStrings } from '@lisping/core';
import type { DifferingLines } from '../compare/output-difference.ts';
import { countAlike, propertyOrderHints } from '../compare/wording.ts';
import { without } from '../harness/difference.ts';
import { ROUNDING_HINT } from '../properties/invariance.ts';
import type { PropertyName, PropertyResult } from '../result.ts';

const FRACTIONS_HINT =
  'Adding fractions with + also depends on their order, even if the result is rounded. Use exactSum, as in `exactSum(values)`.';
/** The properties about the values of a key, which a job violates if it adds fractions with +. */
export const ABOUT_VALUES: ReadonlySet<PropertyName> = new Set(['value-order', 'combiner', 'fold']);
/** Matches `1.5`, also in `1.5ms`. It skips the digits of a name, a path, a date or a time. */
const NUMBER = /(?<![\w./-]|\d:)-?\d+(?:\.\d+)?(?:e[+-]?\d+)?(?![\d_./:-])/g;

/** Returns the hint about `exactSum` if a violation of the property has changed some numbers. */
export function fractionsHints(name: PropertyName, difference: DifferingLines): string[] {
  if (!ABOUT_VALUES.has(name)) return [];
  const isAlike = countAlike(difference, (line) => line.replaceAll(NUMBER, '0')) > 0;
  // The lists [1, 2] and [2, 1] have the same numbers. Only their order differs, and no sum does.
  const [left, right] = difference.map(({ lines }) =>
    (lines.join('\n').match(NUMBER) ?? []).toSorted(compareStrings).join(),
  );
  return isAlike && left !== right ? [FRACTIONS_HINT] : [];
}

/** Adds the hints that fit the counterexample of a property which was tested on the sample. */
export function withHintsForLines(result: PropertyResult): PropertyResult {
  const { name, status, failsAs, hint, counterexample } = result;
  const [one, other] = counterexample?.outputs ?? [];
  const isViolated = status === 'failed' || failsAs !== undefined;
  if (!isViolated || hint === undefined || one === undefined || other === undefined) return result;
  const difference: DifferingLines = [
    { lines: without(one.lines, other.lines) },
    { lines: without(other.lines, one.lines) },
  ];
  const hints = [
    ...propertyOrderHints(difference, { output: 'line' }),
    hint,
    ...(hint === ROUNDING_HINT ? [] : fractionsHints(name, difference)),
  ];
  return { ...result, hint: hints.join('\n') };
}
