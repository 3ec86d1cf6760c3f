// Finds out whether an output fits a file of the table that it is loaded into.
//
// Old and new files must stay readable with one schema. For example, if a file has the columns `id`
// and `price`, an output that adds a nullable `note` fits it, and one that lacks `price` does not.
//
// A directory has no schema, so the table's own files serve as one. We keep no file with the
// schema, because other programs write to the table too, and would not update that file.
import {
  assert,
  compressionOf,
  isLispingError,
  parseJson,
  recordText,
  shorten,
  type DeclaredColumns,
  type FileSchema,
  type InputFile,
  type RangeReader,
} from '@lisping/core';
import { lines } from '../lines/lines.ts';
import { readFooter } from '../parquet/footer.ts';
import { parquet } from '../parquet/parquet.ts';
import { firstRecords, visitRecords } from '../preview/first-records.ts';
import { AVRO, describeNonText, HEAD_BYTES, PARQUET, SEQUENCE_FILE } from '../text/signatures.ts';
import type { Field } from '../types/column-type.ts';
import { isRow } from '../types/convert.ts';
import { parseColumn } from '../types/declaration.ts';
import { compareCsv, readCsvStart } from './csv.ts';
import { findJulianDays, findOtherZone, hasHiveCalendar, hasType } from './hive-parquet.ts';
import { findMisspelledTime } from './hive-text.ts';
import { compareJson, visitPaths } from './json.ts';
import { otherFormat, type Comparison, type Fit, type Misfit } from './misfit.ts';
import {
  compareParquet,
  compareParquetTypes,
  tryReadFooter,
  type ParquetSchema,
} from './parquet.ts';

export { visitNonObjects } from './json.ts';
export { missingColumn, type Fate, type Fit, type Misfit } from './misfit.ts';

const FORMAT_NAMES: Readonly<Record<FileSchema['format'], string>> = {
  csv: 'CSV',
  jsonLines: 'JSON Lines',
  parquet: 'Parquet',
  text: 'text',
};

/** The signatures of the binary formats that a table may have, but no output. */
const READ_ONLY_FORMATS = [AVRO, SEQUENCE_FILE, /^ORC/, /^RCF/];

const LOAD_THROUGH_HIVE =
  'Lisping cannot write that format. Write hive() or parquet() to another directory. For a table of Hive, create an external table there that is STORED AS PARQUET, and copy its rows with INSERT in Hive or Spark.';
const WRITE_HIVE_TEXT =
  "hive() writes only Parquet. Write the table's format, or choose another directory. For flat rows in Hive's default text, use `csv({ schema, header: false, delimiter: '\\x01', quote: false, nulls: ['\\\\N'] })`.";

/** Compares an output with the footer, the header or the lines of a file. */
export function* compareWithFile(
  schema: FileSchema,
  file: InputFile,
  comparison: Comparison,
): RangeReader<Fit> {
  const head = yield { start: 0, length: Math.min(file.size, HEAD_BYTES) };
  const signature = Buffer.from(head).toString('latin1');
  const written = FORMAT_NAMES[schema.format];
  const nonText = describeNonText(signature);
  if (nonText !== undefined && READ_ONLY_FORMATS.some((format) => format.test(signature)))
    return { ...otherFormat(nonText, written), remedy: LOAD_THROUGH_HIVE };
  if (schema.format === 'parquet') {
    const { columns, dialect, timeZone } = schema;
    if (PARQUET.test(signature))
      return yield* compareParquet(file.size, parseColumns(columns), {
        ...comparison,
        dialect,
        timeZone,
      });
    const misfit = otherFormat(nonText ?? 'text', written);
    return dialect === 'hive' ? { ...misfit, remedy: WRITE_HIVE_TEXT } : misfit;
  }
  if (nonText !== undefined && compressionOf(file.path) === null)
    return otherFormat(nonText, written);
  try {
    return yield* compareText(schema, file, comparison);
  } catch (error) {
    if (!isLispingError(error)) throw error;
    if (error.code === 'LISPING_E_INPUT_NOT_TEXT') return otherFormat('not UTF-8 text', written);
    return 'unknown'; // a load may replace a corrupt file
  }
}

/**
 * Compares the types of the columns `names`, by default all that a Parquet file has, with those in
 * that file. Returns the first misfit, or else the names of the columns whose type the file does
 * not show.
 */
export function compareTypes(
  { columns, dialect }: ParquetSchema,
  { size }: InputFile,
  names?: readonly string[],
): RangeReader<Misfit | string[]> {
  return compareParquetTypes(size, parseColumns(columns), dialect, names);
}

/**
 * Compares only the zone of `hive()` with the one that a file names. The file may have any format.
 */
