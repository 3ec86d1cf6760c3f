// The types `date`, `day`, `timestamp` and `datetime`. The last three are strings of one width,
// from the year 0 to 9999, so that `===` and `<` compare them.
import { dateAt, isDate } from '@lisping/core';
import { readMicroseconds } from './code-units.ts';
import type { ScalarType } from './column-type.ts';
import { RecentTimes } from './recent-times.ts';
import {
  DAY_LENGTH,
  DAY_MS,
  hasFourDigitYear,
  MICROSECOND_LENGTH,
  parseDay,
  parsePrintedTimeOfDay,
  parseTime,
  printDate,
  printMicroseconds,
  printTime,
} from './time-text.ts';

const DAYS_CACHED_MAX = 65_536;
/** Within this many days of 1970, the microseconds since then are a safe integer. */
const SAFE_DAYS = 100_000;

export const DATE: ScalarType<Date> = {
  kind: 'scalar',
  name: 'date',
  canSkipByRange: true,
  hints: {
    read: "A date is written as in 2026-03-02 or 2026-03-02T08:30:00Z. For another spelling, use 'string', and convert it in map().",
    write: 'A date is a valid Date.',
  },
  fits: (value) => isDate(value) && !Number.isNaN(value.getTime()),
  fromText(text) {
    const time = parseTime(text);
    return time === undefined ? undefined : dateAt(time.milliseconds);
  },
  fromValue: (value) => (isDate(value) ? value : undefined),
  rounding: {
    alternative: "'timestamp', which keeps microseconds",
    isExact: (_, text) => !/\.\d{3}0*[1-9]/.test(text),
  },
  toText: printDate,
  json: 'quoted',
  parquet: {
    element: {
      type: 'INT64',
      converted_type: 'TIMESTAMP_MILLIS',
      logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: true, unit: 'MILLIS' },
    },
    store: (value) => value.getTime(),
  },
  pageForm: { toPage: (value) => value.getTime(), fromPage: (time: number) => dateAt(time) },
};

export const DAY: ScalarType<string> = {
  kind: 'scalar',
  name: 'day',
  canSkipByRange: true,
  hints: {
    read: "A day is written as in 2026-03-02, in the years 0 to 9999. For a time, use 'timestamp' or 'datetime'. For another spelling, use 'string', and convert it in map().",
    write:
      "A day is a string such as '2026-03-02'. `day(value)` converts a Date or a time, in UTC.",
  },
  fits: (value) => typeof value === 'string' && isDay(value),
  fromText: (text) => (isDay(text) ? text : undefined),
  fromValue: (value) => (isDate(value) ? dayAt(value.getTime() / DAY_MS) : undefined),
  fromString(text) {
    const time = parseTime(text);
    if (time === undefined || time.microseconds > 0 || time.isFiner) return undefined;
    return dayAt(time.milliseconds / DAY_MS);
  },
  toText: (value) => value,
  json: 'quoted',
  parquet: {
    element: { type: 'INT32', converted_type: 'DATE', logical_type: { type: 'DATE' } },
    store: parseDay,
    tryStore: (value) =>
      typeof value === 'string' && value.length === DAY_LENGTH ? parseDay(value) : Number.NaN,
  },
};

export const TIMESTAMP: ScalarType<string> = {
  ...microsecondType('Z'),
  name: 'timestamp',
  canSkipByRange: true,
  hints: {
    read: "A timestamp is written as in 2026-03-02T08:30:00.000001Z. For nanoseconds or another spelling, use 'string', and convert it in map().",
    write:
      "A timestamp is a string such as '2026-03-02T08:30:00.000001Z', with six digits after the point. `timestamp(value)` converts a Date or another spelling.",
  },
};

export const DATETIME: ScalarType<string> = {
  ...microsecondType(''),
  name: 'datetime',
  canSkipByRange: true,
  hints: {
    read: "A datetime is written as in 2026-03-02T08:30:00.000001. For a time with a zone, use 'timestamp'. For nanoseconds or another spelling, use 'string', and convert it in map().",
    write:
      "A datetime is a string such as '2026-03-02T08:30:00.000001', with six digits after the point and no zone. `datetime(value)` converts a Date or another spelling.",
  },
};

