// The input format for ORC.
import type { InputFormat, Untyped } from '@lisping/core';
import { tableInput, type ColumnsOption } from '../binary/table-input.ts';
import type { MalformedOption } from '../malformed.ts';
import type { DiagnosedSchema, RowOf, Schema, SchemaOptions } from '../schema/schema.ts';
import { orcInput } from './reader.ts';

/**
 * Reads ORC files of the versions 0.11 and 0.12, with zlib, Snappy, zstd, LZ4 or no compression.
 * Files are split between stripes, and only the columns in use are fetched.
 *
 * With a `schema`, a row has those columns, with their types. A TIMESTAMP is a `datetime`: the
 * local time that its writer was given. A dataset needs a schema. A `job()` can read without: a row
 * has the file's columns, and then those of its `column=value` directories as strings. No value is
 * then rounded: a BIGINT is a bigint, a DECIMAL or a TIMESTAMP is a string, and a map is an array
 * of `[key, value]`.
 *
 * @typeParam T - The type of the rows. It is not checked at run time.
 * @throws `LISPING_E_FORMAT` for an unknown or invalid option. A task fails with
 * `LISPING_E_INPUT_READ` for a corrupt file, LZO, encryption, a union column that is read, or a
 * file of a transactional table. It fails with `LISPING_E_RECORD` for a missing column or a value
 * that does not fit the schema.
 * @example
 * read(
 *   'sales',
 *   orc({ schema: { id: 'int', price: 'decimal(9,2)?', sold: 'datetime?' } }),
 * );
 * job({
 *   input: orc<{ tags: string[] }>({ columns: ['tags'] }),
 *   map(row, emit) {
 *     for (const tag of row.tags) emit(tag, 1);
 *   },
 * });
 */
export function orc<const S extends Schema>(
  options: SchemaOptions<S> & MalformedOption,
): InputFormat<RowOf<S>>;
export function orc<T = Untyped>(options?: ColumnsOption): InputFormat<T>;
/**
 * @hidden Takes a schema without `as const`, whose rows have no type. It is the last overload, so
 * that the type error for an invalid schema names the mistake.
 */
export function orc<const S extends DiagnosedSchema<S>>(
  options: Omit<SchemaOptions, 'schema'> & { readonly schema: S } & MalformedOption,
): InputFormat<Untyped>;
export function orc(
  options: ColumnsOption & MalformedOption & Partial<SchemaOptions> = {},
): InputFormat<unknown> {
  return tableInput('orc', options, orcInput);
}
