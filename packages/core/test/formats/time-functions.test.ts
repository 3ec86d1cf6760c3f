// The functions for times, compared with DuckDB and with Temporal.
import {
  addTime,
  datetime,
  day,
  listOffsetChanges,
  startOf,
  timeBetween,
  timeSeries,
  timestamp,
} from '@lisping/core/formats';
import { caseCount } from '@lisping/test-support/cases';
import { duckdb } from '@lisping/test-support/duckdb';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';

const zone = 'America/New_York';
/** The clocks of these change by an hour, by half an hour, at midnight, and not at all. */
const ZONES = [zone, 'Australia/Lord_Howe', 'America/Santiago', 'Asia/Kathmandu', 'UTC'];
const UNITS = ['year', 'quarter', 'month', 'week', 'day', 'hour', 'minute', 'second'] as const;

const needsTemporal = { tags: 'needs-temporal' };

const changesByZone = new Map(ZONES.map((each) => [each, listOffsetChanges(each)!]));

/** A timestamp and a zone. Half of the timestamps lie within two days of a change of the clocks. */
const zonedTime = fc
  .record({
    zone: fc.constantFrom(...ZONES),
    days: fc.integer({ min: 7000, max: 20_000 }),
    isNearChange: fc.boolean(),
    minutes: fc.oneof(fc.integer({ min: -150, max: 150 }), fc.integer({ min: -2880, max: 2880 })),
    microseconds: fc.nat(59_999_999),
  })
  .map(({ zone, days, isNearChange, minutes, microseconds }) => {
    const start = days * 86_400_000;
    const next = changesByZone.get(zone)!.find(({ change }) => isNearChange && change > start);
    const near = timestamp(new Date(next?.change ?? start));
    return { zone, at: addTime(near, { minutes, microseconds }) };
  });

const durations = fc.record({
  months: fc.integer({ min: -30, max: 30 }),
  days: fc.integer({ min: -3, max: 3 }),
  minutes: fc.integer({ min: -3000, max: 3000 }),
  microseconds: fc.integer({ min: -2000, max: 2000 }),
});

const spelled = (sql: string): string => `strftime(${sql}, '%Y-%m-%dT%H:%M:%S.%f')`;

test('local times, periods, sums and differences are those of DuckDB', () =>
  fc.assert(
    fc.asyncProperty(zonedTime, durations, async ({ at, zone }, duration) => {
      const { months, days, minutes, microseconds } = duration;
      const local = datetime(at, { zone });
      const later = addTime(local, duration);
      const ours = [
        local,
        day(at, { zone }),
        later,
        timeBetween(local, later, 'microseconds'),
        ...UNITS.map((unit) => startOf(local, unit)),
      ];
      const interval = `to_months(${months}) + to_days(${days}) + to_minutes(${minutes}) + to_microseconds(${microseconds})`;
      const columns = [
        spelled('l'),
        "strftime(l, '%Y-%m-%d')",
        spelled(`l + (${interval})`),
        `date_diff('microseconds', l, l + (${interval}))::double`,
        ...UNITS.map((unit) => spelled(`date_trunc('${unit}', l)`)),
      ];
      const sql = `select ${columns.join()} from (select timestamptz '${at}' at time zone '${zone}' l)`;
      expect([ours]).toEqual(await duckdb(sql));
    }),
    { numRuns: caseCount(600, { quick: 40, ci: 150 }) },
  ));

// DuckDB takes the later of two equal local times, whereas Temporal and Spark take the earlier.
test('in a zone, periods and sums are those of Temporal', needsTemporal, () =>
  fc.assert(
    fc.property(zonedTime, durations, ({ at, zone }, { months, days, minutes }) => {
      const time = Temporal.Instant.from(at).toZonedDateTimeISO(zone);
      const local = time.toPlainDateTime();
      expect(timestamp(local, { zone })).toBe(timestamp(local.toZonedDateTime(zone)));
      expect(startOf(at, 'day', { zone })).toBe(timestamp(time.startOfDay()));
      expect(startOf(at, 'month', { zone })).toBe(timestamp(time.with({ day: 1 }).startOfDay()));
      const hour = time.round({ smallestUnit: 'hour', roundingMode: 'floor' });
      expect(startOf(at, 'hour', { zone })).toBe(timestamp(hour));
      expect(addTime(at, { months }, { zone })).toBe(timestamp(time.add({ months })));
      const sum = time.add({ days }).add({ minutes });
      expect(addTime(at, { days, minutes }, { zone })).toBe(timestamp(sum));
    }),
    { numRuns: caseCount(5000, { quick: 300, ci: 1250 }) },
  ),
);

