// Converts the text of a field to the value of its column. Undefined means that the text is invalid.
import type { ColumnTypes } from './schema.ts';

const [ZERO, POINT, MINUS] = [0x30, 0x2e, 0x2d];
const INTEGER = /^[+-]?\d+$/;
const DECIMAL = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i;
const ISO_8601 =
  /^(\d{4}|[+-]\d{6})-(\d\d)-(\d\d)(?:[T ](\d\d:\d\d)(:\d\d(?:\.\d+)?)?(Z|[+-]\d\d(?::?\d\d)?)?)?$/;
/** Up to this many digits, they and a power of ten are exact, so their quotient is rounded once. */
const EXACT_DIGITS = 15;
const POWERS_OF_TEN = Array.from({ length: EXACT_DIGITS + 1 }, (_, n) => Number(`1e${n}`));
const DAYS_CACHED_MAX = 65_536;

export const FROM_TEXT: {
  readonly [T in keyof ColumnTypes]: (text: string) => ColumnTypes[T] | undefined;
} = {
  string: (text) => text,
  int(text) {
    const value = plainDecimal(text, false) ?? (INTEGER.test(text) ? Number(text) : Number.NaN);
    return Number.isSafeInteger(value) ? value + 0 : undefined;
  },
  number(text) {
    const value = plainDecimal(text, true) ?? (DECIMAL.test(text) ? Number(text) : Number.NaN);
    return Number.isFinite(value) ? value : undefined;
  },
  bigint: (text) => (INTEGER.test(text) ? BigInt(text) : undefined),
  boolean: (text) => (/^(?:true|false)$/i.test(text) ? text.length === 'true'.length : undefined),
  date(text) {
    const time = cachedDay(text) ?? timeOf(text);
    return Number.isNaN(time) ? undefined : new Date(time);
  },
};

/** The fast path for a few digits without a sign. Returns undefined for any other text. */
function plainDecimal(text: string, allowsPoint: boolean): number | undefined {
  const { length } = text;
  if (length === 0 || length > EXACT_DIGITS) return undefined;
  let [digits, point] = [0, -1];
  for (let at = 0; at < length; at++) {
    const digit = text.charCodeAt(at) - ZERO;
    if (digit >= 0 && digit <= 9) digits = digits * 10 + digit;
    else if (digit === POINT - ZERO && allowsPoint && point < 0 && at > 0) point = at;
    else return undefined;
  }
  return point < 0 ? digits : digits / POWERS_OF_TEN[length - 1 - point]!;
}

/** The time of each `YYYY-MM-DD` so far, by its digits. Tables repeat few days in many rows. */
const days = new Map<number, number>();

function cachedDay(text: string): number | undefined {
  if (text.length !== 'YYYY-MM-DD'.length) return undefined;
  let digits = 0;
  for (let at = 0; at < text.length; at++) {
    const digit = text.charCodeAt(at) - ZERO;
    if (at === 4 || at === 7 ? digit !== MINUS - ZERO : digit < 0 || digit > 9) return undefined;
    if (digit >= 0) digits = digits * 10 + digit;
  }
  const known = days.get(digits);
  if (known !== undefined) return known;
  if (days.size < DAYS_CACHED_MAX) days.set(digits, timeOf(text));
  return days.get(digits);
}

/** Returns NaN for invalid text. `Date.parse` alone would guess, and turn February 30 into March 2. */
function timeOf(text: string): number {
  const [, year, month, day, time = '00:00', seconds = '', zone = 'Z'] = ISO_8601.exec(text) ?? [];
  const date = `${year}-${month}-${day}T`;
  if (year === undefined || new Date(`${date}00:00Z`).getUTCDate() !== Number(day))
    return Number.NaN;
  const offset =
    zone === 'Z' ? zone : `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : '00'}`;
  return Date.parse(date + time + seconds + offset);
}
