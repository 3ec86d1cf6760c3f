// Schemas: the names and types of a table's columns, for any format.
import {
  assert,
  LispingError,
  WHOLE,
  withOverrides,
  type ColumnsOfSchema,
  type FormatContext,
  type InputFormat,
  type OnRecord,
  type OutputFormat,
  type RecordParser,
  type TableInput,
  type Untyped,
} from '@lisping/core';
import { skipsMalformed, type MalformedOption } from '../malformed.ts';
import { optionError } from '../options.ts';
import { childrenOf, isScalar, type Field, type ScalarType } from '../types/column-type.ts';
import { PRECISION_MAX } from '../types/decimal.ts';
import {
  declareColumns,
  parseColumn,
  SCALAR_NAMES,
  type Declaration,
  type ValueOf,
} from '../types/declaration.ts';
import { createRowChecker } from './check-row.ts';
import { refusingNullPartitions } from './read-row.ts';
import { createColumnMatcher, type AdaptColumn, type ColumnMatcher } from './column-matcher.ts';
import type { Column } from './column.ts';
import { findByName } from './name-index.ts';
import { restoringOverridden } from './overridden-columns.ts';
import { typedConstantsBelow, typedRangesBelow } from './partitions.ts';
import { findUnusedPaths, pruneFields } from './prune-fields.ts';
import { openIfSkipped } from './skipped-files.ts';
import type { UnknownOption } from './unknown-fields.ts';
import type { OutputColumns } from './write-row.ts';

/**
 * The columns that a job reads or writes, in this order, with their types. A `?` allows null. Other
 * columns are skipped in the input, and are an error in the output. Except in JSON, a file's name
 * for a column may differ in case or surrounding spaces.
 *
 * A `column=value` directory below the input path gives the value of its column, even if the file
 * has one. Such a directory in the input path itself only fills a column that the file lacks.
 *
 * @example
 * const schema = { day: 'day', shop: 'string?', amount: 'decimal(15,2)' } satisfies Schema;
 */
export type Schema = Readonly<Record<string, Declaration>>;

/**
 * The type of the rows that have a schema.
 *
 * @example
 * const schema = { id: 'int', shop: 'string?' } as const;
 * type Sale = RowOf<typeof schema>; // { id: number; shop: string | null }
 */
export type RowOf<S extends Schema> = string extends keyof S
  ? Untyped
  : { -readonly [C in keyof S]: ValueOf<S[C]> } & {}; // `& {}` makes errors show the plain row

/** A format that reads and writes the rows of a schema. */
export type Table<S extends Schema> = InputFormat<RowOf<S>> &
  OutputFormat<RowOf<S>> &
  ColumnsOfSchema<keyof RowOf<S>>;

/**
 * A schema in which the type of each invalid column is replaced by a text that names the mistake.
 * A column whose type the compiler does not know counts as valid.
 */
export type DiagnosedSchema<S> = {
  readonly [C in keyof S]: S[C] extends Declaration
    ? S[C]
    : true extends HasLostType<S[C]>
      ? S[C]
      : Diagnosis<C & string, S[C]>;
};

/** Without `as const`, the type of `'int'` is just `string`, also in a list or a struct. */
type HasLostType<D> = string extends D
  ? true
  : D extends readonly (infer Item)[]
    ? HasLostType<Item>
    : D extends object
      ? { [F in keyof D]: HasLostType<D[F]> }[keyof D]
      : false;

type Diagnosis<Column extends string, Declared> = Declared extends string
  ? `The column ${Column} has the unknown type ${Declared}: use string, int, int32, bigint, number, float32, decimal(15,2), boolean, day, timestamp, datetime, date, bytes or json`
  : `The column ${Column} has an invalid type`;

/** The options of every format that has a schema. */
export interface SchemaOptions<S extends Schema = Schema> {
  /** The names and types of the columns. */
  readonly schema: S;
  /** The `?` columns, or fields such as `geo.lat`, that a file may lack. They are null there. */
  readonly optional?: readonly ((keyof S & string) | `${keyof S & string}${'.' | '[]'}${string}`)[];
}

const TYPES_HINT = `Write it as in \`schema: { id: 'int', name: 'string?' }\`. The types are ${SCALAR_NAMES.join(', ')}, and decimal(15,2) with up to ${PRECISION_MAX} digits. ? allows null. Nested types are ['int'], { lat: 'number' }, mapOf(key, value) and nullable(type).`;

/** Returns null if the options have no schema. @throws `LISPING_E_FORMAT` if it is invalid. */
export function columnsOf(format: string, options: Partial<SchemaOptions>): Column[] | null {
  const { schema, optional = [] } = options;
  if (schema === undefined && options.optional === undefined) return null;
  const invalid = (problem: string): never => {
    throw optionError(format, problem, TYPES_HINT);
  };
  const entries = typeof schema === 'object' ? Object.entries(schema ?? {}) : [];
  if (entries.length === 0) invalid('"schema" must name some columns');
  const columns = entries.map(([name, declared]): Column => ({
    ...parseColumn(name, declared, invalid),
    optional,
  }));
  const allowed = new Set(columns.flatMap(nullablePaths));
  if (Array.isArray(optional) && optional.every((name: string) => allowed.has(name)))
    return columns;
  throw optionError(
    format,
    '"optional" must list columns that allow null',
    'Add ? to their types.',
  );
}

function nullablePaths(field: Field): string[] {
  const inner = childrenOf(field).flatMap(nullablePaths);
  return field.isNullable ? [field.path, ...inner] : inner;
}

/** Builds a format with a schema from the functions that read and write any of its columns. */
export function tableOf(
  format: string,
  columns: readonly Column[],
  reader: (matcher: ColumnMatcher) => InputFormat<unknown>,
  writer: (output: OutputColumns) => OutputFormat,
  options: MalformedOption & UnknownOption,
): InputFormat<unknown> & OutputFormat {
  return { ...inputOf(format, columns, reader, options), ...outputOf(format, columns, writer) };
}

