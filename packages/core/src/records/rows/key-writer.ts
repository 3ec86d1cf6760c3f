// Appends keys to a buffer, in the encoding of key-format.ts.
//
// A value is a tag, its content and an END byte, chosen so that the bytes sort as the values do.
// For example, the key 1 is `$bff`: the tag of numbers, and the double in hexadecimal with its sign
// bit flipped. Trailing zeros and the final END are dropped.
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { isPlainObject } from '../codec/json-check.ts';
import { checkNesting } from '../codec/nesting.ts';
import {
  decimal,
  isDecimal,
  roundingErrorSign,
  scaleOf,
  unscaledOf,
  type Decimal,
  type Unscaled,
} from '../decimal/decimal.ts';
import { describeValue } from '../errors/describe.ts';
import { fieldNamesOf, KEY_TAGS, NEGATIVE_END, NUMBER_DIGITS } from './key-format.ts';
import { RefusedValueError, remedyFor, withPath } from './refused-value.ts';
import { END } from './row-format.ts';
import { describeRefused, isDate, isRowArray, isStruct } from './row.ts';
import { writeEscapedString, writePlainString } from './strings.ts';

const ZERO = 0x30;
const NINE = 0x39;
const SIGN_BIT = 1 << 31;
const bits = new DataView(new ArrayBuffer(8));

/**
 * Appends a string, number, bigint, Decimal, boolean, Date or null, or an array or a struct of
 * these. The numeric types compare by exact value, and structs regardless of the order of their
 * fields. Other types are never equal, and sort in the order of their tags.
 *
 * @throws `LISPING_E_VALUE` for anything else, for NaN, for an invalid Date, and for a lone
 * surrogate.
 */
export function writeKey(out: ByteWriter, key: unknown): void {
  writeKeyPart(out, key);
  while (out.bytes[out.length - 1] === END) out.length--;
}

/** Like `writeKey`, but no result is a prefix of another, so that anything may follow it. */
export function writeKeyPart(out: ByteWriter, key: unknown): void {
  try {
    writeValue(out, key, 0);
  } catch (error) {
    throw withPath(error, key);
  }
}

function writeValue(out: ByteWriter, key: unknown, depth: number): void {
  if (typeof key === 'string') {
    if (!writePlainString(out, key)) writeEscapedString(out, wellFormed(key));
    return;
  }
  if (typeof key === 'number' && !Number.isNaN(key)) {
    writeNumber(out, KEY_TAGS.number, key);
  } else if (Array.isArray(key) && (isRowArray(key) || isMatch(key))) {
    checkNesting(key, depth);
    out.writeByte(KEY_TAGS.array);
    for (let at = 0; at < key.length; at++) writeValue(out, key[at], depth + 1);
  } else if (key === null) {
    out.writeByte(KEY_TAGS.null);
  } else if (typeof key === 'boolean') {
    out.writeByte(KEY_TAGS.boolean);
    out.writeByte(ZERO + Number(key));
  } else if (typeof key === 'bigint' || isDecimal(key)) {
    writeDecimal(out, decimal(key));
  } else if (isStruct(key) && isPlainObject(key)) {
    checkNesting(key, depth);
    out.writeByte(KEY_TAGS.struct);
    for (const name of fieldNamesOf(key)) {
      writeValue(out, name, depth + 1);
      writeValue(out, key[name], depth + 1);
    }
  } else {
    writeNumber(out, KEY_TAGS.date, timeOf(key));
  }
  out.writeByte(END);
}

function wellFormed(text: string): string {
  if (!/\p{Surrogate}/u.test(text)) return text;
  throw new RefusedValueError(
    text,
    `${describeValue(text)} has a lone surrogate`,
    'Call toWellFormed() on the string.',
  );
}

/** The result of `match()` counts as its items. Its properties only say where they were found. */
function isMatch(array: object): boolean {
  return 'index' in array && 'input' in array && 'groups' in array;
}

