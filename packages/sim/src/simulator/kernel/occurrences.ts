/**
 * Counts how often each key has occurred in a run. A key identifies a message or an operation, and
 * the simulator computes its random choices from the seed and that key. A retransmission has the
 * same key as the original, so if the original was lost, every retry would be lost too. Mixing the
 * count into the key prevents that. Counting per key, rather than per link, leaves the choices for
 * all other messages unchanged when one message is removed.
 *
 * A long run sends millions of messages, and the few that repeat do so soon. To bound memory, only
 * the current and the previous five-minute period are kept, and an older key starts again at 0.
 * Whether a key expires depends only on the times at which that key occurred.
 */
import type { Microseconds } from '@lisping/core/protocol';

/** Small, so that the tables of several small worlds that run in lockstep fit in the CPU cache. */
const INITIAL_CAPACITY = 1 << 8;

/** A key is kept for at least this long after its last occurrence. */
const PERIOD: Microseconds = 300_000_000;

export class Occurrences {
  private current = new Table();
  private previous = new Table();
  private currentUntil: Microseconds = PERIOD;

  /** Returns 0 for a key's first occurrence, then 1, and so on. `now` must not decrease. */
  next(low: number, high: number, now: Microseconds): number {
    if (now >= this.currentUntil) this.rotate(now);
    const { current: young, previous: old } = this;
    const at = young.find(low, high);
    if (at >= 0) return young.increment(at);
    const before = old.used === 0 ? -1 : old.find(low, high);
    const count = before < 0 ? 0 : old.increment(before);
    young.add(low, high, count + 1);
    return count;
  }

  clear(): void {
    this.current.clear();
    this.previous.clear();
    this.currentUntil = PERIOD;
  }

  private rotate(now: Microseconds): void {
    const skipped = now >= this.currentUntil + PERIOD;
    [this.current, this.previous] = [this.previous, this.current];
    this.current.clear();
    if (skipped) this.previous.clear();
    this.currentUntil = now - (now % PERIOD) + PERIOD;
  }
}

/** The fields of a slot are adjacent, so a lookup touches one cache line instead of four. */
const LOW = 0;
const HIGH = 1;
const COUNT = 2;
const GENERATION = 3;
const SLOT_SHIFT = 2;

/** An open-addressing hash table with 64-bit keys. Incrementing the generation clears it. */
class Table {
  used = 0;
  private mask = INITIAL_CAPACITY - 1;
  private slots = new Int32Array(INITIAL_CAPACITY << SLOT_SHIFT);
  private generation = 1;

  /** Returns the offset of the key's slot, or -1. */
  find(low: number, high: number): number {
    const { slots, mask, generation } = this;
    let at = (low ^ (high >>> 7)) & mask;
    for (;;) {
      const slot = at << SLOT_SHIFT;
      if (slots[slot + GENERATION] !== generation) return -1;
      if (slots[slot + LOW] === low && slots[slot + HIGH] === high) return slot;
      at = (at + 1) & mask;
    }
  }

  increment(slot: number): number {
    return this.slots[slot + COUNT]!++;
  }

  /** Adds a key that is not in the table. */
  add(low: number, high: number, count: number): void {
    const { slots, mask, generation } = this;
    let at = (low ^ (high >>> 7)) & mask;
    while (slots[(at << SLOT_SHIFT) + GENERATION] === generation) at = (at + 1) & mask;
    const slot = at << SLOT_SHIFT;
    slots[slot + LOW] = low;
    slots[slot + HIGH] = high;
    slots[slot + COUNT] = count;
    slots[slot + GENERATION] = generation;
    if (++this.used * 4 > mask * 3) this.grow();
  }

  clear(): void {
    this.generation++;
    this.used = 0;
  }

  private grow(): void {
    const { slots, generation } = this;
    const capacity = (this.mask + 1) * 2;
    this.mask = capacity - 1;
    this.slots = new Int32Array(capacity << SLOT_SHIFT);
    this.used = 0;
    for (let slot = 0; slot < slots.length; slot += 1 << SLOT_SHIFT) {
      if (slots[slot + GENERATION] !== generation) continue;
      this.add(slots[slot + LOW]!, slots[slot + HIGH]!, slots[slot + COUNT]!);
    }
  }
}
