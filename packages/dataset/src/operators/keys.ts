// Gets keys from rows, and encodes them as text that sorts in their order (ADR 49).
import {
  decodeOrdered,
  decodeRow,
  describeValue,
  encodeOrdered,
  encodeOrderedValue,
  encodeRow,
} from '@lisping/core';
import { InvalidValueError, isDecimal, isPlainObject, ORDERED_END } from '@lisping/core';
import { specialize } from '@lisping/formats';
import type { Descending, Key } from '../api/key-types.ts';
import type { Operator, RowFunction } from './operator.ts';

/** Joins the fields of a shuffled value. It is in no encoded key or row. */
export const SEPARATOR = '\x0e';

export type Getter = (row: unknown) => unknown;

/**
 * Reverses a column or a value in `sortBy` or `first`. Nulls then come last.
 *
 * @example
 * words.sortBy(desc('count'), 'word');
 * words.sortBy((row) => desc(row.word.length));
 */
export function desc<const K extends Key>(key: K): Descending<K> {
  return { descending: key };
}

function isDescending(value: unknown): value is Descending<unknown> {
  return typeof value === 'object' && value !== null && 'descending' in value;
}

/** `selector` is the name of a column, or a function of the row. */
export function getterOf(operator: Operator, selector: unknown): Getter {
  if (typeof selector === 'function') return operator.bind(selector as RowFunction);
  operator.expect(typeof selector === 'string', 'the name of a column or a function', selector);
  const name = selector as string;
  const fail: Getter = (row) => {
    const isObject = typeof row === 'object' && row !== null && isPlainObject(row);
    const message = `${operator.name}() needs the column "${name}", but the row is ${isObject ? `an object with ${Object.keys(row).join(', ') || 'no columns'}` : describeValue(row)}`;
    throw operator.error(
      'LISPING_E_ROW',
      message,
      Array.isArray(row)
        ? `The rows of a join are pairs. Say which side you mean, as in \`([left, right]) => left.${name}\`, or first pick columns with map().`
        : 'Correct the name, or pass a function such as `(row) => row.name ?? null`.',
    );
  };
  const createGetter = specialize(name, (column: string, otherwise: Getter): Getter => (row) => {
    if (typeof row !== 'object' || row === null) return otherwise(row);
    const value = (row as Record<string, unknown>)[column];
    return value === undefined || typeof value === 'function' ? otherwise(row) : value;
  });
  return createGetter(name, fail);
}

/** Describes columns and functions for `lisping explain`. */
export function describeSelectors(selectors: readonly unknown[]): string {
  const describe = (selector: unknown): string => {
    if (isDescending(selector)) return `${describe(selector.descending)} desc`;
    return typeof selector === 'string' ? selector : 'a function';
  };
  return selectors.flat().map(describe).join(', ');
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

/** The order of a `sortBy`. */
export interface Ordering {
  readonly text: string;
  /** No key is a prefix of another, so anything may follow one. */
  readonly keyOf: (row: unknown) => string;
}

export function orderingOf(operator: Operator, order: readonly unknown[]): Ordering {
  const parts = order.map((part): Getter => {
    if (!isDescending(part)) return getterOf(operator, part);
    operator.expect(
      typeof part.descending === 'string',
      'a column in desc(), or `(row) => desc(...)`',
      part.descending,
    );
    const get = getterOf(operator, part.descending);
    return (row) => ({ descending: get(row) });
  });
  const keyOf = (row: unknown): string => {
    let key = '';
    try {
      for (const get of parts) key += encodeSortKey(get(row));
    } catch (error) {
      throw operator.invalid('key', error);
    }
    return key;
  };
  return { text: describeSelectors(order), keyOf };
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

/** FNV-1a with MurmurHash3's finalizer. */
export function hashOf(text: string): number {
  let hash = 0x811c_9dc5;
  for (let at = 0; at < text.length; at++)
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x0100_0193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85eb_ca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2_ae35);
  return (hash ^ (hash >>> 16)) >>> 0;
}
