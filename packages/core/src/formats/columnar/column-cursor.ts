// The position in one column of a row group. A column is decoded in pages, each of which has some
// consecutive rows.
import type { Vector } from '../schema/vectors.ts';

export interface ColumnCursor {
  /** The row after the current page. */
  readonly end: number;
  /** Moves on to the page with this row of the group. It converts no values. */
  seek(row: number): void;
  /**
   * Returns the rows from `first` to the end of its page. The result is valid until the next call.
   *
   * @param wanted - The only rows that the caller will look at, as ascending numbers in the group.
   * Null means all.
   */
  read(first: number, wanted: Int32Array | null): Rows;
}

/** Some consecutive rows of one column, which are numbered from 0. */
export interface Rows {
  /**
   * The values with the type of the schema. Null if there is no schema, or if a value does not fit
   * it.
   */
  readonly vector: Vector | null;
  /**
   * Returns a value as the file has it.
   *
   * @throws `LISPING_E_RECORD` for a time that is out of range.
   */
  storedValueAt(this: void, row: number): unknown;
}