function microsecondType(zone: 'Z' | ''): Omit<ScalarType<string>, 'name' | 'canSkipByRange'> {
  const isUtc = zone === 'Z';
  const withZone = (utc: string): string => (isUtc ? utc : utc.slice(0, MICROSECOND_LENGTH));
  const print = (milliseconds: number, microseconds: number): string | undefined =>
    hasFourDigitYear(milliseconds) ? withZone(printTime(milliseconds, microseconds)) : undefined;
  const hasLengthAndZone = (text: string): boolean =>
    text.length === MICROSECOND_LENGTH + zone.length &&
    (!isUtc || text[MICROSECOND_LENGTH] === 'Z');
  const isExact = (text: string): boolean =>
    hasLengthAndZone(text) && !Number.isNaN(parseDay(text) + parsePrintedTimeOfDay(text));
  const fromText = (text: string): string | undefined => {
    const time = parseTime(text);
    if (time === undefined || time.isFiner || (time.hasZone && !isUtc)) return undefined;
    return print(time.milliseconds, time.microseconds);
  };
  const recent = new RecentTimes();
  const fromMicroseconds = (microseconds: number): string => {
    const text = withZone(printMicroseconds(microseconds));
    recent.add(text, microseconds);
    return text;
  };
  return {
    kind: 'scalar',
    fits: (value) => typeof value === 'string' && isExact(value),
    fromText,
    fromCodeUnits(units, start, end) {
      const microseconds = readMicroseconds(units, start, end, isUtc);
      return Number.isNaN(microseconds) ? undefined : fromMicroseconds(microseconds);
    },
    fromValue: (value) => (isDate(value) ? print(value.getTime(), 0) : undefined),
    fromString(text) {
      // The binary formats spell every fine time with a Z.
      const local = text.endsWith('Z') ? text.slice(0, -1) : text;
      const spelled = isUtc ? text : local;
      return isExact(spelled) ? spelled : fromText(local);
    },
    toText: (value) => value,
    json: 'quoted',
    parquet: {
      element: {
        type: 'INT64',
        // To old readers, the converted type means UTC.
        ...(isUtc && { converted_type: 'TIMESTAMP_MICROS' }),
        logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: isUtc, unit: 'MICROS' },
      },
      store: microsecondsOf,
      tryStore(value) {
        if (typeof value !== 'string' || !hasLengthAndZone(value)) return Number.NaN;
        const known = recent.find(value);
        return Number.isNaN(known) ? safeMicrosecondsOf(value) : known;
      },
    },
    // A page may hold the text, or the microseconds since 1970.
    pageForm: {
      toPage: (value) => value,
      fromPage: (held: string | number) =>
        typeof held === 'number' ? fromMicroseconds(held) : held,
    },
  };
}

/** Returns the microseconds from 1970 to a valid `timestamp` or `datetime`. */
function microsecondsOf(text: string): number | bigint {
  const midnight = parseDay(text) * DAY_MS;
  const sinceMidnight = parsePrintedTimeOfDay(text);
  const microseconds = midnight * 1000 + sinceMidnight;
  const isSafe = Number.isSafeInteger(midnight * 1000) && Number.isSafeInteger(microseconds);
  return isSafe ? microseconds : BigInt(midnight) * 1000n + BigInt(sinceMidnight);
}

/**
 * Like `microsecondsOf`, but returns NaN if the digits are invalid, or the result might not be a
 * safe integer.
 */
function safeMicrosecondsOf(text: string): number {
  const days = parseDay(text);
  return Math.abs(days) < SAFE_DAYS
    ? days * DAY_MS * 1000 + parsePrintedTimeOfDay(text)
    : Number.NaN;
}

function isDay(text: string): boolean {
  return text.length === DAY_LENGTH && !Number.isNaN(parseDay(text));
}

/** Returns the `day` that is this many days after 1970-01-01, or undefined if there is none. */
export const dayAt: (days: number) => string | undefined = cached((days: number) => {
  const time = days * DAY_MS;
  if (!Number.isInteger(days) || !hasFourDigitYear(time)) return undefined;
  return printTime(time, 0).slice(0, DAY_LENGTH);
});

/**
 * Memoizes `compute` for up to `DAYS_CACHED_MAX` keys. That pays for days, since tables repeat few
 * in many rows.
 */
export function cached<K, V>(compute: (key: K) => V): (key: K) => V {
  const known = new Map<K, V>();
  return (key) => {
    const found = known.get(key);
    if (found !== undefined) return found;
    const value = compute(key);
    if (value !== undefined && known.size < DAYS_CACHED_MAX) known.set(key, value);
    return value;
  };
}