/** A step that is not zero, and whose fields have one sign. */
const steps = fc
  .record({
    sign: fc.constantFrom(1, -1),
    months: fc.oneof(fc.constant(0), fc.nat(14)),
    days: fc.oneof(fc.constant(0), fc.nat(9)),
    minutes: fc.oneof(fc.constant(0), fc.nat(90)),
  })
  .filter(({ months, days, minutes }) => months + days + minutes > 0)
  .map(({ sign, months, days, minutes }) => ({
    months: sign * months,
    days: sign * days,
    minutes: sign * minutes,
  }));

type Step = { months: number; days: number; minutes: number };

function multiply({ months, days, minutes }: Step, n: number): Step {
  return { months: n * months, days: n * days, minutes: n * minutes };
}

/** The end of a series: a number of steps, and a small distance from there. */
const ends = fc.record({ n: fc.integer({ min: -2, max: 30 }), off: fc.constantFrom(-1, 0, 1) });

test('a series is that of DuckDB', () =>
  fc.assert(
    fc.asyncProperty(zonedTime, steps, ends, async ({ at }, step, { n, off }) => {
      const from = datetime(at);
      const to = addTime(from, { ...multiply(step, n), microseconds: off });
      const { months, days, minutes } = step;
      const interval = `(to_months(${months}) + to_days(${days}) + to_minutes(${minutes}))`;
      const first = `timestamp '${from}'`;
      const isWithin = months + days + minutes > 0 ? '<=' : '>=';
      // DuckDB adds each step to the time before it, so its months drift.
      const series =
        months === 0
          ? `select t from generate_series(${first}, timestamp '${to}', ${interval}) s(t)`
          : `select ${first} + ${interval} * n::int t from range(40) s(n)
             where t ${isWithin} timestamp '${to}' order by n`;
      const expected = await duckdb(`select ${spelled('t')} from (${series})`);
      expect(timeSeries(from, to, step)).toEqual(expected.flat());
    }),
    { numRuns: caseCount(600, { quick: 60, ci: 150 }) },
  ));

test('in a zone, a series is that of Temporal', needsTemporal, () =>
  fc.assert(
    fc.property(zonedTime, steps, ends, ({ at, zone }, step, { n, off }) => {
      const start = Temporal.Instant.from(at).toZonedDateTimeISO(zone);
      const end = start.add(multiply(step, n)).add({ microseconds: off });
      const direction = Temporal.Duration.from(step).sign;
      const expected = Array.from({ length: 40 }, (_, each) => start.add(multiply(step, each)))
        .filter((time) => direction * Temporal.ZonedDateTime.compare(time, end) <= 0)
        .map(timestamp);
      expect(timeSeries(at, timestamp(end), step, { zone })).toEqual(expected);
      expect(timeSeries(start, end, step)).toEqual(expected);
    }),
    { numRuns: caseCount(2000, { quick: 100, ci: 500 }) },
  ),
);

test.each(['months', 'years'] as const)('%s are the total of Temporal', needsTemporal, (unit) =>
  fc.assert(
    fc.property(zonedTime, durations, ({ at, zone }, duration) => {
      const later = addTime(at, duration, { zone });
      const start = Temporal.Instant.from(at).toZonedDateTimeISO(zone);
      const total = start.toInstant().until(later).total({ unit, relativeTo: start });
      expect(timeBetween(at, later, unit, { zone })).toBe(total);
      const relativeTo = start.toPlainDate();
      const ofDays = relativeTo.until(day(later)).total({ unit, relativeTo });
      expect(timeBetween(relativeTo, day(later), unit)).toBe(ofDays);
    }),
    { numRuns: caseCount(5000, { quick: 300, ci: 1250 }) },
  ),
);

