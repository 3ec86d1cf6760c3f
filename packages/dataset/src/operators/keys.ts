// Gets keys from rows, and encodes them as text that sorts in their order (ADR 49).
import {
  decodeOrdered,
  decodeRow,
  describeValue,
  encodeOrdered,
  encodeOrderedValue,
  encodeRow,
  InvalidValueError,
  isDecimal,
  isPlainObject,
  hashText,
  ORDERED_END,
} from '@lisping/core';
import { specialize } from '@lisping/formats';
import {
  isDescending,
  type JoinKey,
  type Selector,
  type SortColumn,
} from '../logical/expressions.ts';
import type { Operator } from './operator.ts';

/** Joins the fields of a shuffled value. It is in no encoded key or row. */
export const SEPARATOR = '\x0e';

export type Getter = (row: unknown) => unknown;

export function getterOf(operator: Operator, selector: Selector): Getter {
  if (typeof selector === 'function') return operator.bind(selector);
  const name = selector;
  const fail: Getter = (row) => {
    throw columnError(operator, name, row);
  };
  const createGetter = specialize(name, (column: string, otherwise: Getter): Getter => (row) => {
    if (typeof row !== 'object' || row === null) return otherwise(row);
    const value = (row as Record<string, unknown>)[column];
    return value === undefined || typeof value === 'function' ? otherwise(row) : value;
  });
  return createGetter(name, fail);
}

function columnError(operator: Operator, name: string, row: unknown): Error {
  const error = (problem: string, hint: string): Error =>
    operator.error(
      'LISPING_E_ROW',
      `${operator.name}() needs the column "${name}", but ${problem}`,
      hint,
    );
  const hint =
    'Correct the name; with `--no-optimize`, this message lists unused columns too. If some rows lack the column, add it first, as in `map((row) => ({ name: null, ...row }))`.';
  if (Array.isArray(row))
    return error(
      `the row is ${describeValue(row)}`,
      `The rows of a join are pairs. Say which side you mean, as in \`([left, right]) => left.${name}\`, or first pick columns with map().`,
    );
  if (typeof row !== 'object' || row === null || !isPlainObject(row))
    return error(`the row is ${describeValue(row)}`, hint);
  if (Object.hasOwn(row, name))
    return error(
      `its value is ${describeValue(Reflect.get(row, name))}`,
      'Use null for a missing value: add `?? null` where the column is computed.',
    );
  const columns = Object.keys(row).join(', ');
  return error(`the row is an object ${columns === '' ? 'without it' : `with ${columns}`}`, hint);
}

/** A list of selectors gives an array. */
export function keyGetterOf(operator: Operator, key: JoinKey): Getter {
  if (typeof key !== 'object') return getterOf(operator, key);
  const getters = key.map((each) => getterOf(operator, each));
  return (row) => getters.map((get) => get(row));
}

export function encodeKey(operator: Operator, key: unknown): string {
  try {
    return encodeOrdered(key);
  } catch (error) {
    throw operator.invalid('key', error);
  }
}

/** -0 becomes 0, and a numeric value gets the first type that holds it: number, bigint or Decimal. */
export function canonicalScalar(value: unknown): unknown {
  if (isDecimal(value)) return decodeOrdered(encodeOrdered(value));
  if (typeof value !== 'bigint') return value === 0 ? 0 : value;
  const nearest = Number(value);
  return Number.isFinite(nearest) && BigInt(nearest) === value ? nearest : value;
}

/** Returns text that sorts in the order of a `sortBy`. No key is a prefix of another, so anything may follow one. */
export type SortKeyOf = (row: unknown) => string;

export function createSortKey(operator: Operator, columns: readonly SortColumn[]): SortKeyOf {
  const parts = columns.map((column): Getter => {
    const get = getterOf(operator, column.selector);
    return column.isDescending ? (row) => ({ descending: get(row) }) : get;
  });
  return (row) => {
    let key = '';
    try {
      for (const get of parts) key += encodeSortKey(get(row));
    } catch (error) {
      throw operator.invalid('key', error);
    }
    return key;
  };
}

function encodeSortKey(key: unknown): string {
  if (Array.isArray(key)) return `(${Array.from(key, encodeSortKey).join('')}${ORDERED_END}`;
  if (!isDescending(key)) return encodeOrderedValue(key);
  if (isDescending(key.descending))
    throw new InvalidValueError('desc() is nested', 'Remove both calls.');
  let reversed = ')';
  for (const char of encodeSortKey(key.descending)) reversed += mirror(char.codePointAt(0)!);
  return reversed;
}

/**
 * Reverses the order of the characters of an encoded key. ASCII from 0x10 to 0x7f maps onto itself, so
 * `a` (0x61) becomes 0x2e and `b` becomes 0x2d. Any other character must now sort first, so it becomes 0x0f
 * and the seven hexadecimal digits of its complement.
 */
function mirror(point: number): string {
  if (point < 0x80) return String.fromCharCode(0x10 + 0x7f - point);
  return `\x0f${(0x1ff_ffff - point).toString(16)}`;
}

/** Puts a row behind its sort key, so that its bytes break ties. */
export function sortable(key: string, row: unknown): string {
  return key + SEPARATOR + encodeRow(row);
}

/** Returns the row at the end of a shuffled value. */
export function rowOf(value: string): unknown {
  return decodeRow(value.slice(value.lastIndexOf(SEPARATOR) + 1));
}

/** Compares as the shuffle does. `<` would compare UTF-16, in which emoji sort too early. */
export function compareUtf8(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}

/** Returns an unsigned 32-bit hash. */
export function hashOf(text: string): number {
  return hashText(text) >>> 0;
}
