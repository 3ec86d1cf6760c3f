// Finds out a file's format and columns, and reads its first rows, for `lisping head`.
import {
  isLispingError,
  replaceBigIntegers,
  type FormatContext,
  type InputFile,
  type InputFormat,
  type RangeReader,
} from '@lisping/core';
import { avro, avroColumns } from '../avro/avro.ts';
import type { Describe, TypeNotes } from '../binary/description.ts';
import { csv } from '../csv/csv.ts';
import { hive } from '../hive/hive.ts';
import { JSON_ARRAY_HINT } from '../lines/json-hints.ts';
import { jsonLines } from '../lines/json-lines.ts';
import { parseExactly } from '../lines/json-numerals.ts';
import { lines } from '../lines/lines.ts';
import { orcColumns, orcWithoutUnions } from '../orc/describe.ts';
import { parquetColumns } from '../parquet/describe.ts';
import { parquet } from '../parquet/parquet.ts';
import { areUnnamed } from '../schema/names.ts';
import { partitionsOf } from '../schema/partitions.ts';
import { partitionValue } from '../schema/read-row.ts';
import { columnsOf, type Schema } from '../schema/schema.ts';
import { convertValue } from '../schema/typed-values.ts';
import { sequenceFile } from '../sequence-file/sequence-file.ts';
import { AVRO, HEAD_BYTES, ORC, PARQUET, SEQUENCE_FILE } from '../text/signatures.ts';
import { isRow } from '../types/convert.ts';
import type { Declaration } from '../types/declaration.ts';
import { DATETIME } from '../types/times.ts';
import { firstRecords } from './first-records.ts';
import { guessHiveColumns, looksLikeHiveText } from './guess-hive.ts';
import { guessDialect, guessFields, guessFromText, guessNulls, looksLikeHeader } from './guess.ts';
import { refine } from './refine.ts';
import { findRejections } from './rejections.ts';

/** The number of rows from which types are guessed, unless more are shown. */
const SAMPLE_ROWS = 1000;
const DIRTY_CSV_HINT =
  'If it is CSV, `skipLines` skips a title, `comment` skips comments, and tryRead() sets bad rows aside.';
const HIVE_NAMES_NOTE = 'The file names no columns. Take their names from `DESCRIBE` in Hive.';
const HIVE_TIMES_NOTE =
  "For the days and times that Hive shows, read it with hive({ schema, timeZone }), and declare each time as 'datetime?'.";

type Row = Readonly<Record<string, unknown>>;
/** The type of each column, or null if no type holds it. */
type Columns = Map<string, Declaration | null>;

export interface Preview {
  /** The name of the function that creates the format. */
  readonly format: string;
  /** The options with which it reads the file. */
  readonly options: Readonly<Record<string, unknown>> & { readonly schema?: Schema };
  /** Present if some of the first records do not fit, so that the file needs `tryRead()` with this limit. */
  readonly maxRejected?: number;
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** What is a guess, and what the schema leaves out or widens. */
  readonly notes: readonly string[];
}

/** What a file itself holds. `columns` is absent if the format takes no schema. */
interface Content extends Omit<Preview, 'columns'> {
  readonly columns?: Columns;
}

/** Reads the first records. `warn` receives the warnings in place of the caller of `preview`. */
type Read = <R>(format: InputFormat<R>, warn?: FormatContext['warn']) => RangeReader<R[]>;

