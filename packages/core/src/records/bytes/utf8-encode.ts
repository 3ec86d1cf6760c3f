// A UTF-8 encoder. For short strings it is faster than a call into native code. Unlike TextEncoder,
// it throws on a lone surrogate instead of silently replacing it.
import { InvalidValueError } from '../errors/invalid-value.ts';
import { ByteWriter } from './byte-writer.ts';
import { putUtf8 } from './native-text.ts';

const NATIVE_MIN = 24; // for shorter strings, a call into native code costs more than it saves
const LONE_SURROGATE = /\p{Surrogate}/u;
const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const ONES = 0x0101_0101;

/** A set of ASCII characters: those below `below`, the backslash, and `other`. */
interface SpecialCharacters {
  readonly below: number;
  readonly other: number;
}

/**
 * The characters that send escaped text to the slow path. They include TAB, LF and CR, but not the
 * higher control characters, which a dataset's keys use as separators.
 */
const SPECIAL_IN_TEXT: SpecialCharacters = { below: 0x0e, other: BACKSLASH };
const SPECIAL_IN_JSON: SpecialCharacters = { below: 0x20, other: QUOTE };

/**
 * Encodes a string as UTF-8.
 *
 * @throws `LISPING_E_VALUE` if the string contains a lone surrogate.
 * @example
 * encodeUtf8('é'); // Uint8Array [0xc3, 0xa9]
 */
export function encodeUtf8(text: string): Uint8Array {
  const out = new ByteWriter(text.length);
  writeUtf8(out, text);
  return out.take();
}

/** Appends a string as UTF-8. */
export function writeUtf8(out: ByteWriter, text: string): void {
  out.reserve(text.length * 3);
  const { bytes } = out;
  if (text.length >= NATIVE_MIN) {
    const length = putUtf8(text, bytes, out.length);
    // `putUtf8` would replace a lone surrogate, which the loop below reports. ASCII has none.
    if (length === text.length || !LONE_SURROGATE.test(text)) {
      out.length += length;
      return;
    }
  }
  let at = out.length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) {
      bytes[at++] = unit;
    } else {
      at = putPoint(bytes, at, pointAt(text, i));
      if (unit >= 0xd800 && unit < 0xdc00) i++;
    }
  }
  out.length = at;
}

/**
 * Like `writeUtf8`, but writes ASCII `c` as a backslash and `escapes[c]` if that is not 0. Returns
 * whether it escaped anything. Only TAB, LF, CR and the backslash may have an entry in `escapes`.
 */
export function writeEscapedUtf8(out: ByteWriter, text: string, escapes: Uint8Array): boolean {
  if (text.length >= NATIVE_MIN && writeUnlessSpecial(out, text, SPECIAL_IN_TEXT)) return false;
  out.reserve(text.length * 3);
  const { bytes } = out;
  let at = out.length;
  let isEscaped = false;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) {
      const escape = escapes[unit]!;
      if (escape !== 0) {
        bytes[at++] = 0x5c;
        bytes[at++] = escape;
        isEscaped = true;
      } else {
        bytes[at++] = unit;
      }
    } else {
      at = putPoint(bytes, at, pointAt(text, i));
      if (unit >= 0xd800 && unit < 0xdc00) i++;
    }
  }
  out.length = at;
  return isEscaped;
}

/**
 * Appends a string that every codec writes unchanged: ASCII without a control character, quote or
 * backslash. For any other string, it appends nothing and returns false.
 */
export function writePlain(out: ByteWriter, text: string): boolean {
  return writeUnlessSpecial(out, text, SPECIAL_IN_JSON);
}

function writeUnlessSpecial(out: ByteWriter, text: string, special: SpecialCharacters): boolean {
  const { length } = text;
  out.reserve(length * 3);
  const { bytes, length: start } = out;
  if (length >= NATIVE_MIN) {
    if (putUtf8(text, bytes, start) !== length) return false;
    if (hasSpecialByte(out.view, start, start + length, special)) return false;
  } else {
    const { below, other } = special;
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit < below || unit >= 0x80 || unit === other || unit === BACKSLASH) return false;
      bytes[start + i] = unit;
    }
  }
  out.length = start + length;
  return true;
}

/** Searches at least four ASCII bytes, a word at a time. */
function hasSpecialByte(
  view: DataView,
  start: number,
  end: number,
  special: SpecialCharacters,
): boolean {
  const below = special.below * ONES;
  const other = special.other * ONES;
  let found = specialBits(view.getInt32(end - 4, true), below, other);
  for (let at = start; at < end - 4; at += 4)
    found |= specialBits(view.getInt32(at, true), below, other);
  return (found & 0x8080_8080) !== 0;
}

/**
 * Tests four ASCII bytes at once: some byte of the result has its high bit set if any of them is
 * special. Subtracting sets that bit in a byte that is too small, and XOR first turns a byte that
 * equals a special character into zero.
 */
function specialBits(word: number, below: number, other: number): number {
  return (word - below) | ((word ^ other) - ONES) | ((word ^ (BACKSLASH * ONES)) - ONES);
}

/** Returns the code point at an index. Throws on a lone surrogate. */
function pointAt(text: string, at: number): number {
  const point = text.codePointAt(at)!;
  if (point >= 0xd800 && point < 0xe000) {
    throw new InvalidValueError(
      `the string has a lone surrogate (\\u${point.toString(16)}) at index ${at}`,
      'UTF-8 cannot encode a lone surrogate. Call toWellFormed() on the string to replace it.',
    );
  }
  return point;
}

function putPoint(bytes: Uint8Array, at: number, point: number): number {
  if (point < 0x800) {
    bytes[at++] = 0xc0 | (point >> 6);
  } else {
    if (point < 0x10000) {
      bytes[at++] = 0xe0 | (point >> 12);
    } else {
      bytes[at++] = 0xf0 | (point >> 18);
      bytes[at++] = 0x80 | ((point >> 12) & 0x3f);
    }
    bytes[at++] = 0x80 | ((point >> 6) & 0x3f);
  }
  bytes[at++] = 0x80 | (point & 0x3f);
  return at;
}

/** Returns the number of bytes in the UTF-8 form of well-formed text. */
export function utf8Length(text: string): number {
  let bytes = text.length;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x80) bytes += unit < 0x800 || (unit & 0xf800) === 0xd800 ? 1 : 2;
  }
  return bytes;
}

/** Appends what a formatter has returned: bytes as they are, and anything else as UTF-8 text. */
export function writeTextOrBytes(out: ByteWriter, piece: string | Uint8Array): void {
  if (piece instanceof Uint8Array) out.writeBytes(piece);
  else writeUtf8(out, String(piece));
}
