// Stores decimals, days and times in Parquet as Hive 2 does. All other types are stored as by
// `parquet()`.
//
// A decimal has the fewest bytes that hold its precision. A day is counted in the hybrid calendar.
// A time is an INT96, which has a Julian day number and the nanoseconds since midnight, in UTC. For
// example, the datetime 2016-01-15T23:30 in New York is stored as the day 2,457,404 and four and a
// half hours.
//
// Hive 3.1 reads all files with the Gregorian calendar and the zone rules of `java.time`. So for
// some old values, no bytes suit both versions, and storing one gives a warning.
import { assert, InvalidValueError, type FormatContext } from '@lisping/core';
import { toHybridTime } from '../legacy-time/hybrid-calendar.ts';
import { findTimeZone, START_OF_1900 } from '../legacy-time/time-zone.ts';
import type { WriterDialect, Storage } from '../parquet/writer-dialect.ts';
import { JULIAN_DAY_OF_1970 } from '../parquet/values.ts';
import { daysSince1970 } from '../types/calendar.ts';
import { fixedBytesOf } from '../types/decimal.ts';
import {
  DAY_MS,
  hasFourDigitYear,
  parseDay,
  parsePrintedTimeOfDay,
  printDate,
} from '../types/time-text.ts';
import { DAY } from '../types/times.ts';

const START_OF_YEAR_1 = daysSince1970(1, 1, 1) * DAY_MS;
const INT96 = { type: 'INT96' } as const;

/** The reason why Hive has no such day or time. */
interface Obstacle {
  readonly reason: string;
  readonly hint: string;
}

export type Warn = FormatContext['warn'];

/** The conversions of one kind of day or time, in milliseconds since 1970. */
interface Rebase {
  /** Returns the time that Hive 2 stores. */
  readonly toStored: (time: number) => number | Obstacle;
  /** Returns the time that Hive 3.1 makes of a stored one. */
  readonly readInHive3: (stored: number) => number;
}

/**
 * Rebases `time`, the milliseconds of `value`.
 *
 * @throws `LISPING_E_VALUE` if Hive has no such day or time.
 */
type RebaseValue = (time: number, value: string | Date, path: string) => number;

const REPLACE_HINT = 'Replace the value in map(), with another one or with null.';
const OUT_OF_RANGE: Obstacle = { reason: 'Hive has only the years 1 to 9999', hint: REPLACE_HINT };
const SKIPPED_DAY: Obstacle = {
  reason: "Hive's calendar goes from 1582-10-04 to 1582-10-15",
  hint: REPLACE_HINT,
};

/** Returns the storage of each leaf, for a warehouse in a valid `timeZone`. */
export function createHiveStorage(timeZone: string, warn: Warn): WriterDialect['storageOf'] {
  const { day, local, instant } = createRebases(timeZone);
  const rebaseDay = withChecks(day, warn);
  const rebaseLocal = withChecks(local, warn);
  const rebaseInstant = withChecks(instant, warn);
  const byTypeName: Readonly<Record<string, Storage>> = {
    day: {
      element: DAY.parquet.element,
      store: (text: string, path) => rebaseDay(parseDay(text) * DAY_MS, text, path) / DAY_MS,
    },
    datetime: createMicrosecondStorage(rebaseLocal),
    timestamp: createMicrosecondStorage(rebaseInstant),
    date: {
      element: INT96,
      store: (date: Date, path) => toInt96(rebaseInstant(date.getTime(), date, path), 0),
    },
  };
  return ({ type: { name, parquet } }) => {
    const { precision } = parquet.element;
    if (precision === undefined) return byTypeName[name] ?? parquet;
    return { ...parquet, element: { ...parquet.element, ...fixedBytesOf(precision) } };
  };
}

function createRebases(timeZone: string): Record<'day' | 'local' | 'instant', Rebase> {
  const legacyZone = findTimeZone(timeZone, 'java.util');
  const zone = findTimeZone(timeZone, 'java.time');
  assert(legacyZone !== undefined && zone !== undefined, 'hive() has checked its time zone');
  const skippedDay = { ...SKIPPED_DAY, reason: `${SKIPPED_DAY.reason} in ${timeZone}` };
  const skippedTime: Obstacle = {
    reason: `the clocks in ${timeZone} skip that time`,
    hint: `${REPLACE_HINT} If the column's times are in UTC, declare it as 'timestamp'.`,
  };
  const storeLocal: Rebase['toStored'] = (local) => {
    const hybrid = toHybridTime(local);
    if (hybrid === undefined) return skippedDay;
    return legacyZone.toInstant(hybrid) ?? skippedTime;
  };
  // An instant before 1900 keeps its local time, as in Spark. From then on, both calendars and zone
  // rules agree.
  const storeInstant: Rebase['toStored'] = (instant) =>
    instant >= START_OF_1900 ? instant : storeLocal(zone.toLocal(instant));
  return {
    day: { toStored: (time) => toHybridTime(time) ?? SKIPPED_DAY, readInHive3: (stored) => stored },
    local: { toStored: storeLocal, readInHive3: (stored) => zone.toLocal(stored) },
    instant: { toStored: storeInstant, readInHive3: (stored) => stored },
  };
}

function createMicrosecondStorage(rebase: RebaseValue): Storage {
  return {
    element: INT96,
    store(text: string, path) {
      const sinceMidnight = parsePrintedTimeOfDay(text);
      const time = parseDay(text) * DAY_MS + Math.floor(sinceMidnight / 1000);
      return toInt96(rebase(time, text, path), sinceMidnight % 1000);
    },
  };
}

/** Refuses a value that Hive 2 lacks, and warns of one that Hive 3.1 shows as another. */
function withChecks({ toStored, readInHive3 }: Rebase, warn: Warn): RebaseValue {
  return (time, value, path) => {
    const stored =
      time >= START_OF_YEAR_1 && hasFourDigitYear(time) ? toStored(time) : OUT_OF_RANGE;
    if (typeof stored !== 'number')
      throw new InvalidValueError(
        `${describeField(path, value)}, but ${stored.reason}`,
        stored.hint,
      );
    if (stored < START_OF_1900 && readInHive3(stored) !== time) {
      warn('LISPING_W_CALENDAR.write', () => ({
        message: `The output ${describeField(path, value)}, which Apache Hive 3.1 will show wrongly, since its calendar and zone rules differ from Hive 2's`,
      }));
    }
    return stored;
  };
}

function describeField(path: string, value: string | Date): string {
  return `column "${path}" has the value ${typeof value === 'string' ? value : printDate(value)}`;
}

function toInt96(milliseconds: number, microseconds: number): bigint {
  const days = Math.floor(milliseconds / DAY_MS);
  const nanoseconds = (milliseconds - days * DAY_MS) * 1_000_000 + microseconds * 1000;
  return ((BigInt(days) + JULIAN_DAY_OF_1970) << 64n) | BigInt(nanoseconds);
}
