// The result of `lisping head`: the first rows of an input, and the call of a format that reads it.
//
// For example, if `sales/year=2026/a.csv` has the lines `id` and `7`, its `Content` has the column
// `id`. The `Preview` adds `year` from the path, and stands for the call
// `csv({ header: true, schema: { id: 'int', year: 'int' } })`.
import type { InputFile } from '@lisping/core';
import { partitionsOf } from '../schema/partitions.ts';
import { partitionValue } from '../schema/read-row.ts';
import { columnsOf, type Schema } from '../schema/schema.ts';
import type { Declaration } from '../types/declaration.ts';
import { guessFromText } from './guess.ts';

export type Row = Readonly<Record<string, unknown>>;
/** The type of each column, or null if no type holds it. */
export type ColumnTypes = Map<string, Declaration | null>;

export interface Preview {
  /** The name of the function that creates the format. */
  readonly format: string;
  /** The options with which it reads the file. */
  readonly options: Readonly<Record<string, unknown>> & { readonly schema?: Schema };
  /**
   * Present if some of the checked records do not fit, so that the file needs `tryRead()` with this
   * limit.
   */
  readonly maxRejected?: number;
  /** Present for CSV and JSON. */
  readonly checked?: Checked;
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** What is a guess, and what the schema leaves out or widens. */
  readonly notes: readonly string[];
}

/** How much of the input the call was tested on. */
export interface Checked {
  readonly records: number;
  /** After decompression. */
  readonly bytes: number;
  readonly files: number;
  /** True if no input remains. */
  readonly isComplete: boolean;
}

/** What the files themselves hold. `columns` is empty if the call has no schema. */
export interface Content extends Omit<Preview, 'columns'> {
  readonly columns: ColumnTypes;
}

export function withNote(content: Content, note: string): Content {
  return { ...content, notes: [...content.notes, note] };
}

export function toSchema(columns: ColumnTypes): Schema {
  return Object.fromEntries(
    [...columns].flatMap(([name, type]) => (type ? [[name, type] as const] : [])),
  );
}

/**
 * Makes the preview from the content of `file`. `allPaths` has the path of every file of the input.
 */
export function toPreview(
  content: Content,
  file: InputFile,
  allPaths: readonly string[],
  rowCount: number,
): Preview {
  const shown = { ...content, rows: content.rows.slice(0, rowCount) };
  const isSchemaless = shown.columns.size === 0;
  if (isSchemaless) return { ...shown, columns: Object.keys(shown.rows[0] ?? {}) };

  const noted = noteUnreadFiles(shown, allPaths.length);
  return moveTypesToSchema(addPartitionColumns(noted, file, allPaths));
}

function noteUnreadFiles(content: Content, fileCount: number): Content {
  const hasSampledOtherFiles = content.checked !== undefined;
  if (fileCount === 1 || hasSampledOtherFiles) return content;
  return withNote(content, 'Only one file was read. The others may have nulls or more columns.');
}

/** Adds the columns that the `column=value` directories of `file` give to its rows. */
function addPartitionColumns(
  content: Content,
  file: InputFile,
  allPaths: readonly string[],
): Content {
  const names = [...partitionsOf(file.path, file.base)]
    .filter(([name, { overridesFile }]) => overridesFile || !content.columns.has(name))
    .map(([name]) => name);
  if (names.length === 0) return content;

  const columns = new Map([...content.columns, ...guessPartitionTypes(names, allPaths)]);
  const parsedColumns = columnsOf(content.format, { schema: toSchema(columns) }) ?? [];
  const values = Object.fromEntries(
    parsedColumns
      .filter(({ name }) => names.includes(name))
      .map((column) => [column.name, partitionValue(column, file.path, file.base)]),
  );
  const rows = content.rows.map((row) => ({ ...row, ...values }));
  const note = `From the path, with guessed types: ${names.join(', ')}.`;
  return withNote({ ...content, columns, rows }, note);
}

function guessPartitionTypes(names: readonly string[], paths: readonly string[]): ColumnTypes {
  const partitionsByFile = paths.map((path) => partitionsOf(path));
  const types: ColumnTypes = new Map();
  for (const name of names) {
    const texts = partitionsByFile.map((partitions) => partitions.get(name)?.text ?? null);
    types.set(name, guessFromText(texts));
  }
  return types;
}

/**
 * Leaves only the names in `columns`. The types become the option `schema`, if any column has one.
 */
function moveTypesToSchema(content: Content): Preview {
  const schema = toSchema(content.columns);
  const hasTypes = Object.keys(schema).length > 0;
  const options = hasTypes ? { ...content.options, schema } : content.options;
  return { ...content, options, columns: [...content.columns.keys()] };
}
