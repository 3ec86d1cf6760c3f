// The prefix of a key is three signed integers. They hold its first 11 bytes, padded with zeros,
// and then its length, where all lengths above 11 are alike. Prefixes that differ are ordered like
// their keys. Equal prefixes mean equal keys, unless the keys are longer than the prefix.

export const PREFIX_BYTES = 11;
/** The number of bytes that must be readable at the start of a key, whatever its length. */
export const PREFIX_READ_BYTES = 12;
/** The `prefixLength` of every key that is longer than its prefix. */
const LONG = PREFIX_BYTES + 1;
/** Flipping this bit turns unsigned order into signed order. */
export const SIGN: number = 1 << 31;

const MASKS = Int32Array.from({ length: 4 * (LONG + 1) }, (_, at) => {
  const bytes = Math.min(at >> 2, PREFIX_BYTES) - 4 * (at & 3);
  return bytes <= 0 ? 0 : -1 << (8 * Math.max(0, 4 - bytes));
});

/** Returns `min(length, LONG)` without a branch, which keys of varying length would mispredict. */
export function prefixLength(length: number): number {
  const surplus = length - LONG;
  return LONG + (surplus & (surplus >> 31));
}

/** Returns the bits of a prefix's word (0 to 2) that hold bytes of a key of this `prefixLength`. */
export function prefixMask(length: number, word: number): number {
  return MASKS[4 * length + word]!;
}

/** Returns a word (0 to 2) of the prefix of the key at `start`, given its `prefixLength`. */
export function prefixWord(view: DataView, start: number, length: number, word: number): number {
  const bytes = view.getInt32(start + 4 * word) & prefixMask(length, word);
  return (word === 2 ? bytes | length : bytes) ^ SIGN;
}

/** Returns whether a key is longer than its prefix, given the prefix's last word. */
export function exceedsPrefix(lastWord: number): boolean {
  return (lastWord & 0xff) === LONG;
}
