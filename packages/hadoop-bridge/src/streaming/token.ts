// Custom partitioning on Hadoop. A JavaScript partition function cannot run in the JVM, so the
// mapper prefixes each key with a token that KeyFieldBasedPartitioner hashes to the desired
// partition. All keys of a partition share one token, so their sort order is unchanged.
//
// For example, with 5 partitions, the token of partition 0 is "2": its byte is 50, and 50 mod 5
// is 0.

const BASE = 31; // the hash multiplier, which makes a token a base-31 number
const DIGIT_ZERO = 0x30; // the digits are '0' to 'N', which excludes TAB, quotes and backslash

/**
 * Returns a token whose Hadoop hash (h = 31 * h + byte, starting at 0), modulo `partitions`, equals
 * `partition`.
 */
export function partitionToken(partition: number, partitions: number): Uint8Array {
  let digits = 1; // enough for every remainder; the hash then stays far below 2^31
  for (let reach = BASE; reach < partitions; reach *= BASE) digits++;
  let zeros = 0; // the hash of the token whose digits are all 0
  for (let i = 0; i < digits; i++) zeros = zeros * BASE + DIGIT_ZERO;
  let rest = (((partition - zeros) % partitions) + partitions) % partitions;
  const token = new Uint8Array(digits);
  for (let i = digits - 1; i >= 0; i--) {
    token[i] = DIGIT_ZERO + (rest % BASE);
    rest = Math.floor(rest / BASE);
  }
  return token;
}
