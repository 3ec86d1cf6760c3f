// Reads the most common forms of numbers and dates from bytes, which saves creating a string.
// Each type's `fromText` defines it and reads all other forms, so a type does not need a shortcut.
import type { ScalarType } from '../types/column-type.ts';
import { INT, NUMBER } from '../types/numbers.ts';
import { DATE, DAY } from '../types/times.ts';
import type { CsvColumn } from './options.ts';

const ZERO = 0x30;
const POINT = 0x2e;
const MINUS = 0x2d;
/** Up to this many digits, they and a power of ten are exact, so their quotient is rounded once. */
const EXACT_DIGITS = 15;
const POWERS_OF_TEN = Array.from({ length: EXACT_DIGITS + 1 }, (_, n) => Number(`1e${n}`));
const DAYS_CACHED_MAX = 65_536;

/** Returns what `fromText` would, or else undefined. It accepts only a field that starts with a digit. */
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

/** Returns null if the type has no shortcut, or if a field such as 9999 means null. */
export function shortcutOf(
  { type, isNullable }: CsvColumn,
  nulls: readonly string[],
): Shortcut | null {
  // A shortcut declines every other spelling of null, since that does not start with a digit.
  if (isNullable && nulls.some((text) => /^\d/.test(text))) return null;
  return SHORTCUTS.get(type) ?? null;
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
  return day && new Date(day.time);
}

interface Day {
  readonly text: string;
  readonly time: number;
}

/** Each valid `YYYY-MM-DD` so far, by its digits. */
const days = new Map<number, Day>();

function plainDay(bytes: Uint8Array, start: number, end: number): Day | undefined {
  if (end - start !== 'YYYY-MM-DD'.length) return undefined;
  if (bytes[start + 4] !== MINUS || bytes[start + 7] !== MINUS) return undefined;
  let digits = 0;
  for (let at = 0; at < 'YYYY-MM-DD'.length; at++) {
    if (at === 4 || at === 7) continue;
    const digit = bytes[start + at]! - ZERO;
    if (digit < 0 || digit > 9) return undefined;
    digits = digits * 10 + digit;
  }
  const known = days.get(digits);
  if (known !== undefined || days.size === DAYS_CACHED_MAX) return known;
  const text = String.fromCharCode(...bytes.subarray(start, end));
  const time = DATE.fromText(text)?.getTime();
  if (time !== undefined) days.set(digits, { text, time });
  return days.get(digits);
}
