// Saves parsing a time that a reader has just printed.
//
// A `timestamp` in a row is text, but Parquet stores a number. Most rows are written right after
// they were read, so the reader leaves the number here, and the writer finds it by the text. A miss
// costs only the parsing.

const SLOTS = 256;
const LAST_DIGIT_OF_DAY = 'YYYY-MM-D'.length;
const LAST_DIGIT_OF_SECOND = 'YYYY-MM-DDTHH:MM:S'.length;

/** A direct-mapped cache from the text of a time to its microseconds since 1970. */
export class RecentTimes {
  readonly #texts = Array.from({ length: SLOTS }, () => '');
  readonly #microseconds = new Float64Array(SLOTS).fill(Number.NaN);

  add(text: string, microseconds: number): void {
    const slot = slotOf(text);
    this.#texts[slot] = text;
    this.#microseconds[slot] = microseconds;
  }

  /** Returns NaN if the text is not in the cache. */
  find(text: string): number {
    const slot = slotOf(text);
    return this.#texts[slot] === text ? this.#microseconds[slot]! : Number.NaN;
  }
}

/** Hashes a time by two digits in which the times of one row are likely to differ. */
function slotOf(text: string): number {
  return (
    ((text.charCodeAt(LAST_DIGIT_OF_DAY) & 15) << 4) | (text.charCodeAt(LAST_DIGIT_OF_SECOND) & 15)
  );
}
