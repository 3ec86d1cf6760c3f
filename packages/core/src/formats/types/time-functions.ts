// The public functions for times. Each gives a time in the spelling of its column, so that the
// result can be compared, joined and written.
import { describeValue, EXAMPLE_RESULT, InvalidValueError, type Untyped } from '@lisping/core';
import {
  addInterval,
  findStart,
  PERIOD_STARTS,
  multiplyInterval,
  readDuration,
  type Duration,
  type Interval,
} from './time-arithmetic.ts';
import { DAY_MS } from './time-text.ts';
import {
  isInstant,
  readTime,
  spellTime,
  toValue,
  type ParsedTime,
  type Time,
} from './time-values.ts';
import { readZone, type Zone, type ZoneOptions } from './time-zones.ts';

/** A Date for a Date, and otherwise text. Only `any` takes the first branch. */
type SameType<T> = T extends symbol ? Untyped : T extends Date ? Date : string;

/**
 * Returns the text that a `timestamp` column has for a time. A day or a datetime is taken as local
 * to the zone. Compare such a column only with this text: `'2026-03-01T00:00:00Z'` sorts after the
 * same instant in the column.
 *
 * @throws `LISPING_E_VALUE` for anything but a time, and for one that is finer than a microsecond.
 * @example
 * const since = timestamp('2026-03-01T09:30+01:00'); // '2026-03-01T08:30:00.000000Z'
 * events.filter((event) => event.at >= since);
 */
export function timestamp(time: Time, options?: ZoneOptions): string;
/** @hidden Lets the function be a callback, as in `list.map(timestamp)`. */
export function timestamp(time: Time): string;
export function timestamp(value: unknown, options?: unknown): string {
  const time = readTime('timestamp', value);
  const instant = toInstant(time, readZone('timestamp', options));
  return spellTime('timestamp', 'timestamp', instant, time.microseconds);
}

/**
 * Returns the text that a `datetime` column has for a time. A timestamp or a Date gives its local
 * time in the zone.
 *
 * @throws `LISPING_E_VALUE` for anything but a time, and for one that is finer than a microsecond.
 * @example
 * datetime('2026-03-01 08:30'); // '2026-03-01T08:30:00.000000'
 * datetime('2026-03-01T08:30Z', { zone: 'Europe/Oslo' }); // '2026-03-01T09:30:00.000000'
 */
export function datetime(time: Time, options?: ZoneOptions): string;
/** @hidden Lets the function be a callback, as in `list.map(datetime)`. */
export function datetime(time: Time): string;
export function datetime(value: unknown, options?: unknown): string {
  const time = readTime('datetime', value);
  return spellTime('datetime', 'datetime', toLocal('datetime', time, options), time.microseconds);
}

/**
 * Returns the text that a `day` column has for the day of a time. A timestamp or a Date gives its
 * day in the zone.
 *
 * @throws `LISPING_E_VALUE` for anything but a time.
 * @example
 * day('2026-03-01T23:30:00Z'); // '2026-03-01'
 * day('2026-03-01T23:30:00Z', { zone: 'Europe/Oslo' }); // '2026-03-02'
 */
export function day(time: Time, options?: ZoneOptions): string;
/** @hidden Lets the function be a callback, as in `list.map(day)`. */
export function day(time: Time): string;
export function day(value: unknown, options?: unknown): string {
  return spellTime('day', 'day', toLocal('day', readTime('day', value, true), options), 0);
}

function toInstant(time: ParsedTime, zone: Zone): number {
  return isInstant(time) ? time.milliseconds : zone.toInstant(time.milliseconds);
}

function toLocal(name: string, time: ParsedTime, options: unknown): number {
  const zone = readZone(name, options, time.zone);
  return isInstant(time) ? zone.toLocal(time.milliseconds) : time.milliseconds;
}

/**
 * Returns the start of a time's period, like SQL's `date_trunc`. A week starts on Monday. The
 * result has the type of `time`, and is text for a Temporal value.
 *
 * @throws `LISPING_E_VALUE` for anything but a time.
 * @example
 * startOf('2026-03-18', 'month'); // '2026-03-01'
 * startOf('2026-03-18T08:30Z', 'day', { zone: 'Europe/Oslo' }); // '2026-03-17T23:00:00.000000Z'
 */
