// Matches an output pair with the columns of a schema.
import { describeValue, InvalidValueError, isDate } from '@lisping/core';
import { compile, escapeAll } from '../compile.ts';
import type { Column } from './schema.ts';

const FITS: Readonly<Record<Column['type'], (value: unknown) => boolean>> = {
  string: (value) => typeof value === 'string',
  int: Number.isSafeInteger,
  number: Number.isFinite,
  bigint: (value) => typeof value === 'bigint',
  boolean: (value) => typeof value === 'boolean',
  date: (value) => isDate(value) && !Number.isNaN(value.getTime()),
};

/**
 * Returns a new array with one value for each column. The properties of objects go to the columns
 * of the same names, and the other fields of the key and value fill the remaining columns in order.
 *
 * @throws `LISPING_E_VALUE` if a value is missing, is left over, or does not fit its column.
 */
export type ValuesOf = (key: unknown, value: unknown) => unknown[];

/** Generates code for the usual case, in which the key is an object and there is no value. */
export function createValuesOf(columns: readonly Column[]): ValuesOf {
  const valuesOfRow = compileValuesOfRow(columns);
  return (key, value) => {
    if (value !== undefined) return matchColumns([key, value], columns);
    return (isRow(key) ? valuesOfRow?.(key) : null) ?? matchColumns([key], columns);
  };
}

/** Returns null if the row inherits a property with the name of a column. Only its own count. */
type ValuesOfRow = (row: object) => unknown[] | null;

function compileValuesOfRow(columns: readonly Column[]): ValuesOfRow | undefined {
  const inherits = columns.map(({ name }) => `"${escapeAll(name)}" in prototype`);
  const fields = columns.map(({ name, type, isNullable }, at) => {
    const fits = `value === null ? ${isNullable} : fits["${escapeAll(type)}"](value)`;
    return `(value = row["${escapeAll(name)}"], ${fits}) ? value : refuse(columns[${at}], value)`;
  });
  const bind = compile<ValuesOfRow, unknown>(`((columns, fits, refuse) => (row) => {
    const prototype = Object.getPrototypeOf(row);
    if (prototype !== null && (${inherits.join(' || ') || 'false'})) return null;
    let value;
    return [${fields.join(', ')}];
  })(...values)`);
  return bind?.([columns, FITS, refuse]);
}

function matchColumns(items: readonly unknown[], columns: readonly Column[]): unknown[] {
  const objects = items.filter(isRow);
  const others = items.filter((item) => !isRow(item)).flatMap(spread);
  const values = columns.map((column) => {
    const { name, type, isNullable } = column;
    const owner = objects.findLast((object) => Object.hasOwn(object, name));
    const value = owner === undefined ? others.shift() : owner[name];
    return (value === null ? isNullable : FITS[type](value)) ? value : refuse(column, value);
  });
  if (others.length === 0) return values;
  const problem = `the schema has no column for ${describeValue(others[0])}`;
  throw new InvalidValueError(problem, 'Write an object with a property for each column.');
}

function refuse({ name, type }: Column, value: unknown): never {
  throw new InvalidValueError(
    `column "${name}" has the type ${type}, but its value is ${describeValue(value)}`,
    value === null
      ? `To allow null, declare it as '${type}?'.`
      : 'Convert the value, or change the schema.',
  );
}

/** Unlike `flat`, keeps the holes of an array, so that later fields stay in their columns. */
export function spread(item: unknown): unknown[] {
  return Array.isArray(item) ? Array.from<unknown>(item) : [item];
}

export function isRow(item: unknown): item is Record<string, unknown> {
  return Object.prototype.toString.call(item) === '[object Object]';
}
