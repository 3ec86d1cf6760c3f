// Compares the arithmetic on times with a regular expression and a Date.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { parseTime, printDate, printMicroseconds, type Time } from './time-text.ts';

const numRuns = caseCount(4000);

const ISO_8601 =
  /^(\d{4}|[+-]\d{6})-(\d\d)-(\d\d)(?:[T ](\d\d:\d\d)(?:(:\d\d)(?:\.(\d+))?)?(?: ?(Z|UTC|[+-]\d\d(?::?\d\d)?))?)?$/;

function parseWithDate(text: string): Time | undefined {
  const [, year, month, day, time = '00:00', seconds = ':00', fraction = '', zone] =
    ISO_8601.exec(padHour(text)) ?? [];
  const date = `${year}-${month}-${day}T`;
  // `Date.parse` would turn February 30 into March 2.
  if (year === undefined || new Date(`${date}00:00Z`).getUTCDate() !== Number(day))
    return undefined;
  const places = fraction.padEnd(6, '0');
  const milliseconds = Date.parse(
    `${date}${time}${seconds}.${places.slice(0, 3)}${offsetOf(zone)}`,
  );
  if (Number.isNaN(milliseconds)) return undefined;
  return {
    milliseconds,
    microseconds: Number(places.slice(3, 6)),
    isFiner: /[1-9]/.test(places.slice(6)),
    hasZone: zone !== undefined,
  };
}

/** Gives a second digit to an hour that follows a space. */
function padHour(text: string): string {
  return text.replace(/(?<=-\d\d-\d\d) (?=\d:)/, ' 0');
}

function offsetOf(zone = 'Z'): string {
  if (zone === 'Z' || zone === 'UTC') return 'Z';
  return `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : '00'}`;
}

const joined = (...parts: fc.Arbitrary<string>[]) => fc.tuple(...parts).map((all) => all.join(''));
const days = fc.oneof(
  fc.stringMatching(/^(\d{4}|[+-][0-2]\d{5})-(0\d|1[0-3])-([0-2]\d|3[0-2])$/),
  fc.stringMatching(/^(\d\d00|\d{4})-02-29$/),
  fc.constantFrom('0000-01-01', '1969-12-31', '9999-12-31', '-000000-01-01'),
  fc.stringMatching(/^(-271821-04-(19|20)|\+275760-09-1[234])$/),
);
const clocks = fc.stringMatching(
  /^[T ]([01]?\d|2[0-5]|24):([0-6]\d|00)(:([0-6]\d|00)(\.0{0,6}\d{0,7})?)?$/,
);
const zones = fc.stringMatching(/^( ?(Z|UTC|[+-][0-2]\d(:?[0-6]\d)?))?$/);
const times = joined(days, clocks, zones);
const damaged = fc
  .tuple(times, fc.noBias(fc.nat(35)), fc.stringMatching(/^[ /:+.9TZ-]?$/), fc.nat(1))
  .map(([text, at, added, removed]) => text.slice(0, at) + added + text.slice(at + removed));

test('a text is parsed as a Date parses it', async () => {
  const property = fc.property(fc.oneof(days, times, times, damaged), (text) => {
    expect(parseTime(text)).toEqual(parseWithDate(text));
  });
  await fc.assert(property, { numRuns });
});

test('a Date is printed as it prints itself', async () => {
  const min = new Date('-000001-12-31T23:59:59.998Z');
  const max = new Date('+010000-01-01T00:00:00.001Z');
  const property = fc.property(fc.date({ min, max, noInvalidDate: true }), (date) => {
    expect(printDate(date)).toBe(date.toISOString());
  });
  await fc.assert(property, {
    numRuns,
    examples: [[new Date('2000-02-29')], [new Date('1900-03-01')]],
  });
});

test('every safe integer of microseconds is printed exactly', async () => {
  const property = fc.property(fc.maxSafeInteger(), (time) => {
    const text = printMicroseconds(time);
    const milliseconds = Date.parse(`${text.slice(0, 23)}Z`);
    expect(BigInt(milliseconds) * 1000n + BigInt(text.slice(23, 26))).toBe(BigInt(time));
  });
  await fc.assert(property, { numRuns });
});
