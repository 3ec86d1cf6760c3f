// The interface of the tables in which a map task combines its pairs, and what they have in common.
import type { FoldDefinition } from '../../fold/fold.ts';
import type { CollectorContext } from './collector.ts';
import type { EncodedPairs } from './pair-writer.ts';

/** The estimated overhead of each key. */
export const KEY_BYTES = 160;
/** A V8 Map holds at most 2^24 entries. */
export const KEYS_MAX: number = 2 ** 23;

export type AnyFold = FoldDefinition<unknown, unknown>;
export type TaskState = Pick<CollectorContext, 'failures' | 'position'>;

/** The accumulators of one map task. */
export interface FoldTable {
  /** Folds a value into its key's accumulator. */
  add(key: unknown, value: unknown): void;
  /** Like `add`, for a key given as a byte range. Requires `encoder.takesRanges`. */
  addRange(bytes: Uint8Array, start: number, end: number, value: unknown): void;
  /** Returns whether the table must be drained, given a limit for its memory. */
  isFull(bytes: number): boolean;
  /** Writes one pair per key, and empties the table. */
  drain(pairs: EncodedPairs): void;
}

export function foldError({ failures }: TaskState, cause: unknown): Error {
  return failures.rejectedOrThrew('value', 'combine', cause);
}
