// A list of 32-bit integers that the garbage collector does not have to trace.

const CAPACITY_MIN = 64;

export class IntList {
  /** The integers are the first `length` items. The array is replaced when the list grows. */
  items: Int32Array = new Int32Array(CAPACITY_MIN);
  length = 0;

  push(item: number): void {
    if (this.length === this.items.length) this.reserve(1);
    this.items[this.length++] = item;
  }

  /** Makes room for `count` more items. */
  reserve(count: number): void {
    const needed = this.length + count;
    if (needed <= this.items.length) return;
    const grown = new Int32Array(Math.max(needed, 2 * this.items.length));
    grown.set(this.items);
    this.items = grown;
  }

  /** Returns the integers, without copying them. */
  view(): Int32Array {
    return this.items.subarray(0, this.length);
  }
}
