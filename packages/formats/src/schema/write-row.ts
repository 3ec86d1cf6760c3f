// Matches an output pair with the columns of a schema.
import { describeValue, InvalidValueError, isDate } from '@lisping/core';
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
 * Returns one value for each column. The properties of objects go to the columns of the same names,
 * and the other fields of `items` fill the remaining columns in order.
 *
 * @throws `LISPING_E_VALUE` if a value is missing, is left over, or does not fit its column.
 */
export function valuesOf(items: readonly unknown[], columns: readonly Column[]): unknown[] {
  const objects = items.filter(isRow);
  const others = items.filter((item) => !isRow(item)).flatMap(spread);
  const values = columns.map(({ name, type, isNullable }) => {
    const owner = objects.findLast((object) => Object.hasOwn(object, name));
    const value = owner === undefined ? others.shift() : owner[name];
    if (value === null ? isNullable : FITS[type](value)) return value;
    throw new InvalidValueError(
      `column "${name}" has the type ${type}, but its value is ${describeValue(value)}`,
      value === null
        ? `To allow null, declare it as '${type}?'.`
        : 'Convert the value, or change the schema.',
    );
  });
  if (others.length === 0) return values;
  const problem = `the schema has no column for ${describeValue(others[0])}`;
  throw new InvalidValueError(problem, 'Write an object with a property for each column.');
}

/** Unlike `flat`, keeps the holes of an array, so that later fields stay in their columns. */
export function spread(item: unknown): unknown[] {
  return Array.isArray(item) ? Array.from<unknown>(item) : [item];
}

export function isRow(item: unknown): item is Record<string, unknown> {
  return Object.prototype.toString.call(item) === '[object Object]';
}
