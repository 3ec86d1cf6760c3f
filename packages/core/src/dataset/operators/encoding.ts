// Helpers for the bytes that operators write: keys, rows and their hashes.
import {
  appendEncoded,
  ByteWriter,
  decodeUtf8,
  detach,
  hashBytes,
  KEY_TAGS,
  writeKey,
  type Encoded,
} from '@lisping/core';

/**
 * Separates the fields of a shuffled value. It occurs in no encoded key or row, and sorts before
 * all their bytes.
 */
export const SEPARATOR = '\x0e';
export const SEPARATOR_BYTE: number = SEPARATOR.charCodeAt(0);

/** The estimated overhead of a string in an array, including the copies made as the array grows. */
const STRING_BYTES = 80;

/**
 * Matches any UTF-16 surrogate. A string without a match has no lone surrogate, which is invalid in
 * a key.
 */
export const SURROGATE: RegExp = /[\ud800-\udfff]/;

/** Encodes one key at a time, into a buffer that it reuses. */
export class KeyBuffer {
  readonly #out = new ByteWriter();

  /**
   * Returns the bytes of a key, after `prefix`. They are valid until the next call.
   *
   * @throws `LISPING_E_VALUE` for an invalid key.
   */
  encode(key: unknown, prefix = ''): ByteWriter {
    const out = this.#out;
    out.length = 0;
    if (prefix !== '') out.writeAscii(prefix);
    writeKey(out, key);
    return out;
  }

  /**
   * Returns a string that identifies a key, and stays valid after the next call. It does not sort
   * like the key.
   */
  identify(key: unknown): string {
    // An encoded key starts with a byte that tags its type. A string whose first character is above
    // all tags cannot be mistaken for an encoded key, so it can stand for itself, which saves
    // encoding it.
    const isDistinct = typeof key === 'string' && key.charCodeAt(0) > KEY_TAGS.array;
    return isDistinct && !SURROGATE.test(key) ? detach(key) : textOf(this.encode(key));
  }
}

/** Returns a copy of encoded bytes as a string, to keep them or to look them up in a Map. */
export function textOf(encoded: Encoded): string {
  if (encoded instanceof ByteWriter) return decodeUtf8(encoded.bytes, 0, encoded.length);
  return String(encoded);
}

/** Returns `encoded` itself if it is a writer, and otherwise `scratch` with its bytes. */
export function asWriter(encoded: Encoded, scratch: ByteWriter): ByteWriter {
  if (encoded instanceof ByteWriter) return encoded;
  scratch.length = 0;
  appendEncoded(scratch, encoded);
  return scratch;
}

/** Returns an unsigned 32-bit hash. */
export function hashOf(out: ByteWriter): number {
  out.reserve(4);
  return hashBytes(out.view, out.length) >>> 0;
}

/** Estimates the memory of a string that an accumulator keeps. */
export function textBytesOf(text: string): number {
  return STRING_BYTES + text.length;
}