/** `paths` are those of all the files of the table, whose directories show the types of partition columns. */
export function* preview(
  file: InputFile,
  paths: readonly string[],
  count: number,
  warn: FormatContext['warn'],
): RangeReader<Preview> {
  const wanted = { min: count + 1, max: Math.max(count + 1, SAMPLE_ROWS) }; // one may be a header
  const read: Read = (format, to = warn) => firstRecords(format, file, wanted, to);
  const content = yield* readContent(file, read, warn, paths.length === 1);
  const { format, options, columns } = content;
  const rows = content.rows.slice(0, count);
  const notes = [...content.notes];
  if (columns === undefined) return { ...content, rows, columns: Object.keys(rows[0] ?? {}) };

  if (paths.length > 1)
    notes.push('Only one file was read. The others may have nulls or more columns.');
  const partitions = paths.map((path) => partitionsOf(path));
  const inPath = [...partitionsOf(file.path, file.place)].flatMap(([name, { overridesFile }]) =>
    overridesFile || !columns.has(name) ? [name] : [],
  );
  for (const name of inPath)
    columns.set(name, guessFromText(partitions.map((each) => each.get(name)?.text ?? null)));
  if (inPath.length > 0) notes.push(`From the path, with guessed types: ${inPath.join(', ')}.`);
  const typed = [...columns].flatMap(([name, type]) => (type ? [[name, type] as const] : []));
  const schema = Object.fromEntries(typed);
  const rejections =
    format === 'jsonLines'
      ? yield* findRejections(
          typed.length === 0 ? jsonLines() : jsonLines({ schema }),
          file,
          wanted,
        )
      : null;
  if (rejections !== null) notes.push(rejections.note);
  const limit = rejections && { maxRejected: rejections.maxRejected };
  if (typed.length === 0)
    return { format, options, ...limit, columns: [...columns.keys()], rows, notes };

  const constants = columnsOf(format, { schema })!
    .filter(({ name }) => inPath.includes(name))
    .map((column) => [column.name, partitionValue(column, file.path, file.place)] as const);
  return {
    format,
    options: { ...options, schema },
    ...limit,
    columns: [...columns.keys()],
    rows: rows.map((row) => ({ ...row, ...Object.fromEntries(constants) })),
    notes,
  };
}

