// Converts between Lisping's calendar and the hybrid calendar of `java.sql.Date`, which Hive and
// Spark 2 use.
//
// A file stores a day as its distance from 1970-01-01. Lisping counts that distance in the
// Gregorian calendar, also for days before its introduction. The hybrid calendar is Julian before
// 1582-10-15, and has more leap days there. So Hive stores 0001-01-01 as -719,164, which Lisping
// would print as 0000-12-30. A conversion keeps the year, the month and the day, and changes the
// number. Spark calls that rebasing.
import { dateAt } from '../types/calendar.ts';
import { DAY_MS } from '../types/time-text.ts';

/** 1582-10-15, in days since 1970. From this day on, both calendars agree. */
export const FIRST_GREGORIAN_DAY = -141_427;
/** The hybrid calendar goes from October 4 to October 15. */
const SKIPPED_DAYS = 10;
/**
 * March 1 of the Julian year 0. A century that starts in March ends with the leap day in which the
 * calendars differ.
 */
const JULIAN_ORIGIN = -719_470;
const JULIAN_CENTURY_DAYS = 36_525;

/**
 * Converts days since 1970. A leap day that only the Julian calendar has, such as 1500-02-29,
 * becomes March 1, as in Spark.
 */
export function fromHybridDay(days: number): number {
  if (days >= FIRST_GREGORIAN_DAY) return days;
  return days - julianLag(Math.floor((days - JULIAN_ORIGIN) / JULIAN_CENTURY_DAYS));
}

/**
 * The inverse of `fromHybridDay`. Returns undefined from 1582-10-05 to 1582-10-14, which the hybrid
 * calendar lacks.
 */
export function toHybridDay(days: number): number | undefined {
  if (days >= FIRST_GREGORIAN_DAY) return days;
  if (days >= FIRST_GREGORIAN_DAY - SKIPPED_DAYS) return undefined;
  const { year, month } = dateAt(days);
  const yearFromMarch = month > 2 ? year : year - 1;
  return days + julianLag(Math.floor(yearFromMarch / 100));
}

/** Like `fromHybridDay`, for milliseconds since 1970. The time of day stays. */
export function fromHybridTime(time: number): number {
  const days = Math.floor(time / DAY_MS);
  return time + (fromHybridDay(days) - days) * DAY_MS;
}

/** Like `toHybridDay`, for milliseconds since 1970. */
export function toHybridTime(time: number): number | undefined {
  const days = Math.floor(time / DAY_MS);
  const hybrid = toHybridDay(days);
  return hybrid === undefined ? undefined : time + (hybrid - days) * DAY_MS;
}

/**
 * Returns how many days later a date occurs in the Julian calendar, after so many centuries. It is
 * 0 in the 200s.
 */
function julianLag(centuries: number): number {
  return centuries - Math.floor(centuries / 4) - 2;
}
