// Reads the most common forms of numbers and dates from bytes, which saves creating a string.
// Each type's `fromText` defines it and reads all other forms, so a type does not need a shortcut.
import { dateAt } from '@lisping/core';
import type { ScalarType } from '../types/column-type.ts';
import { INT, NUMBER } from '../types/numbers.ts';
import { mayGroupByPoint, spellingKindOf } from '../types/spellings.ts';
import { DATE, DAY } from '../types/times.ts';
import type { CheckedCsvOptions, CsvColumn } from './options.ts';

const ZERO = 0x30;
const POINT = 0x2e;
const MINUS = 0x2d;
/** Up to this many digits, they and a power of ten are exact, so their quotient is rounded once. */
export const EXACT_DIGITS = 15;
export const POWERS_OF_TEN: readonly number[] = Array.from({ length: EXACT_DIGITS + 1 }, (_, n) =>
  Number(`1e${n}`),
);
const DAY_SLOTS = 2 ** 14;

/**
 * Returns what `fromText` would, or else undefined. It accepts only a field that starts with a
 * digit.
 */
export type Shortcut<T = unknown> = (
  bytes: Uint8Array,
  start: number,
  end: number,
) => T | undefined;

const SHORTCUTS = new Map<ScalarType, Shortcut>([
  [INT, (bytes, start, end) => plainDecimal(bytes, start, end, false)],
  [NUMBER, (bytes, start, end) => plainDecimal(bytes, start, end, true)],
  [DAY, (bytes, start, end) => plainDay(bytes, start, end)?.text],
  [DATE, plainDate],
]);

/**
 * Returns null if the type has no shortcut, if a field such as 9999 means null, or if a fraction
 * has a decimal comma.
 */
export function shortcutOf(
  { type, isNullable }: CsvColumn,
  options: CheckedCsvOptions,
): Shortcut | null {
  // A shortcut declines every other spelling of null, since that does not start with a digit.
  if (isNullable && options.nulls.some((text) => /^\d/.test(text))) return null;
  const shortcut = SHORTCUTS.get(type) ?? type.fromCodeUnits;
  if (shortcut === undefined) return null;
  const isPointAmbiguous = spellingKindOf(type) === 'fraction' && mayGroupByPoint(options);
  if (!isPointAmbiguous) return shortcut;
  if (options.decimalMark === ',') return null;
  // Only a point before the last three digits may separate thousands.
  return (bytes, start, end) =>
    bytes[end - 4] === POINT ? undefined : shortcut(bytes, start, end);
}

function plainDecimal(
  bytes: Uint8Array,
  start: number,
  end: number,
  allowsPoint: boolean,
): number | undefined {
  if (end === start || end - start > EXACT_DIGITS) return undefined;
  let digits = 0;
  let point = -1;
  for (let at = start; at < end; at++) {
    const digit = bytes[at]! - ZERO;
    if (digit >= 0 && digit <= 9) digits = digits * 10 + digit;
    else if (digit === POINT - ZERO && allowsPoint && point < 0 && at > start) point = at;
    else return undefined;
  }
  return point < 0 ? digits : digits / POWERS_OF_TEN[end - 1 - point]!;
}

function plainDate(bytes: Uint8Array, start: number, end: number): Date | undefined {
  const day = plainDay(bytes, start, end);
  return day && dateAt(day.time);
}

interface Day {
  /** The day as a number, such as 20260301. */
  readonly digits: number;
  readonly text: string;
  readonly time: number;
}

/**
 * A cache of valid days. A day's slot is its number in a calendar whose months all have 31 days, so
 * two days share a slot only if they are at least 44 years apart.
 */
const days = Array.from<Day | undefined>({ length: DAY_SLOTS });

function plainDay(bytes: Uint8Array, start: number, end: number): Day | undefined {
  if (end - start !== 'YYYY-MM-DD'.length) return undefined;
  if (bytes[start + 4] !== MINUS || bytes[start + 7] !== MINUS) return undefined;
  const year = 100 * twoDigits(bytes, start) + twoDigits(bytes, start + 2);
  const month = twoDigits(bytes, start + 5);
  const day = twoDigits(bytes, start + 8);
  if ((year | month | day) < 0) return undefined;
  const digits = 10_000 * year + 100 * month + day;
  const slot = (31 * (12 * year + month) + day) & (DAY_SLOTS - 1);
  const known = days[slot];
  if (known?.digits === digits) return known;
  const text = String.fromCharCode(...bytes.subarray(start, end));
  const time = DATE.fromText(text)?.getTime();
  if (time === undefined) return undefined;
  days[slot] = { digits, text, time };
  return days[slot];
}

/**
 * Unless both bytes are digits, returns a number so low that a year with these two digits is
 * negative.
 */
function twoDigits(bytes: Uint8Array, at: number): number {
  const tens = bytes[at]! - ZERO;
  const ones = bytes[at + 1]! - ZERO;
  return (tens | ones | (9 - tens) | (9 - ones)) < 0 ? -20_000 : 10 * tens + ones;
}
