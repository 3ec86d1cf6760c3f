// What all formats do alike when they read a schema: columns that a file lacks, and invalid values.
import {
  LispingError,
  recordText,
  shorten,
  type FileBase,
  type FormatContext,
  type TableColumn,
} from '@lisping/core';
import type { MalformedRecord } from '../malformed.ts';
import { type Field } from '../types/column-type.ts';
import { allowNullHint, formOf } from '../types/convert.ts';
import { areUnnamed, findName, lookUpName } from './names.ts';
import { parsePartitionValue, partitionsOf } from './partitions.ts';
import type { Column } from './column.ts';

/**
 * Returns the value that the directories of a file give to a column, or undefined if they give
 * none.
 *
 * @throws `LISPING_E_RECORD` if it does not fit the column.
 */
export function partitionValue(column: Column, file: string, base: FileBase | undefined): unknown {
  const text = lookUpName(partitionsOf(file, base), column)?.text;
  if (text === undefined) return undefined;
  const value = parsePartitionValue(column, text);
  if (value !== undefined) return value;
  const { problem, hint } = describeMismatch(column, text);
  const where = base?.table ? `in all rows of ${file}` : `in the path ${file}`;
  throw new LispingError('LISPING_E_RECORD', `${problem} ${where}`, { hint });
}

/**
 * Reports a column that is neither in a file nor in its path. `found` are the file's columns.
 *
 * @throws `LISPING_E_RECORD` unless the column allows null.
 */
export function reportMissing(
  column: Column,
  file: string,
  found: readonly string[],
  context: FormatContext,
): void {
  const { path: name, isNullable } = column;
  if (findTableField(column, context.base)?.mustBeStored === true) {
    const message = `${file} has no column "${name}", and Lisping does not apply the default or the alias in its table's Avro schema`;
    const hint =
      "Leave the column out. Or read the table's directory by its path, list the column in `optional`, and fill it in map().";
    throw new LispingError('LISPING_E_TABLE_FORMAT', message, { hint });
  }
  if (!isNullable) {
    const remedy =
      "Correct the schema, or the format's options if these are not the columns. If it may be absent, add ? to its type.";
    throw missingColumnError(name, file, found, remedy);
  }
  if (mayBeAbsent(column, context.base)) return;
  context.warn('LISPING_W_MISSING_COLUMN.schema', () => {
    const remedy =
      suggestMatch(column, found) ??
      `If that is expected, add \`optional: ['${name}']\` to the format.`;
    const { message, hint } = missingColumnError(name, file, found, remedy);
    return { message: `${message}, so it is null there`, hint };
  });
}

/**
 * Returns a remedy if the file has the column under another name, where `optional` would only hide
 * the loss.
 */
function suggestMatch({ name }: Column, found: readonly string[]): string | undefined {
  if (areUnnamed(found))
    return 'Hive matches such columns by position. Read the table with hive().';
  const spelling = findName(found, { name, ignoresCase: true });
  return spelling === undefined ? undefined : `Names match by case, so spell it "${spelling}".`;
}

/** Returns true if a file may lack a nullable column or field without a warning. */
export function mayBeAbsent(column: Column, base: FileBase | undefined): boolean {
  const inTable = findTableField(column, base);
  // If the table has the column, the file is from before that column was added.
  return inTable === undefined
    ? column.optional.includes(column.path)
    : inTable.mustBeStored !== true;
}

/** Returns the column or the nested field that the file's table has at a column's `path`. */
export function findTableField(
  { path, ignoresCase = false }: Column,
  base: FileBase | undefined,
): TableColumn | undefined {
  const search = (field: TableColumn, at: string): TableColumn[] => {
    if (findName([at], { name: path, ignoresCase }) !== undefined) return [field];
    const pathOf = ({ name }: TableColumn): string =>
      field.type === 'list' ? `${at}[]` : `${at}.${name}`;
    return field.children?.flatMap((child) => search(child, pathOf(child))) ?? [];
  };
  return base?.table?.columns.flatMap((column) => search(column, column.name))[0];
}

export function missingColumnError(
  name: string,
  file: string,
  found: readonly string[],
  remedy: string,
): LispingError {
  const others = shorten(found.map((each) => JSON.stringify(each)).join(', '), 400);
  const hint = `Its columns are: ${others}. ${remedy}`;
  return new LispingError('LISPING_E_RECORD', `${file} has no column "${name}"`, { hint });
}

/**
 * Ends the conversion of a row. The reader catches it, and reports the record with `mismatchOf`.
 */
export class MismatchError extends Error {
  readonly field: Field;
  readonly value: unknown;

  constructor(field: Field, value: unknown) {
    super(`A value does not fit "${field.path}"`);
    this.field = field;
    this.value = value;
  }
}

export function refuseRead(field: Field, value: unknown): never {
  throw new MismatchError(field, value);
}

/**
 * Describes a record with a value that does not fit its column. `value` is undefined if it is
 * missing.
 */
export function mismatchOf(
  column: Field,
  value: unknown,
  record: MalformedRecord['record'],
): MalformedRecord {
  return { ...describeMismatch(column, value), record };
}

function showValue(value: unknown): string {
  if (value === undefined) return 'missing';
  if (value instanceof Uint8Array) return 'binary';
  if (value instanceof Date) return `the date ${value.toISOString()}`;
  if (typeof value === 'number' || typeof value === 'bigint') return String(value);
  return typeof value === 'string' ? JSON.stringify(value) : recordText(value);
}

function describeMismatch(column: Field, value: unknown): { problem: string; hint: string } {
  const { name } = column.type;
  const expected = name === 'bytes' ? name : `${name.startsWith('i') ? 'an' : 'a'} ${name}`;
  const problem = `Column "${column.path}" must be ${expected}, but is ${shorten(showValue(value), 100)}`;
  if (value === null || value === undefined)
    return {
      problem,
      hint: `${allowNullHint(column)} In a dataset, dropNulls() then removes such rows.`,
    };
  return {
    problem,
    hint: `Correct the input or the column's type. ${formOf(column, 'read')}`.trim(),
  };
}
