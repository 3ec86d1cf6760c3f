// Serializes the bases of many input files. A file's base is either the input directory that the
// user has named, or the file's metadata from its lake table, which includes the table's columns.
// JSON would repeat those columns for each file, so they are listed once: all files of the first
// table get `columns: 0`, an index into that list.
import type { FileBase, TableColumn, TableFile } from './table-file.ts';

type Columns = readonly TableColumn[];

/** The `directory` of a base, or its `table` with `columns` as an index into a list. */
export type PackedBase = string | (Omit<TableFile, 'columns'> & { readonly columns: number });

interface HasBase<Base> {
  readonly base?: Base | undefined;
}

/** A file whose base has another type. */
export type WithBase<File, Base> = Omit<File, 'base'> & { readonly base?: Base };

/** Packs the bases of files, and collects the columns of their tables. */
export class BasePacker {
  readonly #tables: Columns[] = [];

  /** The columns of each table, or undefined if no file so far belongs to a table. */
  get tables(): readonly Columns[] | undefined {
    return this.#tables.length === 0 ? undefined : this.#tables;
  }

  pack<File extends HasBase<FileBase>>({ base, ...file }: File): WithBase<File, PackedBase> {
    if (base === undefined) return file;
    if (base.table === undefined) return { ...file, base: base.directory };
    const { columns } = base.table;
    if (!this.#tables.includes(columns)) this.#tables.push(columns);
    return { ...file, base: { ...base.table, columns: this.#tables.indexOf(columns) } };
  }
}

/** Reverses `BasePacker.pack`. The file must satisfy `canUnpack`. */
export function unpackBase<File extends HasBase<PackedBase>>(
  { base, ...file }: File,
  tables: readonly Columns[] = [],
): WithBase<File, FileBase> {
  if (base === undefined) return file;
  if (typeof base === 'string') return { ...file, base: { directory: base } };
  return { ...file, base: { table: { ...base, columns: tables[base.columns] ?? [] } } };
}

/** Returns true if each of the files refers only to columns that `tables` has. */
export function canUnpack(
  files: readonly HasBase<PackedBase>[],
  tables: readonly Columns[] = [],
): boolean {
  return files.every(({ base }) => typeof base !== 'object' || base.columns in tables);
}

/** Validates the result of `BasePacker.pack`, after it was parsed from untrusted JSON. */
export function isPackedBase(value: unknown): value is PackedBase {
  if (typeof value === 'string') return true;
  const { root, columns, constants, deletedRows = '', textLayout } = propertiesOf(value);
  const isText = (text: unknown): boolean => text === null || typeof text === 'string';
  return (
    typeof root === 'string' &&
    Number.isInteger(columns) &&
    typeof deletedRows === 'string' &&
    (textLayout === undefined || isTextLayout(textLayout)) &&
    typeof constants === 'object' &&
    constants !== null &&
    Object.values(constants).every(isText)
  );
}

function isTextLayout(value: unknown): boolean {
  const { delimiters, escape, nullText, headerLines } = propertiesOf(value);
  const isCharacter = (text: unknown): boolean => typeof text === 'string' && text.length === 1;
  return (
    Array.isArray(delimiters) &&
    delimiters.every(isCharacter) &&
    (escape === null || isCharacter(escape)) &&
    typeof nullText === 'string' &&
    Number.isInteger(headerLines)
  );
}

/** The most levels of nested columns, which bounds the recursion on untrusted input. */
const DEPTH_MAX = 200;

/** Validates one item of `BasePacker.tables`, after it was parsed from untrusted JSON. */
export function isTableColumns(value: unknown, depth = 0): value is Columns {
  return Array.isArray(value) && depth < DEPTH_MAX && value.every((each) => isColumn(each, depth));
}

function isColumn(value: unknown, depth: number): boolean {
  const column = propertiesOf(value);
  const { name, type, initialValue = '', storedNames = [], id = 0, children = [] } = column;
  return (
    Array.isArray(storedNames) &&
    [name, type, initialValue].concat(storedNames).every((text) => typeof text === 'string') &&
    typeof column['isNullable'] === 'boolean' &&
    Number.isInteger(id) &&
    isTableColumns(children, depth + 1)
  );
}

function propertiesOf(value: unknown): Record<string, unknown> {
  return typeof value === 'object' ? { ...value } : {};
}
