// A top-level field of a schema.
import type { ColumnType, Field } from '../types/column-type.ts';
import type { ColumnName } from './names.ts';

export interface Column<T extends ColumnType = ColumnType> extends Field<T>, ColumnName {
  /** The paths that a file may lack without a warning. */
  readonly optional: readonly string[];
  /** The paths that are read although the program does not use them. A file may lack them too. */
  readonly unused?: readonly string[];
}
