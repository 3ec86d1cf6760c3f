// The text of the values that a table's metadata holds: those of partitions, and the bounds of columns.
import { dayAt, parseScalar, timestampText } from '@lisping/formats/tables';

/** The types whose minimum and maximum all writers get right. Strings are cut short, and floats may be NaN. */
const RANGED_TYPES = ['byte', 'short', 'int32', 'bigint', 'day', 'timestamp', 'datetime'];
/** The microseconds from 1970 to the years 0 and 10000, between which a time has a text. */
const TIME_MIN = -62_167_219_200_000_000n;
const TIME_END = 253_402_300_800_000_000n;

export function hasRanges(type: string): boolean {
  return RANGED_TYPES.includes(type);
}

export function isTime(type: string): boolean {
  return type === 'timestamp' || type === 'datetime';
}

/**
 * Returns the one text that Lisping writes for a value, such as `2026-03-02T08:30:00.000000Z` for
 * `2026-03-02 08:30:00`. Returns undefined if the text is no value of the type. The text of a type that schemas lack
 * stays as it is.
 */
export function canonicalText(type: string, text: string): string | undefined {
  const scalar = parseScalar(type, '')?.type;
  if (scalar === undefined) return text;
  const value = scalar.fromText(text);
  return value === undefined ? undefined : scalar.toText(value, '');
}

/**
 * Returns the text of an integer, or of a number of days or microseconds since 1970. Undefined if it is out of range.
 */
export function integerText(type: string, value: bigint): string | undefined {
  if (type === 'day') return dayAt(Number(value));
  if (!isTime(type)) return String(value);
  if (value < TIME_MIN || value >= TIME_END) return undefined;
  const text = timestampText(value, 6);
  return type === 'timestamp' ? text : text.slice(0, -'Z'.length);
}
