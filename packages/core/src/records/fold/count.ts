// Counts the values of a key.
import { rejectSurplusValues } from '../errors/surplus-arguments.ts';

/**
 * Counts the values by consuming them.
 *
 * `count` is not a fold and cannot be a job's `combine`, because `reduce` would then count partial
 * results instead of values. To count with a combiner, emit 1 and use `sum`.
 *
 * @example
 * count(['to', 'be', 'to']); // 3
 */
export function count(values: Iterable<unknown>): number;
export function count(values: Iterable<unknown>, ...surplus: unknown[]): number {
  rejectSurplusValues('count', surplus);
  let total = 0;
  for (const _ of values) total++;
  return total;
}
