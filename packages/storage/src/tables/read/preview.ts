// The schema and the first rows of a table, for `lisping head`.
import {
  compareStrings,
  plural,
  type InputFormat,
  type TableColumn,
  type Warning,
} from '@lisping/core';
import { parquet, type Schema } from '@lisping/core/formats';
import { firstRecords } from '@lisping/core/formats/first-records';
import type { Preview } from '@lisping/core/formats/preview';
import { toDeclaration } from '@lisping/core/formats/tables';
import { runRangeReader, type FileRef } from '@lisping/storage/io';
import { unsupportedError } from '../errors.ts';
import type { ReadableFiles } from '../metadata/files.ts';
import type { LakeTable } from '../lake-table.ts';
import type { Table } from '../table.ts';
import { scanTable } from './scan.ts';
import { showDecimals } from './show-decimals.ts';

export interface TablePreview extends Preview {
  readonly warnings: readonly Warning[];
}

/**
 * Returns the table's schema and up to `count` rows. The schema comes from the metadata, so an
 * empty table has one.
 */
export async function previewTable(
  files: ReadableFiles,
  table: LakeTable,
  count: number,
): Promise<Preview> {
  const found = await firstRows(files, table, declareReadable(table), count);
  // Suggest `int`, a JavaScript number, for a 64-bit column, unless one of its known values needs a
  // `bigint`.
  const safe = safeIntegerColumns(table, found);
  const schema = schemaOf(
    table.columns.map((column) =>
      safe.has(column)
        ? { ...column, type: 'int' }
        : narrowChildren(
            column,
            found.map((row) => row[column.name]),
          ),
    ),
  );
  // Read the rows again, so that they have the types of the suggested schema.
  const typed = await firstRows(files, table, schema, count);
  const rows = typed.map((row) => showDecimals(row, table.columns));
  const version = table.version === null ? 'without a commit' : `at version ${table.version}`;
  const notes = [
    `${table.kind} table ${version}, with ${plural(table.files.length, 'file')}.`,
    ...noteOmitted(table, schema),
  ];
  return { format: 'parquet', options: { schema }, columns: Object.keys(schema), rows, notes };
}

export type Row = Preview['rows'][number];

/**
 * Returns the schema of all columns that Lisping can read.
 *
 * @throws `LISPING_E_TABLE_FORMAT` if there are none.
 */
export function declareReadable({ columns, root }: Table): Schema {
  const schema = schemaOf(columns);
  if (Object.keys(schema).length > 0) return schema;
  throw unsupportedError(root, 'read', 'only columns of other types');
}

export function noteOmitted({ columns }: Table, schema: Schema): string[] {
  const omitted = columns.map(({ name }) => name).filter((name) => !Object.hasOwn(schema, name));
  if (omitted.length === 0) return [];
  return [`The schema leaves out these columns, since no type holds them: ${omitted.join(', ')}.`];
}

export function readFirstRows(
  files: ReadableFiles,
  file: FileRef,
  format: InputFormat<Row>,
  count: number,
): Promise<Row[]> {
  return runRangeReader(
    files,
    file,
    firstRecords(format, file, { min: count, max: count }, () => {}),
  );
}

/**
 * Returns the schema that a program would declare for these columns, without those whose type
 * Lisping lacks.
 */
function schemaOf(columns: readonly TableColumn[]): Schema {
  return Object.fromEntries(
    columns.flatMap((column) => {
      const type = toDeclaration(column);
      return type === null ? [] : [[column.name, type]];
    }),
  );
}

async function firstRows(
  files: ReadableFiles,
  table: LakeTable,
  schema: Schema,
  count: number,
): Promise<Row[]> {
  const format = parquet({ schema });
  const rows: Row[] = [];
  for (const dataFile of table.files.toSorted((a, b) => compareStrings(a.location, b.location))) {
    const wanted = count - rows.length;
    if (wanted <= 0) break;
    for (const file of await scanTable(files, { ...table, files: [dataFile] })) {
      for (const row of await readFirstRows(files, file, format, wanted)) rows.push(row);
    }
  }
  return rows;
}

/**
 * Returns the columns of 64 bits whose values in `rows` and in the table's metadata are all safe
 * integers.
 */
function safeIntegerColumns({ columns, files }: LakeTable, rows: readonly Row[]): Set<TableColumn> {
  const safe = new Set(
    columns.filter(
      ({ name, type, initialValue }) =>
        type === 'bigint' && isSafe(initialValue) && rows.every((row) => isSafe(row[name])),
    ),
  );
  for (const file of files) {
    const ranges = file.rangesOf([...safe]);
    const constants = new Map(Object.entries(file.constants));
    for (const column of safe) {
      const range = ranges.get(column.name);
      if (![range?.min, range?.max, constants.get(column.name)].every(isSafe)) safe.delete(column);
    }
  }
  return safe;
}

/**
 * Changes `bigint` to `int` inside a list, a map or a struct, wherever the column's `values` have
 * only safe integers. The ranges of a table's files cover only top-level columns, so they cannot
 * help here.
 */
function narrowChildren(column: TableColumn, values: readonly unknown[]): TableColumn {
  const children = column.children?.map((child, position) => {
    const inner = values.flatMap((value) => childValues(column, child, position, value));
    const isInt = child.type === 'bigint' && [child.initialValue, ...inner].every(isSafe);
    return isInt ? { ...child, type: 'int' } : narrowChildren(child, inner);
  });
  return { ...column, children };
}

/**
 * Returns the values of `child` within one value of `parent`. A map is an array of `[key, value]`
 * pairs.
 */
function childValues(
  parent: TableColumn,
  child: TableColumn,
  position: number,
  value: unknown,
): unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  if (!Array.isArray(value)) return [Reflect.get(value, child.name)];
  return parent.type === 'map' ? value.map((pair: readonly unknown[]) => pair[position]) : value;
}

function isSafe(value: unknown): boolean {
  return Number.isSafeInteger(Number(value ?? 0));
}
