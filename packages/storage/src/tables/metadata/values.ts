// The text of the values that a table's metadata holds: those of partitions, and the bounds of
// columns.
import {
  byTypeName,
  dayAt,
  parseScalar,
  timestampText,
  type LakeScalarName,
} from '@lisping/core/formats/tables';

/**
 * What the minimum and maximum of a column count. Null for a string, and for the types whose bounds
 * Lisping does not use: a float may be NaN, for example.
 */
const RANGE_UNITS = byTypeName<LakeScalarName, 'integer' | 'day' | 'microsecond'>({
  int32: 'integer',
  bigint: 'integer',
  day: 'day',
  timestamp: 'microsecond',
  datetime: 'microsecond',
  string: null,
  bytes: null,
  boolean: null,
  number: null,
  float32: null,
});
/** The integer types that Delta Lake has, and schemas lack. */
const SMALL_INTEGERS = ['byte', 'short'];
/** The microseconds from 1970 to the years 0 and 10000, between which a time has a text. */
const TIME_MIN = -62_167_219_200_000_000n;
const TIME_END = 253_402_300_800_000_000n;

export function hasRanges(type: string): boolean {
  return type === 'string' || RANGE_UNITS.has(type) || SMALL_INTEGERS.includes(type);
}

export function isTime(type: string): boolean {
  return RANGE_UNITS.get(type) === 'microsecond';
}

/**
 * Returns the one text that Lisping writes for a value, such as `2026-03-02T08:30:00.000000Z` for
 * `2026-03-02 08:30:00`. Returns undefined if the text is no value of the type. The text of a type
 * that schemas lack stays as it is.
 */
export function canonicalText(type: string, text: string): string | undefined {
  const scalar = parseScalar(type, '')?.type;
  if (scalar === undefined) return text;
  const value = scalar.fromText(text);
  return value === undefined ? undefined : scalar.toText(value, '');
}

/**
 * Returns the text of an integer, or of a number of days or microseconds since 1970. Undefined if
 * it is out of range.
 */
export function integerText(type: string, value: bigint): string | undefined {
  if (RANGE_UNITS.get(type) === 'day') return dayAt(Number(value));
  if (!isTime(type)) return String(value);
  if (value < TIME_MIN || value >= TIME_END) return undefined;
  const text = timestampText(value, 6);
  return type === 'timestamp' ? text : text.slice(0, -'Z'.length);
}
