// Hive's `column=value` directories, which hold the columns that a table's files leave out.
//
// For example, every row of `sales/day=2026-03-01/part-00000` has that `day`, although the file
// does not store it.
import {
  describeValue,
  InvalidValueError,
  isDate,
  isDecimal,
  type ColumnRange,
  type FileBase,
  type InputDirectory,
  type PartitionColumn,
} from '@lisping/core';
import { isScalar, type Field, type ScalarType } from '../types/column-type.ts';
import { parseScalar } from '../types/declaration.ts';
import { BIGINT, NUMBER } from '../types/numbers.ts';
import { checkWellFormed, STRING } from '../types/strings.ts';
import { DATE, DATETIME, TIMESTAMP } from '../types/times.ts';
import { findByName } from './name-index.ts';
import { lookUpName, type ColumnName } from './names.ts';
import { createFieldWriter } from './write-row.ts';

/** The value that stands for null, in a directory and in the metastore. */
export const DEFAULT_PARTITION = '__HIVE_DEFAULT_PARTITION__';
// The characters that Hive's FileUtils.escapePathName escapes.
// oxlint-disable-next-line no-control-regex
const SPECIAL = /[\0-\x1f"#%'*/:=?\\\x7f{[\]^]/g;
const NAME_BYTES_MAX = 255;

/** The value that a directory gives to a column. */
export interface Partition {
  readonly text: string | null;
  /**
   * The directory is below the input path, so its value replaces one in the file, as in Hive. A
   * directory of the input path itself only fills a column that the file lacks.
   */
  readonly overridesFile: boolean;
}

/**
 * Returns the values that the directories of a file, or its lake table, give to columns. If several
 * directories below the input name one column, the outermost counts, so that a directory can be
 * skipped without a look inside.
 */
export function partitionsOf(path: string, base?: FileBase): Map<string, Partition> {
  if (base?.table !== undefined) {
    const constants = Object.entries(base.table.constants);
    return new Map(constants.map(([column, text]) => [column, { text, overridesFile: true }]));
  }
  const directory = base?.directory ?? '';
  const baseDepth = directory.split('/').length - 1; // each of its directories ends with a slash
  const partitions = new Map<string, Partition>();
  for (const [depth, name] of path.split('/').slice(0, -1).entries()) {
    const parsed = parsePartitionName(name);
    if (parsed !== null && partitions.get(parsed.column)?.overridesFile !== true)
      partitions.set(parsed.column, { text: parsed.value, overridesFile: depth >= baseDepth });
  }
  return partitions;
}

/** Returns true if a column's values in a file are replaced by the one in its path. */
export function isOverridden(
  column: ColumnName,
  path: string,
  base: FileBase | undefined,
): boolean {
  return lookUpName(overridingTexts({ path, base }), column) !== undefined;
}

/** Returns the values, as text, that replace those in the files below a directory. */
export function overridingTexts({ path, base }: InputDirectory): Map<string, string | null> {
  return new Map(
    [...partitionsOf(path, base)].flatMap(([column, { text, overridesFile }]) =>
      overridesFile ? [[column, text]] : [],
    ),
  );
}

/**
 * Returns the values that all rows below a directory share, by column. It leaves out one that does
 * not fit its type.
 */
export function typedConstantsBelow(
  columns: readonly (Field & ColumnName)[],
  directory: InputDirectory,
): Map<string, unknown> {
  const texts = overridingTexts(directory);
  return new Map(
    columns.flatMap((column) => {
      const text = lookUpName(texts, column);
      const value = text === undefined ? undefined : parsePartitionValue(column, text);
      return value === undefined ? [] : [[column.name, value]];
    }),
  );
}

/**
 * Converts the minimum and maximum that a lake table records for a file's columns from text to
 * values. It leaves out a range whose type allows no skipping, or whose ends do not fit that type.
 */
export function typedRangesBelow(
  columns: readonly Field[],
  { ranges }: InputDirectory,
): Map<string, ColumnRange<unknown>> {
  const typed = new Map<string, ColumnRange<unknown>>();
  for (const [name, range] of ranges ?? []) {
    const column = findByName(columns, name);
    if (column === undefined || !isScalar(column)) continue;
    if (range.isString ? column.type.name !== 'string' : !column.type.canSkipByRange) continue;
    const min = parsePartitionValue(column, range.min);
    const max = parsePartitionValue(column, range.max);
    if (min === undefined || max === undefined) continue;
    typed.set(name, { ...range, min, max, mayBeNull: range.mayBeNull && column.isNullable });
  }
  return typed;
}

/** Returns undefined if the value does not fit the column. */
export function parsePartitionValue(column: Field, text: string | null): unknown {
  if (text === null) return column.isNullable ? null : undefined;
  return isScalar(column) ? column.type.fromText(text) : undefined;
}

/**
 * Returns the column and the value, as text, of a directory. Returns null if it is not a partition.
 */
export function parsePartitionName(name: string): { column: string; value: string | null } | null {
  const [, column, text] = /^([^=]+)=(.*)$/s.exec(name) ?? [];
  if (column === undefined || text === undefined) return null;
  return {
    column: unescape(column),
    value: text === DEFAULT_PARTITION || text === '' ? null : unescape(text),
  };
}

/**
 * Returns the name that Lisping would give to a directory that another program has written. That
 * may escape other characters, and write a typed value differently, such as `03` or `3.0` for 3.
 * `parseUntyped` reads the values of a column whose type is not known.
 */
export function normalizePartitionName(
  name: string,
  columns: readonly PartitionColumn[],
  parseUntyped: (text: string) => unknown = STRING.fromText,
): string {
  const partition = parsePartitionName(name);
  if (partition === null) return name;
  const { column, value } = partition;
  const field = fieldOf(columns.find((each) => each.name === column));
  if (value === null) return nameOf(column, null);
  const typed = field ? field.type.fromText(value) : parseUntyped(value);
  if (typed === undefined) return nameOf(column, value);
  return nameOf(column, field ? typedText(field.type, typed, column) : untypedText(typed, column));
}

/**
 * Returns the text that Lisping would write for a directory's value, or undefined if it does not
 * fit its column.
 */
export function normalizePartitionValue(text: string, column: PartitionColumn): string | undefined {
  const type = fieldOf(column)?.type ?? STRING;
  const value = type.fromText(text);
  return value === undefined ? undefined : typedText(type, value, column.name);
}

/** Reads text as the first type that it could have. */
export function parseAsAnyType(text: string): unknown {
  return BIGINT.fromText(text) ?? NUMBER.fromText(text) ?? DATE.fromText(text);
}

/**
 * Returns a function that names the directory for the rows with a value in this column. It throws
 * `LISPING_E_VALUE` for a value that does not fit the column, or that would not be read back.
 * With `'ascii'`, it also escapes the characters that Hive leaves as UTF-8.
 */
export function createPartitionNamer(
  column: PartitionColumn,
  alphabet: 'unicode' | 'ascii' = 'unicode',
): (value: unknown) => string {
  const field = fieldOf(column);
  const textOf = field
    ? createFieldWriter(
        field,
        ({ type }) =>
          (value, path) =>
            typedText(type, value, path),
      )
    : (value: unknown) => untypedText(value, column.name);
  return (value) => {
    const text = textOf(value);
    if (text === '') {
      const problem = `column "${column.name}" is empty, which the name of a directory cannot tell from null`;
      throw new InvalidValueError(problem, "Replace it with null, or with a value such as 'none'.");
    }
    const hiveName = nameOf(
      column.name,
      typeof text === 'string' ? checkWellFormed(text, column.name) : null,
    );
    const name =
      alphabet === 'ascii' ? hiveName.replace(/\P{ASCII}/gu, encodeURIComponent) : hiveName;
    if (name.length * 3 <= NAME_BYTES_MAX || Buffer.byteLength(name) <= NAME_BYTES_MAX) return name;
    const problem = `column "${column.name}" is too long for the name of a directory`;
    throw new InvalidValueError(problem, 'Partition by a column with short values.');
  };
}

function fieldOf(column: PartitionColumn | undefined): Field<ScalarType> | undefined {
  return column?.type === undefined ? undefined : parseScalar(column.type, column.name);
}

function nameOf(column: string, text: string | null): string {
  if (text === DEFAULT_PARTITION)
    return `${escapePathName(column)}=%5F${DEFAULT_PARTITION.slice(1)}`;
  const name = `${escapePathName(column)}=${text === null ? DEFAULT_PARTITION : escapePathName(text)}`;
  return name.replace(/\._COPYING_$/, '._COPYING%5F'); // readers would skip an unfinished upload
}

/**
 * Returns a value as the name of a directory spells it, before escaping. -0 becomes 0, since they
 * are one key.
 */
function typedText(type: ScalarType, value: unknown, path: string): string {
  if (isDate(value)) return dateText(value);
  const text = type.toText(value === 0 ? 0 : value, path);
  return type === TIMESTAMP || type === DATETIME ? hiveTime(text) : text;
}

function untypedText(value: unknown, column: string): string | null {
  if (value === null || typeof value === 'string') return value;
  if (typeof value === 'boolean' || typeof value === 'bigint') return String(value);
  if (typeof value === 'number' && Number.isFinite(value)) return String(value);
  if (isDecimal(value)) return value.toString();
  if (isDate(value) && DATE.fits(value)) return dateText(value);
  throw new InvalidValueError(
    `${describeValue(value)} cannot name a directory, in column "${column}"`,
    'Partition by columns that hold a string, number, bigint, Decimal, boolean, Date or null.',
  );
}

/** A Date at midnight names a day. */
function dateText(date: Date): string {
  return hiveTime(date.toISOString()).replace(/ 00:00:00$/, '');
}

/**
 * Spells a time of ISO 8601 as Hive and Spark do in a path: `2026-03-01 08:00:00.25`. Spark reads a
 * partition column as text if one of its values has another form.
 */
function hiveTime(iso: string): string {
  return iso.replace('T', ' ').replace(/\.?0*Z?$/, '');
}

/** Escapes a column or a value in the name of a partition, as Hive does. */
export function escapePathName(text: string): string {
  return text.replace(SPECIAL, (char) => `%${Buffer.from(char).toString('hex').toUpperCase()}`);
}

/** Other writers also escape UTF-8. A `%` without two digits stays as it is. */
function unescape(text: string): string {
  return text.replace(/(?:%[\da-f]{2})+/gi, (run) =>
    Buffer.from(run.replaceAll('%', ''), 'hex').toString(),
  );
}
