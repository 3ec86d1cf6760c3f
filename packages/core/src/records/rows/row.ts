// What a row is: a string, number, bigint, Decimal, boolean, Date, Uint8Array or null, or an array
// or plain object of these. A plain object may lack a prototype, as the rows of node:sqlite do.
import { classOf, isPlainArray, isPlainObject } from '../codec/json-check.ts';
import { checkNesting } from '../codec/nesting.ts';
import { projectionAt, WHOLE, type Projection } from '../analysis/projection.ts';
import { Decimal, isDecimal } from '../decimal/decimal.ts';
import { describeValue } from '../errors/describe.ts';
import type { InvalidValueError } from '../errors/invalid-value.ts';
import { RefusedValueError, remedyFor, withPath } from './refused-value.ts';

/** @throws `LISPING_E_VALUE` unless the value is a row. */
export function validateRow(row: unknown): void {
  try {
    validateValue(row, 0);
  } catch (error) {
    throw withPath(error, row);
  }
}

function validateValue(row: unknown, depth: number): void {
  if (row === null || (typeof row !== 'object' && isRowLike(row))) return;
  if (typeof row !== 'object') throw invalidRowError(row);
  checkNesting(row, depth);
  if (isRowArray(row)) {
    for (const item of row) validateValue(item, depth + 1);
    return;
  }
  if (Object.getPrototypeOf(row) !== Object.prototype) {
    if (isDecimal(row) || isDate(row) || row instanceof Uint8Array) return;
    if (!isPlainObject(row)) throw invalidRowError(row);
  }
  for (const name in row) validateValue(row[name as never], depth + 1);
}

/**
 * Returns the part of a row that `projection` keeps, as a later pass would read it.
 *
 * @throws `LISPING_E_VALUE` if that part is not a valid row.
 */
export function copyRow(row: unknown, projection: Projection): unknown {
  try {
    return copyValue(row, projection, 0);
  } catch (error) {
    throw withPath(error, row, projection);
  }
}

function copyValue(row: unknown, projection: Projection, depth: number): unknown {
  if (row === null || (typeof row !== 'object' && isRowLike(row))) return row;
  if (typeof row !== 'object') throw invalidRowError(row);
  checkNesting(row, depth, projection);
  if (row instanceof Decimal) return row;
  if (isRowArray(row)) {
    // `map` would add two frames for each level, which the stack of a main thread cannot hold.
    const items = row.slice();
    for (let at = 0; at < items.length; at++)
      items[at] = copyValue(items[at], projectionAt(projection, at), depth + 1);
    return items;
  }
  if (Object.getPrototypeOf(row) !== Object.prototype) {
    if (isDecimal(row)) return row;
    if (isDate(row)) return dateAt(row.getTime());
    if (row instanceof Uint8Array) return new Uint8Array(row);
    if (!isPlainObject(row)) throw invalidRowError(row);
  }
  const copy: Record<string, unknown> = {};
  for (const name in row) {
    const inner = projection === WHOLE ? WHOLE : projection.get(name);
    if (inner !== undefined)
      setProperty(copy, name, copyValue(row[name as never], inner, depth + 1));
  }
  return copy;
}

/** Creates or replaces a property of a row. Assigning to `__proto__` would not. */
export function setProperty(row: Record<string, unknown>, name: string, value: unknown): void {
  if (name !== '__proto__') row[name] = value;
  else
    Object.defineProperty(row, name, {
      value,
      enumerable: true,
      writable: true,
      configurable: true,
    });
}

/**
 * Returns true for a primitive that a row may hold, a Decimal, an array or a plain object, without
 * looking inside.
 */
export function isRowLike(value: unknown): boolean {
  if (typeof value !== 'object')
    return value !== undefined && typeof value !== 'function' && typeof value !== 'symbol';
  return (
    value === null ||
    Array.isArray(value) ||
    (classOf(value) ?? Object.prototype) === Object.prototype ||
    isDecimal(value)
  );
}

/**
 * Returns whether a value is a plain object. The usual prototype is enough, which makes the test
 * fast.
 */
export function isStruct(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  if (Object.getPrototypeOf(value) === Object.prototype) return true;
  // `isPlainObject` lists the properties, so the other objects that rows often hold are ruled out
  // first.
  if (value instanceof Decimal || isDate(value)) return false;
  return isPlainObject(value);
}

/**
 * Returns true for an array without holes or extra properties. It avoids `isPlainArray` where it
 * can, because that function makes a string of every index, which takes longer than encoding the
 * array.
 */
export function isRowArray(value: object): value is unknown[] {
  if (!Array.isArray(value)) return false;
  if (Object.getPrototypeOf(value) !== Array.prototype) return isPlainArray(value);
  return Object.values(value).length === value.length;
}

/**
 * The built-in class, which creates a date faster than the class that a host installs for the job.
 */
// oxlint-disable-next-line no-restricted-globals -- this does not read the clock
const BuiltInDate = Date;

export function dateAt(time: number): Date {
  // A test's `vi.setSystemTime()` installs a subclass, for which `instanceof Date` then tests.
  // oxlint-disable-next-line no-restricted-globals -- this does not read the clock
  const Current = Date;
  return Current.prototype === BuiltInDate.prototype ? new BuiltInDate(time) : new Current(time);
}

/** Also recognizes a Date of another realm. */
export function isDate(value: unknown): value is Date {
  if (value instanceof BuiltInDate) return true;
  return (
    typeof value === 'object' &&
    value !== null &&
    'getTime' in value &&
    Object.prototype.toString.call(value) === '[object Date]'
  );
}

/** Describes a value that a row or a key cannot hold. */
export function describeRefused(value: unknown): string {
  if (Array.isArray(value)) return 'an array with holes or properties';
  const isStructLike = typeof value === 'object' && isRowLike(value);
  return isStructLike ? 'an object with symbol keys or hidden properties' : describeValue(value);
}

export function invalidRowError(value: unknown): InvalidValueError {
  return new RefusedValueError(
    value,
    `${describeRefused(value)} is not allowed in a row`,
    remedyFor(value) ??
      'Use strings, numbers, bigints, Decimals, booleans, Dates and null, and arrays or plain objects of these.',
  );
}
