// A top-level field of a schema.
import type { ColumnType, Field } from '../types/column-type.ts';
import type { ColumnName } from './names.ts';

export interface Column<T extends ColumnType = ColumnType> extends Field<T>, ColumnName {
  /** The paths that a file may lack without a warning. */
  readonly optional: readonly string[];
}
