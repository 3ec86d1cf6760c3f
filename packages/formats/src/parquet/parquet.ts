// The Parquet format.
import type { InputFormat, OutputFormat, Reading } from '@lisping/core';
import { createToObject } from '../compile.ts';
import { createMalformedHandler, skipsMalformed, type MalformedOption } from '../malformed.ts';
import { assertFormatOptions, optionError } from '../options.ts';
import { partitionsOf } from '../schema/partitions.ts';
import { missingColumnError } from '../schema/read-row.ts';
import { columnsOf, tableOf } from '../schema/schema.ts';
import type { Column, Schema, SchemaOptions, Table } from '../schema/schema.ts';
import { createToRow } from '../schema/typed-values.ts';
import { readFooter } from './footer.ts';
import { parquetInput } from './reader.ts';
import { schemaTypeOf } from './values.ts';
import { parquetOutput } from './writer.ts';

/** The options of `parquet()` without a schema. */
export interface ParquetOptions {
  /** The top-level columns to read. The others are not even fetched. [default: all] */
  readonly columns?: readonly string[];
}

/**
 * Reads or writes Parquet. Files are split between row groups, and page checksums are verified.
 *
 * With a `schema`, a row has those columns, with their types. Without one, the format only reads: a
 * row has the file's columns, including nested ones, and then those of its `column=value` directories
 * as strings. No value is then rounded. See the table of types in the guide to Parquet.
 *
 * As output, it writes `part-NNNNN.parquet` with Snappy, and no file for a task without rows.
 *
 * @typeParam T - The type of the rows. It is not checked at run time.
 * @throws `LISPING_E_FORMAT` for an unknown or invalid option. A task fails with
 * `LISPING_E_INPUT_READ` for a corrupt file, `LISPING_E_RECORD` for a missing column or a value that
 * does not fit the schema, and `LISPING_E_VALUE` for such a value in the output.
 * @example
 * read('trips', parquet({ schema: { start: 'date', fare: 'number?' } }));
 * job({ input: parquet<{ tags: string[] }>({ columns: ['tags'] }), map(row, emit) { emit(row.tags.length); } });
 */
export function parquet<const S extends Schema>(
  options: SchemaOptions<S> & MalformedOption,
): Table<S>;
export function parquet<T = Record<string, unknown>>(options?: ParquetOptions): InputFormat<T>;
export function parquet(
  options: ParquetOptions & MalformedOption & Partial<SchemaOptions> = {},
): InputFormat<unknown> & OutputFormat<never> {
  const hasSchema = options?.schema !== undefined;
  const names = hasSchema ? ['schema', 'optional', 'malformed'] : ['schema', 'columns'];
  assertFormatOptions('parquet', options, names);
  const columns = columnsOf('parquet', options);
  if (columns === null) return { ...untyped(options.columns), openOutput: needsSchema };
  const skips = skipsMalformed('parquet', options);
  return tableOf('parquet', columns, (read) => typed(read, skips), parquetOutput);
}

function typed(read: readonly Column[], skips: boolean): InputFormat<unknown> {
  return parquetInput((input, all, context) => {
    const columns = read.filter(({ name }) => all.includes(name));
    const file = { input, names: columns.map(({ name }) => name), all };
    const onMalformed = createMalformedHandler(skips, context);
    return { columns, toRow: createToRow(read, file, context, onMalformed) };
  });
}

function untyped(wanted: readonly string[] | undefined): InputFormat<unknown> {
  if (
    wanted !== undefined &&
    !(Array.isArray(wanted) && wanted.every((n) => typeof n === 'string'))
  )
    throw optionError('parquet', '"columns" must list names', "Write `columns: ['id', 'tags']`.");
  const format = parquetInput((input, all) => {
    const inPath = partitionsOf(input);
    const names = [...new Set(wanted ?? [...all, ...inPath.keys()])];
    const missing = names.find((name) => !all.includes(name) && !inPath.has(name));
    if (missing !== undefined)
      throw missingColumnError(missing, input, all, 'Correct the name, or use a `schema`.');
    const inFile = names.filter((name) => all.includes(name));
    const sources = names.map((name) => [inFile.indexOf(name), inPath.get(name)] as const);
    const toObject = createToObject<unknown>(names);
    return {
      columns: inFile.map((name) => ({ name })),
      toRow:
        inFile.length === names.length
          ? toObject
          : (fields) => toObject(sources.map(([at, text]) => (at < 0 ? text : fields[at]))),
    };
  });
  const select = (names: readonly string[]): InputFormat<unknown> => untyped(names);
  return { ...format, select };
}

function needsSchema(): never {
  const hint = "Name the columns and their types: `parquet({ schema: { id: 'int' } })`.";
  throw optionError('parquet', 'output needs a "schema"', hint);
}

/** Returns how a schema declares each column of a file, or null for a column that no type holds. */
export function* parquetColumns(size: number): Reading<Map<string, Schema[string] | null>> {
  const { columns, groups } = yield* readFooter(size);
  return new Map(
    columns.map((column, at) => {
      const type = schemaTypeOf(column);
      // Most writers mark every column as optional, so the statistics say more.
      const hasNulls =
        column.element.repetition_type !== 'REQUIRED' &&
        groups.some(({ chunks }) => chunks[at]![0]!.meta.statistics?.null_count !== 0n);
      return [column.element.name, type && (`${type}${hasNulls ? '?' : ''}` as const)];
    }),
  );
}
