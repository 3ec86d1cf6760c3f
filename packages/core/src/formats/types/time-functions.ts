// The public functions for times. Each gives a time in the spelling of its column, so that the
// result can be compared, joined and written.
import { describeValue, EXAMPLE_RESULT, InvalidValueError, type Untyped } from '@lisping/core';
import {
  addInterval,
  findStart,
  PERIOD_STARTS,
  readDuration,
  type Duration,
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
  const result = toValue('addTime', sum);
  const isTooFine =
    (sum.type === 'day' && sum.milliseconds % DAY_MS !== 0) ||
    ((sum.type === 'day' || sum.type === 'date') && sum.microseconds !== 0);
  if (!isTooFine) return result;
  throw new InvalidValueError(
    `addTime() cannot add a part of a ${sum.type === 'day' ? 'day' : 'millisecond'} to ${describeValue(value)}`,
    'Convert it with datetime() or timestamp() first.',
  );
}

const UNIT_MICROSECONDS = {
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
 * @throws `LISPING_E_VALUE` for anything but a time, and for one that is finer than a microsecond.
 * @example
 * timeBetween('2026-03-01T08:30Z', '2026-03-01T10:00Z', 'hours'); // 1.5
 */
export function timeBetween(
  from: Time,
  to: Time,
  unit: 'days' | 'hours' | 'minutes' | 'seconds' | 'milliseconds' | 'microseconds',
  options?: ZoneOptions,
): number {
  assertUnit('timeBetween', unit, UNIT_MICROSECONDS);
  const start = readTime('timeBetween', from);
  const end = readTime('timeBetween', to);
  const zone = readZone('timeBetween', options);
  const milliseconds = toInstant(end, zone) - toInstant(start, zone);
  return (1000 * milliseconds + (end.microseconds - start.microseconds)) / UNIT_MICROSECONDS[unit];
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
for (const compute of [startOf, addTime, timeBetween])
  Object.defineProperty(compute, EXAMPLE_RESULT, { value: undefined });
