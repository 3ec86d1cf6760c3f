// The Parquet format.
import {
  builtInOutput,
  type DeclaredColumns,
  type InputFormat,
  type OutputFormat,
  type Untyped,
} from '@lisping/core';
import { tableInput, type ColumnsOption } from '../binary/table-input.ts';
import type { MalformedOption } from '../malformed.ts';
import { optionError } from '../options.ts';
import {
  type DiagnosedSchema,
  columnsOf,
  outputOf,
  type Schema,
  type SchemaOptions,
  type Table,
} from '../schema/schema.ts';
import { fitToTable } from '../schema/table-target.ts';
import { parquetInput } from './reader.ts';
import { PARQUET_WRITER_DIALECT } from './writer-dialect.ts';
import { parquetOutput } from './writer.ts';

/**
 * Reads or writes Parquet. Files are split between row groups, and page checksums are verified.
 *
 * With a `schema`, a row has those columns, with their types. A dataset needs one to read. A
 * `job()` can read without: a row has the file's columns, including nested ones, and then those of
 * its `column=value` directories as strings. No value is then rounded.
 *
 * As output, it writes `part-NNNNN.parquet` with Snappy, and no file for a task without rows. A
 * result without any rows has one file with its schema, unless it is partitioned.
 *
 * A dataset can `write(parquet())` without a schema if the program decides the type of each column,
 * as after a read with a schema and `filter`, `select`, `drop`, `distinct` or `sortBy`. No type is
 * inferred from the data. If one is unknown, the error prints the schema as far as it is known.
 *
 * @typeParam T - The type of the rows. It is not checked at run time.
 * @throws `LISPING_E_FORMAT` for an unknown or invalid option. A task fails with
 * `LISPING_E_INPUT_READ` for a corrupt file, `LISPING_E_RECORD` for a missing column or a value
 * that does not fit the schema, and `LISPING_E_VALUE` for such a value in the output.
 * @example
 * read(
 *   'trips',
 *   parquet({
 *     schema: { start: 'timestamp', fare: 'decimal(9,2)?', stops: ['string'] },
 *   }),
 * );
 * read('sales', csv({ header: true, schema: { id: 'int', note: 'string' } }))
 *   .drop('note')
 *   .write(parquet()); // with the schema { id: 'int' }
 * job({
 *   input: parquet<{ tags: string[] }>({ columns: ['tags'] }),
 *   map(row, emit) {
 *     for (const tag of row.tags) emit(tag, 1);
 *   },
 * });
 */
export function parquet<const S extends Schema>(
  options: SchemaOptions<S> & MalformedOption,
): Table<S>;
export function parquet<T = Untyped>(): InputFormat<T> & OutputFormat;
export function parquet<T = Untyped>(options?: ColumnsOption): InputFormat<T>;
/**
 * @hidden Takes a schema without `as const`, whose rows have no type. It is the last overload, so
 * that the type error for an invalid schema names the mistake.
 */
export function parquet<const S extends DiagnosedSchema<S>>(
  options: Omit<SchemaOptions, 'schema'> & { readonly schema: S } & MalformedOption,
): Table<Schema>;
export function parquet(
  options: ColumnsOption & MalformedOption & Partial<SchemaOptions> = {},
): InputFormat<unknown> & OutputFormat<never> {
  const input = tableInput('parquet', options, parquetInput);
  const columns = options.schema === undefined ? null : columnsOf('parquet', options);
  if (columns === null) {
    const hasNoOptions = Object.keys(options).length === 0;
    return {
      ...input,
      ...builtInOutput('parquet', needsSchema),
      ...(hasNoOptions && { withColumns }),
    };
  }
  return {
    ...input,
    ...outputOf('parquet', columns, parquetOutput),
    into: (target) =>
      parquetOutput(fitToTable(columns, target), {
        ...PARQUET_WRITER_DIALECT,
        digestsRows: target.digestsRows,
      }),
  };
}

/** Completes `parquet()` with the columns from a plan. */
function withColumns(columns: DeclaredColumns): OutputFormat {
  return parquet({ schema: Object.fromEntries(columns) as Schema }); // `columnsOf` validates it
}

function needsSchema(): never {
  const hint = "Name the columns and their types: `parquet({ schema: { id: 'int' } })`.";
  throw optionError('parquet', 'output needs a "schema"', hint);
}
