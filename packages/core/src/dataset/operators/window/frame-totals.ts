// Keeps the result of an aggregate while rows enter and leave a frame.
//
// An aggregate cannot take a value out again: the maximum of 9, 4 and 7 says nothing about that of
// 4 and 7. So a sliding frame uses two stacks (Tangwongsan et al., "Low-Latency Sliding-Window
// Aggregation in Worst-Case Constant Time", section 3). The newer rows share one accumulator. Each
// older row has an accumulator of itself and the older rows after it, here 9, 7 and 7. The result
// merges the oldest row's accumulator with that of the newer rows. When no older row is left, all
// newer rows become older ones. So each row is added twice, whatever the size of the frame.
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
  readonly #aggregate: Aggregate;
  readonly #checkMemory: CheckMemory;
  /**
   * An accumulator that keeps its values, as that of `quantile` does, would make the older rows
   * take quadratic memory. Such a result is computed afresh from the values.
   */
  readonly #usesStacks: boolean;
  readonly #values = new Queue<unknown>();
  #valueBytes = 0;
  /** The accumulators of the older rows. That of the oldest is last. */
  readonly #older: unknown[] = [];
  #newer: unknown;

  constructor(aggregate: Aggregate, checkMemory: CheckMemory) {
    this.#aggregate = aggregate;
    this.#checkMemory = checkMemory;
    this.#usesStacks = aggregate.groupBytesOf === undefined;
    this.#newer = aggregate.start();
  }

  get size(): number {
    return this.#values.length;
  }

  add(row: unknown): void {
    const value = this.#aggregate.select(row);
    this.#values.push(value);
    this.#valueBytes += bytesOfValue(value);
    this.#checkMemory(this.#valueBytes);
    if (this.#usesStacks) this.#newer = this.#addTo(this.#newer, value);
  }

  removeOldest(): void {
    if (this.#usesStacks && this.#older.length === 0) this.#makeAllOlder();
    this.#older.pop();
    this.#valueBytes -= bytesOfValue(this.#values.shift());
  }

  result(): unknown {
    const aggregate = this.#aggregate;
    if (!this.#usesStacks) {
      let total = aggregate.start();
      for (let at = 0; at < this.size; at++) total = aggregate.add(total, this.#values.at(at));
      return aggregate.result(total);
    }
    const newer = protect(aggregate, this.#newer);
    if (this.#older.length === 0) return aggregate.result(newer);
    // `merge` may modify its first argument, so it gets a copy.
    const oldest = this.#older.at(-1);
    const copy = aggregate.isCustom ? copyOf(oldest) : aggregate.merge(aggregate.start(), oldest);
    return aggregate.result(aggregate.merge(copy, newer));
  }

  #makeAllOlder(): void {
    const aggregate = this.#aggregate;
    let bytes = this.#valueBytes;
    let later = aggregate.start();
    for (let at = this.size - 1; at >= 0; at--) {
      const own = this.#addTo(aggregate.start(), this.#values.at(at));
      later = aggregate.merge(own, protect(aggregate, later));
      this.#older.push(later);
      bytes += aggregate.isCustom ? estimateBytes(later) : (aggregate.bytesOf?.(later) ?? 0);
      this.#checkMemory(bytes);
    }
    this.#newer = aggregate.start();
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
  return aggregate.isCustom ? copyOf(value) : value;
}

export function copyOf(value: unknown): unknown {
  return typeof value === 'object' ? copyRow(value, WHOLE) : value;
}

/** Includes the accumulator that the value gets as an older row. */
function bytesOfValue(value: unknown): number {
  return ACCUMULATOR_BYTES + (typeof value === 'number' ? 0 : estimateBytes(value));
}
