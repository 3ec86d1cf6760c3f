// Builds the rows of a schema from columns whose values have been converted and checked in bulk.
import { compile, COMPILED_COLUMNS_MAX, objectLiteral } from '../compile.ts';
import type { Field, ScalarType } from '../types/column-type.ts';
import type { Column } from './column.ts';

/** Some rows of one column. */
export type Vector = FlatVector | NestedVector;

/** Lists, structs and maps are mutable, so each is created when its row is. */
interface NestedVector {
  readonly kind: 'nested';
  readonly create: (row: number) => unknown;
}

/** Scalars. A row has `values[indexes[row]]`, or null if that index is negative. */
export interface FlatVector {
  readonly kind: 'flat';
  /**
   * The checked values, in the type's `pageForm` if it has one. A Date, for example, is held as its
   * milliseconds.
   */
  readonly values: ArrayLike<unknown>;
  readonly indexes: Int32Array;
  readonly hasNulls: boolean;
}

/**
 * Returns the form in which a vector holds a value. For a Date, that is its time in milliseconds.
 */
function toVectorValue(column: Field, value: unknown): unknown {
  return value === null ? null : (pageFormOf(column)?.toPage(value) ?? value);
}

/** Returns a value from a file's path for one row, which the job may then modify. */
export function copyOfConstant(column: Field, constant: unknown): unknown {
  const pageForm = constant === null ? undefined : pageFormOf(column);
  return pageForm === undefined ? constant : pageForm.fromPage(pageForm.toPage(constant) as never);
}

function pageFormOf({ type }: Field): ScalarType['pageForm'] {
  return type.kind === 'scalar' ? type.pageForm : undefined;
}

/**
 * Where a column of the schema comes from: the file's column or the vector at `index`, or
 * `constant` if that is negative.
 */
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

/**
 * Generates a function with one object literal, in which each array access sees only one kind of
 * array.
 */
export function createToRows(sources: readonly ColumnSource[]): ToRows {
  if (sources.length > COMPILED_COLUMNS_MAX) return () => null;
  const parameters = sources
    .map((_, at) => `{ values: v${at}, indexes: i${at}, fromPage: t${at}, create: c${at} }`)
    .join(', ');
  const literal = objectLiteral(sources.map((each, at) => [each.column.name, loadOf(each, at)]));
  const bind = compile<RowAt, unknown>(`((${parameters}) => (row) => (${literal}))(...values)`);
  return (vectors) => {
    const given = sources.map(({ column, index, constant }) => {
      const fromPage = pageFormOf(column)?.fromPage;
      if (index < 0) return { values: toVectorValue(column, constant), fromPage };
      const vector = vectors[index] ?? null;
      if (vector?.kind !== 'flat') return vector;
      return vector.hasNulls && !column.isNullable ? null : { ...vector, fromPage };
    });
    return bind === null || given.includes(null) ? null : bind(given);
  };
}

/** Returns the source of the expression for the column's value in `row`. */
function loadOf({ column, index, constant }: ColumnSource, at: number): string {
  const fromPage = (stored: string): string => (pageFormOf(column) ? `t${at}(${stored})` : stored);
  if (index < 0) return constant === null ? 'null' : fromPage(`v${at}`);
  if (column.type.kind !== 'scalar') return `c${at}(row)`;
  const value = fromPage(`v${at}[i${at}[row]]`);
  return column.isNullable ? `i${at}[row] < 0 ? null : ${value}` : value;
}
