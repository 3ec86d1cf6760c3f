// Compares the parsers of days and timestamps with Date.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { DAY_MS } from './time-text.ts';
import { DATE, DATETIME, DAY, TIMESTAMP } from './times.ts';

const numRuns = caseCount(2000);

const digits = (max: number, length = 2): fc.Arbitrary<string> =>
  fc.nat(max).map((value) => String(value).padStart(length, '0'));
const years = fc.oneof(digits(9999, 4), fc.constantFrom('0000', '1900', '2000', '2024'));
const days = fc
  .tuple(years, digits(13), fc.oneof(digits(32), fc.constant('29')))
  .map((parts) => parts.join('-'));
const datetimes = fc
  .tuple(days, digits(24), digits(60), digits(60), digits(999_999, 6))
  .map(([day, hour, minute, second, fraction]) => `${day}T${hour}:${minute}:${second}.${fraction}`);

/** Replaces or removes a character in some of the texts. */
function damaged(texts: fc.Arbitrary<string>): fc.Arbitrary<string> {
  return fc
    .tuple(texts, fc.noBias(fc.nat(50)), fc.constantFrom('', ' ', '/', ':', '-', '9', 'Z'))
    .map(([text, at, character]) => text.slice(0, at) + character + text.slice(at + 1));
}

test('a day fits if a Date prints it, and is stored as the days of that Date', async () => {
  const property = fc.property(fc.oneof(days, damaged(days)), (text) => {
    const date = new Date(`${text}T00:00Z`);
    const isValid = !Number.isNaN(date.getTime()) && date.toISOString().slice(0, 10) === text;
    expect(DAY.fits(text)).toBe(isValid);
    if (isValid) expect(DAY.parquet.store(text, 'day')).toBe(date.getTime() / DAY_MS);
  });
  await fc.assert(property, { numRuns });
});

test.each([
  { type: DATETIME, zone: '' },
  { type: TIMESTAMP, zone: 'Z' },
])('a $type.name fits if reading it gives the same text', async ({ type, zone }) => {
  const texts = datetimes.map((text) => text + zone);
  const property = fc.property(fc.oneof(texts, damaged(texts)), (text) => {
    expect(type.fits(text)).toBe(type.fromText(text) === text);
    if (!type.fits(text)) return;
    const expected =
      BigInt(Date.parse(`${text.slice(0, 23)}Z`)) * 1000n + BigInt(text.slice(23, 26));
    expect(String(type.parquet.store(text, 'time'))).toBe(String(expected));
  });
  await fc.assert(property, { numRuns });
});

test.each([
  { type: DATETIME, text: '2020-02-04 4:30:21', value: '2020-02-04T04:30:21.000000' },
  { type: DATETIME, text: '2020-02-04 0:05', value: '2020-02-04T00:05:00.000000' },
  { type: TIMESTAMP, text: '2020-02-04 4:30:21.5+05:30', value: '2020-02-03T23:00:21.500000Z' },
  { type: DATE, text: '2020-02-04 9:30:21.25Z', value: new Date('2020-02-04T09:30:21.250Z') },
  { type: DATETIME, text: '2020-02-04T4:30:21', value: undefined },
])('an hour may have one digit only after a space: $text', ({ type, text, value }) => {
  expect(type.fromText(text)).toEqual(value);
});
