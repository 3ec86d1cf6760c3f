// Lets values wait for their accumulator, so that a table of large accumulators does not thrash.
//
// Suppose that 40 keys have a Bloom filter of 2 MiB each, and the table has room for 32. If the
// keys come in mixed order, the table is full every few dozen values, and the task writes out all
// of the filters each time. The values themselves are tiny, so the table keeps those instead. It
// folds the values of a key once they are as large as a filter, or else while it drains, one key at
// a time. Spark's object aggregation likewise falls back from hashing to sorting.
//
// A value that waits is folded after `map` has gone on to other records. So values wait only if the
// client has found that the fold reads nothing which can change (see `plan/waiting-folds.ts`).
//
// A warning about the thrashing would not do, since nothing enlarges the table on Hadoop. If `add`
// fails on several values, the error need not name the first of them. If it hangs or runs out of
// memory on a value that has waited, the error names no record.
import type { Position } from '../position.ts';
import { estimateAccumulatorBytes } from './accumulator-size.ts';
import { RecordLog } from './record-log.ts';

/** Values wait if a full table's accumulators began with this many times their values' memory. */
const EXPANSION_MAX = 4;
/** If new accumulators are smaller than this, waiting costs more time than it saves. */
const ACCUMULATOR_BYTES_MIN = 4096;
/** The memory of a `WaitingValues` with few values. V8 gives an array room for 17 at once. */
const LIST_BYTES = 416;
/** The memory of a value's elements in the two arrays of a `WaitingValues`, with spare room. */
const LIST_ENTRY_BYTES = 20;
/** A guess at the memory of a record in the `RecordLog`, for values that have not waited. */
const RECORD_BYTES = 48;

/** The values of a key that has no accumulator yet, in the order in which they were emitted. */
export class WaitingValues {
  /** The estimated memory of this object and its values. */
  bytes: number = LIST_BYTES;
  readonly #log: RecordLog;
  readonly #values: unknown[] = [];
  /** The address in the log of each value's record. An error in folding the value names it. */
  readonly #records: number[] = [];

  constructor(log: RecordLog) {
    this.#log = log;
  }

  /** Keeps a value of the record at `position`. The value must be self-contained. */
  add(value: unknown, position: Position): void {
    this.#values.push(value);
    this.#records.push(this.#log.append(position));
    // Like an accumulator, a value may use an object as a table, such as `{ 900: 1 }`.
    this.bytes += LIST_ENTRY_BYTES + estimateAccumulatorBytes(value);
  }

  /** Calls `visit` with each value, while `position` is at the record of that value. */
  replay(position: Position, visit: (value: unknown) => void): void {
    const { input, offset, text } = position;
    try {
      this.#records.forEach((address, at) => {
        this.#log.restore(address, position);
        visit(this.#values[at]);
      });
    } finally {
      Object.assign(position, { input, offset, text });
    }
  }
}

/**
 * Decides whether the values of a table wait, and for how long, and keeps the log of their records.
 *
 * The decision rests on the size of an accumulator after its first value, since that is what a key
 * pays again after each drain. What an accumulator gains from later values, as a list does, is
 * written only once whether or not the values wait.
 *
 * The later size also would not bound the memory. Suppose that a fold keeps 30 bytes for each byte
 * of its values, and has grown to 1 MiB. If values then waited until they took 1 MiB, folding them
 * would give an accumulator of 30 MiB.
 */
export class WaitPolicy {
  /** The mode is `direct` until the table has filled. Only in the mode `waiting` do values wait. */
  #mode: 'direct' | 'waiting' | 'forbidden';
  /** The mean size of a new accumulator, as of the moment at which values began to wait. */
  #accumulatorBytes = 0;
  /** The number of accumulators since the last drain, and their memory when they were new. */
  #accumulatorCount = 0;
  #initialBytes = 0;
  /** The memory that the values since the last drain would have taken, had they waited. */
  #valueBytes = 0;
  #log = new RecordLog();

  constructor(mayWait: boolean) {
    this.#mode = mayWait ? 'direct' : 'forbidden';
  }

  /** True if the values of a new key wait. */
  get isWaiting(): boolean {
    return this.#mode === 'waiting';
  }

  /** The memory of the records of all values that have waited since the last drain. */
  get logBytes(): number {
    return this.#log.bytes;
  }

  createValues(): WaitingValues {
    return new WaitingValues(this.#log);
  }

  /** Returns whether a key's values are still smaller than the accumulator that would hold them. */
  hasRoom(values: WaitingValues): boolean {
    return values.bytes < this.#accumulatorBytes;
  }

  countAccumulator(bytes: number): void {
    this.#accumulatorCount++;
    this.#initialBytes += bytes;
  }

  /**
   * Counts memory that no estimate has seen. When the accumulators gained it is unknown, so it
   * counts as their initial size.
   */
  countHidden(bytes: number): void {
    this.#initialBytes += bytes;
  }

  countValue(bytes: number): void {
    this.#valueBytes += LIST_ENTRY_BYTES + RECORD_BYTES + bytes;
  }

  /** Lets values wait from now on, if the table has filled with large and nearly empty sketches. */
  #chooseMode(): void {
    if (this.#mode !== 'direct' || this.#initialBytes <= EXPANSION_MAX * this.#valueBytes) return;
    this.#accumulatorBytes = this.#initialBytes / this.#accumulatorCount;
    if (this.#accumulatorBytes >= ACCUMULATOR_BYTES_MIN) this.#mode = 'waiting';
  }

  /** Chooses the mode for the next values. Only a full table is drained before its last value. */
  noteDrain(): void {
    this.#chooseMode();
    this.#accumulatorCount = 0;
    this.#initialBytes = 0;
    this.#valueBytes = 0;
    this.#log = new RecordLog();
  }

  forbid(): void {
    this.#mode = 'forbidden';
  }
}
