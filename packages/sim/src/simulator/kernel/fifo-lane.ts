/**
 * A ring buffer for events that are added in, or nearly in, the order in which they are due. For
 * such events it is cheaper than the event queue's heap.
 *
 * For example, timers that all last one second fire in the order in which they were set. An event
 * is stored as three numbers: its time, a sequence number that breaks ties, and its slot, which is
 * its index in the queue's pool.
 */

const INITIAL_CAPACITY = 256;
/** The most events that {@link FifoLane.tryInsert} moves to make room. */
const MAX_OVERTAKE = 16;

export class FifoLane {
  /** The delay that all events in this lane share, or 0 if they differ. Change it only if empty. */
  duration: number;
  /** The time and sequence of the first event. The time is infinite if the lane is empty. */
  time: number = Number.POSITIVE_INFINITY;
  sequence = 0;
  length = 0;
  private head = 0;
  private mask = INITIAL_CAPACITY - 1;
  private times = new Float64Array(INITIAL_CAPACITY);
  private sequences = new Float64Array(INITIAL_CAPACITY);
  private slots = new Int32Array(INITIAL_CAPACITY);

  constructor(duration: number) {
    this.duration = duration;
  }

  /** Appends an event, which must not be due before the last one. */
  push(time: number, sequence: number, slot: number): void {
    if (this.length > this.mask) this.grow();
    this.put((this.head + this.length++) & this.mask, time, sequence, slot);
    if (this.length === 1) this.cacheHead();
  }

  /**
   * Inserts an event in time order, after any events due at the same time. Returns false and
   * changes nothing if the lane is full or the event would overtake too many others.
   */
  tryInsert(time: number, sequence: number, slot: number): boolean {
    const { times, mask, head, length } = this;
    if (length > mask) return false;
    const end = head + length;
    let at = end;
    while (at > head && times[(at - 1) & mask]! > time) {
      if (end - at === MAX_OVERTAKE) return false;
      at--;
    }
    for (let to = end; to > at; to--) this.move((to - 1) & mask, to & mask);
    this.put(at & mask, time, sequence, slot);
    this.length++;
    if (at === head) this.cacheHead();
    return true;
  }

  /** Removes the first event and returns its slot. The lane must not be empty. */
  shift(): number {
    const slot = this.slots[this.head]!;
    this.head = (this.head + 1) & this.mask;
    this.length--;
    this.cacheHead();
    return slot;
  }

  /** Visits the events in order. */
  forEach(visit: (time: number, sequence: number, slot: number) => void): void {
    for (let i = 0; i < this.length; i++) {
      const at = (this.head + i) & this.mask;
      visit(this.times[at]!, this.sequences[at]!, this.slots[at]!);
    }
  }

  private put(at: number, time: number, sequence: number, slot: number): void {
    this.times[at] = time;
    this.sequences[at] = sequence;
    this.slots[at] = slot;
  }

  private move(from: number, to: number): void {
    this.put(to, this.times[from]!, this.sequences[from]!, this.slots[from]!);
  }

  private cacheHead(): void {
    const isEmpty = this.length === 0;
    this.time = isEmpty ? Number.POSITIVE_INFINITY : this.times[this.head]!;
    this.sequence = isEmpty ? 0 : this.sequences[this.head]!;
  }

  private grow(): void {
    const capacity = (this.mask + 1) * 2;
    const { times, sequences, slots } = this;
    this.times = unroll(times, this.head, new Float64Array(capacity));
    this.sequences = unroll(sequences, this.head, new Float64Array(capacity));
    this.slots = unroll(slots, this.head, new Int32Array(capacity));
    this.mask = capacity - 1;
    this.head = 0;
  }
}

/** Copies a full ring, starting at its head, to the start of a larger array. */
function unroll<T extends Float64Array | Int32Array>(ring: T, head: number, larger: T): T {
  larger.set(ring.subarray(head));
  larger.set(ring.subarray(0, head), ring.length - head);
  return larger;
}
