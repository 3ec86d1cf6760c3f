// The encoding of a string in a row or a key: `'`, its UTF-8, and END. Such bytes sort in the order
// of the code points. A character up to ESCAPE becomes ESCAPE and a printable character. A lone
// surrogate, which UTF-8 cannot hold, becomes ESCAPE, `~` and four hexadecimal digits.
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { putUtf8 } from '../bytes/native-text.ts';
import { writeUtf8 } from '../bytes/utf8-encode.ts';
import { DIGIT_ZERO, END, STRING } from './row-format.ts';

const ESCAPE = '\x11';
/**
 * 0x12 is the smallest byte that needs no escape. It is repeated here, to test four bytes at once.
 */
const PLAIN_MIN = 0x1212_1212;
const HIGH_BITS = 0x8080_8080;
/** For shorter strings, a call into native code costs more than it saves. */
const NATIVE_MIN = 32;

/* oxlint-disable no-control-regex */
const MAY_NEED_ESCAPE = /[\0-\x11\ud800-\udfff]/;
const NEEDS_ESCAPE = /[\0-\x11\p{Surrogate}]/gu;
const ESCAPED = /\x11(?:~([\da-f]{4})|.)/g;
/* oxlint-enable no-control-regex */

/**
 * Appends a string if it is ASCII that needs no escape. Otherwise, appends nothing and returns
 * false.
 */
export function writePlainString(out: ByteWriter, text: string): boolean {
  const { length } = text;
  out.reserve(3 * length + 2);
  const { bytes } = out;
  const start = out.length + 1;
  if (length < NATIVE_MIN) {
    let seen = 0;
    for (let at = 0; at < length; at++) {
      const unit = text.charCodeAt(at);
      // A unit beyond ASCII has a bit above the lowest seven. So has the difference if it is
      // negative.
      seen |= unit | (unit - (PLAIN_MIN & 0xff));
      bytes[start + at] = unit;
    }
    if ((seen & ~0x7f) !== 0) return false;
  } else if (putUtf8(text, bytes, start) !== length || !isPlain(out.view, start, start + length)) {
    return false;
  }
  bytes[start - 1] = STRING;
  bytes[start + length] = END;
  out.length = start + length + 1;
  return true;
}

/** Appends any string. */
export function writeEscapedString(out: ByteWriter, text: string): void {
  const escaped = MAY_NEED_ESCAPE.test(text) ? text.replace(NEEDS_ESCAPE, escape) : text;
  out.writeByte(STRING);
  if (escaped.length < NATIVE_MIN) {
    writeUtf8(out, escaped);
  } else {
    out.reserve(3 * escaped.length);
    out.length += putUtf8(escaped, out.bytes, out.length);
  }
  out.writeByte(END);
}

/** Restores a string from the text between its tag and its END. */
export function unescapeString(text: string): string {
  return text.includes(ESCAPE) ? text.replace(ESCAPED, unescape) : text;
}

/** Returns the position of the first byte from `start` on that is END, an escape, or not ASCII. */
export function endOfPlain(bytes: Uint8Array, view: DataView, start: number): number {
  let at = start;
  for (const last = bytes.length - 4; at <= last; at += 4) {
    const found = specialBits(view.getInt32(at, true));
    // `found & -found` is the lowest set bit, which lies in the first special byte.
    if (found !== 0) return at + 3 - (Math.clz32(found & -found) >> 3);
  }
  while (at < bytes.length && (specialBits(bytes[at]!) & 0x80) === 0) at++;
  return at;
}

/** Tests a range of at least four bytes, a word at a time. */
function isPlain(view: DataView, start: number, end: number): boolean {
  let found = specialBits(view.getInt32(end - 4, true));
  for (let at = start; at < end - 4; at += 4) found |= specialBits(view.getInt32(at, true));
  return found === 0;
}

/**
 * Tests four bytes at once. Returns 0 if all are ASCII and need no escape. Otherwise the lowest set
 * bit marks the first other byte: a non-ASCII byte has its high bit set already, and the
 * subtraction sets it in one that is too small.
 */
function specialBits(word: number): number {
  return ((word - PLAIN_MIN) | word) & HIGH_BITS;
}

function escape(char: string): string {
  const unit = char.charCodeAt(0);
  return (
    ESCAPE + (char <= ESCAPE ? String.fromCharCode(DIGIT_ZERO + unit) : `~${unit.toString(16)}`)
  );
}

function unescape(sequence: string, surrogate: string | undefined): string {
  return String.fromCharCode(
    surrogate === undefined ? sequence.charCodeAt(1) - DIGIT_ZERO : Number.parseInt(surrogate, 16),
  );
}
