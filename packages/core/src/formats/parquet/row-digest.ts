// Computes a digest of the rows that are written to Parquet files. It is the sum of a 64-bit hash
// of each row, so it depends neither on the order of the rows nor on the files that hold them. For
// example, the digests of the files [a, b] and [c] add up to that of the file [c, a, b].
//
// A row's hash covers the names and the stored values of its columns, in the order of the names. A
// column that is null does not count. The hash detects accidents, and is not cryptographic.
//
// Tables record these digests (docs/reference/stored-formats.md), so they must never change.
import { compareStrings } from '@lisping/core';
import { ReusedArray } from '../columnar/reused-array.ts';
import type { LeafEntries } from './leaf-writer.ts';
import { LENGTH_BYTES } from './plain.ts';

/** The key of a file's digest in its footer. The value is a decimal number. */
export const ROW_DIGEST_KEY = 'lisping.row-digest';

/** The hashes of the rows of the group that is being written. Each is a pair of words. */
const HASHES = new ReusedArray();

export function addDigests(a: bigint, b: bigint): bigint {
  return BigInt.asUintN(64, a + b);
}

/** Returns the digest of a row group. Hashing its encoded leaves is faster than its rows. */
export function digestRowGroup(leaves: readonly LeafEntries[], rows: number): bigint {
  const hashes = HASHES.take(2 * rows).fill(0);
  const named = leaves.map((entries) => ({ name: JSON.stringify(entries.leaf.path), entries }));
  for (const { name, entries } of named.sort((a, b) => compareStrings(a.name, b.name))) {
    const nameHash = Buffer.from(name).reduce((hash, byte) => mix(hash, byte), 0);
    addLeaf(hashes, nameHash, entries);
  }
  let low = 0;
  let high = 0;
  for (let at = 0; at < hashes.length; at += 2) {
    const first = mix(mix(hashes[at]!, 0), hashes[at + 1]!);
    const second = mix(mix(hashes[at + 1]!, 1), first);
    low += mix(first, 2) >>> 0;
    high += mix(second, 3) >>> 0;
  }
  return addDigests(BigInt(high) << 32n, BigInt(low));
}

/** Adds each entry to the hash of its row: its name and levels, and then any value. */
function addLeaf(hashes: Int32Array, nameHash: number, entries: LeafEntries): void {
  const { leaf, count, width, values, definitions, repetitions } = entries;
  const definitionMax = leaf.levels.definition;
  let row = -2;
  let offset = 0;
  for (let entry = 0; entry < count; entry++) {
    const repetition = repetitions === undefined ? 0 : repetitions[entry]!;
    const definition = definitions === undefined ? 0 : definitions[entry]!;
    if (repetition === 0) row += 2;
    // Unlike the definition level, this number is the same for a required and an optional column.
    const missingLevels = definitionMax - definition;
    if (definition === 0 && missingLevels > 0) continue;
    let first = mix(hashes[row]!, nameHash ^ (repetition << 8) ^ missingLevels);
    let second = hashes[row + 1]!;
    const start = offset;
    if (missingLevels === 0)
      offset += width > 0 ? width : LENGTH_BYTES + values.getInt32(start, true);
    if (offset - start < 4) {
      for (let at = start; at < offset; at++) first = mix(first, values.getUint8(at));
    } else {
      // Each step takes two words. At the end of a value, they may overlap.
      const last = offset - 4;
      for (let at = start; at < offset; at += 8) {
        const mixed = mix(first, values.getInt32(Math.min(at, last), true));
        first = (mix(second, values.getInt32(Math.min(at + 4, last), true)) + mixed) | 0;
        second = mixed;
      }
    }
    hashes[row] = first;
    hashes[row + 1] = second;
  }
}

/** Adds a word to a hash. For one hash, different words give different results. */
function mix(hash: number, word: number): number {
  const product = Math.imul(hash ^ word, 0x9e37_79b1);
  return product ^ (product >>> 15);
}
