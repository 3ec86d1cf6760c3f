// Hands out the indexes of schedules to threads, through shared memory.

// The cells of the shared array: the next unclaimed schedule, the end of the available ones, and
// the number of all.
const NEXT = 0;
const LIMIT = 1;
const TOTAL = 2;

/** Wraps an array that every thread of the pool shares. */
export class Claims {
  readonly shared: Int32Array;

  constructor(shared: Int32Array) {
    this.shared = shared;
  }

  static create(schedules: number): Claims {
    const shared = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
    shared[TOTAL] = schedules;
    return new Claims(shared);
  }

  /** Makes the schedules below `limit` available. This bounds how far threads can run ahead. */
  release(limit: number): void {
    Atomics.store(this.shared, LIMIT, Math.min(limit, Atomics.load(this.shared, TOTAL)));
    Atomics.notify(this.shared, LIMIT);
  }

  /** Makes no further schedules available, and wakes the threads that are waiting for one. */
  close(): void {
    Atomics.store(this.shared, TOTAL, 0);
    this.release(0);
  }

  /** Claims the next schedule, or returns null if none is available now. */
  tryClaim(): number | null {
    for (;;) {
      const next = Atomics.load(this.shared, NEXT);
      if (next >= Atomics.load(this.shared, LIMIT)) return null;
      if (Atomics.compareExchange(this.shared, NEXT, next, next + 1) === next) return next;
    }
  }

  /** Blocks until it can claim a schedule. Returns null once there are no more. */
  claim(): number | null {
    for (;;) {
      const limit = Atomics.load(this.shared, LIMIT);
      const schedule = this.tryClaim();
      if (schedule !== null || limit >= Atomics.load(this.shared, TOTAL)) return schedule;
      Atomics.wait(this.shared, LIMIT, limit);
    }
  }
}
