// Recognizes Parquet, ORC, Avro and SequenceFiles, and takes the columns from the file's own description.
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
import { withNote, type Columns, type Content, type Row } from './content.ts';
import type { Read } from './first-records.ts';
import { HIVE_NAMES_NOTE, looksLikeHiveText, readHiveContent } from './guess-hive.ts';
import { refine } from './refine.ts';

const HIVE_TIMES_NOTE =
  "For the days and times that Hive shows, read it with hive({ schema, timeZone }), and declare each time as 'datetime?'.";

/** Returns null if the file has none of these formats. `fileCount` is the number of files in its table. */
export function* readBinaryContent(
  { path, size }: InputFile,
  read: Read,
  fileCount: number,
): RangeReader<Content | null> {
  const isWholeTable = fileCount === 1;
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
      return yield* readHiveContent(values, read);
    return {
      format: 'sequenceFile',
      options: {},
      columns: new Map(),
      rows,
      notes: ['Each record is [key, value].'],
    };
  }
  return null;
}

function hasEmptyKey({ key }: Row): boolean {
  return key === null || (key instanceof Uint8Array && key.length === 0);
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
