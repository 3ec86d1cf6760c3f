// Finds out a file's format and columns, and reads its first rows, for `lisping head`.
import { isLispingError, isValidUtf8 } from '@lisping/core';
import type { FormatContext, InputFile, InputFormat, Reading } from '@lisping/core';
import { avro, avroColumns } from '../avro/avro.ts';
import { csv } from '../csv/csv.ts';
import { jsonLines } from '../lines/json-lines.ts';
import { lines } from '../lines/lines.ts';
import { parquet, parquetColumns } from '../parquet/parquet.ts';
import { partitionsOf } from '../schema/partitions.ts';
import { partitionValue } from '../schema/read-row.ts';
import { columnsOf, type Schema } from '../schema/schema.ts';
import { isRow } from '../schema/write-row.ts';
import { sequenceFile } from '../sequence-file/sequence-file.ts';
import { AVRO, HEAD_BYTES, PARQUET, SEQUENCE_FILE } from '../text/signatures.ts';
import { firstRecords } from './first-records.ts';
import {
  guessDelimiter,
  guessFromJson,
  guessFromText,
  guessNulls,
  looksLikeHeader,
} from './guess.ts';

/** The number of rows from which types are guessed, unless more are shown. */
const SAMPLE_ROWS = 1000;

type Row = Readonly<Record<string, unknown>>;
/** The type of each column, or null if no type holds it. */
type Columns = Map<string, Schema[string] | null>;

export interface Preview {
  /** The name of the function that creates the format. */
  readonly format: string;
  /** The options with which it reads the file. */
  readonly options: Readonly<Record<string, unknown>> & { readonly schema?: Schema };
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** What is a guess, and what the schema leaves out or rounds. */
  readonly notes: readonly string[];
}

/** What a file itself holds. `columns` is absent if the format takes no schema. */
interface Content extends Omit<Preview, 'columns'> {
  readonly columns?: Columns;
}

type Read = <R>(format: InputFormat<R>) => Reading<R[]>;

/** `paths` are those of all the files of the table, whose directories show the types of partition columns. */
export function* preview(
  file: InputFile,
  paths: readonly string[],
  count: number,
  warn: FormatContext['warn'],
): Reading<Preview> {
  const wanted = { min: count + 1, max: Math.max(count + 1, SAMPLE_ROWS) }; // one may be a header
  const content = yield* readContent(file, (format) => firstRecords(format, file, wanted, warn));
  const { format, options, columns } = content;
  const [rows, notes] = [content.rows.slice(0, count), [...content.notes]];
  if (columns === undefined) return { ...content, rows, columns: Object.keys(rows[0] ?? {}) };

  if (paths.length > 1)
    notes.push('Only one file was read. The others may have nulls or more columns.');
  const partitions = paths.map(partitionsOf);
  const inPath = [...partitionsOf(file.path).keys()].filter((name) => !columns.has(name));
  for (const name of inPath)
    columns.set(name, guessFromText(partitions.map((values) => values.get(name) ?? null)));
  if (inPath.length > 0) notes.push(`From the path, with guessed types: ${inPath.join(', ')}.`);
  const typed = [...columns].flatMap(([name, type]) => (type ? [[name, type] as const] : []));
  const untyped = [...columns.keys()].filter((name) => columns.get(name) === null);
  if (untyped.length > 0)
    notes.push(
      `A schema has no type for these columns: ${untyped.join(', ')}. To read these too, use ${format}() without a schema.`,
    );
  if (typed.length === 0) return { format, options, columns: untyped, rows, notes };

  const schema = Object.fromEntries(typed);
  const constants = columnsOf(format, { schema })!
    .filter(({ name }) => inPath.includes(name))
    .map((column) => [column.name, partitionValue(column, file.path)] as const);
  return {
    format,
    options: { ...options, schema },
    columns: [...columns.keys()],
    rows: rows.map((row) => ({ ...row, ...Object.fromEntries(constants) })),
    notes,
  };
}

