// The encoding of keys, whose bytes sort in the order of the values, after FoundationDB's tuple layer
// (design/tuple.md). It is UTF-8. A value is a tag, its content and END:
//
//   !  null      #  boolean      $  number, bigint or Decimal      &  Date      '  string      (  array
//
// A number is the hexadecimal digits of `sortableNumber()`, without trailing zeros. Equal values have one encoding,
// so 1n and decimal('1.0') are encoded as 1. A value that no double holds is the next smaller double, and
// then its own exponent and digits. `numericTypesOf` has what this leaves out.
//
// Every byte is greater than TAB, so `key TAB value` lines sort in the same order. END is the smallest, and is
// left out at the end of a key.
import { isDecimal } from '../decimal/decimal.ts';

export const KEY_TAGS = {
  null: 0x21,
  boolean: 0x23,
  number: 0x24,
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
 * Gives the types of the numeric values in a key, with one character for each. It is empty if all are
 * numbers. Of equal keys, the first type that differs orders the results: number, bigint, Decimal.
 */
export function numericTypesOf(key: unknown): string {
  if (!hasExactType(key)) return '';
  const types = allNumericTypes(key);
  let end = types.length;
  while (types[end - 1] === NUMERIC_TYPES.number) end--;
  return types.slice(0, end);
}

function hasExactType(key: unknown): boolean {
  if (Array.isArray(key)) return key.some(hasExactType);
  return typeof key === 'bigint' || isDecimal(key);
}

function allNumericTypes(key: unknown): string {
  if (typeof key === 'bigint') return NUMERIC_TYPES.bigint;
  if (typeof key === 'number') return NUMERIC_TYPES.number;
  if (isDecimal(key)) return NUMERIC_TYPES.decimal;
  let types = '';
  if (Array.isArray(key)) for (const item of key) types += allNumericTypes(item);
  return types;
}
