// Finds wider types for a number that does not fit its column, so that the hint of the error can
// name one. For example, 3000000000 in an `int32` column needs `int`, and 1.234 in a `decimal(6,2)`
// column needs `decimal(38,3)`.
import { digitsOf, parseDecimal, type Decimal } from '@lisping/core';
import type { ColumnType, ScalarType } from './column-type.ts';
import { decimalType, isValidDecimalType, PORTABLE_PRECISION } from './decimal.ts';
import { byTypeName, type SimpleScalarName } from './declaration.ts';
import { printsAs } from './exact.ts';
import { BIGINT, INT, NUMBER } from './numbers.ts';

/**
 * The types, other than decimals, that hold every value of a type, narrowest first. Null if the
 * type is not numeric.
 */
const WIDER_TYPES = byTypeName<SimpleScalarName, readonly ScalarType[]>({
  int32: [INT, BIGINT, NUMBER],
  int: [BIGINT, NUMBER],
  bigint: [],
  float32: [NUMBER],
  number: [],
  string: null,
  boolean: null,
  bytes: null,
  json: null,
  date: null,
  day: null,
  timestamp: null,
  datetime: null,
});

/**
 * Returns true for a numeric type. The variants from `exact.ts` are excluded, since they have hints
 * of their own.
 */
export function canWiden(type: ColumnType): boolean {
  if (type.kind !== 'scalar' || type.refusesRounding) return false;
  return WIDER_TYPES.has(type.name) || type.json === 'decimal';
}

/** Returns the types to try before a decimal, narrowest first. */
export function widerTypesOf(type: ColumnType): readonly ScalarType[] {
  return WIDER_TYPES.get(type.name) ?? [];
}

/** Returns a type that holds a numeral without rounding it, and also the values of `type`. */
export function findWiderType(type: ScalarType, text: string): ScalarType | undefined {
  const value = parseDecimal(text);
  if (value === undefined) return undefined;
  const holds = (wider: ScalarType): boolean =>
    wider.fromText(text) !== undefined && (wider !== NUMBER || printsAs(Number(text), text));
  return widerTypesOf(type).find(holds) ?? widenDecimal(type, value);
}

/**
 * Returns a decimal type that holds `value` and has at least the scale of `type`, or undefined if
 * there is none. It gives up digits before the point rather than exceed 38, which other tools
 * misread. The scale never shrinks, nor does the precision, so two hints cannot lead to each other.
 */
export function widenDecimal(type: ColumnType, value: Decimal): ScalarType | undefined {
  const { precision = 0, scale = 0 } = type.kind === 'scalar' ? type.parquet.element : {};
  const { before, after } = digitsOf(value);
  const widerScale = Math.max(scale, after);
  const widerPrecision = Math.max(before + widerScale, precision, PORTABLE_PRECISION);
  if (!isValidDecimalType(widerPrecision, widerScale)) return undefined;
  return decimalType(widerPrecision, widerScale);
}
