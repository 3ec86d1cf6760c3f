// The public functions that give the canonical text of a time, so that it can be compared with a
// column.
import { describeValue, EXAMPLE_RESULT, InvalidValueError, isDate } from '@lisping/core';
import type { ScalarType } from './column-type.ts';
import { DAY_MS, parseTime } from './time-text.ts';
import { DATETIME, dayAt, TIMESTAMP } from './times.ts';

/**
 * Returns the text that a `timestamp` column has for a Date or an ISO 8601 string. A string without
 * a zone is in UTC. Compare such a column only with this text: `'2026-03-01T00:00:00Z'` sorts after
 * the same instant in the column.
 *
 * @throws `LISPING_E_VALUE` for any other value, and for a time that is finer than a microsecond.
 * @example
 * const since = timestamp('2026-03-01T09:30+01:00'); // '2026-03-01T08:30:00.000000Z'
 * events.filter((event) => event.at >= since);
 */
export function timestamp(value: string | Date): string {
  return canonicalText(TIMESTAMP, value) ?? reject('timestamp', value, "'2026-03-02T08:30:00Z'");
}

/**
 * Returns the text that a `datetime` column has for an ISO 8601 string without a zone, or for a
 * Date in UTC.
 *
 * @throws `LISPING_E_VALUE` for any other value, and for a time that is finer than a microsecond.
 * @example
 * datetime('2026-03-01 08:30'); // '2026-03-01T08:30:00.000000'
 */
export function datetime(value: string | Date): string {
  return (
    canonicalText(DATETIME, value) ??
    reject('datetime', value, "'2026-03-02T08:30:00', without a zone")
  );
}

/**
 * Returns the text that a `day` column has for the day of a Date or an ISO 8601 string. A time is
 * converted to UTC first.
 *
 * @throws `LISPING_E_VALUE` for any other value.
 * @example
 * day(new Date()); // such as '2026-03-01'
 * day('2026-03-01T23:30:00-05:00'); // '2026-03-02'
 */
export function day(value: string | Date): string {
  const days = Math.floor(millisecondsOf(value) / DAY_MS);
  return dayAt(days) ?? reject('day', value, "'2026-03-02'");
}

/** Returns the milliseconds since 1970, or NaN if the value is not a time. */
function millisecondsOf(value: unknown): number {
  // The value is usually a timestamp that has just been read, whose number is still known.
  const microseconds = TIMESTAMP.parquet.tryStore?.(value) ?? Number.NaN;
  if (!Number.isNaN(microseconds)) return Math.floor(microseconds / 1000);
  if (typeof value === 'string') return parseTime(value)?.milliseconds ?? Number.NaN;
  return isDate(value) ? value.getTime() : Number.NaN;
}

// An example result shows the analyzer of the user's code how each function spells a time. It can
// then warn if a column is compared with the result of the wrong function.
for (const convert of [timestamp, datetime, day])
  Object.defineProperty(convert, EXAMPLE_RESULT, { get: () => convert('2026-03-02') });

function canonicalText(type: ScalarType<string>, value: unknown): string | undefined {
  if (typeof value === 'string') return type.fits(value) ? value : type.fromText(value);
  return isDate(value) ? type.fromValue?.(value) : undefined;
}

function reject(name: string, value: unknown, example: string): never {
  if (name !== 'day' && typeof value === 'string' && parseTime(value)?.isFiner === true)
    throw new InvalidValueError(
      `${name}() cannot convert ${describeValue(value)}, which is finer than a microsecond`,
      "To drop the digits after the sixth, pass `text.replace(/(\\.\\d{6})\\d+/, '$1')`.",
    );
  throw new InvalidValueError(
    `${name}() cannot convert ${describeValue(value)}`,
    `Pass a valid Date of the years 0 to 9999, or a string such as ${example}.`,
  );
}
