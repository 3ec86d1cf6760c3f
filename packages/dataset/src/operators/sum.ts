// The accumulator of `sum` and `mean`. It is exact, so its result does not depend on the order of rows.
import { describeValue, exactSum, InvalidValueError } from '@lisping/core';
import type { ExactTotal, Packing } from '@lisping/core';

/**
 * The number of values, and three terms whose exact sum is theirs. Two doubles hold about 106 bits, so
 * `rest` is rare. Without it, V8 stores the array unboxed.
 */
export type Sum = [count: number, high: number, low: number, rest?: ExactTotal];

export function emptySum(): Sum {
  return [0, 0, 0];
}

/** Skips null. @throws `LISPING_E_VALUE` for anything else that is not a finite number. */
export function addToSum(sum: Sum, value: unknown): Sum {
  if (typeof value === 'number' && Number.isFinite(value)) {
    sum[0]++;
    addTerm(sum, value);
  } else if (value !== null) throw notSummableError(value);
  return sum;
}

export function mergeSums(left: Sum, [count, high, low, rest]: Sum): Sum {
  left[0] += count;
  addTerm(left, high);
  addTerm(left, low);
  if (rest !== undefined) exactSum.merge((left[3] ??= exactSum.start()), rest);
  return left;
}

/** Rounds once, to the nearest double. */
export function roundSum([, high, low, rest]: Sum): number {
  if (rest === undefined && Number.isFinite(high + low)) return high + low;
  return exactSum([high, low, rest ?? 0]);
}

export const SUM_PACKING: Packing<Sum> = {
  width: 3,
  pack(sum, numbers, at) {
    numbers[at] = sum[0];
    numbers[at + 1] = sum[1];
    numbers[at + 2] = sum[2];
    return sum.length === 3;
  },
  unpack: (numbers, at) => [numbers[at]!, numbers[at + 1]!, numbers[at + 2]!],
};

function addTerm(sum: Sum, value: number): void {
  const high = sum[1] + value;
  const error = roundingError(sum[1], value, high);
  const low = sum[2] + error;
  if (roundingError(sum[2], error, low) === 0) {
    sum[1] = high;
    sum[2] = low;
  } else exactSum.add((sum[3] ??= exactSum.start()), value);
}

/** Knuth's TwoSum: returns what `rounded`, which is `a + b`, has lost. An overflow gives NaN. */
function roundingError(a: number, b: number, rounded: number): number {
  const added = rounded - a;
  return a - (rounded - added) + (b - added);
}

function notSummableError(value: unknown): InvalidValueError {
  return new InvalidValueError(
    `sum() and mean() take finite numbers or null, got ${describeValue(value)}`,
    typeof value === 'bigint'
      ? 'Add bigints with a.fold(), since Number() rounds them from 2^53 on.'
      : 'Convert the value with Number(), or replace it with null.',
  );
}
