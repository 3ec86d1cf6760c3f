import { warningsIn } from '@lisping/core';
import { day } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { watchLocalTimeOfTasks } from './local-time.ts';

const watcher = watchLocalTimeOfTasks({ ofProcess: 'UTC', ofTasks: 'Asia/Tokyo' });
const date = new Date(0);
const ofCaller = new Intl.DateTimeFormat('en');
const ofCallerInLima = new Intl.DateTimeFormat('en', { timeZone: 'America/Lima' });

function severitiesOf(task: () => unknown): string[] {
  watcher.during(task);
  return warningsIn(watcher.report({}, () => undefined)).map(({ severity }) => severity);
}

test.each([
  () => date.getDate(),
  () => new Date(0).setHours(0),
  () => String(date),
  () => new Date(2026, 2),
  () => new Date('2026-03-01T10:00:00'),
  () => Date.parse('03-01-2026'),
  () => date.toLocaleDateString('sv'),
  () => new Intl.DateTimeFormat('en').format(date),
  () => Intl.DateTimeFormat('en').formatToParts(date),
])('%s is a stop', (task) => {
  expect(severitiesOf(task)).toEqual(['stop']);
});

test.each([
  () => [date.getUTCDate(), date.toISOString(), new Date(date), new Date(), Date.UTC(2026, 2)],
  () => ['2026-03-01', '2026-03-01T10:00Z', '2026-03-01 10:00:00.5+01'].map((at) => new Date(at)),
  () => ['Sun, 01 Mar 2026 10:00:00 GMT', '1 Mar 2026 10:00 -0500', 'never'].map(Date.parse),
  () => date.toLocaleDateString('sv', { timeZone: 'UTC' }),
  () => new Intl.DateTimeFormat('en', { timeZone: 'UTC' }).format(date),
  () => new Intl.DateTimeFormat().resolvedOptions().locale,
  () => ofCallerInLima.format(date),
  () => day(date, { zone: 'America/Lima' }),
])('%s passes', (task) => {
  expect(severitiesOf(task)).toEqual([]);
});

test("a formatter of the caller, which may have named the process's zone, is a doubt", () => {
  expect(severitiesOf(() => ofCaller.format(date))).toEqual(['doubt']);
});

test("restores the caller's globals, even if the task throws", () => {
  const owners = [Date, Date.prototype, Intl, Intl.DateTimeFormat.prototype];
  const snapshot = () => [Date, ...owners.map(Object.getOwnPropertyDescriptors)];
  const before = snapshot();
  expect(() => watcher.during(() => new Date(Number.NaN).toISOString())).toThrow(RangeError);
  expect(snapshot()).toEqual(before);
});

test('Temporal is a stop unless it gets a zone', { tags: 'needs-temporal' }, () => {
  const instant = Temporal.Instant.fromEpochMilliseconds(0);
  expect(severitiesOf(() => instant.toLocaleString('sv'))).toEqual(['stop']);
  expect(severitiesOf(() => instant.toLocaleString('sv', { timeZone: 'UTC' }))).toEqual([]);
});
