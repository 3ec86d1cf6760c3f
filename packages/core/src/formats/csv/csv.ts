// The CSV format. A quoted field can contain a line break, so a file is not splittable unless
// the job rules that out.
//
// Spreadsheets and exports add titles, totals and blank rows, and have their own spellings. A
// reader that guesses from a sample is sometimes silently wrong, and two tasks may guess
// differently. So a row depends only on the options, its record and its file, and never on the
// splits. The schema may find the header and the delimiter, since that tests a declared fact. The
// encoding is never detected, and nothing that could be data is dropped without an option.
import {
  builtInOutput,
  type DeclaredColumns,
  type FileSchema,
  type InputFormat,
  type OutputFormat,
  type Untyped,
} from '@lisping/core';
import {
  checkCsvOptions,
  type CheckedCsvOptions,
  type CsvDialect,
  type CsvOptions,
  type CsvTableOptions,
} from './options.ts';
import type { CsvRecord } from './record.ts';
import { needsFileStart, openCsvSplit } from './split.ts';
import { hasPairedQuotes, scanSplits } from './scan-splits.ts';
import { withLineLimit } from '../lines/line-limit.ts';
import { optionError } from '../options.ts';
import { UNTYPED_TEXT_TABLE } from '../schema/partition-columns.ts';
import {
  type DiagnosedSchema,
  tableOf,
  type Schema,
  type SchemaOptions,
  type Table,
} from '../schema/schema.ts';
import { declareColumns } from '../types/declaration.ts';
import { openCsvOutput } from './writer.ts';
import { findEncoding, isMultiByte } from '../text/encodings.ts';
import { textFormat } from '../text/text-format.ts';

/**
 * Reads CSV (RFC 4180). A record is an array of strings, or an object keyed by column name if
 * `header` or `columns` is set. Empty lines are skipped, unless a file's only column allows null.
 *
 * With `header` and no `schema`, the run stops if the job reads a column that a file lacks, and
 * warns if the files have different columns. List the columns that files may lack in `optional`.
 *
 * With a `schema`, a record has those columns, with their types. A field that does not fit its
 * column is malformed. The same format writes such rows. To read with a schema, `header` must be
 * given: it finds the columns by name, or else by position. The schema then also finds the header
 * below any titles, and its delimiter. Blank records and repeated headers are skipped.
 *
 * A dataset divides a large file among its tasks. In a `job()`, and if malformed records are
 * skipped or rejected, that needs `quotedNewlines: false`, or `quote: false` without `escape`.
 *
 * Invalid CSV, or a record whose number of fields differs from the number of named columns, fails
 * the task with `LISPING_E_RECORD`. See `relaxQuotes`, `relaxColumnCount` and `malformed`.
 *
 * As a job's `output`, it takes `columns`, `header`, `delimiter`, `quote` and `escape`, and writes
 * one row per pair: the fields of the key, then those of the value. An array is several fields, and
 * the properties of an object go to the columns of the same names. With `header`, every part that
 * has rows starts with the column names. A row that does not fit `columns` fails the task with
 * `LISPING_E_VALUE`. So does a delimiter or a line break in a field, with `quote: false` and no
 * `escape`.
 *
 * In a dataset's `write()`, a `header` needs no `columns` if the program says which columns the
 * rows have: with a schema, `select`, an `aggregate` by named columns, or a `map` that returns an
 * object literal. Otherwise, list them.
 *
 * @throws `LISPING_E_FORMAT` for an unknown or invalid option.
 *
 * @example
 * read(
 *   'sales',
 *   csv({
 *     header: true,
 *     schema: { day: 'day', amount: 'decimal(15,2)?' },
 *     nulls: ['', 'NA'],
 *   }),
 * );
 * job({
 *   input: csv({ header: true }),
 *   map(row, emit) {
 *     emit(row['route'] ?? '', 1);
 *   },
 * });
 * job({
 *   input: csv({ columns: ['route', 'stop'] }),
 *   map(row, emit) {
 *     emit(row.stop, 1);
 *   },
 * });
 * job({
 *   output: csv({ columns: ['line', 'length'], header: true }),
 *   map(line, emit) {
 *     emit(line, line.length);
 *   },
 * });
 */
export function csv<const S extends Schema>(
  options: SchemaOptions<S> & CsvTableOptions & CsvDialect,
): Table<S>;
export function csv(options: {
  readonly columns: readonly string[];
  readonly header: true;
  readonly delimiter?: string;
  readonly quote?: string | false;
  readonly escape?: string;
}): OutputFormat;
export function csv<const C extends string = string>(
  options: CsvDialect & { readonly relaxColumnCount: true } & (
      | { readonly header: true; readonly optional?: readonly string[] }
      | { readonly columns: readonly C[] }
    ),
): InputFormat<string extends C ? Untyped : Partial<Record<C, string>>>;
export function csv<const C extends string>(
  options: CsvDialect & { readonly columns: readonly C[] },
): InputFormat<string extends C ? Untyped : Record<C, string>> & OutputFormat;
export function csv(
  options?: CsvDialect & { readonly header?: false },
): InputFormat<string[]> & OutputFormat;
export function csv(
  options: CsvDialect & { readonly header: boolean; readonly optional?: readonly string[] },
): InputFormat<Untyped> & OutputFormat;
/**
 * @hidden Takes a schema without `as const`, whose rows have no type. It is the last overload, so
 * that the type error for an invalid schema names the mistake.
 */
