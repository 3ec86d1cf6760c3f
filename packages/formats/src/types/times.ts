// The types `date`, `day`, `timestamp` and `datetime`. The last three are strings of one width, from
// the year 0 to 9999, so that `===` and `<` compare them.
import { isDate } from '@lisping/core';
import type { ScalarType } from './column-type.ts';

export const DAY_MS = 86_400_000;
const DAY_LENGTH = 'YYYY-MM-DD'.length;
const MILLISECOND_LENGTH = 'YYYY-MM-DDTHH:MM:SS.sss'.length;
const MICROSECOND_LENGTH = MILLISECOND_LENGTH + 3;
const [TIME_MIN, TIME_END] = [Date.parse('0000-01-01'), Date.parse('+010000-01-01')];
const ISO_8601 =
  /^(\d{4}|[+-]\d{6})-(\d\d)-(\d\d)(?:[T ](\d\d:\d\d)(?:(:\d\d)(?:\.(\d+))?)?(Z|[+-]\d\d(?::?\d\d)?)?)?$/;
const DAYS_CACHED_MAX = 65_536;

export const DATE: ScalarType<Date> = {
  kind: 'scalar',
  name: 'date',
  hints: {
    read: 'A date is written as in 2026-03-02 or 2026-03-02T08:30:00Z.',
    write: 'A date is a valid Date.',
  },
  fits: (value) => isDate(value) && !Number.isNaN(value.getTime()),
  fromText(text) {
    const time = text.length === DAY_LENGTH ? timeOfDay(text) : parseTime(text)?.milliseconds;
    return time === undefined ? undefined : new Date(time);
  },
  fromValue: (value) => (isDate(value) ? value : undefined),
  toText: (value) => value.toISOString(),
  json: 'quoted',
  parquet: {
    element: {
      type: 'INT64',
      converted_type: 'TIMESTAMP_MILLIS',
      logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: true, unit: 'MILLIS' },
    },
    store: (value) => BigInt(value.getTime()),
  },
  mutable: { freeze: (value) => value.getTime(), thaw: (time: number) => new Date(time) },
};

export const DAY: ScalarType<string> = {
  kind: 'scalar',
  name: 'day',
  hints: {
    read: "A day is written as in 2026-03-02, in the years 0 to 9999. For a time, use 'timestamp' or 'datetime'.",
    write:
      "A day is a string such as '2026-03-02'. `date.toISOString().slice(0, 10)` gives that of a Date in UTC.",
  },
  fits: (value) => typeof value === 'string' && isDay(value),
  fromText: (text) => (isDay(text) ? text : undefined),
  fromValue: (value) => (isDate(value) ? dayAt(value.getTime() / DAY_MS) : undefined),
  fromString(text) {
    const time = parseTime(text);
    return time?.finerDigits === '' ? dayAt(time.milliseconds / DAY_MS) : undefined;
  },
  toText: (value) => value,
  json: 'quoted',
  parquet: {
    element: { type: 'INT32', converted_type: 'DATE', logical_type: { type: 'DATE' } },
    store: (value) => Number(timeOfDay(value)) / DAY_MS,
  },
};

export const TIMESTAMP: ScalarType<string> = {
  ...microsecondType('Z'),
  name: 'timestamp',
  hints: {
    read: "A timestamp is written as in 2026-03-02T08:30:00.000001Z. To keep nanoseconds, use 'string'.",
    write:
      "A timestamp is a string such as '2026-03-02T08:30:00.000001Z', with six digits after the point. `date.toISOString().replace('Z', '000Z')` converts a Date.",
  },
};

export const DATETIME: ScalarType<string> = {
  ...microsecondType(''),
  name: 'datetime',
  hints: {
    read: "A datetime is written as in 2026-03-02T08:30:00.000001. For a time with a zone, use 'timestamp'. To keep nanoseconds, use 'string'.",
    write:
      "A datetime is a string such as '2026-03-02T08:30:00.000001', with six digits after the point and no zone.",
  },
};

