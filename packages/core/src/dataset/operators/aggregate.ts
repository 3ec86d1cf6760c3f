// The interface of an aggregate, such as `count` or `sum`. For each group, a map task `start`s an
// accumulator and `add`s the value that `select` takes from each row. The reduce task `merge`s the
// accumulators of all map tasks, and takes the `result`. An accumulator crosses the shuffle, so it
// may hold only values that a row can hold.
import type { Packing } from '@lisping/core';
import type { Getter } from './keys.ts';

export interface Aggregate<A = unknown> {
  /** Returns the value that a row contributes. */
  readonly select: Getter;
  start(): A;
  /**
   * Adds a selected value to the accumulator. A built-in aggregate copies any part of the value
   * that it keeps.
   */
  add(total: A, value: unknown): A;
  merge(left: A, right: A): A;
  result(total: A): unknown;
  /**
   * Stores the accumulator as a few doubles, so that a group needs no object. Absent if that is
   * rarely possible.
   */
  readonly packing?: NumericPacking<A>;
  /**
   * Estimates the accumulator's memory in constant time. Present for a built-in accumulator whose
   * size varies.
   */
  bytesOf?(total: A): number;
  /**
   * Returns the part of `bytesOf` that must fit in a task's memory. Present if the accumulator
   * keeps a group's values.
   */
  groupBytesOf?(total: A): number;
  /** True for a user-defined fold, which may not be associative and commutative. */
  readonly isCustom?: true;
}

/** Converts an accumulator to a fixed number of doubles and back, and adds to it in that form. */
export interface NumericPacking<A = unknown> extends Packing<A> {
  readonly tryAdd: TryAdd;
  /**
   * The body of `tryAdd` for a `value` that is a number, as source text that sets `isAdded` instead
   * of returning. add-row.ts pastes it into a generated function, to avoid a call: V8 inlines only
   * a few calls into one function, and allocates an object for each double that it passes to the
   * others.
   */
  readonly addNumberSource?: string;
}

/**
 * Adds a value to the packed accumulator that starts at `at`. Returns false if the result cannot be
 * packed or the value is invalid. The caller must then add the value to an unpacked accumulator,
 * and merge the two later.
 */
export type TryAdd = (numbers: Float64Array, at: number, value: unknown) => boolean;

/**
 * The state of one group: one accumulator per aggregate, followed by the "form" of the group's key.
 * Keys such as 1 and 1n are equal, and the form says which of them to output. Of several forms, the
 * smallest is kept.
 */
export type Totals = unknown[];
