// What all formats do alike when they read a schema: columns that a file lacks, and invalid values.
import {
  adaptParsers,
  formatCount,
  LispingError,
  NUMBER_DIGITS_MAX,
  recordText,
  shorten,
  type FileBase,
  type FormatContext,
  type InputFormat,
  type TableColumn,
  type WarningKind,
} from '@lisping/core';
import type { MalformedRecord } from '../malformed.ts';
import { type Field } from '../types/column-type.ts';
import { allowNullHint, formOf } from '../types/convert.ts';
import { exceedsDigitLimit } from '../types/spellings.ts';
import { findByName, includesName, oncePerList, positionIgnoringCase } from './name-index.ts';
import { areUnnamed, findNearName, lookUpName } from './names.ts';
import { parsePartitionValue, partitionsOf } from './partitions.ts';
import type { Column } from './column.ts';

/**
 * Returns the value that the directories of a file give to a column, or undefined if they give
 * none.
 *
 * @throws `LISPING_E_RECORD` if it does not fit the column, unless it is null.
 */
export function partitionValue(column: Column, file: string, base: FileBase | undefined): unknown {
  const text = lookUpName(partitionsOf(file, base), column)?.text;
  if (text === undefined || text === null) return text;
  const value = parsePartitionValue(column, text);
  if (value === undefined) throw partitionError(column, text, file, base);
  return value;
}

/**
 * Makes a format fail at the first row of a file whose partition is null in a required column. A
 * file without rows is valid there, since that is how a table records an empty day.
 */
export function refusingNullPartitions(
  format: InputFormat<unknown>,
  columns: readonly Column[],
): InputFormat<unknown> {
  return adaptParsers(format, ({ emit, context }, file) => {
    const partitions = partitionsOf(file, context.base);
    const column = columns.find(
      (each) => !each.isNullable && lookUpName(partitions, each)?.text === null,
    );
    const refuse = (): never => {
      throw partitionError(column!, null, file, context.base);
    };
    return { emit: column === undefined ? emit : refuse, context };
  });
}

function partitionError(
  column: Column,
  text: string | null,
  file: string,
  base: FileBase | undefined,
): LispingError {
  const { problem, hint } = describeMismatch(column, text);
  const where = base?.table ? `in all rows of ${file}` : `in the path ${file}`;
  return new LispingError('LISPING_E_RECORD', `${problem} ${where}`, { hint });
}

/**
 * Reports a column that is neither in the header or the schema of a file nor in its path. `found`
 * are the file's columns, and `declared` the program's.
 *
 * @throws `LISPING_E_RECORD` unless the column allows null.
 */
export function reportNotStored(
  column: Column,
  file: string,
  { found, declared }: { readonly found: readonly string[]; readonly declared: readonly string[] },
  context: FormatContext,
): void {
  if (findTableField(column, context.base)?.mustBeStored === true) {
    const message = `${file} has no column "${column.path}", and Lisping does not apply the default or the alias in its table's Avro schema`;
    const hint =
      "Leave the column out. Or read the table's directory by its path, list the column in `optional`, and fill it in map().";
    throw new LispingError('LISPING_E_TABLE_FORMAT', message, { hint });
  }
  if (column.isNullable && mayBeAbsent(column, context.base)) return;
  const remedy = (): string => {
    const others = found.filter((name) => !includesName(declared, name));
    return suggestMatch(column, others, context.base) ?? suggestAbsence(column);
  };
  reportAbsence('LISPING_W_MISSING_COLUMN.schema', column, { file, found, remedy }, context);
}

/**
 * Reports a column that no record of a file has, in a format such as JSON. This is only a doubt,
 * since many writers omit nulls.
 *
 * @throws `LISPING_E_RECORD` unless the column allows null.
 */
export function reportMissing(
  column: Column,
  file: string,
  found: readonly string[],
  context: FormatContext,
): void {
  if (column.isNullable && mayBeAbsent(column, context.base)) return;
  const remedy = (): string => suggestAbsence(column);
  reportAbsence('LISPING_W_MISSING_COLUMN.records', column, { file, found, remedy }, context);
}

interface Absence {
  readonly file: string;
  readonly found: readonly string[];
  /** It may search all names of the file, so it is called only for a report that is shown. */
  readonly remedy: () => string;
}

function reportAbsence(
  kind: WarningKind,
  { path, isNullable }: Column,
  { file, found, remedy }: Absence,
  context: FormatContext,
): void {
  if (!isNullable) throw missingColumnError(path, file, found, remedy());
  context.warn(kind, () => {
    const { message, hint } = missingColumnError(path, file, found, remedy());
    return { message: `${message}, so it is null there`, hint };
  });
}

/**
 * Returns a remedy if the file seems to have the column under another name, where `optional` would
 * only hide the loss. `others` are the file's columns that the schema lacks.
 */
function suggestMatch(
  column: Column,
  others: readonly string[],
  base: FileBase | undefined,
): string | undefined {
  if (areUnnamed(others))
    return 'Hive matches such columns by position. Read the table with hive().';
  const near = findInOtherCase(column, base)?.name ?? findNearName(others, column.name);
  return near === undefined ? undefined : `Did you mean ${JSON.stringify(near)}?`;
}

function suggestAbsence({ path, isNullable }: Column): string {
  return isNullable
    ? `If it has another name there, declare both names as optional, and combine them in map(). If the file has no such values, add \`optional: ['${path}']\` to the format.`
    : "Correct the schema, or the format's options if these are not the columns. If it may be absent, add ? to its type, and list it in `optional`.";
}

/** Returns true if a file may lack a nullable column or field without a warning. */
export function mayBeAbsent(column: Column, base: FileBase | undefined): boolean {
  const inTable = findTableField(column, base);
  // If the table has the column, the file is from before that column was added.
  if (inTable !== undefined) return inTable.mustBeStored !== true;
  if (isUnused(column)) return true;
  return includesName(column.optional, column.path) && findInOtherCase(column, base) === undefined;
}

export function isUnused({ path, unused = [] }: Column): boolean {
  return includesName(unused, path);
}

/** Looks for a column in the file's table, whose names must be spelled exactly, ignoring case. */
function findInOtherCase(column: Column, base: FileBase | undefined): TableColumn | undefined {
  return findTableField({ ...column, ignoresCase: true }, base);
}

/** Returns the column or the nested field that the file's table has at a column's `path`. */
export function findTableField(
  { path, ignoresCase = false }: Column,
  base: FileBase | undefined,
): TableColumn | undefined {
  if (base?.table === undefined) return undefined;
  const all = listTableFields(base.table.columns);
  return (ignoresCase ? all[positionIgnoringCase(all, path)] : findByName(all, path))?.field;
}

/** Lists a table's columns and nested fields, each with its path as its name. */
const listTableFields = oncePerList((columns: readonly TableColumn[]) => {
  const list = (field: TableColumn, path: string): { name: string; field: TableColumn }[] => {
    const pathOf = ({ name }: TableColumn): string =>
      field.type === 'list' ? `${path}[]` : `${path}.${name}`;
    const nested = field.children?.flatMap((child) => list(child, pathOf(child))) ?? [];
    return [{ name: path, field }, ...nested];
  };
  return columns.flatMap((column) => list(column, column.name));
});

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
  if (typeof value === 'string' && exceedsDigitLimit(column.type, value)) {
    return {
      problem: `Column "${column.path}" exceeds the limit of ${formatCount(NUMBER_DIGITS_MAX)} digits for a number`,
      hint: `Correct the input, or declare the column as 'string${column.isNullable ? '?' : ''}'.`,
    };
  }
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