export function startOf<T extends Time>(
  time: T,
  unit: 'year' | 'quarter' | 'month' | 'week' | 'day' | 'hour' | 'minute' | 'second',
  options?: ZoneOptions,
): SameType<T>;
export function startOf(
  value: unknown,
  unit: keyof typeof PERIOD_STARTS,
  options?: unknown,
): unknown {
  assertUnit('startOf', unit, PERIOD_STARTS);
  const time = readTime('startOf', value, true);
  const milliseconds = findStart(time, unit, readZone('startOf', options, time.zone));
  return toValue('startOf', { type: time.type, milliseconds, microseconds: 0 });
}

/**
 * Adds a duration to a time. A day that the new month lacks becomes that month's last. Months and
 * days keep the time of day in the zone, whereas hours and smaller units are elapsed time. The
 * result has the type of `time`, and is text for a Temporal value.
 *
 * @throws `LISPING_E_VALUE` for anything but a time and a duration, and if the type of `time`
 * cannot hold the result, as for a day and one hour.
 * @example
 * addTime('2026-01-31', { months: 1 }); // '2026-02-28'
 * addTime('2026-03-01T08:30Z', { minutes: -90 }); // '2026-03-01T07:00:00.000000Z'
 */
export function addTime<T extends Time>(
  time: T,
  duration: Duration,
  options?: ZoneOptions,
): SameType<T>;
export function addTime(value: unknown, duration: unknown, options?: unknown): unknown {
  const time = readTime('addTime', value);
  const interval = readDuration('addTime', duration);
  const sum = addInterval(time, interval, readZone('addTime', options, time.zone));
  return toExactValue('addTime', sum, value);
}

/** Like `toValue`, but refuses a sum that is finer than the type of the time `given`. */
function toExactValue(name: string, sum: ParsedTime, given: unknown): string | Date {
  const result = toValue(name, sum);
  const isTooFine =
    (sum.type === 'day' && sum.milliseconds % DAY_MS !== 0) ||
    ((sum.type === 'day' || sum.type === 'date') && sum.microseconds !== 0);
  if (!isTooFine) return result;
  throw new InvalidValueError(
    `${name}() cannot add a part of a ${sum.type === 'day' ? 'day' : 'millisecond'} to ${describeValue(given)}`,
    'Convert it with datetime() or timestamp() first.',
  );
}

/** Bounds the memory of a series. A year has about half as many minutes. */
const SERIES_LENGTH_MAX = 1_000_000;

/**
 * Returns the times from `from` to `to`, with both ends, like SQL's `generate_series`. The n-th is
 * `from` plus n steps, as `addTime` adds them, so months do not drift. A negative step counts down.
 * The series is empty if the step leads away from `to`. Its times have the type of `from`, and are
 * text for a Temporal value.
 *
 * @throws `LISPING_E_VALUE` for anything but two times and a duration, for a step that is zero or
 * has fields of both signs, if the type of `from` cannot hold a time of the series, and for more
 * than 1,000,000 times.
 * @example
 * timeSeries('2026-01-31', '2026-03-31', { months: 1 });
 * // ['2026-01-31', '2026-02-28', '2026-03-31']
 */
export function timeSeries<T extends Time>(
  from: T,
  to: Time,
  step: Duration,
  options?: ZoneOptions,
): SameType<T>[];
export function timeSeries(
  from: unknown,
  to: unknown,
  step: unknown,
  options?: unknown,
): unknown[] {
  const start = readTime('timeSeries', from);
  const end = readTime('timeSeries', to);
  const interval = readDuration('timeSeries', step);
  const direction = findDirection(interval);
  const zone = readZone('timeSeries', options, start.zone);
  // Local times are compared as they are, since the clocks of the zone may skip some.
  const localEnd = isInstant(end) ? zone.toLocal(end.milliseconds) : end.milliseconds;
  const last = isInstant(start) ? toInstant(end, zone) : localEnd;
  const times: unknown[] = [];
  for (let time = start; ;) {
    const remaining = 1000 * (last - time.milliseconds) + (end.microseconds - time.microseconds);
    // A step that leaves the calendar gives NaN.
    if (direction * remaining < 0 || Number.isNaN(remaining)) return times;
    if (times.length === SERIES_LENGTH_MAX)
      throw new InvalidValueError(
        `timeSeries() from ${describeValue(from)} to ${describeValue(to)} has more than 1,000,000 times`,
        "Use a larger step, or make a series of days and expand each with flatMap(). If the end is a placeholder such as '9999-12-31', replace it first.",
      );
    times.push(toExactValue('timeSeries', time, from));
    time = addInterval(start, multiplyInterval(interval, times.length), zone);
  }
}

