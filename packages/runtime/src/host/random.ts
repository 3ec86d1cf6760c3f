/**
 * Keyed randomness. A draw is a pure function of (seed, purpose, key) and does not depend on
 * earlier draws, so removing one fault or message from a run leaves all other draws unchanged.
 *
 * Seeding a generator for every draw would be too slow. Instead, `alea` derives two 32-bit words
 * once per seed and purpose, and a draw mixes those words with the key.
 */
import seedrandom from 'seedrandom';
import { mix32 } from '@lisping/core';

/**
 * Returns the same integer in V8's small-integer representation. V8 treats a value read from a
 * `Float64Array` or computed from an unsigned 32-bit integer as a double. Storing such a value in a
 * field makes V8 box that field on the heap in every object of the same shape.
 */
export function unboxed(integer: number): number {
  return Math.trunc(integer);
}

/** Mixes one more field into a key. The order of fields matters. */
export function mixKey(key: number, field: number): number {
  const h = Math.imul(key ^ field, 0x9e3779b1);
  return ((h ^ (h >>> 15)) + 0x7f4a7c15) | 0;
}

/** Makes a field of a key from a string. */
export { hashText } from '@lisping/core';

type Words = readonly [number, number];

/** The words of the most recent seed, by purpose. The exhaustive search reuses one seed. */
const lastWords = new Map<string, Words>();
let lastSeed: string | null = null;

function wordsOf(seed: string, purpose: string): Words {
  if (seed !== lastSeed) lastWords.clear();
  lastSeed = seed;
  let words = lastWords.get(purpose);
  if (words === undefined) {
    // The length prefix keeps ("ab", "c") and ("a", "bc") apart.
    const generator = seedrandom.alea(`${seed.length}:${seed}:${purpose}`);
    words = [generator.int32(), generator.int32()];
    lastWords.set(purpose, words);
  }
  return words;
}

/** The random draws of one run for one purpose, such as `'latency'`. */
export class Draws {
  readonly #first: number;
  readonly #second: number;

  constructor(seed: string, purpose: string) {
    const [first, second] = wordsOf(seed, purpose);
    this.#first = first;
    this.#second = second;
  }

  /** 32 random bits, as an unsigned integer. */
  bits(key: number): number {
    return mix32(mix32(key ^ this.#first) ^ this.#second) >>> 0;
  }

  /** An integer from 0 to `limit` - 1, or 0 if `limit` is less than 1. */
  below(limit: number, key: number): number {
    return limit < 1 ? 0 : unboxed(this.bits(key) % limit);
  }

  /** An integer from `least` to `most`, inclusive. */
  between(least: number, most: number, key: number): number {
    return least + unboxed(this.bits(key) % (most - least + 1));
  }

  /** True with probability `rate` / 1000. */
  perMille(rate: number, key: number): boolean {
    return rate > 0 && this.bits(key) % 1000 < rate;
  }
}
