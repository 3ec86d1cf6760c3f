// Reads the argument of a function such as `addTime()`, and spells its result.
import { dateAt, describeValue, InvalidValueError, isDate } from '@lisping/core';
import { DAY_MS, hasFourDigitYear, MICROSECOND_LENGTH, parseTime, printTime } from './time-text.ts';
import { cached, dayAt, TIMESTAMP } from './times.ts';

/**
 * A time: the value of a `day`, `datetime`, `timestamp` or `date` column, another ISO 8601 string,
 * or a Temporal `Instant`, `ZonedDateTime`, `PlainDate` or `PlainDateTime`.
 */
export type Time = string | Date | { readonly [Symbol.toStringTag]: TemporalName };
type TemporalName = `Temporal.${'Instant' | 'ZonedDateTime' | 'PlainDate' | 'PlainDateTime'}`;

/** A time with the column type that its spelling implies. */
export interface ParsedTime {
  readonly type: 'day' | 'datetime' | 'timestamp' | 'date';
  /** Since 1970. For a day or a datetime, they count as if the local time were UTC. */
  readonly milliseconds: number;
  /** The microseconds after that, from 0 to 999. */
  readonly microseconds: number;
  /** The zone of a `ZonedDateTime`. */
  readonly zone?: string;
}

/** Returns true for a time that is the same moment in every zone. */
export function isInstant({ type }: ParsedTime): boolean {
  return type === 'timestamp' || type === 'date';
}

/**
 * Parses an argument of the function `name`. With `mayRound`, digits after the microsecond are
 * dropped.
 */
export function readTime(name: string, value: unknown, mayRound = false): ParsedTime {
  // The value is usually a timestamp that has just been read, whose number is still known.
  const known = TIMESTAMP.parquet.tryStore?.(value) ?? Number.NaN;
  if (!Number.isNaN(known)) {
    const milliseconds = Math.floor(known / 1000);
    return { type: 'timestamp', milliseconds, microseconds: known - 1000 * milliseconds };
  }
  if (typeof value === 'string') return readText(name, value, mayRound);
  if (isDate(value) && !Number.isNaN(value.getTime()))
    return { type: 'date', milliseconds: value.getTime(), microseconds: 0 };
  return readTemporal(name, value, mayRound);
}

function readText(name: string, text: string, mayRound: boolean): ParsedTime {
  const time = parseTime(text);
  if (time === undefined) throw invalidTimeError(name, text);
  if (time.isFiner && !mayRound)
    throw new InvalidValueError(
      `${name}() cannot convert ${describeValue(text)}, which is finer than a microsecond`,
      "To drop the digits after the sixth, pass `text.replace(/(\\.\\d{6})\\d+/, '$1')`, or `value.round('microsecond')` for a Temporal value.",
    );
  const local = text.includes(':') ? 'datetime' : 'day';
  const { hasZone, milliseconds, microseconds } = time;
  return { type: hasZone ? 'timestamp' : local, milliseconds, microseconds };
}

/**
 * Returns the name of an object's class, such as `Temporal.Instant`. Unlike `instanceof`, it works
 * where Node has no Temporal, and for the values of a polyfill.
 */
export function tagOf(value: unknown): unknown {
  return Reflect.get(Object(value), Symbol.toStringTag);
}

function readTemporal(name: string, value: unknown, mayRound: boolean): ParsedTime {
  const tag = tagOf(value);
  if (tag === 'Temporal.Instant') return readText(name, String(value), mayRound);
  if (tag === 'Temporal.ZonedDateTime') {
    const time = value as Temporal.ZonedDateTime;
    return { ...readTemporal(name, time.toInstant(), mayRound), zone: time.timeZoneId };
  }
  if (tag !== 'Temporal.PlainDate' && tag !== 'Temporal.PlainDateTime')
    throw invalidTimeError(name, value);
  const text = (value as Temporal.PlainDate).toString({ calendarName: 'never' });
  return readText(name, text, mayRound);
}

function invalidTimeError(name: string, value: unknown): InvalidValueError {
  return new InvalidValueError(
    `${name}() cannot convert ${describeValue(value)}`,
    value === null
      ? 'Remove the rows without a time with dropNulls(), or test for null first.'
      : "Pass a string such as '2026-03-02' or '2026-03-02T08:30:00Z', a valid Date, or a Temporal Instant, ZonedDateTime, PlainDate or PlainDateTime.",
  );
}

/** The starts of days and months repeat in many rows. */
const printMidnight = cached((days: number) => printTime(days * DAY_MS, 0));

/** Returns the text that a column of this type has for the result of the function `name`. */
export function spellTime(
  name: string,
  type: Exclude<ParsedTime['type'], 'date'>,
  milliseconds: number,
  microseconds: number,
): string {
  if (!hasFourDigitYear(milliseconds)) throw outOfRangeError(name);
  if (type === 'day') return dayAt(Math.floor(milliseconds / DAY_MS))!;
  const isMidnight = microseconds === 0 && milliseconds % DAY_MS === 0;
  const text = isMidnight
    ? printMidnight(milliseconds / DAY_MS)
    : printTime(milliseconds, microseconds);
  return type === 'timestamp' ? text : text.slice(0, MICROSECOND_LENGTH);
}

/** Like `spellTime`, but a `date` is a Date. */
export function toValue(
  name: string,
  { type, milliseconds, microseconds }: ParsedTime,
): string | Date {
  if (type !== 'date') return spellTime(name, type, milliseconds, microseconds);
  if (!hasFourDigitYear(milliseconds)) throw outOfRangeError(name);
  return dateAt(milliseconds);
}

function outOfRangeError(name: string): InvalidValueError {
  return new InvalidValueError(
    `${name}() would give a time outside the years 0 to 9999`,
    "If the column has a placeholder such as '9999-12-31', test for it first.",
  );
}