/** Returns 1 for a step forward, and -1 for a step backward. */
function findDirection({ months, days, milliseconds, microseconds }: Interval): number {
  const parts = [months, days, 1000 * milliseconds + microseconds];
  const isForward = parts.some((part) => part > 0);
  if (isForward !== parts.some((part) => part < 0)) return isForward ? 1 : -1;
  throw new InvalidValueError(
    `timeSeries() got a step that ${isForward ? 'has fields of both signs' : 'is zero'}`,
    'Pass a step such as `{ days: 1 }`, or `{ days: -1 }` to count down.',
  );
}

/** The lengths of years and months are the means of the Gregorian calendar. */
const UNIT_MICROSECONDS = {
  years: 31_556_952e6,
  months: 2_629_746e6,
  days: 86_400e6,
  hours: 3600e6,
  minutes: 60e6,
  seconds: 1e6,
  milliseconds: 1000,
  microseconds: 1,
} as const;

/**
 * Returns the time that elapses between two times, with a fraction. It is negative if `to` is
 * earlier. The unit `days` is 24 hours. A day or a datetime is taken as local to the zone.
 *
 * Months and years follow the calendar, as in Temporal's `total`. The whole ones are those that
 * `addTime` can add to `from` without passing `to`. The fraction is the elapsed part of the next.
 *
 * @throws `LISPING_E_VALUE` for anything but a time, and for one that is finer than a microsecond.
 * @example
 * timeBetween('2026-03-01T08:30Z', '2026-03-01T10:00Z', 'hours'); // 1.5
 * timeBetween('2026-01-01', '2026-02-15', 'months'); // 1.5
 */
export function timeBetween(
  from: Time,
  to: Time,
  unit:
    'years' | 'months' | 'days' | 'hours' | 'minutes' | 'seconds' | 'milliseconds' | 'microseconds',
  options?: ZoneOptions,
): number {
  assertUnit('timeBetween', unit, UNIT_MICROSECONDS);
  const start = readTime('timeBetween', from);
  const end = readTime('timeBetween', to);
  if (unit === 'years' || unit === 'months')
    return countPeriods(start, end, unit, readZone('timeBetween', options, start.zone));
  return measureElapsed(start, end, readZone('timeBetween', options)) / UNIT_MICROSECONDS[unit];
}

/** Returns the microseconds from `start` to `end`. */
function measureElapsed(start: ParsedTime, end: ParsedTime, zone: Zone): number {
  const milliseconds = toInstant(end, zone) - toInstant(start, zone);
  return 1000 * milliseconds + (end.microseconds - start.microseconds);
}

/** Estimates the whole periods from their mean length, and corrects that with the calendar. */
function countPeriods(
  start: ParsedTime,
  end: ParsedTime,
  unit: 'years' | 'months',
  zone: Zone,
): number {
  const elapsed = measureElapsed(start, end, zone);
  const sign = elapsed < 0 ? -1 : 1;
  const remainingAfter = (count: number): number => {
    const months = sign * count * (unit === 'years' ? 12 : 1);
    const interval = { months, days: 0, milliseconds: 0, microseconds: 0 };
    return sign * measureElapsed(addInterval(start, interval, zone), end, zone);
  };
  // The estimate is wrong by less than a period, so this count is never too low.
  let whole = Math.floor(Math.abs(elapsed) / UNIT_MICROSECONDS[unit]) + 1;
  while (remainingAfter(whole) < 0) whole--;
  const remaining = remainingAfter(whole);
  const length = remaining - remainingAfter(whole + 1);
  return (sign * (whole * length + remaining)) / length; // rounds only once
}

function assertUnit(name: string, unit: string, units: object): void {
  if (Object.hasOwn(units, unit)) return;
  throw new InvalidValueError(
    `${name}() does not know the unit ${describeValue(unit)}`,
    `Expected one of: ${Object.keys(units).join(', ')}.`,
  );
}

// An example result tells the analyzer of the user's code that a function has no state, and how it
// spells a time. The analyzer can then stop a run that compares a column with the wrong spelling.
for (const convert of [timestamp, datetime, day])
  Object.defineProperty(convert, EXAMPLE_RESULT, { get: () => convert('2026-03-02') });
for (const compute of [startOf, addTime, timeBetween, timeSeries])
  Object.defineProperty(compute, EXAMPLE_RESULT, { value: undefined });
