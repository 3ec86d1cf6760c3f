// Compares the shortcuts of times and decimals with the plain conversions of their types.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import type { ScalarType } from './column-type.ts';
import { decimalType } from './decimal.ts';
import { day } from './time-functions.ts';
import { DATETIME, TIMESTAMP } from './times.ts';

const numRuns = caseCount(5000, { quick: 500 });

const digits = (max: number) => fc.nat(max).map((value) => String(value).padStart(2, '0'));
const joined = (separator: string, ...parts: fc.Arbitrary<unknown>[]) =>
  fc.tuple(...parts).map((values) => values.join(separator));
const times = joined(
  '',
  joined('-', fc.integer({ min: 1650, max: 2300 }), digits(13), digits(32)),
  fc.constantFrom('T', ' '),
  joined(':', digits(24), digits(60), digits(60)),
  fc.stringMatching(/^(\.\d{0,7})?$/),
  fc.stringMatching(/^(Z|[+-][0-2]\d(:?[0-6]\d)?)?$/),
);
const decimals = fc.stringMatching(/^-?\d{0,12}(\.\d{0,5})?$/);

/** Replaces or removes a character in some of the texts. U+0131 has the low byte of a digit. */
const damaged = (texts: fc.Arbitrary<string>) =>
  fc
    .tuple(texts, fc.noBias(fc.nat(60)), fc.constantFrom('', ...Array.from('/:.-9\\\u0131\ud800')))
    .map(([text, at, character]) =>
      at < text.length ? text.slice(0, at) + character + text.slice(at + 1) : text,
    );

test.each<{ type: ScalarType; texts: fc.Arbitrary<string> }>([
  { type: TIMESTAMP, texts: times },
  { type: DATETIME, texts: times },
  { type: decimalType(6, 2), texts: decimals },
  { type: decimalType(30, 4), texts: decimals },
])(
  'the code units of a $type.name give the value of its text, or nothing',
  async ({ type, texts }) => {
    let accepted = 0;
    const property = fc.property(damaged(texts), (text) => {
      const padded = `7${text}7`;
      for (const units of [Buffer.from(padded), Uint16Array.from(padded, (c) => c.charCodeAt(0))]) {
        const value = type.fromCodeUnits?.(units, 1, units.length - 1);
        if (value === undefined) continue;
        accepted++;
        expect(JSON.stringify(value)).toBe(JSON.stringify(type.fromText(text)));
        expect(value).toEqual(type.fromText(text));
      }
    });
    await fc.assert(property, { numRuns });
    expect(accepted).toBeGreaterThan(0);
  },
);

test.each([TIMESTAMP, DATETIME])(
  'a $name is stored alike, whether or not it was just read',
  async (type) => {
    let accepted = 0;
    const property = fc.property(fc.array(times), fc.boolean(), (texts, isRemembered) => {
      const read = (text: string) =>
        isRemembered
          ? type.fromCodeUnits?.(Buffer.from(text), 0, text.length)
          : type.fromText(text);
      for (const value of texts.map((text) => read(text) ?? text)) {
        const stored = type.parquet.tryStore?.(value);
        if (Number.isNaN(stored)) continue;
        accepted++;
        expect(type.fits(value)).toBe(true);
        expect(stored).toBe(type.parquet.store(value, 'at'));
        expect(day(value)).toBe(value.slice(0, 10));
      }
    });
    await fc.assert(property, { numRuns });
    expect(accepted).toBeGreaterThan(0);
  },
);

test.each([
  '1700-01-01T23:59:59.999999Z',
  '1969-12-31T23:59:59.999999Z',
  '2240-01-01T23:59:59.999999Z',
])('the last microsecond belongs to its day: %s', (time) => {
  expect(day(time)).toBe(time.slice(0, 10));
});
