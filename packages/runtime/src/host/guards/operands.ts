// Judges the operands of a guarded operator. The guard has already computed the result, and calls
// these functions only if the operands are not simply two numbers or two unrelated texts.
//
// A test here must not read a property of an object, which may be a proxy that notices the read.
import { Decimal, describeValue, guards, type WarningKind } from '@lisping/core';
import { explainSpelling, findTimeType, isMisordered } from '@lisping/core/formats';
import type { OperatorSite, Ordering } from './site.ts';

/** A day, with or without a time of day. */
const TIME = /^\d{4}-\d\d-\d\d(?:$|[T ]\d\d:\d\d)/;
/** A shorter text, such as a year, is too often something else than a time. */
const TIME_LENGTH_MIN = 7;
/** Judging two times takes microseconds, so a task trusts their lengths after this many passes. */
const PASSES_MAX = 16;

const MIRRORED = { '<': '>', '<=': '>=', '>': '<', '>=': '<=', '===': '===' } as const;

const AS_NUMBER_HINT =
  "A day, a datetime and a timestamp are text. Subtract two with `timeBetween(from, to, 'seconds')`, and move one with `addTime(time, { days: 1 })`. To compare one with a Date, convert that with day(), datetime() or timestamp().";

/** Judges two values that `===` or `==` has found to be different. */
export function judgeUnequal(site: OperatorSite, a: unknown, b: unknown): void {
  // A month, or a day in another order, may be just the text that the program is looking for.
  if (typeof a === 'string' && typeof b === 'string')
    return isTime(a) && isTime(b) ? judgeTimes(site, '===', a, b) : undefined;
  if (typeof a !== 'object' || typeof b !== 'object') return judgeTypes(site, a, b);
  const areDecimals = a instanceof Decimal && b instanceof Decimal;
  if (!areDecimals && !(a instanceof Date && b instanceof Date)) return;
  report(
    'LISPING_W_DECIMAL_EQUALITY',
    site,
    [a, b],
    'which compares two objects, and not their values',
  );
}

/** Judges a value that `includes` or `indexOf` has not found, against the items of the list. */
export function judgeAbsent(site: OperatorSite, list: unknown, value: unknown): void {
  if (!Array.isArray(list)) return;
  // A list has one type as a rule, so a search of the items pays only if the first has another.
  const [first] = list as unknown[];
  if (typeof first === 'object' || typeof first === typeof value)
    return judgeUnequal(site, first, value);
  for (const item of list) judgeTypes(site, item, value);
}

/** Judges the operands of `<`, `<=`, `>` or `>=`. */
export function judgeOrdered(site: OperatorSite, a: unknown, b: unknown, result: boolean): void {
  if (a === null || b === null) return result ? judgeNulls(site, a, b) : undefined;
  // The bundler has written the site, with one of these operators.
  if (typeof a === 'string' && typeof b === 'string')
    return judgeTimes(site, site.operator as Ordering, a, b);
  if ((isTime(a) && isNumeric(b)) || (isTime(b) && isNumeric(a)))
    report(
      'LISPING_W_OPERAND_TYPES',
      site,
      [a, b],
      'which is always false for the text of a time',
      AS_NUMBER_HINT,
    );
}

/** Judges the operands of an arithmetic operator that has got a null, or has given NaN. */
export function judgeComputed(site: OperatorSite, ...operands: unknown[]): void {
  if (!operands.some(isTime)) return judgeNulls(site, ...operands);
  if (site.expectsNaN === true) return;
  report(
    'LISPING_W_OPERAND_TYPES',
    site,
    operands,
    'which gives NaN for the text of a time',
    AS_NUMBER_HINT,
  );
}

function judgeNulls(site: OperatorSite, ...operands: unknown[]): void {
  if (operands.some((operand, at) => operand === null && site.mayBeNull?.[at] !== true))
    report('LISPING_W_NULL_AS_ZERO', site, operands, 'which takes null for 0');
}

/** Finds two values that would be equal if they had the same type, such as 7 and '7'. */
function judgeTypes(site: OperatorSite, a: unknown, b: unknown): void {
  if (typeof a === typeof b || !isScalar(a) || !isScalar(b)) return;
  if (String(a) !== String(b)) return;
  const hasDecimal = a instanceof Decimal || b instanceof Decimal;
  const kind = hasDecimal ? 'LISPING_W_DECIMAL_EQUALITY' : 'LISPING_W_OPERAND_TYPES';
  report(kind, site, [a, b], 'but they differ only in their types');
}

/** Finds a time in a column's spelling that is compared with one in another spelling. */
function judgeTimes(
  site: OperatorSite,
  operator: keyof typeof MIRRORED,
  a: string,
  b: string,
): void {
  const { listener } = guards;
  const areAlike = a.length === b.length && a[4] === b[4] && (a.length <= 10 || a[10] === b[10]);
  if (areAlike || listener === null || Math.min(a.length, b.length) < TIME_LENGTH_MIN) return;
  if (site.times?.listener !== listener) site.times = { listener, passesByLengths: new Map() };
  const { passesByLengths } = site.times;
  const lengths = a.length * 64 + b.length;
  const passes = passesByLengths.get(lengths) ?? 0;
  if (passes === PASSES_MAX) return;

  // Of two columns, the longer decides, since the other is like a prefix of it.
  const [typeOfA, typeOfB] = [findTimeType(a), findTimeType(b)];
  const isLeft = typeOfA !== undefined && (typeOfB === undefined || a.length > b.length);
  const type = isLeft ? typeOfA : typeOfB;
  if (
    type === undefined ||
    !isMisordered(isLeft ? b : a, isLeft ? operator : MIRRORED[operator], type)
  ) {
    passesByLengths.set(lengths, passes + 1);
    return;
  }
  report(
    'LISPING_W_TIME_SPELLING',
    site,
    [a, b],
    'but the two times are not spelled alike',
    explainSpelling(type),
  );
}

function report(
  kind: WarningKind,
  { place, operator, allowed }: OperatorSite,
  operands: readonly unknown[],
  problem: string,
  hint?: string,
): void {
  if (allowed?.includes(kind) === true) return;
  guards.listener?.warn(kind, () => {
    const message = `${place} applies ${operator} to ${operands.map(describeOperand).join(' and ')}, ${problem}`;
    return hint === undefined ? { message } : { message, hint };
  });
}

function describeOperand(value: unknown): string {
  if (value instanceof Date) return `the Date ${value.toJSON()}`;
  return value instanceof Decimal ? `the Decimal ${value.toString()}` : describeValue(value);
}

function isTime(value: unknown): boolean {
  return typeof value === 'string' && TIME.test(value);
}

function isNumeric(value: unknown): boolean {
  return typeof value === 'number' || typeof value === 'bigint' || value instanceof Date;
}

function isScalar(value: unknown): value is number | bigint | string | Decimal {
  const type = typeof value;
  return type === 'number' || type === 'bigint' || type === 'string' || value instanceof Decimal;
}
