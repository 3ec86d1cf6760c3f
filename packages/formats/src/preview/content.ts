// The result of `lisping head`, and how it is made from what the files hold and what their paths add.
import type { InputFile } from '@lisping/core';
import { partitionsOf } from '../schema/partitions.ts';
import { partitionValue } from '../schema/read-row.ts';
import { columnsOf, type Schema } from '../schema/schema.ts';
import type { Declaration } from '../types/declaration.ts';
import { guessFromText } from './guess.ts';

export type Row = Readonly<Record<string, unknown>>;
/** The type of each column, or null if no type holds it. */
export type Columns = Map<string, Declaration | null>;

export interface Preview {
  /** The name of the function that creates the format. */
  readonly format: string;
  /** The options with which it reads the file. */
  readonly options: Readonly<Record<string, unknown>> & { readonly schema?: Schema };
  /** Present if some of the checked records do not fit, so that the file needs `tryRead()` with this limit. */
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
  readonly columns: Columns;
}

export function withNote(content: Content, note: string): Content {
  return { ...content, notes: [...content.notes, note] };
}

export function toSchema(columns: Columns): Schema {
  return Object.fromEntries(
    [...columns].flatMap(([name, type]) => (type ? [[name, type] as const] : [])),
  );
}

/** Keeps `count` rows of `file`, and adds the partition columns, whose types are guessed from the `paths` of all files. */
export function toPreview(
  content: Content,
  file: InputFile,
  paths: readonly string[],
  count: number,
): Preview {
  const rows = content.rows.slice(0, count);
  if (content.columns.size === 0) return { ...content, rows, columns: Object.keys(rows[0] ?? {}) };

  const columns = new Map(content.columns);
  const notes = [...content.notes];
  if (paths.length > 1 && content.checked === undefined)
    notes.push('Only one file was read. The others may have nulls or more columns.');
  const partitions = paths.map((path) => partitionsOf(path));
  const inPath = [...partitionsOf(file.path, file.base)].flatMap(([name, { overridesFile }]) =>
    overridesFile || !columns.has(name) ? [name] : [],
  );
  for (const name of inPath)
    columns.set(name, guessFromText(partitions.map((each) => each.get(name)?.text ?? null)));
  if (inPath.length > 0) notes.push(`From the path, with guessed types: ${inPath.join(', ')}.`);
  const schema = toSchema(columns);
  const shown = { ...content, columns: [...columns.keys()], rows, notes };
  if (Object.keys(schema).length === 0) return shown;

  const constants = (columnsOf(content.format, { schema }) ?? [])
    .filter(({ name }) => inPath.includes(name))
    .map((column) => [column.name, partitionValue(column, file.path, file.base)] as const);
  return {
    ...shown,
    options: { ...content.options, schema },
    rows: rows.map((row) => ({ ...row, ...Object.fromEntries(constants) })),
  };
}
