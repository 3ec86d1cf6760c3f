/** Compares two runs of one schedule, to locate nondeterminism. */

/**
 * Returns the index of the first event at which two runs differ, or null if they are equal. Each
 * event is given as its text or digest. If one run is a prefix of the other, they differ where the
 * shorter one ends.
 */
export function findFirstDifference(
  first: readonly string[],
  second: readonly string[],
): number | null {
  const index = first.findIndex((event, i) => event !== second[i]);
  if (index >= 0) return index;
  return first.length < second.length ? first.length : null;
}
