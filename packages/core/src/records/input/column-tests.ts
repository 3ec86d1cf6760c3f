// The tests with which a columnar reader drops rows before it builds them. A test only predicts
// what the task would do: every filter still runs, so keeping a row is always correct.
//
// For example, with `filter((row) => row.country === 'DE')`, the test of `country` rejects the
// value 'FR'.
import type { ColumnRange } from './table-file.ts';

/**
 * What a test says about the rows that have one value. `unknown` keeps them, as `accepts` does, but
 * has cost an exception, which is slow.
 */
export type ColumnVerdict = 'accepts' | 'rejects' | 'unknown';

export interface ColumnTest {
  readonly column: string;
  /** Tests one value of the column, given in the form that it has in a row. */
  readonly judge: (value: unknown) => ColumnVerdict;
}

/**
 * Judges many rows of one file at once, by the file's partition and by the ranges of their columns.
 */
export interface RangeTest {
  /** The columns whose ranges can matter. */
  readonly columns: readonly string[];
  /**
   * Returns true only if the task would drop every row of the file whose values lie within
   * `ranges`.
   */
  readonly rejectsAll: (ranges: ReadonlyMap<string, ColumnRange<unknown>>) => boolean;
  /** Counts rows that the reader has skipped, in place of `onDropped`. */
  readonly onSkipped: (rows: number) => void;
}

export interface ColumnTests {
  /**
   * The receiver of the rows that the tests are about. A reader must ignore the tests if it emits
   * to any other function, because a format that wraps the reader may change its rows.
   */
  readonly emit: unknown;
  /**
   * Returns the tests. It calls the user's filters, so only a reader that uses tests asks for them.
   */
  readonly list: () => readonly ColumnTest[];
  /** Counts rows that the reader has dropped, since they are still input. */
  readonly onDropped: (rows: number) => void;
  readonly rangeTest?: RangeTest;
}
