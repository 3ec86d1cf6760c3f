// The accumulator of `sum` and `mean`. It is exact, so its result does not depend on the order of
// rows.
//
// Plain floating-point addition does depend on it: 1e16 + 1 - 1e16 is 0, but 1e16 - 1e16 + 1 is 1.
// So the accumulator keeps the rounding error of each addition in a second double, and rounds once
// at the end. Both orders then give 1.
//
// The `add…` functions work on a `Sum`. The `tryAdd…` functions also serve a "packed" sum: six
// doubles from position `at` in an array that many groups share. They return false for a value that
// those doubles cannot hold.
import {
  decimal,
  describeValue,
  fromDouble,
  exactSum,
  fromUnscaled,
  InvalidValueError,
  isDecimal,
  safeAtScale,
  scaleOf,
  type Decimal,
  type ExactTotal,
} from '@lisping/core';
import type { Aggregate, NumericPacking } from './aggregate.ts';
import type { Getter } from './keys.ts';

/**
 * The accumulator, whose exact total is `high + low + unscaled / 10^scale + rest`.
 *
 * `high` is the floating-point sum of the numbers, and `low` collects its rounding errors.
 * `unscaled` is the sum of the Decimals as long as it fits a safe integer, and `scale` is NaN while
 * `unscaled` holds no Decimal. Only `mean` needs `count`. Only `sum` needs `hasFloat`, which is 1
 * if any number was not a safe integer. While `rest` is absent, V8 stores the array unboxed, and
 * the shuffle packs it.
 */
export type Sum = [
  count: number,
  high: number,
  low: number,
  hasFloat: number,
  unscaled: number,
  scale: number,
  rest?: Rest,
];
const COUNT = 0;
const HIGH = 1;
const LOW = 2;
const HAS_FLOAT = 3;
const UNSCALED = 4;
const SCALE = 5;
const REST = 6;
const PACKED_SLOTS = 6;

/** The values that `high` and `low` cannot hold. */
interface Rest {
  /**
   * The total of the numbers whose addition would have rounded `low` too, or overflowed. That is
   * rare, since two doubles hold about 106 bits.
   */
  readonly numbers: ExactTotal;
  /**
   * The total of all bigints, and of the Decimals that `unscaled` cannot hold. It is a Decimal if
   * any term was.
   */
  exact: bigint | Decimal | null;
}

/** A `Sum`, or the numbers among which a packed one lies. */
type Slots = Record<number, number>;

export function sumAggregate(
  select: Getter,
  result: (sum: Sum) => unknown = sumOf,
): Aggregate<Sum> {
  const packing = { ...SUM_PACKING, tryAdd: tryAddToSum, addNumberSource: ADD_TO_SUM };
  return { select, start: emptySum, add: addToSum, merge: mergeSums, result, packing };
}

/** Returns the result of `sum(value, decimal(0))`. */
export function decimalSumOf(sum: Sum): Decimal {
  return decimal(sumOf(sum));
}

export function meanAggregate(select: Getter): Aggregate<Sum> {
  const packing = { ...SUM_PACKING, tryAdd: tryAddToMean, addNumberSource: ADD_TO_MEAN };
  return { select, start: emptySum, add: addToMean, merge: mergeSums, result: meanOf, packing };
}

/**
 * Returns the aggregate whose result is the exact sum divided by the count, as a Decimal with
 * `places` digits.
 */
export function exactMeanAggregate(select: Getter, places: number): Aggregate<Sum> {
  return {
    select,
    start: emptySum,
    add(sum, value) {
      if (value === null) return sum;
      if (!isExact(value) && !Number.isSafeInteger(value)) throw inexactTermError(value);
      sum[COUNT]++;
      return addToSum(sum, value);
    },
    merge: mergeSums,
    result: (sum) => (sum[COUNT] === 0 ? null : exactValueOf(sum).dividedBy(sum[COUNT], places)),
    packing: { ...SUM_PACKING, tryAdd: tryAddToExactMean },
  };
}

