// Reads the usual spellings of times and decimals straight from the bytes of CSV or the code units
// of JSON. That is several times faster than creating a string and parsing it. Each function
// declines what it does not know, and the type's `fromText` then reads the value or reports it.
import { fromUnscaled, type Decimal } from '@lisping/core';
import { daysSince1970 } from './calendar.ts';
import type { CodeUnits } from './column-type.ts';

const SPACE = 0x20;
const PLUS = 0x2b;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const LETTER_T = 0x54;
const LETTER_Z = 0x5a;

/** A double holds every integer with up to this many digits. */
const EXACT_DIGITS = 15;
const FRACTION_DIGITS = 6;
/** In these years, the microseconds since 1970 are a safe integer. */
const SAFE_YEARS = { min: 1700, max: 2250 } as const;
/** Stands for an invalid pair of digits. It keeps the sums below negative. */
const INVALID = -1_000_000;

/** Reads a short decimal without a sign or an exponent, such as `12.50`. */
export function readDecimal(units: CodeUnits, start: number, end: number): Decimal | undefined {
  if (end === start || end - start > EXACT_DIGITS) return undefined;
  let unscaled = 0;
  let point = -1;
  for (let at = start; at < end; at++) {
    const digit = digitAt(units, at);
    if (digit <= 9) unscaled = 10 * unscaled + digit;
    else if (units[at] === POINT && point < 0 && at > start) point = at;
    else return undefined;
  }
  return fromUnscaled(unscaled, point < 0 ? 0 : end - 1 - point);
}

/**
 * Reads `YYYY-MM-DDTHH:MM:SS[.ffffff][ZONE]`, also with a space for the `T`. Returns the
 * microseconds since 1970, or NaN to decline.
 */
export function readMicroseconds(
  units: CodeUnits,
  start: number,
  end: number,
  allowsZone: boolean,
): number {
  let at = start + 'YYYY-MM-DDTHH:MM:SS'.length;
  if (at > end) return Number.NaN;
  let fraction = 0;
  if (at < end && units[at] === POINT) {
    const first = ++at;
    for (; at < end && at < first + FRACTION_DIGITS && digitAt(units, at) <= 9; at++)
      fraction = 10 * fraction + digitAt(units, at);
    if (at === first) return Number.NaN;
    for (let digits = at - first; digits < FRACTION_DIGITS; digits++) fraction *= 10;
  }
  if (at < end && !allowsZone) return Number.NaN;
  return (readSeconds(units, start) - 60 * readOffset(units, at, end)) * 1_000_000 + fraction;
}

/** Reads `YYYY-MM-DDTHH:MM:SS`. Returns the seconds since 1970, or NaN. */
function readSeconds(units: CodeUnits, start: number): number {
  if (units[start + 4] !== MINUS || units[start + 7] !== MINUS) return Number.NaN;
  if (units[start + 10] !== LETTER_T && units[start + 10] !== SPACE) return Number.NaN;
  if (units[start + 13] !== COLON || units[start + 16] !== COLON) return Number.NaN;
  const year = 100 * pairAt(units, start, 99) + pairAt(units, start + 2, 99);
  const minutes = 60 * pairAt(units, start + 11, 23) + pairAt(units, start + 14, 59);
  const second = pairAt(units, start + 17, 59);
  if (year < SAFE_YEARS.min || year > SAFE_YEARS.max || minutes < 0 || second < 0)
    return Number.NaN;
  const days = daysSince1970(year, pairAt(units, start + 5, 12), pairAt(units, start + 8, 31));
  return 86_400 * days + 60 * minutes + second;
}

/** Reads no zone at all, `Z`, `+HH` or `+HH:MM`. Returns the minutes ahead of UTC, or NaN. */
function readOffset(units: CodeUnits, start: number, end: number): number {
  const length = end - start;
  if (length === 0 || (length === 1 && units[start] === LETTER_Z)) return 0;
  const sign = units[start];
  const hasMinutes = length === 6 && units[start + 3] === COLON;
  if ((sign !== PLUS && sign !== MINUS) || (!hasMinutes && length !== 3)) return Number.NaN;
  const minutes =
    60 * pairAt(units, start + 1, 23) + (hasMinutes ? pairAt(units, start + 4, 59) : 0);
  if (minutes < 0) return Number.NaN;
  return sign === PLUS ? minutes : -minutes;
}

/** Reads two digits whose value is at most `max`. */
function pairAt(units: CodeUnits, at: number, max: number): number {
  const ones = digitAt(units, at + 1);
  const value = 10 * digitAt(units, at) + ones;
  return ones <= 9 && value <= max ? value : INVALID;
}

/** Returns the value of a digit, and a number above 9 for any other code unit. */
function digitAt(units: CodeUnits, at: number): number {
  return units[at]! ^ ZERO;
}
