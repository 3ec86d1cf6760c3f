// The `sum` fold. It rejects fractions, because a floating-point sum depends on the order of
// addition, which a cluster does not guarantee.
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { createFold, type Fold } from './fold.ts';

function add(total: number, value: number): number {
  const result = total + value;
  if (Number.isSafeInteger(result) && Number.isSafeInteger(value)) return result + 0;
  throw sumError(total, value);
}

function sumError(total: unknown, value: unknown): InvalidValueError {
  const problem = `sum() expects integers, got ${describeValue(value)}`;
  if (!Number.isFinite(value)) {
    return new InvalidValueError(
      problem,
      'Convert the value with Number(), and skip it if the result is NaN or infinite.',
    );
  }
  if (!Number.isInteger(value)) {
    return new InvalidValueError(
      problem,
      'Floating-point sums depend on the order of addition. Use exactSum, or scale the values to integers (such as cents).',
      'LISPING_E_SUM',
    );
  }
  return new InvalidValueError(
    `${describeValue(total)} + ${describeValue(value)} is outside the safe integer range`,
    undefined,
    'LISPING_E_SUM',
  );
}

/**
 * Adds integers exactly. Use it as a job's `combine`, or call it on the values in `reduce`. For
 * fractions, use `exactSum`.
 *
 * @throws `LISPING_E_SUM` for a fraction, or if the total leaves ±(2^53 - 1); `LISPING_E_VALUE` for
 * NaN, an infinity or a non-number.
 * @example
 * job({
 *   map(line, emit) { emit(line, 1); },
 *   combine: sum,
 *   reduce(line, counts, emit) { emit(line, sum(counts)); },
 * });
 */
export const sum: Fold<number, number> = createFold(
  'sum',
  { start: () => 0, add, merge: add },
  (values) => {
    let total = 0;
    for (const value of values) total = add(total, value);
    return total;
  },
);