test.each(ZONES)('the clocks of %s change when Temporal says so', needsTemporal, (zone) => {
  const expected: number[] = [];
  let time = Temporal.ZonedDateTime.from(`1800-01-01[${zone}]`).getTimeZoneTransition('next');
  for (; time !== null && time.year < 2050; time = time.getTimeZoneTransition('next'))
    if (time.offset !== time.subtract({ seconds: 1 }).offset) expected.push(time.epochMilliseconds);
  expect(changesByZone.get(zone)!.map(({ change }) => change)).toEqual(expected);
});

test.each([
  ['Pacific/Chatham', 'hour', '2026-09-26T14:05Z', '2026-09-26T14:00Z'], // 02:45 became 03:45
  ['America/St_Johns', 'hour', '2006-04-02T03:40Z', '2006-04-02T03:31Z'], // 00:01 became 01:01
  ['America/Toronto', 'day', '1919-03-31T04:40Z', '1919-03-31T04:30Z'], // 23:30 became 00:30
] as const)('in %s, the %s of %s starts at the end of a gap', (zone, unit, at, start) => {
  expect(startOf(at, unit, { zone })).toBe(timestamp(start));
});

test('Temporal values are arguments', needsTemporal, () => {
  const hebrew = Temporal.PlainDate.from('2026-03-01[u-ca=hebrew]');
  expect(addTime(hebrew, Temporal.Duration.from('P1W'))).toBe('2026-03-08');
  const inOslo = Temporal.ZonedDateTime.from('2026-03-01T00:30[Europe/Oslo]');
  expect([day(inOslo), day(inOslo, { zone: 'UTC' })]).toEqual(['2026-03-01', '2026-02-28']);
  expect(() => day(Temporal.PlainTime.from('08:30') as never)).toThrow('day() cannot convert');
  const fine = Temporal.Instant.fromEpochNanoseconds(1n);
  expect(() => timestamp(fine)).toThrow('finer than a microsecond');
});