/**
 * The input half of `tableOf`. It promises the optimizer that rows have exactly the selected
 * columns, with the values of their partition, so `reader` must build them as its matcher says.
 * `schema` has the columns before any `select`.
 */
export function inputOf(
  format: string,
  columns: readonly Column[],
  reader: (matcher: ColumnMatcher) => InputFormat<unknown>,
  options: MalformedOption & UnknownOption & { readonly adaptColumn?: AdaptColumn },
  schema: readonly Column[] = columns,
): InputFormat<unknown> {
  const { adaptColumn } = options;
  const skips = skipsMalformed(format, options);
  const find = (name: string): Column => {
    const column = findByName(columns, name);
    if (column !== undefined) return column;
    const hint = `The columns are: ${columns.map((each) => each.name).join(', ')}.`;
    const message = `Cannot select "${name}": the schema of ${format}() has no such column`;
    throw new LispingError('LISPING_E_FORMAT', message, { hint });
  };
  const table: TypedTable = {
    forDataset: (input) =>
      readsAlike(input, own) ? input : withOverrides(input, { table: OPAQUE_TABLE }),
    select(names, observed = WHOLE, used = observed) {
      const selected = names.map(find).map((column) => ({
        ...pruneFields(column, observed),
        unused: findUnusedPaths(column, used),
      }));
      return inputOf(format, selected, reader, options, schema);
    },
    // With `malformed: 'skip'`, a bad value in any column that is read removes its record. Reading
    // fewer columns could then change the rows, so none may be pruned.
    prunable: skips ? undefined : columns.map(({ name }) => name),
    columnNames: columns.map(({ name }) => name),
    typeNameOf: (name) => findByName(columns, name)?.type.name,
    declare: () => declareColumns(columns),
    constantsBelow(directory) {
      const adapted = columns.map((column) => adaptColumn?.(column, directory.base) ?? column);
      return typedConstantsBelow(adapted, directory);
    },
    rangesBelow: (directory) => typedRangesBelow(columns, directory),
    createRowChecker: () => createRowChecker(schema, columns, options),
  };
  const usual = restoringOverridden(
    refusingNullPartitions(
      reader(createColumnMatcher(columns, skips, adaptColumn, schema)),
      columns,
    ),
    columns,
  );
  const own: InputFormat<unknown> = {
    // No file may be skipped if its malformed records must be counted.
    ...(skips ? usual : skippingFiles(usual, () => reader(createColumnMatcher([], skips)))),
    skipsMalformed: skips,
    table,
  };
  return own;
}

/** The `table` of a format that has a schema. */
interface TypedTable extends TableInput {
  declare(): [name: string, Declaration][];
}

/** Returns the columns of a format's rows with their types, or none if it has no schema. */
export function declaredColumnsOf({ table }: InputFormat<unknown>): [name: string, Declaration][] {
  const typed: Partial<TypedTable> | undefined = table;
  return typed?.declare?.() ?? [];
}

/** Returns a format that only counts the rows of a file that the task rejects. */
function skippingFiles(
  usual: InputFormat<unknown>,
  withoutColumns: () => InputFormat<unknown>,
): InputFormat<unknown> {
  const format: InputFormat<unknown> = {
    ...usual,
    open: (split, emit, context) =>
      openIfSkipped((...rest) => withoutColumns().open(split, ...rest), emit, context) ??
      usual.open(split, emit, context),
  };
  if (usual.openNumbered === undefined) return format;
  return {
    ...format,
    openNumbered: (file, emit, context) =>
      openIfSkipped((...rest) => openNumbered(withoutColumns(), file, ...rest), emit, context) ??
      openNumbered(usual, file, emit, context),
  };
}

function openNumbered(
  format: InputFormat<unknown>,
  file: string,
  emit: OnRecord<unknown>,
  context: FormatContext,
): RecordParser {
  const parser = format.openNumbered?.(file, emit, context);
  assert(parser !== undefined, 'the columns do not change how a format is split');
  return parser;
}

/**
 * For a user's copy of a format with another parser, whose rows may have any columns and values.
 */
const OPAQUE_TABLE: TableInput = {
  forDataset: (input) => input,
  select: null,
  constantsBelow: () => new Map(),
};

function readsAlike(a: InputFormat<unknown>, b: InputFormat<unknown>): boolean {
  const members = [
    'open',
    'openNumbered',
    'planSplits',
    'splittable',
    'headerLength',
    'encoding',
  ] as const;
  return members.every((name) => a[name] === b[name]);
}

/** The output half of `tableOf`. */
export function outputOf(
  format: string,
  columns: readonly Column[],
  writer: (output: OutputColumns) => OutputFormat,
): OutputFormat {
  return {
    ...writer({ columns, inPath: [] }),
    typeOf(name) {
      const column = findByName(columns, name);
      if (column === undefined) return undefined;
      const { type, isNullable } = asScalar(format, column, 'the name of a directory');
      return isNullable ? `${type.name}?` : type.name;
    },
    without: (inPath) =>
      writer({ columns: columns.filter(({ name }) => !inPath.includes(name)), inPath }),
  };
}

/** @throws `LISPING_E_FORMAT` if the column is nested, which `place` cannot hold. */
export function asScalar<F extends Field>(
  format: string,
  column: F,
  place: string,
): F & Field<ScalarType> {
  if (isScalar(column)) return column;
  throw optionError(
    format,
    `column "${column.name}" is a ${column.type.name}, which ${place} cannot hold`,
    'Give each of its parts a column, or keep it inside the files of parquet() or jsonLines().',
  );
}
