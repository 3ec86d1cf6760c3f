// Checks that the output of a program fits a table. Lisping never changes a table's schema, since a typo would then
// become a column.
import { LispingError, shellQuote, type TableColumn } from '@lisping/core';
import { parseScalar, toTableColumn } from '@lisping/formats/tables';
import { existsError, type OutputLayout } from '@lisping/io';
import type { Table, TableDefinition, TableWriter, TypedPartitionField } from '../table.ts';

/** The most digits of a decimal in either table format. */
const PRECISION_MAX = 38;

/**
 * Returns the columns and the partitions that a program writes. Its partition columns come last.
 *
 * @throws `LISPING_E_USAGE` unless the program has one Parquet output, whose schema has its partition columns.
 */
export function definitionOf(layouts: readonly OutputLayout[], name: string): TableDefinition {
  const [layout, other] = layouts;
  const isOneOutput = layout?.directory === '' && other === undefined;
  if (!isOneOutput || layout.schema?.format !== 'parquet' || layout.isOfJob === true) {
    throw new LispingError('LISPING_E_USAGE', `The table ${name} cannot hold this output`, {
      hint: 'Export one dataset that is written as Parquet, as in `export default rows.write(parquet({ schema }))`.',
    });
  }
  const partitionColumns = layout.partitionBy.map(({ name: column, type }) => {
    if (type !== undefined) return toTableColumn(column, type);
    throw new LispingError(
      'LISPING_E_USAGE',
      `The partition column "${column}" of the table ${name} needs a type`,
      {
        hint: 'Add it to the schema of the output.',
      },
    );
  });
  const stored = layout.schema.columns.map(([column, declaration]) =>
    toTableColumn(column, declaration),
  );
  return {
    columns: [...stored, ...partitionColumns],
    partitionBy: partitionColumns.map((column) => column.name),
  };
}

/** @throws `LISPING_E_USAGE` if other programs could not read a table with these columns. */
export function assertCreatable(columns: readonly TableColumn[], name: string): void {
  const refuse = (problem: string, hint: string): never => {
    throw new LispingError('LISPING_E_USAGE', `Cannot create the table ${name}: ${problem}`, {
      hint,
    });
  };
  const seen = new Set<string>();
  for (const { name: column, type, children = [] } of columns) {
    if (seen.has(column.toLowerCase()))
      refuse(`two columns called "${column}" differ only in case`, 'Rename one of them.');
    seen.add(column.toLowerCase());
    if (Number(/^decimal\((\d+)/.exec(type)?.[1] ?? 0) > PRECISION_MAX)
      refuse(`the column "${column}" is a ${type}`, `Give it at most ${PRECISION_MAX} digits.`);
    assertCreatable(children, name);
  }
}

interface FitOptions {
  /** The output as the user has named it. */
  readonly name: string;
  /** True if the run reads the table and replaces rows of it. A column that it leaves out would lose its values. */
  readonly isRewrite: boolean;
  /** True if the run replaces each partition that gets rows. */
  readonly replacesWritten: boolean;
}

/** @throws `LISPING_E_OUTPUT_EXISTS` if the program has other partitions, or `LISPING_E_TABLE_MISMATCH` for other columns. */
export function assertFits(
  written: TableDefinition,
  table: Table,
  writer: TableWriter,
  { name, isRewrite, replacesWritten }: FitOptions,
): void {
  const subject = `The ${table.kind} table ${name}`;
  const sources = writer.partitions.map(({ column }) => column);
  // A program that names its partitions relies on them to decide which old rows it replaces.
  const mayDiffer = replacesWritten && writer.partitions.some(isCoarse);
  if (
    written.partitionBy.length > 0 &&
    (mayDiffer || written.partitionBy.join('\0') !== sources.join('\0'))
  ) {
    const levels = writer.partitions.map(describeLevel).join(', ');
    const actual = levels === '' ? 'has no partitions' : `is partitioned by ${levels}`;
    const replaced =
      levels === '' ? 'all rows of the table' : `all old rows of each ${levels} that gets a row`;
    const warning = replacesWritten
      ? ` With \`--overwrite-partitions written\`, the run then deletes ${replaced}.`
      : '';
    throw existsError(
      `${subject} ${actual}, but partitionBy has ${written.partitionBy.join(', ')}`,
      `Remove \`partitionBy\`, since the table decides its partitions.${warning}`,
    );
  }
  const unwritable = table.columns.find(
    (column) => !isWritable(column) && written.columns.some((each) => each.name === column.name),
  );
  if (unwritable !== undefined)
    throw new LispingError(
      'LISPING_E_TABLE_MISMATCH',
      `${subject} has the type ${unwritable.type} in the column "${unwritable.name}", which Lisping cannot write`,
      {
        hint: "Write to another table or directory, and load that with the table's own tools.",
      },
    );
  const lacked = sources.find(
    (source) => !written.columns.some((column) => column.name === source),
  );
  const misfit =
    lacked === undefined
      ? findMisfit(written.columns, table.columns, isRewrite)
      : `needs its partition column "${lacked}"`;
  if (misfit === undefined) return;
  throw new LispingError('LISPING_E_TABLE_MISMATCH', `${subject} ${misfit}`, {
    hint: `Write the schema that \`lisping head ${shellQuote(name)}\` prints. Lisping does not change the schema of a table.`,
  });
}

/** Returns true if one partition of a level holds several values of its column. */
function isCoarse({ transform, type }: TypedPartitionField): boolean {
  return transform !== 'identity' && !(transform === 'day' && type === 'day');
}

function describeLevel({ transform, column }: TypedPartitionField): string {
  return transform === 'identity' ? column : `${transform}(${column})`;
}

/** Returns false for a type that a schema can only read, such as `short` or `uuid`. A nested field may be left out. */
function isWritable({ type, children }: TableColumn): boolean {
  return children !== undefined || parseScalar(type, '') !== undefined;
}

/** Says why the `existing` columns cannot hold the `written` ones, if they cannot. `prefix` is the path of their parent. */
function findMisfit(
  written: readonly TableColumn[],
  existing: readonly TableColumn[],
  isRewrite: boolean,
  prefix = '',
): string | undefined {
  for (const { name, type, isNullable, children = [] } of written) {
    const path = prefix + name;
    const column = existing.find((each) => each.name === name);
    if (column === undefined) return `has no column "${path}"`;
    if (column.type !== type)
      return `has the type ${column.type} in the column "${path}", and not ${type}`;
    if (isNullable && !column.isNullable) return `allows no null in the column "${path}"`;
    const inner = findMisfit(children, column.children ?? [], isRewrite, `${path}.`);
    if (inner !== undefined) return inner;
  }
  for (const { name, isNullable } of existing) {
    if (written.some((each) => each.name === name)) continue;
    if (!isNullable) return `needs the column "${prefix}${name}"`;
    if (isRewrite)
      return `would lose the values of its column "${prefix}${name}", since the run reads its rows and replaces them`;
  }
  return undefined;
}
