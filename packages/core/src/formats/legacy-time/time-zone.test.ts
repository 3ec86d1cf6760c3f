import { expect, test } from 'vitest';
import { findTimeZone } from './time-zone.ts';

const at = (text: string): number => Date.parse(`${text}Z`);

test.each([
  ['America/New_York', 'java.util', '2016-01-16T04:30:00', '2016-01-15T23:30:00'],
  ['America/New_York', 'java.util', '2016-03-13T06:59:59.999', '2016-03-13T01:59:59.999'],
  ['America/New_York', 'java.util', '2016-03-13T07:00:00', '2016-03-13T03:00:00'],
  ['America/New_York', 'java.util', '2016-11-06T05:30:00', '2016-11-06T01:30:00'],
  ['America/New_York', 'java.util', '9999-07-01T04:00:00', '9999-07-01T00:00:00'],
  ['America/New_York', 'java.util', '1700-01-01T05:00:00', '1700-01-01T00:00:00'],
  ['America/New_York', 'java.time', '1700-01-01T04:56:02', '1700-01-01T00:00:00'],
  ['Australia/Sydney', 'java.util', '1850-01-01T00:00:00', '1850-01-01T10:00:00'],
  ['GMT+08:00', 'java.util', '2016-01-01T00:00:00', '2016-01-01T08:00:00'],
  ['PST', 'java.util', '2016-07-01T07:00:00', '2016-07-01T00:00:00'],
] as const)('in %s by %s, %s is %s', (name, rules, instant, local) => {
  const zone = findTimeZone(name, rules);
  expect(zone?.toLocal(at(instant))).toBe(at(local));
  expect(zone?.toInstant(at(local))).toBe(at(instant));
});

test('a time that the clocks skip has no instant', () => {
  const zone = findTimeZone('America/New_York', 'java.util');
  expect(zone!.toInstant(at('2016-03-13T02:30:00'))).toBeUndefined();
});

test.each(['', 'Mars/Olympus', 'GMT+99'])('there is no zone "%s"', (name) => {
  expect(findTimeZone(name, 'java.time')).toBeUndefined();
});
