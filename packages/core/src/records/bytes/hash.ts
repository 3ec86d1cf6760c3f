// The hash function of Hadoop's partitioners.

/**
 * Computes `h = 31 * h + b` over signed bytes in 32-bit arithmetic, starting from `seed`. Seed 1
 * matches `HashPartitioner` on `Text`. Seed 0 matches `KeyFieldBasedPartitioner`, which jobs with
 * `sortValues` use.
 *
 * @example
 * hashKey(encodeUtf8('the'), 0, 3); // 144592
 */
export function hashKey(bytes: Uint8Array, start: number, end: number, seed = 1): number {
  let hash = seed;
  for (let i = start; i < end; i++) {
    hash = (Math.imul(hash, 31) + ((bytes[i]! << 24) >> 24)) | 0;
  }
  return hash;
}

/** Maps a hash to a partition as Hadoop does. */
export function partitionOfHash(hash: number, partitions: number): number {
  return (hash & 0x7fffffff) % partitions;
}
