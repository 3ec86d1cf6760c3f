// The columns of a file that does not name them, such as text. They are the table's columns in
// their order, without those of its partitions. For a table that is read by its path, the schema
// stands for the table.
import type { FileBase, TableColumn } from '@lisping/core';
import { assertOrderIsKnown } from '../schema/column-order.ts';
import { positionIgnoringCase } from '../schema/name-index.ts';
import { lookUpName, type ColumnName } from '../schema/names.ts';
import { partitionsOf } from '../schema/partitions.ts';
import type { Column } from '../schema/column.ts';
import { childrenOf, type Field } from '../types/column-type.ts';

export interface StoredColumns {
  readonly columns: readonly TableColumn[];
  /**
   * Where the columns come from. A schema may skip a column or have a wrong type, which would shift
   * or change values without a sign. So with a schema, readers report some things that Hive passes
   * over.
   */
  readonly source: 'metastore' | 'schema';
}

export const LIST_ALL_COLUMNS_HINT =
  'These are matched by position, so the schema must list all of them, in the order of `DESCRIBE TABLE`. A column with a `column=value` directory in the path does not count. A table that is read as table://DATABASE.NAME needs only the columns in use.';

export function listStoredColumns(
  schema: readonly Column[],
  file: string,
  base: FileBase | undefined,
): StoredColumns {
  const partitions = partitionsOf(file, base);
  const isStored = ({ name }: TableColumn): boolean =>
    lookUpName(partitions, { name, ignoresCase: true }) === undefined;
  if (base?.table !== undefined)
    return { columns: base.table.columns.filter(isStored), source: 'metastore' };
  return { columns: schema.map(asTableColumn).filter(isStored), source: 'schema' };
}

/** @throws `LISPING_E_FORMAT` if the columns are from a schema that has lost their order. */
export function assertReadableByPosition({ columns, source }: StoredColumns, file: string): void {
  if (source === 'metastore') return;
  assertOrderIsKnown(columns, {
    subject: `Reading ${file}, which has no column names,`,
    alternative:
      'If other files of the table have names, read it as table://DATABASE.NAME instead.',
  });
}

/** Returns the position of a declared column or field among the stored ones, or -1. */
export function indexOfName(stored: readonly ColumnName[], { name }: ColumnName): number {
  return positionIgnoringCase(stored, name);
}

export function asTableColumn(field: Field): TableColumn {
  const children = childrenOf(field).map(asTableColumn);
  return { name: field.name, type: field.type.name, isNullable: true, children };
}