export function csv<const S extends DiagnosedSchema<S>>(
  options: Omit<SchemaOptions, 'schema'> & { readonly schema: S } & CsvTableOptions & CsvDialect,
): Table<Schema>;
export function csv(options: CsvOptions = {}): InputFormat<unknown> | OutputFormat<never> {
  const checked = checkCsvOptions(options);
  const { table } = checked;
  if (table !== null) {
    return tableOf(
      'csv',
      table.all,
      (matcher) => csvInput({ ...checked, table: { ...table, matcher } }, options),
      (written) => ({
        ...builtInOutput('csv', () => openCsvOutput(options, checked, written)),
        delimiter: checked.delimiter,
        fileSchema: fileSchemaOf(checked, declareColumns(written.columns)),
      }),
      options,
    );
  }
  const output = untypedOutput(options, checked);
  // Input takes the column names either from the header or from `columns`.
  if (checked.header && checked.columns !== null) return output;
  const mayHaveNonRows = !checked.header && checked.columns === null;
  return {
    ...csvInput(checked, options),
    skipsMalformed: checked.skipsMalformed,
    table: { ...UNTYPED_TEXT_TABLE, mayHaveNonRows },
    ...output,
  };
}

function untypedOutput(options: CsvOptions, checked: CheckedCsvOptions): OutputFormat {
  const withColumns = (columns: DeclaredColumns): OutputFormat => {
    const completed = { ...options, columns: columns.map(([name]) => name) };
    return untypedOutput(completed, checkCsvOptions(completed));
  };
  return {
    ...builtInOutput('csv', () => openCsvOutput(options, checked)),
    delimiter: checked.delimiter,
    fileSchema: fileSchemaOf(checked, checked.columns?.map((name) => [name, 'string?']) ?? null),
    ...(checked.header && checked.columns === null && { withColumns }),
  };
}

function fileSchemaOf(options: CheckedCsvOptions, columns: DeclaredColumns | null): FileSchema {
  const { header, delimiter, quote, escape, nulls } = options;
  return { format: 'csv', columns, hasHeader: header, delimiter, quote, escape, nulls };
}

/**
 * Throws unless `header` is set. A wrong default would either read a header as a row, or lose the
 * first row.
 */
function assertHeaderIsGiven({ header }: CsvOptions): void {
  if (header !== undefined) return;
  const hint =
    'Add `header: true` if the files start with the column names, or `header: false` to read the columns by position.';
  throw optionError('csv', 'input with a "schema" needs "header"', hint);
}

function csvInput(checked: CheckedCsvOptions, options: CsvOptions): InputFormat<unknown> {
  const utf8 = utf8Csv(checked);
  const text = textFormat(utf8, options, !utf8.splittable);
  const { delimiter, quote, escape, header, optional, table } = checked;
  const scansSplits = !utf8.splittable && text.encoding === undefined && hasPairedQuotes(checked);
  const rows = (): InputFormat<unknown> => csvInput({ ...checked, header: false }, options);
  return {
    ...text,
    // Only the parser can tell where the header ends, so it gets all of the file's first bytes.
    ...((text.splittable || scansSplits) &&
      needsFileStart(checked) && { headerLength: (head) => head.length }),
    csv: {
      delimiter,
      quote,
      escape,
      hasHeader: header,
      columns: header && table === null ? { optional, rows } : null,
      splitObstacles: [
        ...(isMultiByte(findEncoding('csv', options.encoding)) ? (['encoding'] as const) : []),
        ...(checked.quotedNewlines ? (['quotedNewlines'] as const) : []),
      ],
      dialect: JSON.stringify([
        checked.quote,
        checked.delimiter,
        checked.skipLines,
        checked.header,
        // The schema decides which record is the header.
        checked.findsDelimiter,
        optional,
        table?.all.map(({ name, isNullable }) => [name, isNullable]),
      ]),
      scanSplits: scansSplits ? (file, splitBytes) => scanSplits(checked, file, splitBytes) : null,
      assertReadable() {
        if (table !== null) assertHeaderIsGiven(options);
      },
    },
  };
}

/** Creates the input format for UTF-8, without the check for binary files. */
export function utf8Csv(checked: CheckedCsvOptions): InputFormat<CsvRecord> {
  const format: InputFormat<CsvRecord> = {
    name: 'csv',
    splittable: !checked.quotedNewlines,
    open: (split, emit, context) => openCsvSplit(checked, split, emit, context),
  };
  return withLineLimit(format, checked.lineLimit);
}
