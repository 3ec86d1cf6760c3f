// The checksum of segments and parts in memory. It runs two 32-bit MurmurHash3-style lanes and
// keeps 53 bits, so that a checksum is a safe integer that survives JSON and compares with ===. Not
// cryptographic.
declare const checksumBrand: unique symbol;

/** An integer from 0 to 2^53 - 1. */
export type Checksum = number & { readonly [checksumBrand]: 'Checksum' };

/**
 * Computes the checksum of `bytes`.
 *
 * @example
 * checksum(encodeUtf8('a')) === checksum(encodeUtf8('a')); // true
 */
export function checksum(bytes: Uint8Array): Checksum {
  const { length } = bytes;
  const wordsEnd = length - (length % 4);
  let low = 0x9747b28c | 0;
  let high = 0x3c6ef372 | 0;
  for (let at = 0; at < wordsEnd; at += 4) {
    const word =
      bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24);
    low = mixLow(low, word);
    high = mixHigh(high, word);
  }
  let rest = 0;
  for (let at = wordsEnd; at < length; at++) rest |= bytes[at]! << (8 * (at - wordsEnd));
  for (const word of [rest, length | 0, Math.floor(length / 0x1_0000_0000)]) {
    low = mixLow(low, word);
    high = mixHigh(high, word);
  }
  return ((mix32(high ^ low) >>> 11) * 0x1_0000_0000 + (mix32(low) >>> 0)) as Checksum;
}

function mixLow(lane: number, word: number): number {
  const k = Math.imul(word, 0xcc9e2d51);
  const h = lane ^ Math.imul((k << 15) | (k >>> 17), 0x1b873593);
  return (Math.imul((h << 13) | (h >>> 19), 5) + (0xe6546b64 | 0)) | 0;
}

function mixHigh(lane: number, word: number): number {
  const k = Math.imul(word, 0x239b961b);
  const h = lane ^ Math.imul((k << 16) | (k >>> 16), 0xab0e9789);
  return (Math.imul((h << 17) | (h >>> 15), 5) + 0x561ccd1b) | 0;
}

/**
 * Mixes the bits of a 32-bit integer with MurmurHash3's finalizer (Austin Appleby, public domain).
 */
export function mix32(value: number): number {
  let h = Math.imul(value ^ (value >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/**
 * Hashes a string to a signed 32-bit integer: FNV-1a over its code units, followed by
 * {@link mix32}.
 */
export function hashText(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return mix32(hash);
}

/**
 * Hashes the first `length` bytes to a signed 32-bit integer, a word at a time. It reads up to four
 * bytes beyond them.
 */
export function hashBytes(view: DataView, length: number): number {
  let hash = length;
  let at = 0;
  for (; at + 4 <= length; at += 4) hash = mixLow(hash, view.getInt32(at, true));
  return mix32(mixLow(hash, view.getInt32(at, true) & ~(-1 << (8 * (length - at)))));
}
