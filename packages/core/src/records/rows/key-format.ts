// The encoding of keys, whose bytes sort in the order of the values, after FoundationDB's tuple
// layer (design/tuple.md). It is UTF-8. A value is a tag, its content and END:
//
//   !  null     #  boolean     $  number, bigint or Decimal     %  struct     &  Date     '  string     (  array
//
// A number is the hexadecimal digits of `sortableNumber()`, without trailing zeros. Equal values
// have one encoding, so 1n and decimal('1.0') are encoded as 1. A value that no double holds is the
// next smaller double, and then its own exponent and digits. `numericTypesOf` has what this leaves
// out.
//
// A struct is the name and the value of each field, sorted by name. `keyFormOf` has the original
// order.
//
// Every byte is greater than TAB, so `key TAB value` lines sort in the same order. END is the
// smallest, and is left out at the end of a key.
//
// Equal numeric values share an encoding because one table may have an id as `int`, and another as
// `bigint`. With one encoding per type, a join would lose rows, and a group would be split.
import { isDecimal } from '../decimal/decimal.ts';
import { compareStrings } from '../strings.ts';
import { isStruct } from './row.ts';

export const KEY_TAGS = {
  null: 0x21,
  boolean: 0x23,
  number: 0x24,
  struct: 0x25,
  date: 0x26,
  string: 0x27,
  array: 0x28,
} as const;

/** The digits of a double. */
export const NUMBER_DIGITS = 16;
/** Ends the digits of a negative value. It is greater than any digit, so -0.1 sorts after -0.11. */
export const NEGATIVE_END = ':';

/** The characters of `numericTypesOf`. */
export const NUMERIC_TYPES = { number: '0', bigint: '1', decimal: '2' } as const;

/**
 * In the form of a key, precedes the order of each struct's fields. It sorts before the numeric
 * types.
 */
export const FIELD_ORDER = '/';

/** Returns the names of a struct's fields, in the order in which a key encodes them. */
export function fieldNamesOf(struct: object): string[] {
  return Object.keys(struct).sort(compareStrings);
}

/**
 * Returns all that the encoding of a key loses: `numericTypesOf`, and then for each struct the
 * positions that its fields have in the encoding. The form of `[1n, { b: 'x', a: 'y' }]` is
 * `1/1,0`.
 */
export function keyFormOf(key: unknown): string {
  return isPlainKey(key) ? '' : numericTypesOf(key) + fieldOrdersOf(key);
}

/** Returns true for the usual key: a number, a string, or a list of these. */
function isPlainKey(key: unknown): boolean {
  if (!Array.isArray(key)) return typeof key === 'number' || typeof key === 'string';
  for (let at = 0; at < key.length; at++)
    if (typeof key[at] !== 'number' && typeof key[at] !== 'string') return false;
  return true;
}

function fieldOrdersOf(key: unknown): string {
  if (typeof key !== 'object') return '';
  let orders = '';
  if (isStruct(key)) {
    const ranks = new Map(fieldNamesOf(key).map((name, rank) => [name, rank]));
    const positions = Object.keys(key).map((name) => ranks.get(name));
    orders = FIELD_ORDER + positions.join(',');
  }
  for (const part of partsOf(key)) orders += fieldOrdersOf(part);
  return orders;
}

/**
 * Returns the items of an array or the values of a struct, in the order of the encoding. A scalar
 * has none.
 */
function partsOf(key: unknown): readonly unknown[] {
  if (Array.isArray(key)) return key;
  return isStruct(key) ? fieldNamesOf(key).map((name) => key[name]) : [];
}

/**
 * Gives the types of the numeric values in a key, with one character for each. It is empty if all
 * are numbers. Of equal keys, the first type that differs orders the results: number, bigint,
 * Decimal.
 */
export function numericTypesOf(key: unknown): string {
  if (!hasExactType(key)) return '';
  const types = allNumericTypes(key);
  let end = types.length;
  while (types[end - 1] === NUMERIC_TYPES.number) end--;
  return types.slice(0, end);
}

function hasExactType(key: unknown): boolean {
  if (typeof key !== 'object') return typeof key === 'bigint';
  return isDecimal(key) || partsOf(key).some(hasExactType);
}

function allNumericTypes(key: unknown): string {
  if (typeof key === 'bigint') return NUMERIC_TYPES.bigint;
  if (typeof key === 'number') return NUMERIC_TYPES.number;
  if (isDecimal(key)) return NUMERIC_TYPES.decimal;
  let types = '';
  for (const part of partsOf(key)) types += allNumericTypes(part);
  return types;
}
