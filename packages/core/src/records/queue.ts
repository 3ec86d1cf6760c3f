// An array-backed FIFO queue.

/** Compact the array once this many items, and more than half of it, have been consumed. */
const COMPACT_AT = 8;

/** A FIFO queue. Unlike `Array.shift`, its `shift` takes amortized constant time at any length. */
export class Queue<T> {
  private items: (T | undefined)[] = [];
  private head = 0;

  get length(): number {
    return this.items.length - this.head;
  }

  /** Returns the item that is `offset` places behind the first. */
  at(offset: number): T | undefined {
    return this.items[this.head + offset];
  }

  push(item: T): void {
    this.items.push(item);
  }

  shift(): T | undefined {
    if (this.head === this.items.length) return undefined;
    const item = this.items[this.head];
    this.items[this.head++] = undefined;
    if (this.head === this.items.length) {
      // Popping keeps the array's capacity. Setting `length` to 0 would release it.
      while (this.items.length > 0) this.items.pop();
      this.head = 0;
    } else if (this.head >= COMPACT_AT && this.head * 2 > this.items.length) {
      this.items = this.items.slice(this.head);
      this.head = 0;
    }
    return item;
  }
}
