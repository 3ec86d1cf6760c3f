// Checks that the output of a program fits a table. A run adds columns only with `--add-columns`,
// since a typo would otherwise become a column.
import { LispingError, shellCommand, type TableColumn, usageError } from '@lisping/core';
import { parseScalar, toTableColumn } from '@lisping/core/formats/tables';
import { existsError, type OutputLayout } from '@lisping/storage/io';
import type {
  LakeTable,
  TableDefinition,
  TableWriter,
  TypedPartitionField,
} from '../lake-table.ts';

/** The most digits of a decimal in either table format. */
const PRECISION_MAX = 38;

/**
 * Returns the columns and the partitions that a program writes. Its partition columns come last.
 *
 * @throws `LISPING_E_USAGE` unless the program has one Parquet output, whose schema has its
 * partition columns.
 */
export function definitionOf(layouts: readonly OutputLayout[], name: string): TableDefinition {
  const [layout, other] = layouts;
  const isOneOutput = layout?.directory === '' && other === undefined;
  if (!isOneOutput || layout.schema?.format !== 'parquet' || layout.isWrittenByJob === true) {
    throw new LispingError('LISPING_E_USAGE', `The table ${name} cannot hold this output`, {
      hint: 'Export a dataset that is written as Parquet, as in `rows.write(parquet({ schema }))`. With `outputs()`, each member must be such a dataset.',
    });
  }
  if (layout.schema.dialect === 'hive') {
    throw usageError(
      `The table ${name} cannot hold the output of hive()`,
      'Write parquet({ schema }) instead. Delta Lake and Iceberg do not store days and times as Hive does.',
    );
  }
  const partitionColumns = layout.partitionBy.map(({ name: column, type }) => {
    if (type !== undefined) return toTableColumn(column, type);
    throw usageError(
      `The partition column "${column}" of the table ${name} needs a type`,
      'Add it to the schema of the output.',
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
  const found = findUnreadable(columns);
  if (found === undefined) return;
  throw usageError(`Cannot create the table ${name}: ${found.problem}`, found.hint);
}

interface Misfit {
  readonly problem: string;
  readonly hint?: string;
}

/**
 * Finds a column that other tools would reject: a name that differs from another only in case, or
 * too many digits.
 */
function findUnreadable(columns: readonly TableColumn[]): Required<Misfit> | undefined {
  const seen = new Set<string>();
  for (const { name, type, children = [] } of columns) {
    if (seen.has(name.toLowerCase()))
      return {
        problem: `two columns called "${name}" differ only in case`,
        hint: 'Rename one of them.',
      };
    seen.add(name.toLowerCase());
    if (Number(/^decimal\((\d+)/.exec(type)?.[1] ?? 0) > PRECISION_MAX)
      return {
        problem: `the column "${name}" is a ${type}`,
        hint: `Give it at most ${PRECISION_MAX} digits.`,
      };
    const inner = findUnreadable(children);
    if (inner !== undefined) return inner;
  }
  return undefined;
}

interface FitOptions {
  /** The output as the user has named it. */
  readonly name: string;
  /**
   * True if the run reads the table and replaces rows of it. A column that it leaves out would lose
   * its values.
   */
  readonly isRewrite: boolean;
  /** True if the run replaces each partition that gets rows. */
  readonly replacesWritten: boolean;
  /** Whether the run may add columns and fields. No flag allows that within the key of a map. */
  readonly newColumns: 'allowed' | 'need the flag' | 'impossible';
}

/**
 * @throws `LISPING_E_OUTPUT_EXISTS` if the program has other partitions, or
 * `LISPING_E_TABLE_MISMATCH` for other columns.
 */
export function assertFits(
  written: TableDefinition,
  table: LakeTable,
  writer: TableWriter,
  options: FitOptions,
): void {
  const { name, replacesWritten } = options;
  const subject = `The ${table.kind} table ${name}`;
  const sources = writer.partitions.map(({ column }) => column);
  // A program with `partitionBy` expects to replace only the values that it writes. If it
  // partitions by `day`, and the table by `month(day)`, then writing one day would delete the rest
  // of that month.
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
  const misfit: Misfit | undefined =
    lacked === undefined
      ? findMisfit(written.columns, table.columns, options)
      : { problem: `needs its partition column "${lacked}"` };
  if (misfit === undefined) return;
  throw new LispingError('LISPING_E_TABLE_MISMATCH', `${subject} ${misfit.problem}`, {
    hint:
      misfit.hint ??
      `Write the schema that ${shellCommand`lisping head ${name}`} prints. Lisping does not drop or retype the columns of a table.`,
  });
}

/**
 * Returns true if one partition holds several values of its column, as with the month of a date.
 */
function isCoarse({ transform, type }: TypedPartitionField): boolean {
  return transform !== 'identity' && !(transform === 'day' && type === 'day');
}

function describeLevel({ transform, column }: TypedPartitionField): string {
  return transform === 'identity' ? column : `${transform}(${column})`;
}

/**
 * Returns false for a type that Lisping can read but not write, such as `short` or `uuid`. A nested
 * column always passes, since the program may leave out its fields of such types.
 */
export function isWritable({ type, children }: TableColumn): boolean {
  return children !== undefined || parseScalar(type, '') !== undefined;
}

/**
 * Says why the `existing` columns cannot hold the `written` ones, if they cannot. `prefix` is the
 * path of their parent.
 */
function findMisfit(
  written: readonly TableColumn[],
  existing: readonly TableColumn[],
  options: FitOptions,
  prefix = '',
): Misfit | undefined {
  const all = [...existing];
  for (const column of written) {
    const path = prefix + column.name;
    const old = existing.find(({ name }) => name === column.name);
    const misfit =
      old === undefined
        ? findMisfitOfNew(column, all, options, path)
        : findMisfitOfOld(column, old, options, path);
    if (misfit !== undefined) return misfit;
    if (old === undefined) all.push(column);
  }
  for (const { name, isNullable } of existing) {
    if (written.some((each) => each.name === name)) continue;
    if (!isNullable) return { problem: `needs the column "${prefix}${name}"` };
    if (options.isRewrite)
      return {
        problem: `would lose the values of its column "${prefix}${name}", since the run reads its rows and replaces them`,
      };
  }
  return undefined;
}

/**
 * Says why the table's column `old` cannot hold the written column of the same name, if it cannot.
 */
function findMisfitOfOld(
  { type, isNullable, children = [] }: TableColumn,
  old: TableColumn,
  options: FitOptions,
  path: string,
): Misfit | undefined {
  if (old.type !== type)
    return { problem: `has the type ${old.type} in the column "${path}", and not ${type}` };
  if (isNullable && !old.isNullable) return { problem: `allows no null in the column "${path}"` };
  const parts = old.children ?? [];
  const ofKey =
    type === 'map'
      ? findMisfit(
          children.slice(0, 1),
          parts.slice(0, 1),
          { ...options, newColumns: 'impossible' },
          `${path}.`,
        )
      : undefined;
  return ofKey ?? findMisfit(children, parts, options, `${path}.`);
}

/** Says why a column cannot be added beside `siblings`, if it cannot. */
function findMisfitOfNew(
  column: TableColumn,
  siblings: readonly TableColumn[],
  { newColumns }: FitOptions,
  path: string,
): Misfit | undefined {
  const problem = `has no column "${path}"`;
  if (newColumns === 'impossible') return { problem };
  const alike = siblings.find(({ name }) => name.toLowerCase() === column.name.toLowerCase());
  if (alike !== undefined)
    return {
      problem,
      hint: `Spell it "${alike.name}". Other readers ignore case, so a table cannot have both.`,
    };
  const unreadable = findUnreadable([column]);
  if (unreadable !== undefined)
    return { ...unreadable, problem: `cannot get the column "${path}": ${unreadable.problem}` };
  if (!column.isNullable) {
    const hint =
      'Correct the name. To add the column, pass `--add-columns`, and allow null in its type, which the old rows will have.';
    return { problem, hint };
  }
  if (newColumns === 'allowed') return undefined;
  return { problem, hint: 'Correct the name, or pass `--add-columns` to add the column.' };
}
