// Recognizes Parquet, ORC, Avro and SequenceFiles, and takes the columns from the file's own
// description.
import type { InputFile, RangeReader } from '@lisping/core';
import { avro, avroColumns } from '../avro/avro.ts';
import type { Describe, TypeNotes } from '../binary/description.ts';
import { orcColumns, orcWithoutUnions } from '../orc/describe.ts';
import { parquetColumns } from '../parquet/describe.ts';
import { parquet } from '../parquet/parquet.ts';
import { areUnnamed } from '../schema/names.ts';
import { convertValue } from '../schema/typed-values.ts';
import { sequenceFile } from '../sequence-file/sequence-file.ts';
import { AVRO, HEAD_BYTES, ORC, PARQUET, SEQUENCE_FILE } from '../text/signatures.ts';
import { DATETIME } from '../types/times.ts';
import { columnsOf } from '../schema/schema.ts';
import { withNote, type ColumnTypes, type Content, type Row } from './content.ts';
import { HIVE_NAMES_NOTE, looksLikeHiveText, readHiveContent } from './guess-hive.ts';
import { refine } from './refine.ts';
import type { ReadRows } from './width.ts';

const HIVE_TIMES_NOTE =
  "For the days and times that Hive shows, read it with hive({ schema, timeZone }), and declare each time as 'datetime?'.";

/** The first rows of a file that describes its own columns. */
interface DescribedRows {
  readonly rows: readonly Row[];
  readonly described: readonly (readonly [string, Describe])[];
  /** True if the table is known to have no other rows. */
  readonly isComplete: boolean;
}

/**
 * Returns null if the file has none of these formats. `fileCount` is the number of files in its
 * table.
 */
export function* readBinaryContent(
  file: InputFile,
  read: ReadRows,
  fileCount: number,
): RangeReader<Content | null> {
  const head = yield { start: 0, length: Math.min(file.size, HEAD_BYTES) };
  const signature = Buffer.from(head).toString('latin1');
  // Each of these reads the rows before the columns, since the formats report a corrupt file.
  if (PARQUET.test(signature)) return yield* readParquet(file, read, fileCount);
  if (ORC.test(signature)) return yield* readOrc(file, read);
  if (AVRO.test(signature)) return yield* readAvro(file, read);
  if (SEQUENCE_FILE.test(signature)) return yield* readSequenceFile(file, read);
  return null;
}

function* readParquet(
  { size }: InputFile,
  read: ReadRows,
  fileCount: number,
): RangeReader<Content> {
  const isWholeTable = fileCount === 1;
  const rows = yield* read(parquet());
  const { columns, rowCount, isFromHive } = yield* parquetColumns(size, isWholeTable);
  const isComplete = isWholeTable && rows.length === rowCount;
  const content = toContent('parquet', { rows, described: columns, isComplete });
  return isFromHive ? withNote(content, HIVE_TIMES_NOTE) : content;
}

function* readOrc({ path, size }: InputFile, read: ReadRows): RangeReader<Content> {
  const rows = yield* read(orcWithoutUnions());
  const described = yield* orcColumns(path, size);
  const content = toContent('orc', { rows, described, isComplete: false });
  if (!areUnnamed(described.map(([name]) => name))) return content;
  return withNote({ ...content, format: 'hive' }, HIVE_NAMES_NOTE);
}

function* readAvro({ path, size }: InputFile, read: ReadRows): RangeReader<Content> {
  const rows = yield* read<Row>(avro());
  const described = yield* avroColumns(path, size);
  const content = toContent('avro', { rows, described, isComplete: false });
  // Hive 2 leaves no mark in an Avro file, but names it such as 000000_0.
  return /(^|\/)\d{6}_\d[^/]*$/.test(path) ? withNote(content, HIVE_TIMES_NOTE) : content;
}

function* readSequenceFile({ path }: InputFile, read: ReadRows): RangeReader<Content> {
  const rows = (yield* read(sequenceFile())).map(([key, value]) => ({ key, value }));
  const values = rows.flatMap(({ value }) => (typeof value === 'string' ? [value] : []));
  if (rows.every(hasEmptyKey) && looksLikeHiveText(values))
    return yield* readHiveContent(values, path, read);
  return {
    format: 'sequenceFile',
    options: {},
    columns: new Map(),
    rows,
    notes: ['Each record is [key, value].'],
  };
}

function hasEmptyKey({ key }: Row): boolean {
  return key === null || (key instanceof Uint8Array && key.length === 0);
}

function toContent(format: string, { rows, described, isComplete }: DescribedRows): Content {
  const notes: TypeNotes = { widened: [], omitted: [] };
  const columns: ColumnTypes = new Map();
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
 * Without a schema, a format reads a `datetime` as an instant, which the program will not see.
 * `localTexts` names the columns of local times that only a string holds.
 */
function withoutZones(row: Row, columns: ColumnTypes, localTexts: ReadonlySet<string>): Row {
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
  // orc() never reads a union.
  const remedy =
    format === 'orc' ? '' : ` To read these too, use ${format}() without a schema, in a job().`;
  if (widened.length > 0)
    sentences.push(
      `A copy has the same values, but other types, in: ${widened.join(', ')}. It fails at a value that does not fit.`,
    );
  if (omitted.length > 0)
    sentences.push(`A schema has no type for these columns: ${omitted.join(', ')}.${remedy}`);
  return sentences;
}
