// Finds the name that was probably meant, for a "Did you mean" hint or for a stop.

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

/** A shorter name is too often one letter away from an unrelated one, as `env` is from `end`. */
const EDITED_LENGTH_MIN = 4;
/** A shorter name begins too many unrelated words, as `to` begins `total`. */
const PREFIX_LENGTH_MIN = 3;

/**
 * Returns true if one name may stand for the other: they differ only in case and separators, are
 * one edit apart, or one begins the other.
 *
 * @example
 * areSimilarNames('temp', 'temperature'); // true
 */
export function areSimilarNames(first: string, second: string): boolean {
  const [short, long] = sortByLength(toLetters(first), toLetters(second));
  if (short === long || extendsByWords(first, second)) return true;
  return long.startsWith(short) ? short.length >= PREFIX_LENGTH_MIN : isOneEditApart(short, long);
}

/**
 * Like {@link areSimilarNames}, but false if one name adds whole words to the other. Parameters
 * such as `date` and `date_format` usually mean different things.
 */
export function isMisspelling(typed: string, name: string): boolean {
  return areSimilarNames(typed, name) && !extendsByWords(typed, name);
}

/**
 * Like {@link areSimilarNames}, but false if the declared name adds whole words or a number to the
 * key. A field such as `status_reason` or `address2` is rare beside `status` or `address`.
 */
export function mayBeRenamed(declared: string, key: string): boolean {
  const extendsKey = extendsByWords(declared, key) || declared.replace(/\d+$/, '') === key;
  return areSimilarNames(declared, key) && !(extendsKey && declared.length > key.length);
}

/** Returns true if two names differ by one added or replaced letter, or by one swap. */
export function isTypoOf(typed: string, name: string): boolean {
  // `address2` is another field than `address`.
  const toStem = (text: string): string => text.replace(/\d+$/, '');
  return toStem(typed) !== toStem(name) && isOneEditApart(...sortByLength(typed, name));
}

function toLetters(name: string): string {
  return name.toLowerCase().replaceAll(/[\s_.-]/g, '');
}

function sortByLength(a: string, b: string): [short: string, long: string] {
  return a.length <= b.length ? [a, b] : [b, a];
}

function extendsByWords(first: string, second: string): boolean {
  const [short, long] = sortByLength(toWords(first), toWords(second));
  return long.startsWith(`${short} `);
}

/** Turns `dateFormat` and `DATE_FORMAT` into `date format`. */
function toWords(name: string): string {
  const spaced = name.replaceAll(/[\s_.-]+|(?<=\p{Ll})(?=\p{Lu})/gu, ' ');
  return spaced.trim().toLowerCase();
}

/** An edit adds or replaces a letter, or swaps two neighbors. The names must differ. */
function isOneEditApart(short: string, long: string): boolean {
  let at = 0;
  while (short[at] === long[at]) at++;
  const [rest, restOfLong] = [short.slice(at), long.slice(at)];
  // Numbered names, such as `item1` and `item2`, are different things.
  if (/^\d/.test(rest) && /^\d/.test(restOfLong)) return false;
  if (rest.charAt(1) + rest.charAt(0) + rest.slice(2) === restOfLong) return true;
  return long.length >= EDITED_LENGTH_MIN && [rest, rest.slice(1)].includes(restOfLong.slice(1));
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
