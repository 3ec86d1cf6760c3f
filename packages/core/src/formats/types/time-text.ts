// Converts between times and their ISO 8601 text by arithmetic, which is several times faster than
// a regular expression and a Date. Every format uses this module. For example,
// `1970-01-02 01:00:00.000007+01` is 86,400,000 milliseconds and 7 microseconds after 1970, and is
// printed as `1970-01-02T00:00:00.000007Z`.
import { dateAt, daysSince1970 } from './calendar.ts';

export const DAY_MS = 86_400_000;
/** The range of a Date, in milliseconds before and after 1970. */
export const TIME_MAX: number = 100_000_000 * DAY_MS;

export const DAY_LENGTH: number = 'YYYY-MM-DD'.length;
const MILLISECOND_LENGTH = 'YYYY-MM-DDTHH:MM:SS.sss'.length;
export const MICROSECOND_LENGTH: number = 'YYYY-MM-DDTHH:MM:SS.ssssss'.length;

const START_OF_YEAR_0 = daysSince1970(0, 1, 1) * DAY_MS;
const START_OF_YEAR_10000 = daysSince1970(10_000, 1, 1) * DAY_MS;

const SPACE = 0x20;
const PLUS = 0x2b;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const LETTER_T = 0x54;
const LETTER_Z = 0x5a;
/** Stands for characters that are not digits. It keeps any number of up to six digits negative. */
const NOT_DIGITS = -1_000_000;

export interface Time {
  /** Since 1970, rounded down. Without a zone, the text is taken as UTC. */
  milliseconds: number;
  /** The microseconds after that, from 0 to 999. */
  microseconds: number;
  /** True if a digit after those of the microsecond is not 0. */
  isFiner: boolean;
  hasZone: boolean;
}

/**
 * Parses `YYYY-MM-DD[THH:MM[:SS[.fraction]][ZONE]]`. The year may also have a sign and six digits,
 * and a space may replace the `T`. After a space, the hour may have one digit. Returns undefined
 * for any other text, for a day such as February 30, and outside the range of a Date.
 */
export function parseTime(text: string): Time | undefined {
  const hasLongYear = signAt(text, 0) !== 0;
  const midnight = (hasLongYear ? parseLongDay(text) : parseDay(text)) * DAY_MS;
  if (!(Math.abs(midnight) <= TIME_MAX)) return undefined;
  const time = { milliseconds: midnight, microseconds: 0, isFiner: false, hasZone: false };
  const dayEnd = hasLongYear ? '+YYYYYY-MM-DD'.length : DAY_LENGTH;
  if (dayEnd === text.length) return time;

  const zoneStart = addTimeOfDay(time, text, dayEnd);
  // ISO 8601 allows 24:00 for the end of a day, but no later time.
  if (zoneStart === undefined || time.milliseconds > midnight + DAY_MS) return undefined;
  if (zoneStart < text.length) {
    time.hasZone = true;
    time.milliseconds -= 60_000 * parseZone(text, zoneStart);
  }
  return Math.abs(time.milliseconds) <= TIME_MAX ? time : undefined;
}

/**
 * Returns the days from 1970-01-01 to the `YYYY-MM-DD` with which a text starts, or NaN if there is
 * none.
 */
export function parseDay(text: string): number {
  const year = 100 * twoDigitsAt(text, 0) + twoDigitsAt(text, 2);
  return year < 0 ? Number.NaN : parseDayOfYear(text, 4, year);
}

/** Like `parseDay`, for `+YYYYYY-MM-DD` and `-YYYYYY-MM-DD`. */
function parseLongDay(text: string): number {
  const digits = sixDigitsAt(text, 1);
  const year = signAt(text, 0) * digits;
  return digits < 0 || Object.is(year, -0) ? Number.NaN : parseDayOfYear(text, 7, year);
}

