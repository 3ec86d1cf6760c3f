// Exact floating-point summation. The accumulator is an expansion, a list of doubles whose bits do
// not overlap, so additions lose nothing and their order does not matter. See J. R. Shewchuk,
// "Adaptive Precision Floating-Point Arithmetic and Fast Robust Geometric Predicates" (1997).
//
// For example, 1e100 + 1 is held as [1, 1e100]. Adding -1e100 then leaves [1], where plain addition
// would give 0.
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { createFold, type Fold } from './fold.ts';
import { roundBig } from './exact-round.ts';

const HIGH = 2 ** 1000; // parts this large are stored divided by SCALE to prevent overflow
const SCALE = 2 ** 64;

/** The accumulator of `exactSum`. Its value is `sum(low) + 2^64 * sum(high)`. */
export interface ExactTotal {
  readonly low: number[];
  readonly high: number[];
}

function start(): ExactTotal {
  return { low: [], high: [] };
}

function add(total: ExactTotal, value: number | ExactTotal): ExactTotal {
  if (typeof value !== 'number') return merge(total, value);
  if (!Number.isFinite(value)) throw notFiniteError(value);
  if (Math.abs(value) < HIGH) growLow(total, value);
  else growExpansion(total.high, value / SCALE);
  return total;
}

function merge(left: ExactTotal, right: ExactTotal): ExactTotal {
  if (!Array.isArray(right?.low) || !Array.isArray(right.high)) throw notFiniteError(right);
  for (const part of right.low) growLow(left, part);
  for (const part of right.high) growExpansion(left.high, part);
  return left;
}

function notFiniteError(value: unknown): InvalidValueError {
  return new InvalidValueError(
    `exactSum() expects finite numbers, got ${describeValue(value)}`,
    'Convert the value with Number(), and skip it if the result is NaN or infinite.',
  );
}

function growLow(total: ExactTotal, value: number): void {
  growExpansion(total.low, value);
  const { length } = total.low;
  const largest = length === 0 ? 0 : total.low[length - 1]!;
  if (Math.abs(largest) >= HIGH) {
    total.low.pop();
    growExpansion(total.high, largest / SCALE);
  }
}

/** Adds a number to an expansion, which stays sorted by magnitude and free of zeros. */
function growExpansion(parts: number[], value: number): void {
  let rest = value;
  let kept = 0;
  for (let i = 0; i < parts.length; i++) {
    const part = parts[i]!;
    // Knuth's TwoSum: `rounded + error` is exactly `rest + part`.
    const rounded = rest + part;
    const added = rounded - rest;
    const error = rest - (rounded - added) + (part - added);
    if (error !== 0) parts[kept++] = error;
    rest = rounded;
  }
  if (rest !== 0) parts[kept++] = rest;
  while (parts.length > kept) parts.pop(); // much faster than setting the length
}

/** Rounds the total to the nearest double, ties to even. */
function round(total: ExactTotal): number {
  if (total.high.length > 0) return roundBig(total, 64);
  const parts = total.low;
  let at = parts.length - 1;
  let nearest = at < 0 ? 0 : parts[at]!;
  let error = 0;
  while (at > 0 && error === 0) {
    const before = nearest;
    const part = parts[--at]!;
    nearest = before + part;
    error = part - (nearest - before);
  }
  // If the error is exactly half a unit, the remaining smaller parts break the tie.
  if (at > 0 && Math.sign(error) === Math.sign(parts[at - 1]!)) {
    const doubled = error * 2;
    const up = nearest + doubled;
    if (up - nearest === doubled) nearest = up;
  }
  return nearest + 0;
}

/**
 * Adds finite numbers exactly and rounds once at the end, so the result does not depend on the
 * order of values. Use it instead of `sum` for fractions. The algorithm is that of Shewchuk (1997),
 * as in Python's `math.fsum`.
 *
 * As a job's `combine`, it passes opaque accumulators to `reduce`. Call `exactSum(values)` there to
 * get the number.
 *
 * @throws `LISPING_E_VALUE` for NaN, an infinity or a non-number; `LISPING_E_SUM` if the total
 * exceeds `Number.MAX_VALUE`.
 * @example
 * exactSum([0.1, 0.2, 0.3]); // 0.6, whereas 0.1 + 0.2 + 0.3 is 0.6000000000000001
 */
export const exactSum: Fold<number, ExactTotal> = createFold<number, ExactTotal>(
  'exactSum',
  { start, add, merge },
  (values) => {
    let total = start();
    for (const value of values) total = add(total, value);
    return round(total);
  },
);
