// Folds: associative, commutative aggregations that the engine applies in memory during a map task.
// Built-in folds are recognized by a registered symbol, because a job file and its host may each
// load their own copy of this module.
import { rejectSurplusValues } from '../errors/surplus-arguments.ts';

const FOLD: unique symbol = Symbol.for('lisping.fold') as never; // cast to unique

/**
 * A custom combiner that folds the values of a key into an accumulator. The result must not depend
 * on the order or grouping of the values. `reduce` receives the accumulators, usually one per map
 * task, and is responsible for merging them.
 *
 * @typeParam V - The values that `map` emits.
 * @typeParam A - The accumulator. The job's `value` codec must be able to encode it.
 *
 * @example
 * const largest: FoldDefinition<string> = {
 *   start: () => '',
 *   add: (best, word) => (word > best ? word : best),
 *   merge: (left, right) => (right > left ? right : left),
 * };
 */
export interface FoldDefinition<V, A = V> {
  /** Returns a new, empty accumulator. */
  start(): A;
  /** Adds a value. May modify and return `accumulator`. */
  add(accumulator: A, value: V): A;
  /** Merges two accumulators. May modify and return `left`. */
  merge(left: A, right: A): A;
}

/**
 * A built-in fold, such as `sum`. It can be a job's `combine`, and `reduce` can call it to
 * aggregate values or accumulators into the final result.
 */
export interface Fold<V, A = V> extends FoldDefinition<V, A> {
  readonly [FOLD]: string;
  (values: Iterable<V | A>): V;
}

/** Creates a built-in fold. `ofValues` implements its call signature. */
export function createFold<V, A>(
  name: string,
  definition: FoldDefinition<V, A>,
  ofValues: (values: Iterable<V | A>) => V,
): Fold<V, A> {
  const call = (values: Iterable<V | A>, ...surplus: unknown[]): V => {
    rejectSurplusValues(name, surplus);
    return ofValues(values);
  };
  return Object.assign(call, definition, { [FOLD]: name });
}

/**
 * Returns the name of a built-in fold, or null. A copy made by spreading may have other methods.
 */
export function builtInFoldName(fold: FoldDefinition<unknown, unknown>): string | null {
  return typeof fold === 'function' && FOLD in fold ? String(fold[FOLD]) : null;
}

/** Returns whether `value` is a built-in fold or an object with `start`, `add` and `merge`. */
export function isFold(value: unknown): value is FoldDefinition<unknown, unknown> {
  if (typeof value === 'function') return FOLD in value;
  if (typeof value !== 'object' || value === null) return false;
  return (
    'start' in value &&
    typeof value.start === 'function' &&
    'add' in value &&
    typeof value.add === 'function' &&
    'merge' in value &&
    typeof value.merge === 'function'
  );
}
