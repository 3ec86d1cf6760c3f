// Decodes Parquet's three delta encodings. See Encodings.md in apache/parquet-format. hyparquet has
// them too, but a corrupt page can make it loop forever, or allocate gigabytes.
//
// Integers are stored as a first value and blocks of differences. A block has its least difference,
// and then miniblocks with the bit-packed excess of each difference over that. For example, 7, 9,
// 12 are the first value 7, the least difference 2, and the bits 0 and 1.
import { copyBytes } from '@lisping/core';
import { Cursor } from '../binary/cursor.ts';

const CORRUPT = 'a page has invalid deltas';
const VARINT_BITS_MAX = 70;

/** Byte arrays that lie back to back. The one at `at` reaches from `starts[at]` to the next. */
export interface ByteArrays {
  readonly bytes: Uint8Array;
  readonly starts: Int32Array;
}

/** Decodes DELTA_BINARY_PACKED. */
export function decodeDeltaIntegers(
  page: Uint8Array,
  count: number,
  bits: 32 | 64,
): Int32Array | BigInt64Array {
  const words = readIntegers(new Cursor(page), count, bits);
  return bits === 32 ? words : new BigInt64Array(words.buffer);
}

/** Decodes DELTA_LENGTH_BYTE_ARRAY, which has all lengths and then all bytes. */
export function decodeDeltaLengths(page: Uint8Array, count: number): ByteArrays {
  const cursor = new Cursor(page);
  const lengths = readIntegers(cursor, count, 32);
  const starts = new Int32Array(count + 1);
  for (let at = 0; at < count; at++) starts[at] = cursor.skip(lengths[at]!);
  starts[count] = cursor.at;
  return { bytes: page, starts };
}

/**
 * Decodes DELTA_BYTE_ARRAY. It has the length of the prefix that each value shares with the one
 * before, and then the suffixes as in `decodeDeltaLengths`. So a page can expand enormously.
 *
 * @param reserve - Receives the size of the result before it is allocated.
 */
export function decodeDeltaPrefixes(
  page: Uint8Array,
  count: number,
  reserve: (bytes: number) => void,
): ByteArrays {
  const cursor = new Cursor(page);
  const prefixes = readIntegers(cursor, count, 32);
  const suffixes = decodeDeltaLengths(page.subarray(cursor.at), count);
  const starts = new Int32Array(count + 1);
  let total = 0;
  for (let at = 0, length = 0; at < count; at++) {
    if (prefixes[at]! >>> 0 > length) throw new Error(CORRUPT);
    length = prefixes[at]! + suffixes.starts[at + 1]! - suffixes.starts[at]!;
    total += length;
    starts[at + 1] = total;
  }
  reserve(total);
  const bytes = new Uint8Array(total);
  for (let at = 0, previous = 0; at < count; previous = starts[at++]!) {
    const prefix = prefixes[at]!;
    copyBytes(bytes, previous, previous + prefix, bytes, starts[at]!);
    copyBytes(
      suffixes.bytes,
      suffixes.starts[at]!,
      suffixes.starts[at + 1]!,
      bytes,
      starts[at]! + prefix,
    );
  }
  return { bytes, starts };
}

/** Returns one word for each integer, or two with the lower first. Sums wrap around. */
function readIntegers(cursor: Cursor, count: number, bits: 32 | 64): Int32Array {
  if (count === 0) return new Int32Array(0);
  const blockValues = Number(readVarint(cursor));
  const miniblocks = Number(readVarint(cursor));
  const miniblockValues = blockValues / miniblocks;
  const isValid = miniblockValues > 0 && miniblockValues % 8 === 0 && readVarint(cursor) >= count;
  if (!isValid) throw new Error(CORRUPT);
  const sums = new Sums(count, bits);
  sums.addMiniblock(cursor, 1, 0, readSigned(cursor));
  while (sums.missing > 0) {
    const least = readSigned(cursor);
    // The last block has widths for all its miniblocks, but no bytes for the unused ones.
    for (const width of cursor.take(miniblocks)) {
      if (sums.missing === 0) break;
      if (width > 64) throw new Error(CORRUPT);
      sums.addMiniblock(cursor, miniblockValues, width, least);
    }
  }
  return sums.words;
}

/** The running sums of differences. They are computed in two words, since bigints are slow. */
class Sums {
  readonly words: Int32Array;
  missing: number;
  readonly #isLong: boolean;
  #low = 0;
  #high = 0;

  constructor(count: number, bits: 32 | 64) {
    this.words = new Int32Array((count * bits) / 32);
    this.missing = count;
    this.#isLong = bits === 64;
  }

  /** Reads a miniblock with room for `capacity` differences, each `least` plus `width` bits. */
  addMiniblock(cursor: Cursor, capacity: number, width: number, least: Words): void {
    const { words } = this;
    const { bytes } = cursor;
    const count = Math.min(capacity, this.missing);
    const used = Math.ceil((count * width) / 8);
    const start = cursor.skip(used);
    // Some writers leave out the padding at the end of a page.
    cursor.skip(Math.min((capacity * width) / 8 - used, bytes.length - cursor.at));
    const isLong = this.#isLong;
    const lowWidth = Math.min(width, 32);
    let low = this.#low;
    let high = this.#high;
    let to = words.length - (isLong ? 2 : 1) * this.missing;
    for (let left = count, from = start, bit = 0; left > 0; left--) {
      const sum = (low >>> 0) + (least.low >>> 0) + readBits(bytes, from, bit, lowWidth);
      low = sum | 0;
      words[to++] = low;
      if (isLong) {
        const excess = readBits(bytes, from + 4, bit, width - lowWidth);
        high = (high + least.high + excess + Math.floor(sum / 2 ** 32)) | 0;
        words[to++] = high;
      }
      from += (bit + width) >> 3;
      bit = (bit + width) & 7;
    }
    this.#low = low;
    this.#high = high;
    this.missing -= count;
  }
}

/** Reads up to 32 bits as an unsigned number. They start `bit` bits into the byte at `from`. */
function readBits(bytes: Uint8Array, from: number, bit: number, width: number): number {
  if (width === 0) return 0;
  let value = bytes[from]! >> bit;
  for (let have = 8 - bit, at = from + 1; have < width; have += 8) value |= bytes[at++]! << have;
  return (value << (32 - width)) >>> (32 - width);
}

interface Words {
  readonly low: number;
  readonly high: number;
}

/** Reads a varint in the zigzag encoding. */
function readSigned(cursor: Cursor): Words {
  const zigzag = readVarint(cursor);
  const value = BigInt.asIntN(64, (zigzag >> 1n) ^ -(zigzag & 1n));
  return { low: Number(BigInt.asIntN(32, value)), high: Number(value >> 32n) };
}

function readVarint(cursor: Cursor): bigint {
  let value = 0n;
  for (let shift = 0; shift < VARINT_BITS_MAX; shift += 7) {
    const byte = cursor.byte();
    value |= BigInt(byte & 0x7f) << BigInt(shift);
    if (byte < 0x80) return value;
  }
  throw new Error(CORRUPT);
}