/** Parses the `-MM-DD` at `start`. */
function parseDayOfYear(text: string, start: number, year: number): number {
  if (unitAt(text, start) !== MINUS || unitAt(text, start + 3) !== MINUS) return Number.NaN;
  return daysSince1970(year, twoDigitsAt(text, start + 1), twoDigitsAt(text, start + 4));
}

/**
 * Adds the time of day to `time`. `start` is the position of the `T` or the space before it.
 * Returns the end of the time of day, or undefined if it is invalid.
 */
function addTimeOfDay(time: Time, text: string, start: number): number | undefined {
  const separator = unitAt(text, start);
  if (separator !== LETTER_T && separator !== SPACE) return undefined;
  let hour = twoDigitsAt(text, start + 1);
  let hourEnd = start + 3;
  if (hour < 0 && separator === SPACE) {
    hour = digitAt(text, start + 1);
    hourEnd = start + 2;
  }
  const minute = sixtiethsAt(text, hourEnd);
  const hasSecond = unitAt(text, hourEnd + 3) === COLON;
  const second = hasSecond ? sixtiethsAt(text, hourEnd + 3) : 0;
  if (hour < 0 || minute < 0 || second < 0) return undefined;
  time.milliseconds += 1000 * (3600 * hour + 60 * minute + second);
  if (!hasSecond) return hourEnd + 3;
  return unitAt(text, hourEnd + 6) === POINT ? addFraction(time, text, hourEnd + 7) : hourEnd + 6;
}

/**
 * Adds the digits at `start`, which follow a point, to `time`. Returns their end, or undefined if
 * there are none.
 */
function addFraction(time: Time, text: string, start: number): number | undefined {
  let microseconds = 0;
  let weight = 100_000;
  let end = start;
  for (; end < text.length; end++) {
    const value = text.charCodeAt(end) - ZERO;
    if (value < 0 || value > 9) break;
    if (weight === 0 && value > 0) time.isFiner = true;
    microseconds += value * weight;
    weight = (weight / 10) | 0;
  }
  time.milliseconds += (microseconds / 1000) | 0;
  time.microseconds = microseconds % 1000;
  return end > start ? end : undefined;
}

/**
 * Parses the end of a text: an optional space, then `Z`, `UTC`, `+HH`, `+HHMM` or `+HH:MM`. Returns
 * minutes, or NaN.
 */
function parseZone(text: string, from: number): number {
  const start = unitAt(text, from) === SPACE ? from + 1 : from;
  const length = text.length - start;
  if (length === 1 && unitAt(text, start) === LETTER_Z) return 0;
  const sign = signAt(text, start);
  if (sign === 0) return text.slice(start) === 'UTC' ? 0 : Number.NaN;
  const hasMinutes = length === 5 || (length === 6 && unitAt(text, start + 3) === COLON);
  if (!hasMinutes && length !== 3) return Number.NaN;
  const hours = twoDigitsAt(text, start + 1);
  const minutes = hasMinutes ? twoDigitsAt(text, text.length - 2) : 0;
  if (hours < 0 || hours > 23 || minutes < 0 || minutes > 59) return Number.NaN;
  return sign * (60 * hours + minutes);
}

/**
 * Returns the microseconds since midnight of a text in the form that `printTime` gives, or NaN for
 * another form.
 */
export function parsePrintedTimeOfDay(text: string): number {
  if (unitAt(text, 10) !== LETTER_T || unitAt(text, 19) !== POINT) return Number.NaN;
  const hour = twoDigitsAt(text, 11);
  const minute = sixtiethsAt(text, 13);
  const second = sixtiethsAt(text, 16);
  const fraction = sixDigitsAt(text, 20);
  if (hour < 0 || hour > 23 || minute < 0 || second < 0 || fraction < 0) return Number.NaN;
  return (3600 * hour + 60 * minute + second) * 1_000_000 + fraction;
}

/**
 * Returns a code unit, or 0 beyond the end. Reading beyond the end would make V8 discard its
 * optimized code.
 */
function unitAt(text: string, at: number): number {
  return at < text.length ? text.charCodeAt(at) : 0;
}

