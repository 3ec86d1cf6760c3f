// Bounds the work of `lisping head` on an input with very many columns.
//
// A row has a value for every column, even if its record is short. So a header of 100,000 names
// above 100,000 lines of `1,2` is a file of 1 MB, but a table of ten billion cells.
import { formatCount, LispingError, type InputFormat, type RangeReader } from '@lisping/core';

/** The most columns, including nested fields, for which a schema is guessed. */
export const COLUMNS_MAX = 100_000;
/** The cells in a sample of 4 MiB whose fields have one character. */
const CELLS_MAX = 2 * 1024 * 1024;

/** Reads the first rows of one file. It stops at `rowsAllowed`, unless more are to be shown. */
export type ReadRows = <R>(format: InputFormat<R>, rowsAllowed?: number) => RangeReader<R[]>;

/** @throws `LISPING_E_LIMIT` if a file has more than `COLUMNS_MAX` columns. */
export function assertColumnCount(count: number, file: string): void {
  if (count <= COLUMNS_MAX) return;
  throw new LispingError(
    'LISPING_E_LIMIT',
    `${file} has ${formatCount(count)} columns, and \`lisping head\` shows at most ${formatCount(COLUMNS_MAX)}`,
    {
      hint: 'If its line breaks were lost, export it again. Otherwise write the schema yourself: a run can read more columns.',
    },
  );
}

/** Returns how many rows of this width a sample may have. It may always have a cell per byte. */
export function countRowsAllowed(width: number, sampleBytes = 0): number {
  return Math.ceil(Math.max(CELLS_MAX, sampleBytes) / width);
}

/**
 * Returns the fields of each column. A short row adds nothing to the columns that it lacks, so the
 * cost is that of the fields that exist.
 */
export function listColumns(rows: readonly (readonly string[])[]): string[][] {
  const columns: string[][] = [];
  for (const fields of rows)
    for (let at = 0; at < fields.length; at++) (columns[at] ??= []).push(fields[at]!);
  return columns;
}
