// Estimates the number of distinct values with HyperLogLog (Flajolet et al., 2007). A value's hash
// selects one of 16,384 registers. The rest of the hash has a "rank", its leading zeros plus 1, and
// the register keeps the greatest rank. One hash in 1,024 has the rank 10, so a register with that
// rank suggests roughly 1,000 distinct values.
//
// The registers are combined by the estimator of Ertl ("New cardinality estimation algorithms for
// HyperLogLog sketches", 2017), which needs no table of corrections. A sketch depends only on the
// set of its values. No library is used, because a sketch crosses the shuffle, and so may hold only
// values that a row can hold.
//
// Changing the hash or the number of registers would change users' results.
import { mix32 } from '@lisping/core';
import type { Aggregate } from '../aggregate.ts';
import { KeyBuffer, textOf } from '../encoding.ts';
import type { Getter } from '../keys.ts';

/** The hash bits that select a register. The standard error is 1.04 / √REGISTERS, or 0.81%. */
const INDEX_BITS = 14;
const REGISTERS = 2 ** INDEX_BITS;
const RANK_BITS = 32;
/**
 * The most distinct hashes that a sparse sketch lists. The list is counted exactly, and is smaller
 * than the registers.
 */
const HASHES_MAX = 1024;
const HASH_BYTES = 16;

/**
 * A sparse sketch is a sorted list of hashes, and a dense sketch is the registers. The upper
 * `INDEX_BITS` of a hash select its register, and the lower `RANK_BITS` determine its rank.
 */
type Sketch = number[] | Uint8Array;

export function approxCountDistinct(select: Getter): Aggregate<Sketch> {
  const keys = new KeyBuffer();
  return {
    select,
    start: () => [],
    add(sketch, value) {
      return value === null ? sketch : withHash(sketch, longHashOf(textOf(keys.encode(value))));
    },
    merge(left, right) {
      if (Array.isArray(right)) return right.reduce<Sketch>(withHash, left);
      if (Array.isArray(left)) return left.reduce<Sketch>(withHash, Uint8Array.from(right));
      return left.map((rank, index) => Math.max(rank, right[index] ?? 0));
    },
    result: (sketch) => (Array.isArray(sketch) ? sketch.length : estimate(sketch)),
    bytesOf: (sketch) => (Array.isArray(sketch) ? sketch.length * HASH_BYTES : REGISTERS),
  };
}

/**
 * Returns a 46-bit hash, from two multiplicative hashes with different constants and MurmurHash3's
 * finalizer.
 */
function longHashOf(text: string): number {
  let high = 0x811c_9dc5;
  let low = 0x9e37_79b9;
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at);
    high = Math.imul(high ^ unit, 0x0100_0193);
    low = Math.imul(low ^ unit, 0x5bd1_e995);
    low ^= low >>> 15;
  }
  return (mix32(high) >>> (32 - INDEX_BITS)) * 2 ** RANK_BITS + (mix32(low) >>> 0);
}

/** Adds a hash to a sketch. Converts a sparse sketch to registers once it exceeds `HASHES_MAX`. */
function withHash(sketch: Sketch, hash: number): Sketch {
  if (!Array.isArray(sketch)) {
    const index = Math.floor(hash / 2 ** RANK_BITS);
    sketch[index] = Math.max(sketch[index] ?? 0, Math.clz32(hash % 2 ** RANK_BITS) + 1);
    return sketch;
  }
  let from = 0;
  let to = sketch.length;
  while (from < to) {
    const middle = (from + to) >>> 1;
    if ((sketch[middle] ?? 0) < hash) from = middle + 1;
    else to = middle;
  }
  if (sketch[from] !== hash) sketch.splice(from, 0, hash);
  return sketch.length > HASHES_MAX
    ? sketch.reduce<Sketch>(withHash, new Uint8Array(REGISTERS))
    : sketch;
}

/**
 * Estimates the number of distinct values. Ertl's correction for saturated registers is omitted,
 * because saturating them takes about 2^46 values.
 */
function estimate(registers: Uint8Array): number {
  const counts = Array.from({ length: RANK_BITS + 2 }, () => 0);
  for (const rank of registers) counts[rank] = (counts[rank] ?? 0) + 1;
  const [empty = 0, ...byRank] = counts;
  const sum = byRank.reduceRight((total, count) => (total + count) / 2, 0);
  return Math.round(
    (REGISTERS * REGISTERS) / (2 * Math.LN2) / (sum + REGISTERS * sigma(empty / REGISTERS)),
  );
}

/** The series x + x² + 2x⁴ + 4x⁸ + …, for x below 1. */
function sigma(x: number): number {
  let sum = x;
  let power = x;
  let factor = 1;
  for (let before = Number.NaN; sum !== before; factor *= 2) {
    before = sum;
    power *= power;
    sum += power * factor;
  }
  return sum;
}