export function emptySum(): Sum {
  return [0, 0, 0, 0, 0, Number.NaN];
}

/**
 * Adds a value to a sum, and ignores null.
 *
 * @throws `LISPING_E_VALUE` for anything but a finite number, a bigint, a Decimal or null.
 */
export function addToSum(sum: Sum, value: unknown): Sum {
  if (typeof value === 'number' && Number.isFinite(value)) {
    if (sum[HAS_FLOAT] === 0 && !Number.isSafeInteger(value)) sum[HAS_FLOAT] = 1;
    addTerm(sum, value);
  } else if (isDecimal(value)) addDecimal(sum, value);
  else if (typeof value === 'bigint') addExact(sum, value);
  else if (value !== null)
    throw invalidTermError('sum() takes finite numbers, bigints, Decimals or null', value);
  return sum;
}

/**
 * Adds a value to a mean, and ignores null.
 *
 * @throws `LISPING_E_VALUE` for anything but a finite number or null.
 */
function addToMean(sum: Sum, value: unknown): Sum {
  if (typeof value === 'number' && Number.isFinite(value)) {
    sum[COUNT]++;
    addTerm(sum, value);
  } else if (value !== null) throw notAveragedError(value);
  return sum;
}

function tryAddToSum(numbers: Float64Array, at: number, value: unknown): boolean {
  if (typeof value !== 'number')
    return value === null || (isDecimal(value) && tryAddDecimal(numbers, at, value));
  if (numbers[at + HAS_FLOAT] === 0 && !Number.isSafeInteger(value)) numbers[at + HAS_FLOAT] = 1;
  return tryAddTerm(numbers, at, value);
}

function tryAddToMean(numbers: Float64Array, at: number, value: unknown): boolean {
  if (typeof value !== 'number') return value === null;
  if (!tryAddTerm(numbers, at, value)) return false;
  numbers[at + COUNT]!++;
  return true;
}

function tryAddToExactMean(numbers: Float64Array, at: number, value: unknown): boolean {
  if (!isDecimal(value) && !Number.isSafeInteger(value)) return value === null;
  if (!tryAddToSum(numbers, at, value)) return false;
  numbers[at + COUNT]!++;
  return true;
}

export function mergeSums(left: Sum, right: Sum): Sum {
  left[COUNT] += right[COUNT];
  left[HAS_FLOAT] |= right[HAS_FLOAT];
  addTerm(left, right[HIGH]);
  addTerm(left, right[LOW]);
  const short = shortTotalOf(right);
  if (short !== null) addDecimal(left, short);
  const rest = right[REST];
  if (rest === undefined) return left;
  exactSum.merge(restOf(left).numbers, rest.numbers);
  if (rest.exact !== null) addExact(left, rest.exact);
  return left;
}

/**
 * Returns the total: a Decimal if any value was one, or else a bigint if any was one, or else a
 * number. Only the final total is checked, because a partial total depends on the order of rows.
 *
 * @throws `LISPING_E_SUM` if a sum of safe integers would be rounded, and `LISPING_E_VALUE` if
 * bigints or Decimals are mixed with numbers that are not safe integers.
 */
export function sumOf(sum: Sum): number | bigint | Decimal {
  const exact = exactTotalOf(sum);
  if (exact !== null) {
    if (sum[HAS_FLOAT] === 1) throw mixedTermsError(exact);
    const hasNumbers = sum[HIGH] !== 0 || sum[LOW] !== 0 || sum[REST] !== undefined;
    return hasNumbers ? plus(exact, integerTotal(sum)) : exact;
  }
  const rounded = roundedTotal(sum);
  if (sum[HAS_FLOAT] === 1 || Number.isSafeInteger(rounded)) return rounded;
  const total = integerTotal(sum);
  if (total === BigInt(rounded)) return rounded;
  throw new InvalidValueError(
    `the sum of these integers is ${total}, which a number would round to ${BigInt(rounded)}`,
    "Add bigints: give the column the type 'bigint', or write `a.sum((row) => BigInt(row.n))`.",
    'LISPING_E_SUM',
  );
}

