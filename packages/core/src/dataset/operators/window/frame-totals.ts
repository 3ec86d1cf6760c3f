// Keeps the result of an aggregate while rows enter and leave a frame.
//
// An aggregate cannot take a value out again: the maximum of 9, 4 and 7 says nothing about that of
// 4 and 7. So a sliding frame uses two stacks (Tangwongsan et al., "Low-Latency Sliding-Window
// Aggregation in Worst-Case Constant Time"). Rows enter at the back, where they share one
// accumulator. Each row of the front has an accumulator of itself and the rest of the front, here
// 9, 7 and 7. The result merges the first row's accumulator with that of the back. When the front
// is used up, all rows move to it. So each row is added twice, whatever the size of the frame.
import { copyRow, estimateBytes, Queue, WHOLE } from '@lisping/core';
import type { Aggregate } from '../aggregate.ts';
import { ACCUMULATOR_BYTES } from '../group-table.ts';

/** Fails the task if a frame that needs this many bytes does not fit in memory. */
export type CheckMemory = (bytes: number) => void;

/** The total of a frame that no row leaves. */
export class GrowingTotal {
  readonly #aggregate: Aggregate;
  readonly #checkMemory: CheckMemory;
  #total: unknown;

  constructor(aggregate: Aggregate, checkMemory: CheckMemory) {
    this.#aggregate = aggregate;
    this.#checkMemory = checkMemory;
    this.#total = aggregate.start();
  }

  add(row: unknown): void {
    const aggregate = this.#aggregate;
    this.#total = aggregate.add(this.#total, protect(aggregate, aggregate.select(row)));
    if (aggregate.groupBytesOf) this.#checkMemory(aggregate.groupBytesOf(this.#total));
  }

  result(): unknown {
    return this.#aggregate.result(protect(this.#aggregate, this.#total));
  }
}

/** The total of a frame that rows leave in the order in which they have entered. */
export class SlidingTotal {
  /** The number of oldest rows that the result leaves out, but that a later frame may include. */
  skipped = 0;
  readonly #aggregate: Aggregate;
  readonly #checkMemory: CheckMemory;
  /**
   * An accumulator that keeps its values, as that of `quantile` does, would make the front
   * take quadratic memory. Such a result is computed afresh from the values.
   */
  readonly #usesStacks: boolean;
  readonly #values = new Queue<unknown>();
  #valueBytes = 0;
  /** The accumulators of the front. That of the oldest row is last. */
  readonly #front: unknown[] = [];
  #back: unknown;

  constructor(aggregate: Aggregate, checkMemory: CheckMemory) {
    this.#aggregate = aggregate;
    this.#checkMemory = checkMemory;
    this.#usesStacks = aggregate.groupBytesOf === undefined;
    this.#back = aggregate.start();
  }

  get size(): number {
    return this.#values.length;
  }

  add(row: unknown): void {
    const value = this.#aggregate.select(row);
    this.#values.push(value);
    this.#valueBytes += bytesOfValue(value);
    this.#checkMemory(this.#valueBytes);
    if (this.#usesStacks) this.#back = this.#addTo(this.#back, value);
  }

  removeOldest(): void {
    if (this.#usesStacks && this.#front.length === 0) this.#moveAllToFront();
    this.#front.pop();
    this.#valueBytes -= bytesOfValue(this.#values.shift());
  }

  result(): unknown {
    const aggregate = this.#aggregate;
    const { skipped } = this;
    if (!this.#usesStacks) {
      let total = aggregate.start();
      for (let at = skipped; at < this.size; at++)
        total = aggregate.add(total, this.#values.at(at));
      return aggregate.result(total);
    }
    if (skipped > this.#front.length) this.#moveAllToFront();
    const back = protect(aggregate, this.#back);
    if (skipped === this.#front.length) return aggregate.result(back);
    // `merge` may modify its first argument, so it gets a copy.
    const front = this.#front.at(-1 - skipped);
    const copy = aggregate.isCustom ? deepCopyOf(front) : aggregate.merge(aggregate.start(), front);
    return aggregate.result(aggregate.merge(copy, back));
  }

  #moveAllToFront(): void {
    const aggregate = this.#aggregate;
    let bytes = this.#valueBytes;
    let later = aggregate.start();
    this.#front.length = 0;
    for (let at = this.size - 1; at >= 0; at--) {
      const own = this.#addTo(aggregate.start(), this.#values.at(at));
      later = aggregate.merge(own, protect(aggregate, later));
      this.#front.push(later);
      bytes += aggregate.isCustom ? estimateBytes(later) : (aggregate.bytesOf?.(later) ?? 0);
      this.#checkMemory(bytes);
    }
    this.#back = aggregate.start();
  }

  #addTo(total: unknown, value: unknown): unknown {
    return this.#aggregate.add(total, protect(this.#aggregate, value));
  }
}

/**
 * Returns a copy of a row or an accumulator that is needed again, if the aggregate is the user's
 * own. Such a fold may keep a part of its argument, and modify that later.
 */
function protect(aggregate: Aggregate, value: unknown): unknown {
  return aggregate.isCustom ? deepCopyOf(value) : value;
}

export function deepCopyOf(value: unknown): unknown {
  return typeof value === 'object' ? copyRow(value, WHOLE) : value;
}

/** Includes the accumulator that the value gets in the front. */
function bytesOfValue(value: unknown): number {
  return ACCUMULATOR_BYTES + (typeof value === 'number' ? 0 : estimateBytes(value));
}
