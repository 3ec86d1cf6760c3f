// "Did you mean" suggestions for mistyped names.

/**
 * Returns the only known name that starts with `name`, or else the one closest to it by edit
 * distance. Returns undefined if there is no plausible match.
 *
 * @example
 * nearestName('reducer', ['map', 'reduce']); // 'reduce'
 */
export function nearestName(name: string, known: readonly string[]): string | undefined {
  let best: string | undefined;
  // Reject a match that would replace every letter.
  const letters = name.replace(/^-+/, '').length;
  let bestDistance = Math.min(letters, Math.max(2, Math.floor(name.length / 3)) + 1);
  for (const candidate of known) {
    const distance = editDistance(name.toLowerCase(), candidate.toLowerCase());
    if (distance < bestDistance) {
      best = candidate;
      bestDistance = distance;
    }
  }
  return uniqueCompletion(name, known) ?? best;
}

/**
 * Returns the hint for an unknown name: the closest match, or else the list of valid names.
 *
 * @example
 * suggestName('reducer', ['map', 'reduce']); // 'Did you mean "reduce"?'
 */
export function suggestName(name: string, known: readonly string[]): string {
  const nearest = nearestName(name, known);
  return nearest === undefined ? `Expected one of: ${known.join(', ')}.` : didYouMean(nearest);
}

/** Returns the sentence that suggests `name`, for a hint that has its own way to find it. */
export function didYouMean(name: string): string {
  return `Did you mean "${name}"?`;
}

/** A shorter name is too often one edit away from an unrelated one, as `min` is from `mix`. */
const MISSPELLED_LENGTH_MIN = 4;

/**
 * Returns true if `typed` is at most one edit away from `name`, apart from case. An edit adds,
 * removes or replaces a letter, or swaps two neighbors.
 */
export function isMisspelling(typed: string, name: string): boolean {
  if (name.length < MISSPELLED_LENGTH_MIN) return false;
  const [a, b] = [typed.toLowerCase(), name.toLowerCase()];
  if (a === b) return true;
  let at = 0;
  while (a[at] === b[at]) at++;
  const swapped = a.charAt(at + 1) + a.charAt(at) + a.slice(at + 2);
  // From the first difference on, the rest must agree after one of the four edits.
  const [restOfA, restOfB] = [a.slice(at + 1), b.slice(at + 1)];
  return [restOfA, swapped].includes(b.slice(at)) || [restOfA, a.slice(at)].includes(restOfB);
}

function uniqueCompletion(name: string, known: readonly string[]): string | undefined {
  if (!/[^-]{2}$/.test(name)) return undefined;
  const longer = known.filter((each) => each.toLowerCase().startsWith(name.toLowerCase()));
  return longer.length === 1 ? longer[0] : undefined;
}

/** Returns the Levenshtein distance. */
function editDistance(a: string, b: string): number {
  let previous = Array.from({ length: b.length + 1 }, (_, column) => column);
  for (let row = 1; row <= a.length; row++) {
    const current = [row];
    for (let column = 1; column <= b.length; column++) {
      const replace = previous[column - 1]! + (a[row - 1] === b[column - 1] ? 0 : 1);
      current.push(Math.min(replace, previous[column]! + 1, current[column - 1]! + 1));
    }
    previous = current;
  }
  return previous[b.length]!;
}