/** Returns the total without any rounding, whatever the types of the values were. */
export function exactValueOf(sum: Sum): Decimal {
  const { low = [], high = [] } = sum[REST]?.numbers ?? {};
  const terms = [
    ...[sum[HIGH], sum[LOW], ...low].map(fromDouble),
    ...high.map((part) => fromDouble(part).times(2n ** 64n)),
  ];
  return terms.reduce((total, term) => total.plus(term), decimal(exactTotalOf(sum) ?? 0));
}

function meanOf(sum: Sum): number | null {
  return sum[COUNT] === 0 ? null : roundedTotal(sum) / sum[COUNT];
}

export const SUM_PACKING: Omit<NumericPacking<Sum>, 'tryAdd'> = {
  width: PACKED_SLOTS,
  pack(sum, numbers, at) {
    numbers[at + COUNT] = sum[COUNT];
    numbers[at + HIGH] = sum[HIGH];
    numbers[at + LOW] = sum[LOW];
    numbers[at + HAS_FLOAT] = sum[HAS_FLOAT];
    numbers[at + UNSCALED] = sum[UNSCALED];
    numbers[at + SCALE] = sum[SCALE];
    return sum.length === PACKED_SLOTS;
  },
  unpack: (numbers, at) => [
    numbers[at + COUNT]!,
    numbers[at + HIGH]!,
    numbers[at + LOW]!,
    numbers[at + HAS_FLOAT]!,
    numbers[at + UNSCALED]!,
    numbers[at + SCALE]!,
  ],
};

/** Rounds the total of the numbers once, to the nearest double. */
function roundedTotal({ [HIGH]: high, [LOW]: low, [REST]: rest }: Sum): number {
  if (rest === undefined && Number.isFinite(high + low)) return high + low;
  return exactSum([high, low, rest?.numbers ?? 0]);
}

/** The total of the numbers, which must all have been safe integers. */
function integerTotal({ [HIGH]: high, [LOW]: low, [REST]: rest }: Sum): bigint {
  let total = BigInt(high) + BigInt(low);
  for (const part of rest?.numbers.low ?? []) total += BigInt(part);
  return total;
}

function addTerm(sum: Sum, value: number): void {
  if (!tryAddTerm(slotsOf(sum), 0, value)) exactSum.add(restOf(sum).numbers, value);
}

function slotsOf(sum: Sum): Slots {
  return sum as Slots; // only `REST` is not a number
}

/**
 * Adds a number to `high` and `low`. Returns false, and changes nothing, if they cannot hold the
 * exact total.
 */
function tryAddTerm(slots: Slots, at: number, value: number): boolean {
  const high = slots[at + HIGH]! + value;
  const error = roundingError(slots[at + HIGH]!, value, high);
  const low = slots[at + LOW]! + error;
  if (roundingError(slots[at + LOW]!, error, low) !== 0) return false;
  slots[at + HIGH] = high;
  slots[at + LOW] = low;
  return true;
}

/**
 * Knuth's TwoSum: returns the rounding error of `rounded`, the floating-point `a + b`. An overflow
 * gives NaN.
 */
function roundingError(a: number, b: number, rounded: number): number {
  const added = rounded - a;
  return a - (rounded - added) + (b - added);
}

/** `tryAddTerm` as source text. See `NumericPacking.addNumberSource`. */
const ADD_TERM = `
  const oldHigh = numbers[at + ${HIGH}];
  const oldLow = numbers[at + ${LOW}];
  const high = oldHigh + value;
  const error = ${roundingErrorSource('oldHigh', 'value', 'high')};
  const low = oldLow + error;
  isAdded = ${roundingErrorSource('oldLow', 'error', 'low')} === 0;
  if (isAdded) {
    numbers[at + ${HIGH}] = high;
    numbers[at + ${LOW}] = low;
  }`;
const ADD_TO_SUM = `${ADD_TERM}
  if (numbers[at + ${HAS_FLOAT}] === 0 && !Number.isSafeInteger(value)) numbers[at + ${HAS_FLOAT}] = 1;`;
