// Shrinks the records of a failure. The candidates are
// those of delta debugging (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing
// Input", 2002), preceded by whole key groups: records that fail together usually share a key,
// however far apart they are in the input.
//
// For example, of 8 records it tries those of each half of the keys, then each half of the records,
// then quarters and their complements, and so on. It starts over from the first candidate that
// still fails.
/** Shrinking stops after this many candidates. */
const CANDIDATES_MAX = 1000;
/** It also stops once the candidates total this many times the input, plus `RECORDS_MIN`. */
const INPUTS_MAX = 20;
const RECORDS_MIN = 50_000;
/** Up to this many records, every pair and triple is a candidate. */
const EXHAUSTIVE_MAX = 10;

/** Records of type `R`, and what helps to shrink them. */
export interface Shrinkable<R> {
  readonly records: readonly R[];
  /** Returns the keys that a record emits. Without it, key groups are not tried. */
  readonly keysOf?: ((record: R) => readonly string[]) | undefined;
  /** Called with the number of records that are left, before each candidate is tested. */
  readonly onProgress?: ((records: number) => void) | undefined;
}

/** Some of the records, in their original order, and the failure that they cause. */
export interface Shrunk<R, F> {
  readonly records: readonly R[];
  readonly failure: F;
}

/**
 * Tests all the records, and returns null if `test` does. Otherwise returns the fewest records for
 * which `test` was found to return a failure.
 */
export function shrink<R, F>(
  { records, keysOf, onProgress }: Shrinkable<R>,
  test: (records: readonly R[]) => F | null,
): Shrunk<R, F> | null {
  const failure = test(records);
  if (failure === null) return null;
  const candidates = new Subsequences(records, keysOf);
  const findSmaller = (failing: readonly R[]): Shrunk<R, F> | null => {
    for (const candidate of candidates.of(failing)) {
      onProgress?.(failing.length);
      const found = test(candidate);
      if (found !== null) return { records: candidate, failure: found };
    }
    return null;
  };
  let smallest: Shrunk<R, F> = { records, failure };
  for (;;) {
    const smaller = findSmaller(smallest.records);
    if (smaller === null) return smallest;
    smallest = smaller;
  }
}

/** Proposes nonempty subsequences of records, until its budget is spent. */
class Subsequences<R> {
  readonly #keysOf: Shrinkable<R>['keysOf'];
  readonly #keys = new Map<R, readonly string[]>();
  #candidatesLeft = CANDIDATES_MAX;
  #recordsLeft: number;

  constructor(records: readonly R[], keysOf: Shrinkable<R>['keysOf']) {
    this.#keysOf = keysOf;
    this.#recordsLeft = RECORDS_MIN + INPUTS_MAX * records.length;
  }

  *of(records: readonly R[]): Generator<readonly R[]> {
    for (const candidate of this.#candidates(records)) {
      this.#candidatesLeft--;
      this.#recordsLeft -= candidate.length;
      if (this.#candidatesLeft < 0 || this.#recordsLeft <= 0) return;
      yield candidate;
    }
  }

  *#candidates(records: readonly R[]): Generator<readonly R[]> {
    const keys = [...new Set(records.flatMap((record) => this.#keysOfRecord(record)))];
    for (let count = 2; count < 2 * records.length; count *= 2) {
      for (const [start, end] of count < 2 * keys.length ? ranges(keys.length, count) : []) {
        const kept = new Set(keys.slice(start, end));
        const group = records.filter((each) => this.#keysOfRecord(each).some((k) => kept.has(k)));
        // If records emit many keys, half of the keys select nearly all of them.
        if (group.length <= 0.75 * records.length) yield group;
      }
      const chunks = ranges(records.length, count);
      for (const [start, end] of chunks) yield records.slice(start, end);
      if (count > 2) for (const [start, end] of chunks) yield records.toSpliced(start, end - start);
    }
    if (records.length > EXHAUSTIVE_MAX) return;
    for (const size of [2, 3]) if (size < records.length - 1) yield* subsequences(records, size);
  }

  #keysOfRecord(record: R): readonly string[] {
    return this.#keys.getOrInsertComputed(record, () => this.#keysOf?.(record) ?? []);
  }
}

/** Divides `length` items into at most `count` nonempty ranges of nearly equal size. */
function ranges(length: number, count: number): [start: number, end: number][] {
  const parts = Math.min(length, count);
  const boundary = (part: number): number => Math.floor((part * length) / parts);
  return Array.from({ length: parts }, (_, part) => [boundary(part), boundary(part + 1)]);
}

function* subsequences<R>(items: readonly R[], size: number): Generator<readonly R[]> {
  for (const [index, item] of items.entries()) {
    if (size === 1) yield [item];
    else for (const rest of subsequences(items.slice(index + 1), size - 1)) yield [item, ...rest];
  }
}
