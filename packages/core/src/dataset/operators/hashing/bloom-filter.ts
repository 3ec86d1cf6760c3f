// A Bloom filter with one hash function, with which a join drops rows that can have no match. It
// holds "codes", the 32-bit hashes of keys from `TypedKey.code`. Each code sets one bit. After
// `add(7)`, `mayContain(7)` is true, and so is the answer for any code that shares its bit. A
// lookup takes a few nanoseconds, so a file reader can make one for every row.
import { FIBONACCI } from './typed-key.ts';

/** With this many bits per code, at most about 3% of other codes pass. */
const BITS_PER_CODE = 32;
const INDEX_BITS_MIN = 10;
/** Limits a filter to 16 MiB. */
const INDEX_BITS_MAX = 27;

export class BloomFilter {
  /**
   * The bits of the filter. Two filters that were created for the same count have the same layout.
   */
  readonly bytes: Uint8Array;
  readonly #indexBits: number;

  /** Creates an empty filter for `count` codes, which may repeat. */
  constructor(count: number) {
    const bitsWanted = Math.min(count * BITS_PER_CODE, 2 ** INDEX_BITS_MAX - 1);
    // The exponent of the next power of two. Unlike `Math.log2`, this is exact on every host.
    const exponent = 32 - Math.clz32(bitsWanted);
    this.#indexBits = Math.max(exponent, INDEX_BITS_MIN);
    this.bytes = new Uint8Array(2 ** this.#indexBits / 8);
  }

  static of(codes: Int32Array): BloomFilter {
    const filter = new BloomFilter(codes.length);
    for (const code of codes) filter.add(code);
    return filter;
  }

  add(code: number): void {
    const index = this.#indexOf(code);
    this.bytes[index >>> 3]! |= 1 << (index & 7);
  }

  /** Returns false only if this code has not been added. */
  mayContain(code: number): boolean {
    const index = this.#indexOf(code);
    return (this.bytes[index >>> 3]! & (1 << (index & 7))) !== 0;
  }

  /**
   * Hashes only the high bits of a code. Consecutive integers thus get consecutive bits, so the
   * filter is an exact bitmap for a dense range of ids, and a sorted column reads it in order.
   */
  #indexOf(code: number): number {
    const bits = this.#indexBits;
    const shift = Math.imul(code >>> bits, FIBONACCI) >>> (32 - bits);
    return (code + shift) & ((1 << bits) - 1);
  }
}
