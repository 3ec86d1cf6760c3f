// A Bloom filter with one hash function over the values of one key column. It answers in a few nanoseconds and takes
// at most 8 bytes per value, so a reader can ask it about every row (ADR 81).
import { hashOf, KeyBuffer } from '../encoding.ts';
import { canonicalScalar } from '../keys.ts';

/** With this many bits per value, at most about 3% of other values pass. */
const BITS_PER_VALUE = 32;
const INDEX_BITS_MIN = 10;
/** Limits a filter to 16 MiB. */
const INDEX_BITS_MAX = 27;
/** 2³² divided by the golden ratio, the multiplier of Fibonacci hashing. */
const FIBONACCI = 0x9e3779b9;

/**
 * Returns a function that gives a 32-bit code for a key. Keys that are equal in a join, such as 1 and 1n, have the
 * same code. The code of a small integer is that integer. The function throws `LISPING_E_VALUE` for an invalid key.
 */
export function createKeyCoder(): (key: unknown) => number {
  const buffer = new KeyBuffer();
  return (key) => {
    if (typeof key === 'number' && (key | 0) === key) return key | 0;
    const value = canonicalScalar(key);
    if (typeof value === 'number' && (value | 0) === value) return value;
    return hashOf(buffer.encode(key)) | 0;
  };
}

export class KeyFilter {
  readonly #indexBits: number;
  readonly #words: Int32Array;

  /** `codes` come from `createKeyCoder`, and may repeat. */
  constructor(codes: readonly number[]) {
    const wanted = 32 - Math.clz32(codes.length * BITS_PER_VALUE); // the exponent of the next power of two
    this.#indexBits = Math.min(Math.max(wanted, INDEX_BITS_MIN), INDEX_BITS_MAX);
    this.#words = new Int32Array(2 ** this.#indexBits / 32);
    for (const code of codes) {
      const index = this.#indexOf(code);
      this.#words[index >>> 5]! |= 1 << index;
    }
  }

  /** Returns false only if the filter was not given this code. */
  mayContain(code: number): boolean {
    const index = this.#indexOf(code);
    return (this.#words[index >>> 5]! & (1 << index)) !== 0;
  }

  /**
   * Hashes only the high bits of a code. Consecutive integers thus get consecutive bits, so the filter is an exact
   * bitmap for a dense range of ids, and a sorted column reads it in order.
   */
  #indexOf(code: number): number {
    const bits = this.#indexBits;
    const shift = Math.imul(code >>> bits, FIBONACCI) >>> (32 - bits);
    return (code + shift) & ((1 << bits) - 1);
  }
}
