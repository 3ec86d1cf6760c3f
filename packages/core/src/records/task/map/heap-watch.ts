// Tells a fold's table when its accumulators may take more memory than it has estimated.
//
// An estimate cannot see a private field, a closure or the inside of a Set, and it lags behind an
// accumulator that suddenly grows. The encoded size does not help, since a sketch of 256 KiB that
// is nearly empty may encode to one byte. So the table also watches the heap.
//
// Reading the size of the heap is cheap, but includes garbage. So that size only raises a
// suspicion. The table then measures its accumulators if it can see all of them, and otherwise asks
// by how much the live objects have grown, which takes a garbage collection.
//
// The moment at which such a table drains varies from run to run, which cannot change the output of
// an associative and commutative fold. The simulator and the live cluster do not watch the heap,
// because their protocol takes a map whose attempts write different bytes for a nondeterministic
// job.
import type { HeapGauge } from '../config.ts';

/** The young generation alone can hold half as much garbage, so less growth means nothing. */
const GROWTH_MIN = 32 * 2 ** 20;
/** A check takes longer in a larger heap, so the heap must grow by this share before the next. */
const GROWTH_SHARE = 1 / 4;
/** The most values between two readings. A reading takes about as long as folding five. */
const INTERVAL_MAX = 256;
/** If the heap has grown by this much since the last reading, it is read after each value. */
const FAST_GROWTH = 2 ** 20;

export class HeapWatch {
  readonly #gauge: HeapGauge;
  /** The size of the heap when the table was empty. Infinity until the next reading. */
  #base = Infinity;
  /** The growth from `#base` that has been checked, plus room for new garbage. */
  #allowance = GROWTH_MIN;
  /** True if the heap holds the garbage of a table that has been found full. */
  #hasGarbage = false;
  #lastReading = 0;
  #interval = 1;
  #countdown = 1;

  constructor(gauge: HeapGauge) {
    this.#gauge = gauge;
  }

  /** Called after each value. Returns true if the table should check whether it exceeds `bytes`. */
  isSuspicious(bytes: number): boolean {
    return --this.#countdown === 0 && this.#read() > Math.max(bytes, this.#allowance);
  }

  /** Collects the garbage, and returns how much the heap has grown since the table was empty. */
  measureGrowth(): number {
    this.#gauge.collectGarbage();
    return this.#read();
  }

  /** Notes that the table has room, so that the same garbage does not raise a suspicion again. */
  noteRoom(): void {
    const used = this.#lastReading;
    this.#allowance = used - this.#base + Math.max(GROWTH_MIN, used * GROWTH_SHARE);
  }

  /** Notes that the table is full. The next reading, which follows the drain, is the new base. */
  noteFull(): void {
    this.#hasGarbage = true;
    this.#base = Infinity;
    this.#allowance = GROWTH_MIN;
    this.#interval = 1;
    this.#countdown = 1;
  }

  /** Returns the growth of the heap, with its garbage, and schedules the next reading. */
  #read(): number {
    if (this.#hasGarbage) this.#gauge.collectGarbage();
    this.#hasGarbage = false;
    const used = this.#gauge.usedBytes();
    const isFast = used - this.#lastReading > FAST_GROWTH;
    this.#interval = isFast ? 1 : Math.min(2 * this.#interval, INTERVAL_MAX);
    this.#countdown = this.#interval;
    this.#lastReading = used;
    this.#base = Math.min(this.#base, used);
    return used - this.#base;
  }
}
