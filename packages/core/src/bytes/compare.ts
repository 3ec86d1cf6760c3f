// Key order: lexicographic by unsigned byte, as on Hadoop. JavaScript's `<` on strings compares
// UTF-16 code units and gives a different order.

/** Returns a negative number if the range of `a` sorts before that of `b`, zero if they are equal, else a positive one. */
export function compareRanges(
  a: Uint8Array,
  aStart: number,
  aEnd: number,
  b: Uint8Array,
  bStart: number,
  bEnd: number,
): number {
  const aLength = aEnd - aStart;
  const bLength = bEnd - bStart;
  const shared = aLength < bLength ? aLength : bLength;
  for (let i = 0; i < shared; i++) {
    const difference = a[aStart + i]! - b[bStart + i]!;
    if (difference !== 0) return difference;
  }
  return aLength - bLength;
}
