// Escapes field and record separators as PostgreSQL's COPY does: backslash, TAB, LF and CR become
// \\ \t \n \r.
import { copyOf } from '../bytes/copy-of.ts';
import type { ByteWriter } from '../bytes/byte-writer.ts';
import { InvalidValueError } from '../errors/invalid-value.ts';

const BACKSLASH = 0x5c;

/** For each byte, the character that follows the backslash, or 0 if it is not escaped. */
export const ESCAPES: Uint8Array = new Uint8Array(256);
const UNESCAPES = new Uint8Array(256);
for (const [byte, letter] of [
  [0x5c, 0x5c],
  [0x09, 0x74],
  [0x0a, 0x6e],
  [0x0d, 0x72],
] as const) {
  ESCAPES[byte] = letter;
  UNESCAPES[letter] = byte;
}

export function writeEscapedBytes(out: ByteWriter, bytes: Uint8Array): void {
  for (const byte of bytes) {
    const letter = ESCAPES[byte]!;
    if (letter !== 0) out.writeByte(BACKSLASH);
    out.writeByte(letter !== 0 ? letter : byte);
  }
}

/** Returns an unescaped copy of a range. */
export function unescapeBytes(bytes: Uint8Array, start: number, end: number): Uint8Array {
  const plain = copyOf(bytes, start, end);
  let length = plain.indexOf(BACKSLASH);
  if (length < 0) return plain;
  for (let at = length; at < plain.length; at++) {
    const byte = plain[at]!;
    plain[length++] = byte === BACKSLASH ? unescaped(plain[++at]) : byte;
  }
  return plain.subarray(0, length);
}

/** Like `unescapeBytes`, for a string. */
export function unescapeText(text: string): string {
  if (!text.includes('\\')) return text;
  return text.replace(/\\[\\tnr]/g, (pair) => String.fromCharCode(UNESCAPES[pair.charCodeAt(1)]!));
}

function unescaped(letter: number | undefined): number {
  const byte = letter === undefined ? 0 : UNESCAPES[letter]!;
  if (byte === 0)
    throw new InvalidValueError(
      'the encoded form has an unknown escape sequence',
      undefined,
      'LISPING_E_CODEC',
    );
  return byte;
}
