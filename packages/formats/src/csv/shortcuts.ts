// Reads the most common forms of numbers and dates from bytes, which saves creating a string.
// `FROM_TEXT` defines every type and reads all other forms, so a type does not need a shortcut.
import type { Column, ColumnTypes } from '../schema/schema.ts';
import { FROM_TEXT } from '../schema/text-values.ts';

const [ZERO, POINT, MINUS] = [0x30, 0x2e, 0x2d];
/** Up to this many digits, they and a power of ten are exact, so their quotient is rounded once. */
const EXACT_DIGITS = 15;
const POWERS_OF_TEN = Array.from({ length: EXACT_DIGITS + 1 }, (_, n) => Number(`1e${n}`));
const DAYS_CACHED_MAX = 65_536;

/** Returns what `FROM_TEXT` would, or else undefined. It accepts only a field that starts with a digit. */
export type Shortcut<T = unknown> = (
  bytes: Uint8Array,
  start: number,
  end: number,
) => T | undefined;

const SHORTCUTS: { readonly [T in keyof ColumnTypes]?: Shortcut<ColumnTypes[T]> } = {
  int: (bytes, start, end) => plainDecimal(bytes, start, end, false),
  number: (bytes, start, end) => plainDecimal(bytes, start, end, true),
  date: plainDay,
};

/** Returns null if the type has no shortcut, or if a field such as 9999 means null. */
export function shortcutOf(
  { type, isNullable }: Column,
  nulls: readonly string[],
): Shortcut | null {
  if (isNullable && nulls.some((text) => /^\d/.test(text))) return null;
  return SHORTCUTS[type] ?? null;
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

/** The time that `FROM_TEXT` gave for each `YYYY-MM-DD` so far, by its digits. */
const days = new Map<number, number>();

function plainDay(bytes: Uint8Array, start: number, end: number): Date | undefined {
  if (end - start !== 'YYYY-MM-DD'.length) return undefined;
  let digits = 0;
  for (let at = 0; at < 'YYYY-MM-DD'.length; at++) {
    const digit = bytes[start + at]! - ZERO;
    if (at === 4 || at === 7 ? digit !== MINUS - ZERO : digit < 0 || digit > 9) return undefined;
    if (digit >= 0) digits = digits * 10 + digit;
  }
  const time = days.get(digits);
  if (time !== undefined) return new Date(time);
  if (days.size === DAYS_CACHED_MAX) return undefined;
  const date = FROM_TEXT.date(String.fromCharCode(...bytes.subarray(start, end)));
  if (date !== undefined) days.set(digits, date.getTime());
  return date;
}