test.each<[string, () => unknown, unknown]>([
  ['a day never moves', () => day('2026-03-01', { zone }), '2026-03-01'],
  ['a datetime never moves', () => day('2026-03-01 00:30', { zone }), '2026-03-01'],
  [
    'a day starts in its zone',
    () => timestamp('2026-03-01', { zone }),
    '2026-03-01T05:00:00.000000Z',
  ],
  [
    'a callback',
    () => ['2026-03-01T10:00Z', '2026-03-02T10:00Z'].map(day),
    ['2026-03-01', '2026-03-02'],
  ],
  ['the end of a month', () => addTime('2024-01-31', { months: 1 }), '2024-02-29'],
  ['fields of both signs', () => addTime('2026-02-01', { months: 1, days: -1 }), '2026-02-28'],
  [
    'hours on a local clock',
    () => addTime('2026-03-08 01:30', { hours: 1 }, { zone }),
    '2026-03-08T03:30:00.000000',
  ],
  [
    'a Date stays one',
    () => startOf(new Date('2026-03-18T08:30Z'), 'week'),
    new Date('2026-03-16'),
  ],
  [
    'before 1970',
    () => startOf('1969-12-31T23:59:59.999999Z', 'quarter'),
    '1969-10-01T00:00:00.000000Z',
  ],
  ['an offset', () => day('2026-03-01T00:30Z', { zone: '+23:45' }), '2026-03-02'],
  ['local times in a zone', () => timeBetween('2026-03-08', '2026-03-09', 'hours', { zone }), 23],
  ['a fraction', () => timeBetween('2026-03-02', new Date('2026-03-01T12:00Z'), 'days'), -0.5],
  ['a part of February', () => timeBetween('2026-01-01', '2026-02-15', 'months'), 1.5],
  ['a month that ends early', () => timeBetween('2026-01-31', '2026-02-28', 'months'), 1],
  ['a month backward', () => timeBetween('2026-03-31', '2026-02-28', 'months'), -1],
  ['no months', () => timeBetween('2026-03-31', '2026-03-31', 'months'), 0],
  ['a birthday in a leap year', () => timeBetween('2000-02-29', '2026-02-28', 'years'), 26],
  ['all years', () => timeBetween('0000-12-31', '9999-12-31', 'years', { zone }), 9999],
  ['all years backward', () => timeBetween('9999-01-01', '0000-01-01', 'years', { zone }), -9999],
  [
    'months do not drift',
    () => timeSeries('2026-01-31', '2026-04-29', { months: 1 }),
    ['2026-01-31', '2026-02-28', '2026-03-31'],
  ],
  [
    'a series of Dates',
    () => timeSeries(new Date(0), '1970-01-02', { days: 1 }),
    [new Date(0), new Date('1970-01-02')],
  ],
  [
    'a series of days ends in its zone',
    () => timeSeries('2026-03-01', '2026-03-03T01:00Z', { days: 1 }, { zone }),
    ['2026-03-01', '2026-03-02'],
  ],
  [
    'a series ends with the calendar',
    () => timeSeries('9999-12-30', '9999-12-31', { days: 1 }, { zone }),
    ['9999-12-30', '9999-12-31'],
  ],
  ['a huge step', () => timeSeries('2026-03-01', '2027-01-01', { years: 1e9 }), ['2026-03-01']],
  [
    'the longest series',
    () => timeSeries(new Date(1), new Date(1e6), { milliseconds: 1 }).length,
    1e6,
  ],
])('%s', (_, compute, expected) => {
  expect(compute()).toEqual(expected);
});

test.each<[() => unknown, string]>([
  [() => startOf(null as never, 'day'), 'startOf() cannot convert null'],
  [() => startOf('2026-03-01', 'days' as never), 'does not know the unit "days"'],
  [() => timeBetween('2026-03-01', '2026-04-01', 'weeks' as never), 'does not know the unit'],
  [() => timeSeries('2026-03-01', '2026-04-01', { days: 0 }), 'a step that is zero'],
  [() => timeSeries('2026-03-01', '2026-04-01', { months: 1, days: -1 }), 'of both signs'],
  [() => timeSeries('2026-03-01', '2026-04-01', { hours: 1 }), 'cannot add a part of a day'],
  [() => timeSeries('2026-03-01', null as never, { days: 1 }), 'cannot convert null'],
  [() => timeSeries(new Date(0), new Date(1e6), { milliseconds: 1 }), 'more than 1,000,000 times'],
  [() => day('2026-03-01', { zone: 'Oslo' }), 'does not know the zone "Oslo"'],
  [() => day('2026-03-01', { zone: null as never }), 'does not know the zone null'],
  [() => day('2026-03-01', { timeZone: zone } as never), 'has no option "timeZone"'],
  [() => day('2026-03-01', zone as never), 'as options'],
  [() => day('2026-03-01', { zone: 'BST' }), 'does not know the zone "BST"'],
  [() => day({} as never), 'day() cannot convert'],
  [() => addTime('2026-03-01', { day: 1 } as never), 'invalid duration: { day: 1 }'],
  [() => addTime('2026-03-01', { days: 1.5 }), 'invalid duration'],
  [() => addTime('2026-03-01', 30 as never), 'invalid duration: 30'],
  [() => addTime('2026-03-01', { hours: 36 }), 'cannot add a part of a day'],
  [() => addTime(new Date(0), { microseconds: 1 }), 'cannot add a part of a millisecond'],
  [() => addTime('9999-12-31', { days: 1 }), 'outside the years 0 to 9999'],
  [() => addTime('2026-03-01T00:00Z', { years: 1e9 }, { zone }), 'outside the years 0 to 9999'],
])('%s fails', (compute, message) => {
  expect(compute).toThrow(message);
});
