// Checks that the output of a program fits a Hive table. The metastore's columns decide, and not
// the old files, which may have other formats and fewer columns. Names match in any case, as in
// Hive.
import {
  LispingError,
  shellCommand,
  type PartitionColumn,
  type TableColumn,
  type TableTarget,
} from '@lisping/core';
import { findByName, findLimit, toTableColumn } from '@lisping/core/formats/tables';
import type { OutputLayout } from '@lisping/storage/io';
import type { HiveTable } from '../table.ts';

/** How a program's output is arranged in a table. */
export interface FittedOutput {
  /** Its partition columns have the table's names, and each has a type. */
  readonly layout: OutputLayout;
  readonly target: TableTarget;
}

/**
 * `isRewrite` is true if the run reads the table and replaces rows of it. Any other run may leave
 * out columns, which are then null.
 *
 * @throws `LISPING_E_TABLE_FORMAT` unless the program writes `hive()`, or
 * `LISPING_E_TABLE_MISMATCH`.
 */
export function fitOutput(
  table: HiveTable,
  layout: OutputLayout,
  isRewrite: boolean,
): FittedOutput {
  const { schema } = layout;
  if (schema?.format !== 'parquet' || schema.dialect !== 'hive' || layout.isWrittenByJob === true) {
    const message = `The Hive table ${table.location} can only hold a dataset that is written with hive()`;
    throw new LispingError('LISPING_E_TABLE_FORMAT', message, {
      hint: `Export \`rows.write(hive({ schema }))\`, which stores decimals, days and times as Hive does. ${headCommand(table)} prints the schema.`,
    });
  }
  const levels = matchPartitionColumns(table, layout.partitionBy);
  const columns = schema.columns.map(([name, declaration]) => toTableColumn(name, declaration));
  assertColumnsFit(table, columns, table.storedColumns, '');
  const omitted = findOmitted(columns, table.storedColumns);
  if (isRewrite && omitted !== undefined) {
    const problem = `would lose the values of its column "${omitted.name}", since the run reads its rows and replaces them`;
    throw mismatchError(table, problem);
  }
  return {
    layout: { ...layout, partitionBy: levels.map(({ name, type }) => ({ name, type })) },
    target: {
      columns: table.storedColumns,
      partitions: levels.map(({ name, column }) => ({ name, column, transform: 'identity' })),
      alphabet: 'unicode',
    },
  };
}

/**
 * Returns each partition column of the table, with the program's `type`, and with its name there as
 * `column`.
 */
function matchPartitionColumns(
  table: HiveTable,
  partitionBy: readonly PartitionColumn[],
): (PartitionColumn & { readonly column: string })[] {
  const { partitionColumns } = table;
  if (partitionBy.length !== partitionColumns.length) throw partitioningError(table, partitionBy);
  // A column that is not in the program's schema is written as text.
  return partitionBy.map(({ name, type = 'string?' }, at) => {
    const existing = partitionColumns[at];
    if (existing === undefined || existing !== findByName(partitionColumns, name))
      throw partitioningError(table, partitionBy);
    assertTypeFits(table, toTableColumn(name, type), existing, name);
    return { name: existing.name, column: name, type };
  });
}

/** `prefix` is the path of the columns' parent. */
function assertColumnsFit(
  table: HiveTable,
  written: readonly TableColumn[],
  existing: readonly TableColumn[],
  prefix: string,
): void {
  for (const column of written) {
    const path = prefix + column.name;
    const old = findByName(existing, column.name);
    if (old === undefined) throw mismatchError(table, `has no column "${path}"`);
    if (findByName(written, column.name) !== column)
      throw mismatchError(table, `would get the column "${path}" twice, since Hive ignores case`);
    // A file holds Hive's TIMESTAMP as an instant, so a program may also give one.
    if (column.type === 'timestamp' && old.type === 'datetime') continue;
    assertTypeFits(table, column, old, path);
    const { children = [] } = column;
    assertColumnsFit(table, children, old.children ?? [], `${path}.`);
    const omitted = findOmitted(children, old.children ?? []);
    if (omitted !== undefined)
      throw mismatchError(table, `needs the field "${path}.${omitted.name}"`);
  }
}

function assertTypeFits(
  table: HiveTable,
  { type }: TableColumn,
  old: TableColumn,
  path: string,
): void {
  const needed = findLimit(old.type)?.writtenAs ?? old.type;
  if (type !== needed)
    throw mismatchError(table, `needs the type ${needed} in the column "${path}", and not ${type}`);
}

function findOmitted(
  written: readonly TableColumn[],
  existing: readonly TableColumn[],
): TableColumn | undefined {
  return existing.find(({ name }) => findByName(written, name) === undefined);
}

function partitioningError(
  table: HiveTable,
  partitionBy: readonly PartitionColumn[],
): LispingError {
  const given = partitionBy.map(({ name }) => name).join(', ');
  const written = given === '' ? 'the output has no partitionBy' : `partitionBy has ${given}`;
  const names = table.partitionColumns.map(({ name }) => name);
  if (names.length === 0)
    return mismatchError(table, `has no partitions, but ${written}`, 'Remove `partitionBy`.');
  const list = names.map((name) => `'${name}'`).join(', ');
  return mismatchError(
    table,
    `is partitioned by ${names.join(', ')}, but ${written}`,
    `Write it as in \`write(hive({ schema }), { partitionBy: [${list}] })\`.`,
  );
}

export function mismatchError(table: HiveTable, problem: string, hint?: string): LispingError {
  return new LispingError(
    'LISPING_E_TABLE_MISMATCH',
    `The Hive table ${table.location} ${problem}`,
    {
      hint:
        hint ??
        `Write the schema that ${headCommand(table)} prints. No flag changes the columns of a Hive table: use \`ALTER TABLE\` for that.`,
    },
  );
}

function headCommand({ location }: HiveTable): string {
  return shellCommand`lisping head ${location}`;
}
