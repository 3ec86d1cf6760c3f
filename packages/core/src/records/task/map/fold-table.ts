// In-mapper combining: a table from key to fold accumulator.
//
// For example, with `sum`, the pairs (to, 1), (be, 1) and (to, 1) leave two entries, (to, 2) and
// (be, 1). The task drains the entries into its output when the table is full, and at the end.
import type { FoldDefinition } from '../../fold/fold.ts';
import type { CollectorContext } from './collector.ts';
import type { EncodedPairs } from './pair-writer.ts';

/** The estimated overhead of each key. */
export const KEY_BYTES = 160;
/** A V8 Map holds at most 2^24 entries. */
export const KEYS_MAX: number = 2 ** 23;

export type AnyFold = FoldDefinition<unknown, unknown>;

export interface TaskState extends Pick<
  CollectorContext,
  'failures' | 'position' | 'mayValuesWait' | 'heap'
> {
  /** Tells the host which record to name if the task hangs or dies. With null, it names none. */
  readonly onRecord?: ((offset: number | null) => void) | undefined;
}

/** The accumulators of one map task. */
export interface FoldTable {
  /** Folds a value into its key's accumulator. */
  add(key: unknown, value: unknown): void;
  /** Like `add`, for a key given as a byte range. Requires `encoder.takesRanges`. */
  addRange(bytes: Uint8Array, start: number, end: number, value: unknown): void;
  /** Returns whether the table must be drained, given a limit for its memory. */
  isFull(bytes: number): boolean;
  /**
   * Writes one pair per key, and empties the table. If values wait (see `waiting-values.ts`), it
   * calls the fold, and may write far more than the table holds.
   */
  drain(pairs: EncodedPairs): void;
  /** Calls `drain` if values wait, and makes the table fold all later values at once. */
  finishWaiting?(drain: () => void): void;
}

export function foldError({ failures }: TaskState, cause: unknown): Error {
  return failures.rejectedOrThrew('value', 'combine', cause);
}
