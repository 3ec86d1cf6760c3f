// Decides a comparison for all values between a minimum and a maximum. For ids from 10 to 20,
// `id > 5` is true, `id === 7` is false, and `id < 15` is undecided.
import { compareUtf8, isDate, type ColumnComparison, type ColumnRange } from '@lisping/core';
import { findTimeType, isMisordered } from '@lisping/core/formats';

type Ordered = string | number | bigint;

const ORDERINGS = {
  '<': (a: Ordered, b: Ordered) => a < b,
  '<=': (a: Ordered, b: Ordered) => a <= b,
  '>': (a: Ordered, b: Ordered) => a > b,
  '>=': (a: Ordered, b: Ordered) => a >= b,
};
const PARSERS = { string: String, number: Number, bigint: BigInt };

/** The constants of each comparison, in ascending order. A list may have thousands. */
const sortedConstants = new WeakMap<ColumnComparison, readonly Ordered[]>();

/**
 * Returns undefined if the values may differ in their results. It also does if a guard may object
 * to the comparison, since a task must then get the rows, and report it.
 */
export function compareInRange(
  comparison: ColumnComparison,
  range: ColumnRange<unknown>,
): boolean | undefined {
  const { operator, type, prefixLength } = comparison;
  const constants = sortedConstants.getOrInsertComputed(comparison, () =>
    comparison.constants.map((text): Ordered => PARSERS[type](text)).sort(compareValues),
  );
  if (operator === 'in' && constants.length === 0) return false;
  const min = toOrdered(range.min, prefixLength);
  const max = toOrdered(range.max, prefixLength);
  if (min === undefined || max === undefined) return undefined;
  if (operator === 'truthy')
    return typeof min !== 'string' && (min > 0 || Number(max) < 0) ? true : undefined;
  if (mayBeMisspelled(comparison, min)) return undefined;
  if (range.isString) return excludesStrings(comparison, constants, range) ? false : undefined;

  const first = constants[0]!;
  if (operator === 'in') {
    if (typeof min !== type || isDate(range.min)) return undefined;
    const next = findFirstFrom(constants, min);
    if (next === undefined || compareValues(next, max) > 0) return false;
    return min === max ? true : undefined;
  }
  if (operator === 'startsWith') {
    if (typeof min !== 'string' || typeof max !== 'string') return undefined;
    const prefix = String(first);
    if (min.startsWith(prefix) && max.startsWith(prefix)) return true;
    return max < prefix || min.slice(0, prefix.length) > prefix ? false : undefined;
  }
  // JavaScript converts a text beside a number, which keeps the order only if the text is constant.
  if (typeof min === 'string' ? type !== 'string' : Number.isNaN(Number(first))) return undefined;
  const atMin = ORDERINGS[operator](min, first);
  return atMin === ORDERINGS[operator](max, first) ? atMin : undefined;
}

function toOrdered(value: unknown, prefixLength: number | undefined): Ordered | undefined {
  if (typeof value === 'string') return value.slice(0, prefixLength);
  if (prefixLength !== undefined) return undefined;
  const number = isDate(value) ? value.getTime() : value;
  if (typeof number === 'bigint') return number;
  return typeof number === 'number' && !Number.isNaN(number) ? number : undefined;
}

/** Returns true if `example` is a time, and a constant has a spelling that gives a wrong order. */
function mayBeMisspelled({ operator, constants }: ColumnComparison, example: Ordered): boolean {
  const type = typeof example === 'string' ? findTimeType(example) : undefined;
  // As for the guards, the first item stands for a list.
  const [first = ''] = constants;
  if (type === undefined || operator === 'truthy') return false;
  return isMisordered(first, operator === 'in' ? '===' : operator, type);
}

/**
 * Returns true if no string within the bounds can pass. The bounds are in the order of UTF-8, so
 * they say nothing about `<`, which compares UTF-16.
 */
function excludesStrings(
  { operator, type, prefixLength }: ColumnComparison,
  constants: readonly Ordered[],
  range: ColumnRange<unknown>,
): boolean {
  if (type !== 'string' || prefixLength !== undefined) return false;
  // A bound may have been cut within a character, or got U+FFFD in place of its end. Spark writes a
  // question mark before that for half a surrogate pair. So only the text before those counts.
  const [min = '', max = ''] = [range.min, range.max].map((bound) =>
    String(bound).replace(/(?:\??\uFFFD|\p{Surrogate}).*/su, ''),
  );
  // A writer that cuts a maximum may not round it up.
  const isAboveAll = (text: string): boolean => compareUtf8(text, max) > 0 && !text.startsWith(max);
  if (operator === 'startsWith') {
    const prefix = String(constants[0]);
    const isBelowAll = compareUtf8(prefix, min) < 0 && !min.startsWith(prefix);
    return isBelowAll || isAboveAll(prefix);
  }
  const next = findFirstFrom(constants, min);
  return operator === 'in' && (next === undefined || isAboveAll(String(next)));
}

function compareValues(a: Ordered, b: Ordered): number {
  if (typeof a === 'string' && typeof b === 'string') return compareUtf8(a, b);
  return Number(a > b) - Number(a < b);
}

/** Returns the first of the sorted values that is at least `min`, by binary search. */
function findFirstFrom(sorted: readonly Ordered[], min: Ordered): Ordered | undefined {
  let low = 0;
  let high = sorted.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (compareValues(sorted[middle]!, min) < 0) low = middle + 1;
    else high = middle;
  }
  return sorted[low];
}
