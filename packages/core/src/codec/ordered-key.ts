// Encodes keys of any type as text whose UTF-8 bytes sort in the order of the values, after
// FoundationDB's tuple layer (design/tuple.md). A value is a tag, its content and `END`:
//
//   !  null      #  boolean      $  number      %  bigint      &  Date      '  string      (  array
//
// Every byte is greater than TAB, so `key TAB value` lines sort in the same order. `END` is the
// smallest, and is left out at the end of a key.
import { describeValue } from '../errors/describe.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';
import type { BuiltInCodec } from './codec.ts';
import { dateAt, isDate } from './row.ts';
import { decodeSortable, encodeSortable } from './sortable-number.ts';
import { stringCodec } from './string-codec.ts';

/** Ends an encoded value. */
export const END = '\x10';
/** Precedes a character up to itself, which is shifted by `SHIFT`. */
const ESCAPE = '\x11';
const SHIFT = 0x40;
const NUMBER_DIGITS = 16;

/**
 * Encodes a string, number, bigint, boolean, Date or null, or an array of these. Different types are
 * never equal, and sort in the order of their tags.
 *
 * @throws `LISPING_E_VALUE` for anything else, for NaN, and for an invalid Date.
 */
export function encodeOrdered(key: unknown): string {
  return withoutTrailing(encodeValue(key), END);
}

/** The inverse of `encodeOrdered`. -0 becomes 0. */
export function decodeOrdered(text: string): unknown {
  let at = 0;
  const next = (): unknown => {
    const tag = text[at++];
    if (tag === '(') {
      const items: unknown[] = [];
      while (at < text.length && text[at] !== END) items.push(next());
      at++;
      return items;
    }
    const start = at;
    at = text.indexOf(END, start) + 1 || text.length + 1;
    return decodeScalar(tag, text.slice(start, at - 1));
  };
  return next();
}

/** The codec for keys that sort by value. */
export const ORDERED_CODEC: BuiltInCodec<unknown> = stringCodec(
  'ordered',
  encodeOrdered,
  decodeOrdered,
);

/** Like `encodeOrdered`, but no result is a prefix of another. */
export function encodeValue(key: unknown): string {
  if (typeof key === 'string') return `'${UNUSUAL.test(key) ? escape(key) : key}${END}`;
  if (typeof key === 'number' && !Number.isNaN(key)) return `$${encodeNumber(key)}${END}`;
  if (key === null) return `!${END}`;
  if (typeof key === 'boolean') return `#${Number(key)}${END}`;
  if (typeof key === 'bigint') {
    const digits = String(key < 0n ? -key : key);
    const length = encodeSortable(key < 0n ? -digits.length : digits.length);
    return `%${length}${key < 0n ? complement(digits) : digits}${END}`;
  }
  if (Array.isArray(key)) {
    let text = '(';
    for (const item of key) text += encodeValue(item);
    return text + END;
  }
  const time = isDate(key) ? key.getTime() : Number.NaN;
  if (!Number.isNaN(time)) return `&${encodeNumber(time)}${END}`;
  throw new InvalidValueError(
    `${isDate(key) ? 'an invalid Date' : describeValue(key)} is not allowed in a key`,
    'Use a string, number, bigint, boolean, Date or null, or an array of these.',
  );
}

function decodeScalar(tag: string | undefined, content: string): unknown {
  if (tag === "'") return content.includes(ESCAPE) ? unescape(content) : content;
  if (tag === '!') return null;
  if (tag === '#') return content === '1';
  const number = decodeSortable(content.slice(0, NUMBER_DIGITS).padEnd(NUMBER_DIGITS, '0'));
  if (tag !== '%') return tag === '&' ? dateAt(number) : number;
  const digits = content.slice(NUMBER_DIGITS);
  return number < 0 ? -BigInt(complement(digits)) : BigInt(digits);
}

function encodeNumber(value: number): string {
  return withoutTrailing(encodeSortable(value), '0');
}

function complement(digits: string): string {
  return digits.replaceAll(/\d/g, (digit) => String(9 - Number(digit)));
}

/* oxlint-disable no-control-regex */
const UNUSUAL = /[\0-\x11\ud800-\udfff]/;

function escape(text: string): string {
  if (/\p{Surrogate}/u.test(text))
    throw new InvalidValueError(
      `${describeValue(text)} has a lone surrogate`,
      'Call toWellFormed() on the string.',
    );
  return text.replace(/[\0-\x11]/g, (char) => ESCAPE + shift(char, SHIFT));
}

function unescape(text: string): string {
  return text.replace(/\x11(.)/g, (_, char: string) => shift(char, -SHIFT));
}

function shift(char: string, by: number): string {
  return String.fromCharCode(char.charCodeAt(0) + by);
}

function withoutTrailing(text: string, char: string): string {
  let end = text.length;
  while (text[end - 1] === char) end--;
  return text.slice(0, end);
}
