// The standard deviation of a sample, from the count, the sum of the values and the sum of their
// squares.
//
// In floating point, that formula is unusable for values such as 1e9, 1e9 + 1 and 1e9 + 2: it
// subtracts two numbers near 9e18 that differ by 6. Here both sums are exact, so the result is
// exactly 1, whatever the order of the rows.
import {
  describeValue,
  fromDouble,
  InvalidValueError,
  isDecimal,
  scaleOf,
  unscaledOf,
} from '@lisping/core';
import type { Aggregate } from '../aggregate.ts';
import type { Getter } from '../keys.ts';
import { addToSum, emptySum, exactValueOf, mergeSums, type Sum } from '../sum.ts';

type Moments = [count: number, values: Sum, squares: Sum];

/**
 * Between these magnitudes, neither the square of a double nor its rounding error overflows or
 * underflows.
 */
const MAGNITUDE_MIN = 1e-100;
const MAGNITUDE_MAX = 1e100;
/** Splits a double into two halves of 26 bits, whose products are exact. */
const SPLITTER = 2 ** 27 + 1;
/** The extra digits with which the root is computed, before it is rounded to a double. */
const GUARD_DIGITS = 40;

export function stddev(select: Getter): Aggregate<Moments> {
  return {
    select,
    start: () => [0, emptySum(), emptySum()],
    add(moments, value) {
      if (value === null) return moments;
      addSquare(moments[2], value);
      addToSum(moments[1], value);
      moments[0]++;
      return moments;
    },
    merge: ([count, values, squares], [otherCount, otherValues, otherSquares]) => [
      count + otherCount,
      mergeSums(values, otherValues),
      mergeSums(squares, otherSquares),
    ],
    result: deviationOf,
  };
}

function addSquare(squares: Sum, value: unknown): void {
  if (typeof value === 'bigint') addToSum(squares, value * value);
  else if (isDecimal(value)) addToSum(squares, value.times(value));
  else if (typeof value === 'number' && Number.isFinite(value)) addSquareOfNumber(squares, value);
  else
    throw new InvalidValueError(
      `stddev() takes finite numbers, bigints, Decimals or null, got ${describeValue(value)}`,
      'Convert the value with Number(), or replace it with null.',
    );
}

/**
 * Adds the rounded square and its error (Dekker, "A floating-point technique for extending the
 * available precision").
 */
function addSquareOfNumber(squares: Sum, value: number): void {
  const magnitude = Math.abs(value);
  if (magnitude > MAGNITUDE_MAX || (magnitude < MAGNITUDE_MIN && magnitude > 0))
    return addSquare(squares, fromDouble(value));
  const rounded = value * value;
  const high = SPLITTER * value - (SPLITTER * value - value);
  const low = value - high;
  addToSum(squares, rounded);
  addToSum(squares, high * high - rounded + 2 * high * low + low * low);
}

/** Returns the root of (n Σx² − (Σx)²) / (n (n − 1)), or null for fewer than two values. */
function deviationOf([count, values, squares]: Moments): number | null {
  if (count < 2) return null;
  const sum = exactValueOf(values);
  const spread = exactValueOf(squares).times(count).minus(sum.times(sum));
  const places = Math.ceil(scaleOf(spread) / 2) + GUARD_DIGITS;
  const scaled = BigInt(unscaledOf(spread)) * 10n ** BigInt(2 * places - scaleOf(spread));
  const variance = scaled / (BigInt(count) * BigInt(count - 1));
  return Number(`${integerRoot(variance)}e-${places}`);
}

/** Returns the square root, rounded down, by Newton's method from above. */
function integerRoot(square: bigint): bigint {
  if (square === 0n) return 0n;
  // A hexadecimal digit has four bits, so this start is at least the root.
  let root = 1n << BigInt(2 * square.toString(16).length);
  for (;;) {
    const next = (root + square / root) >> 1n;
    if (next >= root) return root;
    root = next;
  }
}