function timeOf(key: unknown): number {
  const time = isDate(key) ? key.getTime() : Number.NaN;
  if (!Number.isNaN(time)) return time;
  throw new RefusedValueError(
    key,
    `${isDate(key) ? 'an invalid Date' : describeRefused(key)} is not allowed in a key`,
    remedyFor(key) ??
      'Use a string, number, bigint, Decimal, boolean, Date or null, or an array or a plain object of these.',
  );
}

function writeNumber(out: ByteWriter, tag: number, value: number): void {
  out.writeByte(tag);
  writeSortable(out, value, 0);
  dropTrailingZeros(out);
}

/**
 * Appends a Decimal so that it sorts among the doubles. If no double equals it, it is written as
 * the next smaller double, followed by its own exponent and digits. Those are inverted for a
 * negative value, to reverse their order.
 */
function writeDecimal(out: ByteWriter, value: Decimal): void {
  const nearest = value.toNumber();
  const excess = roundingErrorSign(value);
  if (excess === 0) {
    writeNumber(out, KEY_TAGS.number, nearest);
    return;
  }
  out.writeByte(KEY_TAGS.number);
  writeSortable(out, nearest, excess > 0 ? 1 : 0);
  // The exponent depends on the number of digits, so they are written first, behind its place.
  const exponentStart = out.length;
  const digitsStart = exponentStart + NUMBER_DIGITS;
  const unscaled = unscaledOf(value);
  out.reserve(NUMBER_DIGITS);
  out.length = digitsStart;
  writeMagnitude(out, unscaled);
  const exponent = out.length - digitsStart - 1 - scaleOf(value);
  dropTrailingZeros(out);
  putSortable(out.view, exponentStart, unscaled < 0 ? -exponent : exponent, 0);
  if (unscaled > 0) return;
  const { bytes, length } = out;
  for (let at = digitsStart; at < length; at++) bytes[at] = ZERO + NINE - bytes[at]!;
  out.writeAscii(NEGATIVE_END);
}

function writeMagnitude(out: ByteWriter, unscaled: Unscaled): void {
  if (typeof unscaled === 'number') out.writeInteger(Math.abs(unscaled));
  else out.writeAscii(String(unscaled < 0n ? -unscaled : unscaled));
}

function dropTrailingZeros(out: ByteWriter): void {
  const { bytes } = out;
  let end = out.length;
  while (bytes[end - 1] === ZERO) end--;
  out.length = end;
}

function writeSortable(out: ByteWriter, value: number, stepsDown: 0 | 1): void {
  out.reserve(NUMBER_DIGITS);
  putSortable(out.view, out.length, value, stepsDown);
  out.length += NUMBER_DIGITS;
}

/** Stores the digits of `sortableNumber()` for `value`, or for the next smaller double. */
function putSortable(view: DataView, at: number, value: number, stepsDown: 0 | 1): void {
  bits.setFloat64(0, value + 0); // -0 equals 0
  const sign = bits.getInt32(0) >> 31;
  const low = ((bits.getInt32(4) ^ sign) - stepsDown) | 0;
  const borrow = low === -1 ? stepsDown : 0;
  const high = ((bits.getInt32(0) ^ (sign | SIGN_BIT)) - borrow) | 0;
  view.setInt32(at, toHexDigits(high >>> 16));
  view.setInt32(at + 4, toHexDigits(high & 0xffff));
  view.setInt32(at + 8, toHexDigits(low >>> 16));
  view.setInt32(at + 12, toHexDigits(low & 0xffff));
}

/** Returns the four hexadecimal digits of 16 bits, as a big-endian word. */
function toHexDigits(n: number): number {
  const pairs = (n | (n << 8)) & 0x00ff_00ff;
  const nibbles = (pairs | (pairs << 4)) & 0x0f0f_0f0f;
  const letters = ((nibbles + 0x0606_0606) >> 4) & 0x0101_0101;
  return (nibbles + 0x3030_3030 + Math.imul(letters, 0x27)) | 0;
}
