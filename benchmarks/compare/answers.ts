// Compares the answers of two programs.

/**
 * Far above the rounding error of adding millions of doubles, and far below the share of one row.
 */
const RELATIVE_TOLERANCE = 1e-10;

/**
 * Tests whether two tab-separated tables are equal, except for the notation and rounding of
 * numbers.
 */
export function isSameTable(expected: string, actual: string): boolean {
  const [ours, theirs] = [expected.split(/([\t\n])/), actual.split(/([\t\n])/)];
  return ours.length === theirs.length && ours.every((field, i) => isSameField(field, theirs[i]!));
}

function isSameField(a: string, b: string): boolean {
  if (a === b) return true;
  if (!/\d/.test(a) || !/\d/.test(b)) return false; // Number() reads white space as 0
  return Math.abs(Number(a) - Number(b)) <= RELATIVE_TOLERANCE * Math.abs(Number(a));
}
