// Generates random values together with one of the ways in which a spreadsheet may spell them.
import { decimal } from '@lisping/core';
import * as fc from 'fast-check';
import type { SpellingOptions } from '../../../src/formats/types/spellings.ts';

/** The text of a field, and the value that it must be read as. */
export interface Spelled {
  readonly text: string;
  readonly value: unknown;
}

export const SPELLED_TYPES = [
  'boolean',
  'int',
  'int32',
  'bigint',
  'number',
  'decimal(15,3)',
  'day',
  'date',
  'timestamp',
  'datetime',
] as const;

export type SpelledType = (typeof SPELLED_TYPES)[number];

export const spellingOptions: fc.Arbitrary<SpellingOptions> = fc.record({
  decimalMark: fc.constantFrom(undefined, '.', ','),
  dateOrder: fc.constantFrom(undefined, 'dmy', 'mdy'),
});

/**
 * Each text has one reading with these options, also if the file's delimiter is found. It may
 * contain a comma, but no quote, tab, `;` or `|`.
 */
export function spelledValue(type: SpelledType, options: SpellingOptions): fc.Arbitrary<Spelled> {
  switch (type) {
    case 'boolean':
      return fc.oneof(
        fc.constantFrom('true', 'T', '1', 'Yes', 'YES', 'y').map((text) => ({ text, value: true })),
        fc.constantFrom('FALSE', 'f', '0', 'No', 'no', 'N').map((text) => ({ text, value: false })),
      );
    case 'int':
    case 'int32':
      return spelledNumeral(ZEROS, options, (numeral) => Number(numeral));
    case 'bigint':
      return spelledNumeral(ZEROS, options, (numeral) => BigInt(Number(numeral)));
    case 'number':
      return spelledNumeral(FRACTIONS, options, (numeral) => Number(numeral));
    case 'decimal(15,3)':
      return spelledNumeral(FRACTIONS, options, (numeral) => decimal(numeral));
    case 'day':
      return spelledTime(MIDNIGHTS, options, (iso) => iso.slice(0, 'YYYY-MM-DD'.length));
    case 'date':
      return spelledTime(CLOCKS, options, (iso) => new Date(`${iso}Z`));
    case 'timestamp':
      return spelledTime(CLOCKS, options, (iso) => `${iso}.000000Z`);
    case 'datetime':
      return spelledTime(CLOCKS, options, (iso) => `${iso}.000000`);
  }
}

const ZEROS = fc.constantFrom('', '0', '00');
const FRACTIONS = fc.stringMatching(/^\d{0,3}$/);

function spelledNumeral(
  fractions: fc.Arbitrary<string>,
  { decimalMark }: SpellingOptions,
  toValue: (numeral: string) => unknown,
): fc.Arbitrary<Spelled> {
  const otherMark = decimalMark === ',' ? '.' : ',';
  const separators = decimalMark === undefined ? [''] : ['', otherMark, ' ', '\u00a0', '\u202f'];
  const integers = fc.oneof(fc.integer({ min: -2000, max: 2000 }), fc.integer());
  return fc
    .tuple(integers, fractions, fc.constantFrom(...separators))
    .map(([integer, fraction, separator]) => {
      const grouped = String(integer).replace(/\B(?=(?:\d{3})+$)/g, separator);
      const text = fraction === '' ? grouped : `${grouped}${decimalMark ?? '.'}${fraction}`;
      return { text, value: toValue(`${integer}.${fraction}0`) };
    })
    .filter(({ text }) => decimalMark !== undefined || !/^-?[1-9]\d{0,2}\.\d{3}$/.test(text));
}

/** The text that follows a day, and its time as `HH:MM:SS`. */
type Clock = readonly [text: string, iso: string];

const MIDNIGHTS: fc.Arbitrary<Clock> = fc
  .constantFrom('', ' 0:00', ' 00:00:00', 'T00:00:00.000', ' 12:00:00 AM')
  .map((text) => [text, '00:00:00']);

const CLOCKS: fc.Arbitrary<Clock> = fc.oneof(
  MIDNIGHTS,
  fc.tuple(fc.nat(23), fc.nat(59), fc.nat(59)).chain(([hour, minute, second]) => {
    const rest = `:${pad(minute)}:${pad(second)}`;
    const onClock = hour % 12 || 12;
    const half = hour < 12 ? 'AM' : 'PM';
    const texts = fc.constantFrom(
      `T${pad(hour)}${rest}`,
      ` ${hour}${rest}`,
      ` ${onClock}${rest} ${half}`,
      ` ${pad(onClock)}${rest}${half.toLowerCase()}`,
      `, ${onClock}${rest}\u202f${half}`,
    );
    return texts.map((text): Clock => [text, pad(hour) + rest]);
  }),
);

const MONTH_NAME = new Intl.DateTimeFormat('en-US', { month: 'long', timeZone: 'UTC' });
const WEEKDAY_NAME = new Intl.DateTimeFormat('en-US', { weekday: 'long', timeZone: 'UTC' });

function spelledTime(
  clocks: fc.Arbitrary<Clock>,
  options: SpellingOptions,
  toValue: (iso: string) => unknown,
): fc.Arbitrary<Spelled> {
  const days = fc.integer({ min: -40_000, max: 60_000 }).map((n) => new Date(n * 86_400_000));
  return fc.tuple(days, clocks).chain(([date, [clock, time]]) => {
    const value = toValue(date.toISOString().slice(0, 'YYYY-MM-DDT'.length) + time);
    return fc.constantFrom(...spellDay(date, options)).map((day) => ({ text: day + clock, value }));
  });
}

function spellDay(date: Date, { dateOrder }: SpellingOptions): string[] {
  const year = date.getUTCFullYear();
  const month = date.getUTCMonth() + 1;
  const day = date.getUTCDate();
  const name = MONTH_NAME.format(date);
  const short = name.slice(0, 3);
  const orders = [[year, month, day]];
  if (dateOrder === 'dmy') orders.push([day, month, year]);
  if (dateOrder === 'mdy') orders.push([month, day, year]);
  const inDigits = orders.flatMap((parts) =>
    ['-', '/', '.'].flatMap((mark) => [parts.join(mark), parts.map(pad).join(mark)]),
  );
  return [
    ...inDigits,
    `${day} ${short} ${year}`,
    `${day} ${name} ${year}`,
    `${pad(day)}-${short.toUpperCase()}-${year}`,
    `${short} ${day}, ${year}`,
    `${WEEKDAY_NAME.format(date)}, ${name} ${day}, ${year}`,
  ];
}

function pad(value: number): string {
  return String(value).padStart(2, '0');
}