function microsecondType(zone: 'Z' | ''): Omit<ScalarType<string>, 'name'> {
  const isUtc = zone === 'Z';
  const print = (milliseconds: number, finerDigits: string): string | undefined => {
    if (!(milliseconds >= TIME_MIN && milliseconds < TIME_END) || finerDigits.length > 3)
      return undefined;
    const start = new Date(milliseconds).toISOString().slice(0, MILLISECOND_LENGTH);
    return start + finerDigits.padEnd(3, '0') + zone;
  };
  const fromText = (text: string): string | undefined => {
    const time = parseTime(text);
    if (time === undefined || (time.hasZone && !isUtc)) return undefined;
    return print(time.milliseconds, time.finerDigits);
  };
  return {
    kind: 'scalar',
    fits: (value) => typeof value === 'string' && fromText(value) === value,
    fromText,
    fromValue: (value) => (isDate(value) ? print(value.getTime(), '') : undefined),
    // The binary formats spell every fine time with a Z.
    fromString: (text) => fromText(text.endsWith('Z') ? text.slice(0, -1) : text),
    toText: (value) => value,
    json: 'quoted',
    parquet: {
      element: {
        type: 'INT64',
        // To old readers, the converted type means UTC.
        ...(isUtc && { converted_type: 'TIMESTAMP_MICROS' }),
        logical_type: { type: 'TIMESTAMP', isAdjustedToUTC: isUtc, unit: 'MICROS' },
      },
      store: (value) =>
        BigInt(Date.parse(`${value.slice(0, MILLISECOND_LENGTH)}Z`)) * 1000n +
        BigInt(value.slice(MILLISECOND_LENGTH, MICROSECOND_LENGTH)),
    },
  };
}

function isDay(text: string): boolean {
  return text.length === DAY_LENGTH && timeOfDay(text) !== undefined;
}

/** Returns the time at which a `YYYY-MM-DD` starts in UTC. */
const timeOfDay = cached((text: string) => parseTime(text)?.milliseconds);

/** Returns the `day` that is this many days after 1970-01-01, or undefined if there is none. */
export const dayAt: (days: number) => string | undefined = cached((days: number) => {
  const time = days * DAY_MS;
  if (!Number.isInteger(days) || time < TIME_MIN || time >= TIME_END) return undefined;
  return new Date(time).toISOString().slice(0, DAY_LENGTH);
});

/** Tables repeat few days in many rows. */
function cached<K, V>(compute: (key: K) => V | undefined): (key: K) => V | undefined {
  const known = new Map<K, V>();
  return (key) => {
    const found = known.get(key);
    if (found !== undefined) return found;
    const value = compute(key);
    if (value !== undefined && known.size < DAYS_CACHED_MAX) known.set(key, value);
    return value;
  };
}

interface Time {
  /** Since 1970. Without a zone, the text is taken as UTC. */
  readonly milliseconds: number;
  /** The digits after those of the millisecond, without trailing zeros. */
  readonly finerDigits: string;
  readonly hasZone: boolean;
}

/** Parses ISO 8601. `Date.parse` alone would guess, and turn February 30 into March 2. */
function parseTime(text: string): Time | undefined {
  const [, year, month, day, time = '00:00', seconds = ':00', fraction = '', zone] =
    ISO_8601.exec(text) ?? [];
  const date = `${year}-${month}-${day}T`;
  if (year === undefined || new Date(`${date}00:00Z`).getUTCDate() !== Number(day))
    return undefined;
  const thousandths = fraction.slice(0, 3).padEnd(3, '0');
  const milliseconds = Date.parse(`${date}${time}${seconds}.${thousandths}${offsetOf(zone)}`);
  if (Number.isNaN(milliseconds)) return undefined;
  const finerDigits = fraction.slice(3).replace(/0+$/, '');
  return { milliseconds, finerDigits, hasZone: zone !== undefined };
}

/** Returns the one form of a zone that `Date.parse` must accept. */
function offsetOf(zone = 'Z'): string {
  if (zone === 'Z') return zone;
  return `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : '00'}`;
}
