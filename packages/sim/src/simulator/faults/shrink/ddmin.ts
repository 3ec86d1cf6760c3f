/**
 * Delta debugging: reduces a failing list to a minimal failing sublist. The algorithm is ddmin from
 * A. Zeller and R. Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", IEEE
 * Transactions on Software Engineering 28(2), 2002.
 */

/**
 * Returns a 1-minimal sublist: it fails, but not if any single item is removed. `items` itself must
 * fail. The empty list is tried first. The items keep their order. Once `isExhausted`
 * returns true, the result is the smallest sublist so far.
 *
 * @example
 * ddmin([1, 2, 3, 4], (items) => items.includes(3)); // [3]
 */
export function ddmin<T>(
  items: readonly T[],
  fails: (items: readonly T[]) => boolean,
  isExhausted: () => boolean = () => false,
): readonly T[] {
  if (items.length === 0 || fails([])) return [];
  let kept = items;
  let parts = 2;
  while (kept.length > 1 && !isExhausted()) {
    const chunks = split(kept, parts);
    const failingChunk = chunks.find((chunk) => fails(chunk));
    if (failingChunk !== undefined) {
      kept = failingChunk;
      parts = 2;
      continue;
    }
    // With two chunks, each complement is the other chunk, which was just tried.
    const rest = parts === 2 ? undefined : failingComplement(chunks, fails);
    if (rest !== undefined) {
      kept = rest;
      parts -= 1;
    } else if (parts >= kept.length) break;
    else parts = Math.min(parts * 2, kept.length);
  }
  return kept;
}

/** Splits the items into `parts` chunks of nearly equal length. */
function split<T>(items: readonly T[], parts: number): (readonly T[])[] {
  const boundary = (part: number): number => Math.floor((part * items.length) / parts);
  return Array.from({ length: parts }, (_, part) =>
    items.slice(boundary(part), boundary(part + 1)),
  );
}

/** Omits one chunk at a time and returns the first remainder that fails. */
function failingComplement<T>(
  chunks: readonly (readonly T[])[],
  fails: (items: readonly T[]) => boolean,
): readonly T[] | undefined {
  for (const omitted of chunks.keys()) {
    const rest = chunks.flatMap((chunk, index) => (index === omitted ? [] : chunk));
    if (fails(rest)) return rest;
  }
  return undefined;
}