export function* compareZone(
  { columns, timeZone }: ParquetSchema,
  { size }: InputFile,
): RangeReader<Misfit | undefined> {
  const footer = yield* tryReadFooter(size);
  return footer === null ? undefined : findOtherZone(footer, parseColumns(columns), timeZone);
}

/** Returns true if `parquet()` writes days, and a file of the table has Hive's calendar. */
export function* hasOtherCalendar(
  { columns, dialect }: ParquetSchema,
  { size }: InputFile,
): RangeReader<boolean> {
  if (dialect === 'hive' || !hasType(parseColumns(columns), 'day')) return false;
  const footer = yield* tryReadFooter(size);
  return footer !== null && hasHiveCalendar(footer);
}

/** Returns the number of rows of a file, or null if the file is not Parquet. */
export function* countParquetRows({ size }: InputFile): RangeReader<number | null> {
  const footer = yield* tryReadFooter(size);
  return footer && footer.groups.reduce((sum, { rows }) => sum + rows, 0);
}

/** Checks a new file of `parquet()` for days that Hive would read as other days. */
export function* findShiftedDays({ size }: InputFile): RangeReader<Misfit | undefined> {
  return findJulianDays(yield* readFooter(size));
}

function* compareText(
  schema: Exclude<FileSchema, { format: 'parquet' }>,
  file: InputFile,
  comparison: Comparison,
): RangeReader<Fit> {
  const start = yield* readFirstLines(file);
  if (start.length === 0) return 'unknown';
  if (schema.format === 'text') return compareLines(file);
  const values = start.map(parseJson);
  const written = FORMAT_NAMES[schema.format];
  if (schema.format === 'csv') {
    if (values.some(isRow)) return otherFormat(FORMAT_NAMES.jsonLines, written);
    if (schema.columns === null) return 'fits';
    const columns = parseColumns(schema.columns);
    const fit = yield* compareCsv(file, schema, columns, comparison);
    if (fit !== 'fits') return fit;
    return (yield* findMisspelledTime(file, schema, columns)) ?? fit;
  }
  // Without a schema, a line may be any JSON value.
  const isJson = values.some(isRow) || (schema.columns === null && !values.includes(undefined));
  if (!isJson) return otherFormat('text of another format', written);
  if (schema.columns === null) return 'fits';
  return yield* compareJson(file, parseColumns(schema.columns), comparison);
}

/**
 * Lines have no columns to compare, so only the name of a file can say that it has another format.
 */
function compareLines({ path }: InputFile): Fit {
  if (/\.[ct]sv(\.\w+)?$/i.test(path)) return otherFormat(FORMAT_NAMES.csv, FORMAT_NAMES.text);
  if (/\.(nd)?jsonl?(\.\w+)?$/i.test(path))
    return otherFormat(FORMAT_NAMES.jsonLines, FORMAT_NAMES.text);
  return 'fits';
}

/** Returns the first lines that are not blank. One is not enough, since it may be malformed. */
function* readFirstLines(file: InputFile): RangeReader<string[]> {
  const found: string[] = [];
  yield* visitRecords(lines(), file, {
    chunkBytes: 16_384,
    warn() {},
    onRecord: (line) => line.trim() === '' || found.push(line) < 5,
  });
  return found;
}

function parseColumns(columns: DeclaredColumns): Field[] {
  const invalid = (problem: string): never => {
    assert(false, `a format has parsed its schema before, but ${problem}`);
  };
  return columns.map(([name, declaration]) => parseColumn(name, declaration, invalid));
}

/**
 * Passes the columns that the rows of a text file have, for an output that declares none: the paths
 * of the properties in JSON, or the numbers of the fields in CSV. `onColumn` returns whether to go
 * on.
 *
 * @returns The number of visited lines whose JSON value is not an object.
 */
export function* visitColumns(
  schema: FileSchema,
  file: InputFile,
  onColumn: (name: string) => boolean,
): RangeReader<number> {
  if (schema.format !== 'csv') return yield* visitPaths(file, onColumn);
  const [first = []] = yield* readCsvStart(file, schema);
  for (const at of first.keys()) if (!onColumn(String(at + 1))) break;
  return 0;
}

/** Returns the first row of a file that an output has written, as an error shows it. */
export function* showFirstRow(
  schema: FileSchema,
  file: InputFile,
): RangeReader<string | undefined> {
  const count = schema.format === 'csv' && schema.hasHeader ? 2 : 1;
  const format = schema.format === 'parquet' ? parquet() : lines();
  const rows = yield* firstRecords<unknown>(format, file, { min: count, max: count }, () => {});
  return rows.length < count ? undefined : shorten(recordText(rows.at(-1)), 200);
}
