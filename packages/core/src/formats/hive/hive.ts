// The format of Hive's tables.
//
// It is a format of its own, because Hive does not read a file as the file's format specifies. Hive
// ignores case, matches some columns by position, converts times by the server's zone, and reads
// bad text as null. One table may also have files of five formats. `hive()` has those rules, and
// passes them to the readers of Parquet, Avro and ORC as a dialect.
//
// If a table is read by its path, the schema stands in for the metastore's, and may be wrong. So
// surplus fields are an error, although Hive would ignore them.
import type { InputFormat, OutputFormat } from '@lisping/core';
import { findTimeZone } from '../legacy-time/time-zone.ts';
import type { MalformedOption } from '../malformed.ts';
import { assertFormatOptions, optionError } from '../options.ts';
import type { Column } from '../schema/column.ts';
import {
  columnsOf,
  inputOf,
  type DiagnosedSchema,
  type Schema,
  type SchemaOptions,
  type Table,
} from '../schema/schema.ts';
import { childrenOf, type Field } from '../types/column-type.ts';
import { hiveInput } from './input.ts';
import { hiveOutput } from './output.ts';
import { withStringLengths } from './string-lengths.ts';

/** The options of `hive()`. */
interface HiveOptions<S extends Schema = Schema> extends SchemaOptions<S>, MalformedOption {
  /**
   * The zone of Hive's servers, such as `America/New_York`. Hive stores a time in Parquet and Avro
   * as UTC, so it is needed to write a `datetime`, and to read one from such a file that names no
   * zone. There is no default.
   */
  readonly timeZone?: string;
}

/**
 * Reads a Hive table with the rows that Hive shows. Its files may be text, SequenceFiles, Avro, ORC
 * and Parquet, also mixed.
 *
 * Columns match by name, ignoring case, and one that an old file lacks is null. Unless the input is
 * a `table://`, list such a column in `optional`. Text and the ORC of
 * Hive 1 have no names. So for a table that is given by its path, the schema must list all columns
 * in their order. A field of text that Hive cannot parse gives `LISPING_W_INVALID_FIELD`, which
 * stops the run unless the input is a `table://`. The field is then null, as in Hive.
 * Hive's `TIMESTAMP` is a `datetime`.
 *
 * As output, it writes Parquet that Hive 2.3 or later and Spark read alike. `LISPING_W_CALENDAR`
 * reports a value from before 1900 that Hive 3.1 will show wrongly, and a day before 1582-10-15 in
 * an input that does not name its calendar.
 *
 * @throws `LISPING_E_FORMAT` for an unknown or invalid option, or if a time needs `timeZone`. A
 * task fails with `LISPING_E_INPUT_READ` for a corrupt file, `LISPING_E_RECORD` for a row that does
 * not fit the schema, and `LISPING_E_VALUE` for such a row in the output.
 * @example
 * read(
 *   'sales',
 *   hive({
 *     schema: { id: 'bigint?', seen: 'datetime?', dt: 'string' },
 *     timeZone: 'America/New_York',
 *   }),
 * );
 */
export function hive<const S extends Schema>(options: HiveOptions<S>): Table<S>;
/**
 * @hidden Takes a schema without `as const`, whose rows have no type. It is the last overload, so
 * that the type error for an invalid schema names the mistake.
 */
export function hive<const S extends DiagnosedSchema<S>>(
  options: Omit<HiveOptions, 'schema' | 'optional'> & {
    readonly schema: S;
    readonly optional?: readonly string[];
  },
): Table<Schema>;
export function hive(
  options: Partial<HiveOptions> = {},
): InputFormat<unknown> & OutputFormat<never> {
  assertFormatOptions('hive', options, ['schema', 'timeZone', 'optional', 'malformed'], {
    zone: 'timeZone',
    tz: 'timeZone',
  });
  const { timeZone } = options;
  assertTimeZone(timeZone);
  const schema = parseSchema(options);
  const readOptions = { ...options, adaptColumn: withStringLengths };
  return {
    ...inputOf('hive', schema, (matcher) => hiveInput({ schema, matcher, timeZone }), readOptions),
    ...hiveOutput(schema, timeZone),
  };
}

function assertTimeZone(name: unknown): void {
  if (name === undefined) return;
  if (typeof name === 'string' && findTimeZone(name, 'java.time') !== undefined) return;
  const hint = "Use a name such as 'America/New_York' or 'UTC'.";
  throw optionError('hive', `the "timeZone" ${JSON.stringify(name)} is unknown`, hint);
}

function parseSchema(options: Partial<SchemaOptions>): Column[] {
  const columns = columnsOf('hive', options);
  if (columns === null) {
    const hint = 'Run `lisping head` on the table. It prints the read() call with the schema.';
    throw optionError('hive', 'it needs a "schema"', hint);
  }
  assertDistinctNames(columns);
  return columns.map((column) => ({ ...column, ignoresCase: true }));
}

function assertDistinctNames(fields: readonly Field[]): void {
  const paths = new Map<string, string>();
  for (const field of fields) {
    const other = paths.get(field.path.toLowerCase());
    if (other !== undefined) {
      const problem = `"${other}" and "${field.path}" are one name to Hive, which ignores case`;
      throw optionError('hive', problem, 'Remove or rename one of them.');
    }
    paths.set(field.path.toLowerCase(), field.path);
    assertDistinctNames(childrenOf(field));
  }
}