const ADD_TO_MEAN = `${ADD_TERM}
  if (isAdded) numbers[at + ${COUNT}]++;`;

function roundingErrorSource(a: string, b: string, rounded: string): string {
  const added = `(${rounded} - ${a})`;
  return `${a} - (${rounded} - ${added}) + (${b} - ${added})`;
}

function addDecimal(sum: Sum, value: Decimal): void {
  if (tryAddDecimal(slotsOf(sum), 0, value)) return;
  // The total no longer fits `unscaled`. Move it to `rest`, so that the next Decimals can use the
  // fast path again.
  addExact(sum, shortTotalOf(sum)?.plus(value) ?? value);
  sum[UNSCALED] = 0;
  sum[SCALE] = Number.NaN;
}

/**
 * Adds a Decimal to `unscaled`. Returns false, and changes nothing, if the total would not be a
 * safe integer.
 */
function tryAddDecimal(slots: Slots, at: number, value: Decimal): boolean {
  const heldScale = slots[at + SCALE]!;
  const isFirst = Number.isNaN(heldScale);
  const scale = isFirst ? scaleOf(value) : Math.max(heldScale, scaleOf(value));
  let held = slots[at + UNSCALED]!;
  if (!isFirst && scale !== heldScale) held = safeAtScale(fromUnscaled(held, heldScale), scale);
  const total = held + safeAtScale(value, scale);
  if (!Number.isSafeInteger(total)) return false;
  slots[at + UNSCALED] = total;
  slots[at + SCALE] = scale;
  return true;
}

/** Returns the Decimal that `unscaled` and `scale` hold, or null if they hold none. */
function shortTotalOf(sum: Sum): Decimal | null {
  return Number.isNaN(sum[SCALE]) ? null : fromUnscaled(sum[UNSCALED], sum[SCALE]);
}

/** Returns the total of the bigints and Decimals, or null if there was none. */
function exactTotalOf(sum: Sum): bigint | Decimal | null {
  const short = shortTotalOf(sum);
  const rest = sum[REST]?.exact ?? null;
  return short === null || rest === null ? (short ?? rest) : short.plus(rest);
}

function addExact(sum: Sum, value: bigint | Decimal): void {
  const rest = restOf(sum);
  rest.exact = rest.exact === null ? value : plus(rest.exact, value);
}

function restOf(sum: Sum): Rest {
  return (sum[REST] ??= { numbers: exactSum.start(), exact: null });
}

function isExact(value: unknown): value is bigint | Decimal {
  return typeof value === 'bigint' || isDecimal(value);
}

function plus(a: bigint | Decimal, b: bigint | Decimal): bigint | Decimal {
  if (typeof a !== 'bigint') return a.plus(b);
  return typeof b === 'bigint' ? a + b : b.plus(a);
}

function invalidTermError(rule: string, value: unknown): InvalidValueError {
  return new InvalidValueError(
    `${rule}, got ${describeValue(value)}`,
    'Convert the value with Number(), or replace it with null.',
  );
}

function notAveragedError(value: unknown): InvalidValueError {
  const rule = 'mean() takes finite numbers or null';
  if (!isExact(value)) return invalidTermError(rule, value);
  return new InvalidValueError(
    `${rule}, got ${describeValue(value)}`,
    "An exact mean needs a number of places, as in `a.mean('price', 2)`.",
  );
}

function inexactTermError(value: unknown): InvalidValueError {
  return new InvalidValueError(
    `mean() with places takes Decimals, bigints, safe integers or null, got ${describeValue(value)}`,
    'For a mean of numbers, remove the places.',
  );
}

function mixedTermsError(exact: bigint | Decimal): InvalidValueError {
  return new InvalidValueError(
    `sum() got both ${isDecimal(exact) ? 'Decimals' : 'bigints'} and a number that is not a safe integer, so the total would not be exact`,
    'Convert the values to one type, as in `decimal(x.toFixed(2))` or `price.toNumber()`.',
  );
}
