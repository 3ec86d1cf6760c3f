// Builds the rows of a schema from columns whose values have been converted and checked in bulk.
import { compile, COMPILED_COLUMNS_MAX, objectLiteral } from '../compile.ts';
import type { Column } from './schema.ts';

/** Some rows of one column. A row has `values[indexes[row]]`, or null if that index is negative. */
export interface Vector {
  /** They fit the type of the column, in the form that `toVectorValue` gives. */
  readonly values: ArrayLike<unknown>;
  readonly indexes: Int32Array;
  readonly hasNulls: boolean;
}

/** The types whose values are mutable, so that rows must not share one from a dictionary. */
const REBUILT: Partial<
  Record<Column['type'], { store(value: unknown): unknown; source(stored: string): string }>
> = {
  date: { store: Number, source: (time) => `new Date(${time})` },
};

/** Returns the form in which a vector holds a value. For a Date, that is its time in milliseconds. */
export function toVectorValue(type: Column['type'], value: unknown): unknown {
  return REBUILT[type]?.store(value) ?? value;
}

/** Where a column of the schema comes from: the vector `index`, or `constant` if that is negative. */
export interface ColumnSource {
  readonly column: Column;
  readonly index: number;
  readonly constant: unknown;
}

type RowAt = (row: number) => object;

/**
 * Takes a vector for each column that is read from the file, or null if a value in it does not fit.
 * Returns null if the rows must be built one by one, which also reports their errors.
 */
export type ToRows = (vectors: readonly (Vector | null)[]) => RowAt | null;

/** Generates a function with one object literal, in which every load sees one kind of array. */
export function createToRows(sources: readonly ColumnSource[]): ToRows {
  if (sources.length > COMPILED_COLUMNS_MAX) return () => null;
  const parameters = sources.map((_, at) => `{ values: v${at}, indexes: i${at} }`).join(', ');
  const literal = objectLiteral(sources.map((each, at) => [each.column.name, loadOf(each, at)]));
  const bind = compile<RowAt, unknown>(`((${parameters}) => (row) => (${literal}))(...values)`);
  return (vectors) => {
    const given = sources.map(({ column, index, constant }) => {
      if (index < 0) return { values: constant };
      const vector = vectors[index] ?? null;
      return vector?.hasNulls === true && !column.isNullable ? null : vector;
    });
    return bind === null || given.includes(null) ? null : bind(given);
  };
}

/** Returns the source of the expression for the column's value in `row`. */
function loadOf({ column: { type, isNullable }, index }: ColumnSource, at: number): string {
  if (index < 0) return `v${at}`;
  const stored = `v${at}[i${at}[row]]`;
  const value = REBUILT[type]?.source(stored) ?? stored;
  return isNullable ? `i${at}[row] < 0 ? null : ${value}` : value;
}
