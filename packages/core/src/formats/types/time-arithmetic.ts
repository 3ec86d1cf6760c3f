// Adds a duration to a time, and finds the start of a period.
import { describeValue, InvalidValueError, isPlainObject } from '@lisping/core';
import { dateAt, daysSince1970 } from './calendar.ts';
import { DAY_MS, hasFourDigitYear } from './time-text.ts';
import { isInstant, readTime, tagOf, type ParsedTime } from './time-values.ts';
import { UTC, type Zone } from './time-zones.ts';

/**
 * The fields of a Temporal duration, such as `{ days: 30 }`. Each is an integer, and may be
 * negative.
 */
export type Duration = Partial<Readonly<Record<(typeof DURATION_FIELDS)[number], number>>>;

const DURATION_FIELDS = [
  'years',
  'months',
  'weeks',
  'days',
  'hours',
  'minutes',
  'seconds',
  'milliseconds',
  'microseconds',
  'nanoseconds',
] as const;
const IS_DURATION_FIELD: ReadonlySet<string> = new Set(DURATION_FIELDS);

/** A duration in the units that cannot be converted into each other. */
export interface Interval {
  readonly months: number;
  readonly days: number;
  readonly milliseconds: number;
  readonly microseconds: number;
}

/** Validates the duration that the function `name` has got, and multiplies it by `sign`. */
export function readDuration(name: string, value: unknown, sign: 1 | -1 = 1): Interval {
  if (!isDuration(value))
    throw new InvalidValueError(
      `${name}() got an invalid duration: ${describeDuration(value)}`,
      `Write it as in \`{ days: 30 }\`. The fields are ${DURATION_FIELDS.join(', ')}. Each is an integer, and the nanoseconds are a multiple of 1,000.`,
    );
  const { years = 0, months = 0, weeks = 0, days = 0, hours = 0, minutes = 0, seconds = 0 } = value;
  const { milliseconds = 0, microseconds = 0, nanoseconds = 0 } = value;
  return {
    months: sign * (12 * years + months),
    days: sign * (7 * weeks + days),
    milliseconds: sign * (1000 * (3600 * hours + 60 * minutes + seconds) + milliseconds),
    microseconds: sign * (microseconds + nanoseconds / 1000),
  };
}

/** Returns an interval that is `factor` times as long. */
export function multiplyInterval(interval: Interval, factor: number): Interval {
  return {
    months: factor * interval.months,
    days: factor * interval.days,
    milliseconds: factor * interval.milliseconds,
    microseconds: factor * interval.microseconds,
  };
}

function isDuration(value: unknown): value is Duration {
  if (typeof value !== 'object' || value === null) return false;
  const fields: Duration = value;
  if (!isPlainObject(value) && tagOf(value) !== 'Temporal.Duration') return false;
  for (const field in fields)
    if (!IS_DURATION_FIELD.has(field) || !Number.isSafeInteger(Reflect.get(fields, field)))
      return false;
  return (fields.nanoseconds ?? 0) % 1000 === 0;
}

function describeDuration(value: unknown): string {
  if (typeof value !== 'object' || value === null) return describeValue(value);
  const fields = Object.entries(value).map(([field, each]) => `${field}: ${describeValue(each)}`);
  return fields.length === 0 ? describeValue(value) : `{ ${fields.join(', ')} }`;
}

// Months are numbered from January 1970, and days from its first day.

function findMonth(days: number): number {
  const { year, month } = dateAt(days);
  return 12 * (year - 1970) + month - 1;
}

/** Far outside the years 0 to 9999, the calendar's arithmetic would overflow. */
const MONTHS_MAX = 1_000_000;

function findFirstDay(months: number): number {
  if (Math.abs(months) > MONTHS_MAX) return Number.NaN;
  const years = Math.floor(months / 12);
  return daysSince1970(1970 + years, months - 12 * years + 1, 1);
}

/**
 * Adds the months, then the days, and then the rest, as Temporal and SQL do. Months and days keep
 * the local time of day, whereas hours are elapsed time.
 */
export function addInterval(time: ParsedTime, interval: Interval, zone: Zone): ParsedTime {
  const carried = Math.floor((time.microseconds + interval.microseconds) / 1000);
  const elapsed = interval.milliseconds + carried;
  let { milliseconds } = time;
  if (interval.months !== 0 || interval.days !== 0) {
    const local = addToDate(isInstant(time) ? zone.toLocal(milliseconds) : milliseconds, interval);
    milliseconds = isInstant(time) && hasFourDigitYear(local) ? zone.toInstant(local) : local;
  }
  const isLocalClock = time.type === 'datetime' && hasFourDigitYear(milliseconds + elapsed);
  if (isLocalClock && elapsed !== 0)
    milliseconds = zone.toLocal(zone.toInstant(milliseconds) + elapsed);
  else milliseconds += elapsed;
  const microseconds = time.microseconds + interval.microseconds - 1000 * carried;
  return { type: time.type, milliseconds, microseconds };
}

function addToDate(local: number, { months, days }: Interval): number {
  if (months === 0) return local + days * DAY_MS;
  const day = Math.floor(local / DAY_MS);
  const month = findMonth(day);
  const sameDay = findFirstDay(month + months) + day - findFirstDay(month);
  const lastDay = findFirstDay(month + months + 1) - 1;
  return local + (Math.min(sameDay, lastDay) - day + days) * DAY_MS;
}

/** For each period, a function from a local time to the start of its period. */
export const PERIOD_STARTS = {
  year: startOfMonths(12),
  quarter: startOfMonths(3),
  month: startOfMonths(1),
  // 1970-01-05 was a Monday.
  week: (local: number): number => roundDown(local - 4 * DAY_MS, 7 * DAY_MS) + 4 * DAY_MS,
  day: (local: number): number => roundDown(local, DAY_MS),
  hour: (local: number): number => roundDown(local, 3_600_000),
  minute: (local: number): number => roundDown(local, 60_000),
  second: (local: number): number => roundDown(local, 1000),
} as const;

function startOfMonths(count: number): (local: number) => number {
  return (local) => findFirstDay(roundDown(findMonth(Math.floor(local / DAY_MS)), count)) * DAY_MS;
}

function roundDown(value: number, step: number): number {
  return Math.floor(value / step) * step;
}

/** Returns the milliseconds of the start of a time's period. */
export function findStart(time: ParsedTime, unit: keyof typeof PERIOD_STARTS, zone: Zone): number {
  if (!isInstant(time)) return PERIOD_STARTS[unit](time.milliseconds);
  const local = zone.toLocal(time.milliseconds);
  const start = PERIOD_STARTS[unit](local);
  // When the clocks go back, an hour occurs twice, and each is a period of its own.
  const isClockUnit = unit === 'hour' || unit === 'minute' || unit === 'second';
  const atSameOffset = time.milliseconds - (local - start);
  return isClockUnit && zone.toLocal(atSameOffset) === start ? atSameOffset : zone.toStart(start);
}

/** Returns the microseconds from 1970 to a time, after adding an interval in UTC. */
export function countMicroseconds(name: string, value: unknown, interval?: Interval): number {
  const given = readTime(name, value);
  const time = interval === undefined ? given : addInterval(given, interval, UTC);
  return 1000 * time.milliseconds + time.microseconds;
}
