// Estimates the memory of a table's accumulators between two measurements.
//
// Measuring an accumulator takes too long to do for every value. So each is measured after its
// first value, and all are measured again only when the estimate exceeds the table's limit. If 2 MB
// of values then turn out to have added 10 MB, each further value is estimated at five times its
// size.

/**
 * Until a fold's growth has been measured, it is assumed to retain this many times the size of each
 * value. A value may be only one column of a row, for which the fold adds a whole array. A high
 * guess costs little: it only brings the first measurement forward, to 2 MiB of values in a table
 * of 64 MiB.
 */
const FIRST_GROWTH = 32;

/**
 * The share of the table's memory by which a single accumulator may grow before the table is full.
 * An accumulator is encoded and decoded in one piece, which takes many times its size.
 */
const ACCUMULATOR_SHARE = 1 / 32;

export class TableMemory {
  /** The memory whose size is known. */
  #measuredBytes = 0;
  /** The size of the values that were added to accumulators since those were measured. */
  #addedBytes = 0;
  /** The bytes by which the accumulators are assumed to grow for each of the `#addedBytes`. */
  #growth = FIRST_GROWTH;
  /** The size of the largest accumulator that was new since the last drain. */
  #largestNewBytes = 0;

  get estimate(): number {
    return this.#measuredBytes + this.#growth * this.#addedBytes;
  }

  /** Counts a change whose size is known. It is negative if memory is freed. */
  noteChange(bytes: number): void {
    this.#measuredBytes += bytes;
  }

  noteNewAccumulator(bytes: number): void {
    this.#measuredBytes += bytes;
    this.#largestNewBytes = Math.max(this.#largestNewBytes, bytes);
  }

  /** Counts a value that was added to an accumulator which is not new. */
  noteLaterValue(bytes: number): void {
    this.#addedBytes += bytes;
  }

  /**
   * Returns whether an accumulator has grown too large for a table of `tableBytes`. Only growth
   * counts, since a drain would replace a large sketch by another of the same size.
   */
  hasOutgrown(accumulatorBytes: number, tableBytes: number): boolean {
    return accumulatorBytes - this.#largestNewBytes > tableBytes * ACCUMULATOR_SHARE;
  }

  /** Replaces the estimate by a measurement of all accumulators, and learns their growth. */
  noteMeasurement(bytes: number): void {
    if (this.#addedBytes > 0)
      this.#growth = Math.max(1, (bytes - this.#measuredBytes) / this.#addedBytes);
    this.#measuredBytes = bytes;
    this.#addedBytes = 0;
  }

  noteDrain(): void {
    this.#measuredBytes = 0;
    this.#addedBytes = 0;
    this.#largestNewBytes = 0;
  }
}
