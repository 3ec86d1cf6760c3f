// Reads and adds integers of 64 bits without creating bigints, which would take most of the
// reader's time.
import type { Stream } from './stream.ts';

/**
 * Each integer is two words, the lower first, as in the memory of a BigInt64Array. So 5 and -2 are
 * `[5, 0, -2, -1]`.
 */
export type Longs = Int32Array;

const WORD_VALUES = 0x1_0000_0000;
/** With the 7 bits that may be left of a byte, a value of this width still fits in a word. */
const NARROW_BITS_MAX = 24;
/** Up to this length, a loop copies faster than a call of `set`. */
const LOOPED_WORDS_MAX = 32;

/** Returns an integer as a number, which is exact if it is a safe integer. */
export function numberAt(longs: Longs, at: number): number {
  return longs[2 * at + 1]! * WORD_VALUES + (longs[2 * at]! >>> 0);
}

export function setSafeInteger(longs: Longs, at: number, value: number): void {
  longs[2 * at] = value;
  longs[2 * at + 1] = (value | 0) === value ? value >> 31 : Math.floor(value / WORD_VALUES);
}

/** Converts integers that must fit in 32 bits. The result reuses their memory. */
export function narrow(longs: Longs): Int32Array {
  const count = longs.length >> 1;
  for (let at = 0; at < count; at++) {
    const low = longs[2 * at]!;
    if (longs[2 * at + 1] !== low >> 31) throw new Error('an integer is too large for its column');
    longs[at] = low;
  }
  return longs.subarray(0, count);
}

/** Copies the words from `start` to before `end`. */
export function copyWords(
  source: Longs,
  start: number,
  end: number,
  target: Longs,
  to: number,
): void {
  if (end - start > LOOPED_WORDS_MAX) target.set(source.subarray(start, end), to);
  else for (let at = start; at < end; at++) target[to + at - start] = source[at]!;
}

/** Gives the first `count` integers the value of the first. */
export function repeatFirst(longs: Longs, count: number): void {
  const low = longs[0]!;
  const high = longs[1]!;
  for (let at = 2; at < 2 * count; at += 2) {
    longs[at] = low;
    longs[at + 1] = high;
  }
}

/** Stores at `to` the sum of the integer at `from` and the one with the words `low` and `high`. */
export function add(longs: Longs, to: number, from: number, low: number, high: number): void {
  const sum = (longs[2 * from]! + low) | 0;
  const carry = sum >>> 0 < low >>> 0 ? 1 : 0;
  longs[2 * to + 1] = longs[2 * from + 1]! + high + carry;
  longs[2 * to] = sum;
}

export function negate(longs: Longs, at: number): void {
  longs[2 * at] = ~longs[2 * at]!;
  longs[2 * at + 1] = ~longs[2 * at + 1]!;
  add(longs, at, at, 1, 0);
}

/**
 * Decodes the zigzag encoding of a signed integer, in which 0, 1, 2 and 3 stand for 0, -1, 1 and
 * -2.
 */
export function unzigzag(longs: Longs, at: number): void {
  const low = longs[2 * at]!;
  const high = longs[2 * at + 1]!;
  const sign = (low << 31) >> 31;
  longs[2 * at] = ((low >>> 1) | (high << 31)) ^ sign;
  longs[2 * at + 1] = (high >>> 1) ^ sign;
}

/** Reads an integer with 7 bits in each byte, the lowest first. */
export function readVarint(input: Stream, longs: Longs, at: number, isSigned: boolean): void {
  let low = 0;
  let high = 0;
  for (let shift = 0; ; shift += 7) {
    if (shift >= 64) throw new Error('an integer is too long');
    const byte = input.byte();
    const bits = byte & 0x7f;
    if (shift < 32) low |= bits << shift;
    else high |= bits << (shift - 32);
    if (shift === 28) high = bits >> 4; // this byte spans both words
    if (byte < 0x80) break;
  }
  longs[2 * at] = low;
  longs[2 * at + 1] = high;
  if (isSigned) unzigzag(longs, at);
}

/** Reads the integers from `first` to before `end`. Each has `width` bits, the highest first. */
export function readPacked(
  input: Stream,
  longs: Longs,
  first: number,
  end: number,
  width: number,
): void {
  let next = input.skip(((end - first) * width + 7) >> 3);
  const { bytes } = input;
  let buffer = 0;
  let buffered = 0;
  for (let at = first; at < end; at++) {
    let low = 0;
    let high = 0;
    for (let missing = width; missing > 0; missing -= NARROW_BITS_MAX) {
      const bits = Math.min(missing, NARROW_BITS_MAX);
      for (; buffered < bits; buffered += 8) buffer = (buffer << 8) | bytes[next++]!;
      buffered -= bits;
      high = (high << bits) | (low >>> (32 - bits));
      low = (low << bits) | ((buffer >> buffered) & ((1 << bits) - 1));
    }
    longs[2 * at] = low;
    longs[2 * at + 1] = high;
  }
}
