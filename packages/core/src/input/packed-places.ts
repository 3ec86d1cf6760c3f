// Serializes the places of many input files. A file's place is either the input directory that the user has named, or
// the file's metadata from its lake table, which includes the table's columns. JSON would repeat those columns for each
// file, so they are listed once: all files of the first table get `columns: 0`, an index into that list.
import { isTableFile, type FilePlace, type TableColumn, type TableFile } from './table-file.ts';

type Columns = readonly TableColumn[];

/** A place whose `columns` is an index into a list. */
export type PackedPlace = string | (Omit<TableFile, 'columns'> & { readonly columns: number });

interface Placed<Place> {
  readonly place?: Place | undefined;
}

/** A file whose place has another type. */
export type WithPlace<File, Place> = Omit<File, 'place'> & { readonly place?: Place };

/** Packs the places of files, and collects the columns of their tables. */
export class PlacePacker {
  readonly #tables: Columns[] = [];

  /** The columns of each table, or undefined if no file so far belongs to a table. */
  get tables(): readonly Columns[] | undefined {
    return this.#tables.length === 0 ? undefined : this.#tables;
  }

  pack<File extends Placed<FilePlace>>({ place, ...file }: File): WithPlace<File, PackedPlace> {
    if (!isTableFile(place)) return place === undefined ? file : { ...file, place };
    if (!this.#tables.includes(place.columns)) this.#tables.push(place.columns);
    return { ...file, place: { ...place, columns: this.#tables.indexOf(place.columns) } };
  }
}

/** Reverses `PlacePacker.pack`. The file must satisfy `canUnpack`. */
export function unpackPlace<File extends Placed<PackedPlace>>(
  { place, ...file }: File,
  tables: readonly Columns[] = [],
): WithPlace<File, FilePlace> {
  if (typeof place !== 'object') return place === undefined ? file : { ...file, place };
  return { ...file, place: { ...place, columns: tables[place.columns] ?? [] } };
}

/** Returns true if each of the files refers only to columns that `tables` has. */
export function canUnpack(
  files: readonly Placed<PackedPlace>[],
  tables: readonly Columns[] = [],
): boolean {
  return files.every(({ place }) => typeof place !== 'object' || place.columns in tables);
}

/** Validates the result of `PlacePacker.pack`, after it was parsed from untrusted JSON. */
export function isPackedPlace(value: unknown): value is PackedPlace {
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

/** Validates one item of `PlacePacker.tables`, after it was parsed from untrusted JSON. */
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