function* readContent(
  { path, size }: InputFile,
  read: Read,
  warn: FormatContext['warn'],
  isWholeTable: boolean,
): RangeReader<Content> {
  const head = Buffer.from(yield { start: 0, length: Math.min(size, HEAD_BYTES) }).toString(
    'latin1',
  );
  // The rows come first, since the formats report a corrupt file.
  if (PARQUET.test(head)) {
    const rows = yield* read(parquet());
    const { columns, rowCount, isFromHive } = yield* parquetColumns(size, isWholeTable);
    const content = tableContent(
      'parquet',
      rows,
      columns,
      isWholeTable && rows.length === rowCount,
    );
    return isFromHive ? withNote(content, HIVE_TIMES_NOTE) : content;
  }
  if (ORC.test(head)) {
    const rows = yield* read(orcWithoutUnions());
    const columns = yield* orcColumns(path, size);
    const content = tableContent('orc', rows, columns, false);
    if (!areUnnamed(columns.map(([name]) => name))) return content;
    return withNote({ ...content, format: 'hive' }, HIVE_NAMES_NOTE);
  }
  if (AVRO.test(head)) {
    const content = tableContent(
      'avro',
      yield* read(avro()),
      yield* avroColumns(path, size),
      false,
    );
    // Hive 2 leaves no mark in an Avro file, but names it such as 000000_0.
    return /(^|\/)\d{6}_\d[^/]*$/.test(path) ? withNote(content, HIVE_TIMES_NOTE) : content;
  }
  if (SEQUENCE_FILE.test(head)) {
    const rows = (yield* read(sequenceFile())).map(([key, value]) => ({ key, value }));
    const values = rows.flatMap(({ value }) => (typeof value === 'string' ? [value] : []));
    if (rows.every(hasEmptyKey) && looksLikeHiveText(values))
      return yield* hiveContent(values, read);
    return { format: 'sequenceFile', options: {}, rows, notes: ['Each record is [key, value].'] };
  }
  const texts = yield* read(lines());
  if (looksLikeHiveText(texts)) return yield* hiveContent(texts, read);
  const filled = texts.filter((text) => text.trim() !== '');
  const isJson = looksLikeJson(filled);
  let problem = 'It has no rows.';
  try {
    if (isJson) return yield* jsonContent(filled, read);
    if (filled.length > 0) return yield* csvContent(texts, read, warn);
  } catch (error) {
    if (!isLispingError(error) || error.code !== 'LISPING_E_RECORD') throw error;
    problem = isJson ? `${error.message}.` : `${error.message}. ${DIRTY_CSV_HINT}`;
  }
  const reason = /^\s*\[\s*(\{|$)/.test(filled[0] ?? '') ? JSON_ARRAY_HINT : problem;
  const notes = [`The file is shown as lines, not as CSV or JSON Lines. ${reason}`];
  return { format: 'lines', options: {}, rows: texts.map((line) => ({ line })), notes };
}

function withNote(content: Content, note: string): Content {
  return { ...content, notes: [...content.notes, note] };
}

function hasEmptyKey({ key }: Row): boolean {
  return key === null || (key instanceof Uint8Array && key.length === 0);
}

function* hiveContent(texts: readonly string[], read: Read): RangeReader<Content> {
  const { schema, optional } = guessHiveColumns(texts);
  const options = optional.length === 0 ? {} : { optional };
  return {
    format: 'hive',
    options,
    columns: new Map(Object.entries(schema)),
    rows: yield* read<Row>(hive({ schema, ...options })),
    notes: [guessed('The types are', texts), HIVE_NAMES_NOTE],
  };
}

function tableContent(
  format: string,
  rows: readonly Row[],
  described: readonly (readonly [string, Describe])[],
  isComplete: boolean,
): Content {
  const notes: TypeNotes = { widened: [], omitted: [] };
  const columns: Columns = new Map();
  const localTexts = new Set<string>();
  for (const [name, describe] of described) {
    const declared = describe(name, notes);
    const [column] = (declared && columnsOf(format, { schema: { [name]: declared } })) ?? [];
    const values = rows.map((row) => row[name]);
    const refined = column ? refine(column, values, { notes, isComplete }) : null;
    columns.set(name, refined);
    if (column?.type === DATETIME && (refined === 'string' || refined === 'string?'))
      localTexts.add(name);
  }
  const shown = rows.map((row) => withoutZones(row, columns, localTexts));
  return { format, options: {}, columns, rows: shown, notes: sentencesOf(format, notes) };
}

/**
 * Without a schema, a format reads a `datetime` as an instant, which the program will not see. `localTexts` names the
 * columns of local times that only a string holds.
 */
function withoutZones(row: Row, columns: Columns, localTexts: ReadonlySet<string>): Row {
  const shown = Object.entries(row).map(([name, value]): [string, unknown] => {
    if (localTexts.has(name) && typeof value === 'string') return [name, value.slice(0, -1)];
    const isDatetime =
      value !== null && ['datetime', 'datetime?'].some((type) => type === columns.get(name));
    return [name, isDatetime ? convertValue(DATETIME, value) : value];
  });
  return Object.fromEntries(shown);
}

function sentencesOf(format: string, { widened, omitted }: TypeNotes): string[] {
  const sentences: string[] = [];
  // A dataset can read JSON without a schema, but not Parquet or Avro.
  const place = format === 'jsonLines' ? '' : ', in a job()';
  // orc() never reads a union.
  const remedy =
    format === 'orc' ? '' : ` To read these too, use ${format}() without a schema${place}.`;
  if (widened.length > 0)
    sentences.push(
      `A copy has the same values, but other types, in: ${widened.join(', ')}. It fails at a value that does not fit.`,
    );
  if (omitted.length > 0)
    sentences.push(`A schema has no type for these columns: ${omitted.join(', ')}.${remedy}`);
  return sentences;
}

/** Returns undefined if the line is not JSON. */
function parseLine(text: string): unknown {
  try {
    JSON.parse(text); // `parseExactly` needs valid JSON
    return parseExactly(text);
  } catch {
    return undefined;
  }
}

function looksLikeJson(texts: readonly string[]): boolean {
  if (/^\s*(\{|\[.*\]\s*$)/.test(texts[0] ?? '')) return true;
  return hasMostlyObjects(texts.map(parseLine));
}

function hasMostlyObjects(values: readonly unknown[]): boolean {
  return 2 * values.filter(isRow).length > values.length;
}

function* jsonContent(texts: readonly string[], read: Read): RangeReader<Content> {
  const values = texts.map(parseLine);
  const content = { format: 'jsonLines', options: {} };
  if (!hasMostlyObjects(values)) {
    const shown = yield* read(jsonLines({ bigints: 'string' }));
    return { ...content, rows: shown.map((value) => ({ value })), notes: [] };
  }
  const objects = values.filter(isRow);
  const typeNotes: TypeNotes = { widened: [], omitted: [] };
  const columns: Columns = new Map(
    guessFields(objects).map(([name, describe]) => [name, describe(name, typeNotes)]),
  );
  const rows = texts
    .filter((_, at) => isRow(values[at]))
    .map((text) => JSON.parse(replaceBigIntegers(text, (digits) => `"${digits}"`)) as Row);
  const notes = [guessed('The types are', objects), ...sentencesOf('jsonLines', typeNotes)];
  return { ...content, columns, rows, notes };
}

function* csvContent(
  texts: readonly string[],
  read: Read,
  warn: FormatContext['warn'],
): RangeReader<Content> {
  // Hold the warnings back, since they do not apply if the file turns out not to be CSV.
  const warnings: Parameters<typeof warn>[] = [];
  const holdBack: typeof warn = (...warning) => {
    warnings.push(warning);
  };
  const { delimiter, ...comments } = guessDialect(texts);
  const [first = [], ...others] = yield* read(csv({ delimiter, ...comments }), holdBack);
  const {
    names,
    sample,
    options: layout,
    notes: layoutNotes,
  } = guessLayout(first, others, comments);
  const nulls = ['', ...guessNulls(sample)];
  const orNull = (field = ''): string | null => (nulls.includes(field) ? null : field);
  const typeAt = (at: number): Declaration => {
    const type = guessFromText(sample.map((fields) => orNull(fields[at])));
    // Any other type fails at a later `NA`, but a plain string would take it for text.
    return type === 'string' && nulls.length > 1 ? 'string?' : type;
  };
  const columns: Columns = new Map(names.map((name, at) => [name, typeAt(at)]));
  const options = {
    ...layout,
    ...(delimiter !== ',' && { delimiter }),
    ...(nulls.length > 1 && { nulls }),
  };
  // The names are distinct, so this reports any row of another length.
  const { header, ...dialect } = { ...layout, delimiter };
  const rows = yield* read(
    header ? csv({ ...dialect, header }) : csv({ ...dialect, columns: names }),
    holdBack,
  );
  for (const warning of warnings) warn(...warning);
  const notes = [guessed('The header, the delimiter and the types are', sample), ...layoutNotes];
  return { format: 'csv', options, columns, rows, notes };
}

/** Where the rows of a CSV file start, and the names of their fields. */
interface CsvLayout {
  readonly names: string[];
  readonly sample: readonly string[][];
  readonly options: {
    readonly header: boolean;
    readonly skipLines?: number;
    readonly comment?: string;
  };
  readonly notes: readonly string[];
}

/** `first` and `others` are the records that remain with the options `comments`. */
function guessLayout(
  first: string[],
  others: readonly string[][],
  comments: Omit<CsvLayout['options'], 'header'>,
): CsvLayout {
  const nameAt = (at: number): string => `column${at + 1}`;
  const { skipLines = 0, comment } = comments;
  const notes =
    skipLines === 0
      ? []
      : ["`skipLines` skips the comments. If their number varies, use `comment: '#'` instead."];
  if (!looksLikeHeader(first)) {
    const names = first.map((_, at) => nameAt(at));
    return { names, sample: [first, ...others], options: { header: false, ...comments }, notes };
  }
  const extra = nameAt(first.length);
  const endInDelimiter =
    others.length > 0 &&
    others.every((fields) => fields.length === first.length + 1 && fields.at(-1) === '');
  if (!endInDelimiter || comment !== undefined || first.includes(extra))
    return { names: first, sample: others, options: { header: true, ...comments }, notes };
  return {
    names: [...first, extra],
    sample: others,
    options: { header: false, skipLines: skipLines + 1 },
    notes: [
      `The rows end with a delimiter, and the header does not. So the call skips the header, and reads the columns by position. ${extra} is the empty field.`,
    ],
  };
}

function guessed(subject: string, { length }: readonly unknown[]): string {
  return `${subject} a guess from ${length === 1 ? 'the first row' : `the first ${length} rows`}.`;
}
