// Parses the scalar fields of Hive's text, as the classes in org.apache.hadoop.hive.serde2.lazy do
// in Hive 2.3. Their rules differ from those of csv(): `1.9` is the INT 1, and `1` is no BOOLEAN.
import { dateAt, parseDecimal, scaleOf } from '@lisping/core';
import { daysSince1970 } from '../../types/calendar.ts';
import { decimalType } from '../../types/decimal.ts';
import { parseBigint } from '../../types/numbers.ts';
import { DAY_MS, printDate } from '../../types/time-text.ts';

/**
 * Returns a value as a binary format would give it, or undefined for a text that Hive reads as
 * null. It calls `onRounded` if the value has lost digits.
 */
export type ParseScalar = (text: string, onRounded: (text: string) => void) => unknown;

const INTEGER = /^(?=.*\d)([+-]?)(\d*)(?:\.(\d*))?$/;
const DOUBLE = /^[+-]?(?:NaN|Infinity|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?[dDfF]?)$/;
const DAY = /^(\d{4})-(\d\d?)-(\d\d?)$/;
const TIME = /^(\S+) (\d{1,9}):(\d{1,9}):(\d{1,9})(?:\.(\d{1,9}))?$/;
const BASE64 = /^[\w+/=\t\n\r -]*$/;

/** `type` is a type of a schema, or one of those that only a table has, such as `short`. */
export function createScalarParser(type: string): ParseScalar {
  const decimal = /^decimal\((\d+),(\d+)\)$/.exec(type);
  if (decimal !== null) return createDecimalParser(Number(decimal[1]), Number(decimal[2]));
  switch (type) {
    case 'byte':
      return createIntegerParser(8);
    case 'short':
      return createIntegerParser(16);
    case 'int32':
      return createIntegerParser(32);
    case 'int':
    case 'bigint':
      return createIntegerParser(64);
    case 'number':
      return parseDouble;
    case 'float32':
      return parseFloat32;
    case 'boolean':
      return parseBoolean;
    case 'day':
      return parseDay;
    case 'datetime':
      return parseLocalTime;
    case 'bytes':
      return parseBytes;
    default:
      return (text) => text;
  }
}

/** Hive cuts off a fraction, and reads an integer that overflows as null. */
function createIntegerParser(bits: number): ParseScalar {
  return (text, onRounded) => {
    const match = INTEGER.exec(text);
    if (match === null) return undefined;
    const [, sign, digits, fraction = ''] = match;
    const value = parseBigint(`${sign}0${digits}`);
    if (value === undefined || BigInt.asIntN(bits, value) !== value) return undefined;
    if (/[1-9]/.test(fraction)) onRounded(text);
    return value;
  };
}

function createDecimalParser(precision: number, scale: number): ParseScalar {
  const { fits } = decimalType(precision, scale);
  return (text, onRounded) => {
    const exact = parseDecimal(text);
    if (exact === undefined) return undefined;
    const value = exact.round(scale);
    if (!fits(value)) return undefined;
    if (scaleOf(exact) > scale) onRounded(text);
    return value.toFixed(scale);
  };
}

function parseDouble(text: string): number | undefined {
  return DOUBLE.test(text.trim()) ? Number.parseFloat(text) : undefined;
}

function parseFloat32(text: string): number | undefined {
  const value = parseDouble(text);
  return value === undefined ? undefined : Math.fround(value);
}

function parseBoolean(text: string): boolean | undefined {
  const word = text.toLowerCase();
  return word === 'true' || word === 'false' ? word === 'true' : undefined;
}

/** Any month may have 31 days, so February 30 is a day in March. */
function parseDay(text: string): Date | undefined {
  const match = DAY.exec(text);
  if (match === null) return undefined;
  const firstOfMonth = daysSince1970(Number(match[1]), Number(match[2]), 1);
  const day = Number(match[3]);
  if (Number.isNaN(firstOfMonth) || day < 1 || day > 31) return undefined;
  return dateAt((firstOfMonth + day - 1) * DAY_MS);
}

/**
 * Parses `2016-01-15 23:30:00.5`, and returns it in ISO 8601. Hours, minutes and seconds may
 * overflow too.
 */
export function parseLocalTime(text: string): string | undefined {
  const [, day = '', hours, minutes, seconds, fraction = '0'] = TIME.exec(text.trim()) ?? [];
  const midnight = parseDay(day);
  if (midnight === undefined) return undefined;
  const sinceMidnight = 1000 * (3600 * Number(hours) + 60 * Number(minutes) + Number(seconds));
  const printed = printDate(dateAt(midnight.getTime() + sinceMidnight));
  return printed.replace(/000Z$/, fraction.padEnd(6, '0'));
}

/** Hive writes Base64, and takes any other text as the bytes themselves. */
function parseBytes(text: string): Uint8Array {
  const decoded = Buffer.from(BASE64.test(text) ? text : '', 'base64');
  return new Uint8Array(decoded.length > 0 ? decoded : Buffer.from(text));
}