function signAt(text: string, at: number): number {
  const unit = unitAt(text, at);
  if (unit === PLUS) return 1;
  return unit === MINUS ? -1 : 0;
}

function digitAt(text: string, at: number): number {
  const value = unitAt(text, at) - ZERO;
  return value >= 0 && value <= 9 ? value : NOT_DIGITS;
}

function twoDigitsAt(text: string, at: number): number {
  if (at + 2 > text.length) return NOT_DIGITS;
  const tens = text.charCodeAt(at) - ZERO;
  const ones = text.charCodeAt(at + 1) - ZERO;
  return tens >= 0 && tens <= 9 && ones >= 0 && ones <= 9 ? 10 * tens + ones : NOT_DIGITS;
}

function sixDigitsAt(text: string, at: number): number {
  return (
    10_000 * twoDigitsAt(text, at) + 100 * twoDigitsAt(text, at + 2) + twoDigitsAt(text, at + 4)
  );
}

/** Parses a minute or a second with the colon before it, from `:00` to `:59`. */
function sixtiethsAt(text: string, at: number): number {
  const value = twoDigitsAt(text, at + 1);
  return unitAt(text, at) === COLON && value < 60 ? value : NOT_DIGITS;
}

/** Returns true if a time is in the years 0 to 9999, as `printTime` requires. */
export function hasFourDigitYear(milliseconds: number): boolean {
  return milliseconds >= START_OF_YEAR_0 && milliseconds < START_OF_YEAR_10000;
}

/** Returns `YYYY-MM-DDTHH:MM:SS.ssssssZ`. The parameters are as in `Time`. */
export function printTime(milliseconds: number, microseconds: number): string {
  const days = Math.floor(milliseconds / DAY_MS) | 0;
  const { year, month, day } = dateAt(days);
  const century = (year / 100) | 0;
  const sinceMidnight = (milliseconds - days * DAY_MS) | 0;
  const hour = (sinceMidnight / 3_600_000) | 0;
  const minute = ((sinceMidnight / 60_000) | 0) % 60;
  const second = ((sinceMidnight / 1000) | 0) % 60;
  const milli = sinceMidnight % 1000;
  const micro = microseconds | 0;
  // One call gives a flat string. Joined parts would be copied again by the first function that
  // reads them.
  // prettier-ignore
  return String.fromCharCode(
    TENS[century]!, ONES[century]!, TENS[year % 100]!, ONES[year % 100]!, MINUS,
    TENS[month]!, ONES[month]!, MINUS,
    TENS[day]!, ONES[day]!, LETTER_T,
    TENS[hour]!, ONES[hour]!, COLON,
    TENS[minute]!, ONES[minute]!, COLON,
    TENS[second]!, ONES[second]!, POINT,
    HUNDREDS[milli]!, TENS[milli]!, ONES[milli]!,
    HUNDREDS[micro]!, TENS[micro]!, ONES[micro]!, LETTER_Z,
  );
}

const HUNDREDS = listDigits(100);
const TENS = listDigits(10);
const ONES = listDigits(1);

/**
 * Returns the character code of one decimal place of each number below 1,000. A lookup is faster
 * than two divisions.
 */
function listDigits(place: number): Uint8Array {
  return new Uint8Array(1000).map((_, value) => ZERO + (((value / place) | 0) % 10));
}

/**
 * Like `printTime`, for a safe integer of microseconds since 1970. Those lie in the years 1684
 * to 2255.
 */
export function printMicroseconds(microseconds: number): string {
  const milliseconds = Math.floor(microseconds / 1000);
  return printTime(milliseconds, microseconds - 1000 * milliseconds);
}

/** Returns the same as `toISOString()` for a valid Date. */
export function printDate(date: Date): string {
  const milliseconds = date.getTime();
  if (!hasFourDigitYear(milliseconds)) return date.toISOString();
  return `${printTime(milliseconds, 0).slice(0, MILLISECOND_LENGTH)}Z`;
}