function* readContent({ path, size }: InputFile, read: Read): Reading<Content> {
  const head = Buffer.from(yield { start: 0, length: Math.min(size, HEAD_BYTES) }).toString(
    'latin1',
  );
  // The rows come first, since the formats report a corrupt file.
  if (PARQUET.test(head))
    return tableContent('parquet', yield* read(parquet()), yield* parquetColumns(size));
  if (AVRO.test(head))
    return tableContent('avro', yield* read(avro()), yield* avroColumns(path, size));
  if (SEQUENCE_FILE.test(head)) {
    const rows = (yield* read(sequenceFile())).map(([key, value]) => ({ key, value }));
    return { format: 'sequenceFile', options: {}, rows, notes: ['Each record is [key, value].'] };
  }
  const texts = yield* read(lines());
  const filled = texts.filter((text) => text.trim() !== '');
  let problem = 'It has no rows';
  try {
    if (/^\s*(\{|\[.*\]\s*$)/.test(filled[0] ?? '')) return yield* jsonContent(filled, read);
    if (filled.length > 0) return yield* csvContent(filled[0]!, read);
  } catch (error) {
    if (!isLispingError(error) || error.code !== 'LISPING_E_RECORD') throw error;
    problem = error.message;
  }
  const notes = [`The file is shown as lines, not as CSV or JSON Lines. ${problem}.`];
  return { format: 'lines', options: {}, rows: texts.map((line) => ({ line })), notes };
}

/** Corrects the declared types where the values do not fit them. */
function tableContent(format: string, rows: readonly Row[], declared: Columns): Content {
  const columns = new Map(declared);
  const rounded: string[] = [];
  for (const [name, type] of columns) {
    const has = (test: (value: unknown) => boolean): boolean => rows.some((row) => test(row[name]));
    if (has((value) => value instanceof Uint8Array && !isValidUtf8(value, 0, value.length)))
      columns.set(name, null);
    if (type === null || type.startsWith('string')) continue;
    if (has((value) => typeof value === 'bigint' && !Number.isSafeInteger(Number(value))))
      columns.set(name, type.endsWith('?') ? 'bigint?' : 'bigint');
    if (has((value) => typeof value === 'number' && !Number.isFinite(value)))
      columns.set(name, null);
    if (has((value) => typeof value === 'string')) rounded.push(name);
  }
  const note = `A number or a date can round these columns: ${rounded.join(', ')}. Declare them as 'string' to keep all digits, but then they compare as text.`;
  return { format, options: {}, columns, rows, notes: rounded.length > 0 ? [note] : [] };
}

function* jsonContent(texts: readonly string[], read: Read): Reading<Content> {
  const exact = (yield* read(jsonLines({ bigints: 'string' }))).slice(0, texts.length);
  const content = { format: 'jsonLines', options: {} };
  if (!exact.every(isRow))
    return { ...content, rows: exact.map((value) => ({ value })), notes: [] };
  const plain = texts.map((text) => JSON.parse(text) as Row); // each is one of `exact`
  const valuesOf = (rows: readonly Row[], name: string): unknown[] =>
    rows.map((row) => (Object.hasOwn(row, name) ? row[name] : null));
  const columns: Columns = new Map();
  for (const name of new Set(exact.flatMap((row) => Object.keys(row))))
    columns.set(name, guessFromJson(valuesOf(plain, name), valuesOf(exact, name)));
  return { ...content, columns, rows: exact, notes: [guessed('The types are', exact)] };
}

function* csvContent(firstLine: string, read: Read): Reading<Content> {
  const delimiter = guessDelimiter(firstLine);
  const [first = [], ...others] = yield* read(csv({ delimiter }));
  const header = looksLikeHeader(first);
  const names = header ? first : first.map((_, at) => `column${at + 1}`);
  const sample = header ? others : [first, ...others];
  const nulls = ['', ...guessNulls(sample)];
  const orNull = (field = ''): string | null => (nulls.includes(field) ? null : field);
  const columns: Columns = new Map(
    names.map((name, at) => [name, guessFromText(sample.map((fields) => orNull(fields[at])))]),
  );
  const options = {
    ...(header && { header }),
    ...(delimiter !== ',' && { delimiter }),
    ...(nulls.length > 1 && { nulls }),
  };
  // The names are distinct, so this reports any row of another length.
  const rows = yield* read(
    header ? csv({ delimiter, header }) : csv({ delimiter, columns: names }),
  );
  const notes = [guessed('The header, the delimiter and the types are', sample)];
  return { format: 'csv', options, columns, rows, notes };
}

function guessed(subject: string, { length }: readonly unknown[]): string {
  return `${subject} a guess from ${length === 1 ? 'the first row' : `the first ${length} rows`}.`;
}
