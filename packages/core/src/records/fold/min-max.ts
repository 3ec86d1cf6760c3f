// The `min` and `max` folds.
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import { createFold, type Fold } from './fold.ts';

function finite(value: number): number {
  if (Number.isFinite(value)) return value + 0; // normalize -0, or the order of values would matter
  throw new InvalidValueError(
    `min() and max() expect finite numbers, got ${describeValue(value)}`,
    'Convert the value with Number(), and skip it if the result is NaN or infinite.',
  );
}

function extreme(
  name: string,
  start: number,
  isBetter: (a: number, b: number) => boolean,
): Fold<number, number> {
  const add = (best: number, value: number): number => {
    const checked = finite(value);
    return isBetter(checked, best) ? checked : best;
  };
  return createFold(name, { start: () => start, add, merge: add }, (values) => {
    let best = start;
    for (const value of values) best = add(best, value);
    return best;
  });
}

/**
 * Finds the smallest number, or `Infinity` if there are none. Use it as a job's `combine`, or call
 * it on the values in `reduce`.
 *
 * @throws `LISPING_E_VALUE` for NaN, an infinity or a non-number.
 * @example
 * min([3, 1, 2]); // 1
 */
export const min: Fold<number, number> = extreme('min', Infinity, (a, b) => a < b);

/**
 * Finds the largest number, or `-Infinity` if there are none. Use it as a job's `combine`, or call
 * it on the values in `reduce`.
 *
 * @throws `LISPING_E_VALUE` for NaN, an infinity or a non-number.
 * @example
 * max([3, 1, 2]); // 3
 */
export const max: Fold<number, number> = extreme('max', -Infinity, (a, b) => a > b);
