// Keeps the result of an aggregate while values enter and leave a frame.
//
// An aggregate cannot take a value out again: the maximum of 9, 4 and 7 says nothing about that of
// 4 and 7. So a sliding frame uses two stacks (Tangwongsan et al., "Low-Latency Sliding-Window
// Aggregation in Worst-Case Constant Time"). Rows enter at the back, where they share one
// accumulator. Each row of the front has an accumulator of itself and the rest of the front, here
// 9, 7 and 7. The result merges the first row's accumulator with that of the back. When the front
// is used up, all rows move to it. So each row is added twice, whatever the size of the frame.
import { copyRow, estimateBytes, Queue, WHOLE } from '@lisping/core';
import type { Aggregate } from '../aggregate.ts';
import { identityBytesOf, type Identity } from '../statistics/exact.ts';

/** Fails the task if a frame that needs this many bytes does not fit in memory. */
export type CheckMemory = (bytes: number) => void;

/** The total of the values that an aggregate has selected from the rows of a frame. */
export interface Total {
  add(value: unknown): void;
  /** Removes the value that has entered first. Absent if no value may leave. */
  remove?(oldest: unknown): void;
  result(): unknown;
}

/** The total of a frame that no row leaves. */
export class GrowingTotal implements Total {
  readonly #aggregate: Aggregate;
  readonly #checkMemory: CheckMemory;
  #total: unknown;

  constructor(aggregate: Aggregate, checkMemory: CheckMemory) {
    this.#aggregate = aggregate;
    this.#checkMemory = checkMemory;
    this.#total = aggregate.start();
  }

  add(value: unknown): void {
    const aggregate = this.#aggregate;
    this.#total = aggregate.add(this.#total, protect(aggregate, value));
    if (aggregate.groupBytesOf) this.#checkMemory(aggregate.groupBytesOf(this.#total));
  }

  result(): unknown {
    return this.#aggregate.result(protect(this.#aggregate, this.#total));
  }
}

/** The total of a sliding frame, in two stacks. */
export class StackedTotal implements Total {
  readonly #aggregate: Aggregate;
  readonly #checkMemory: CheckMemory;
  /** The accumulators of the front. That of the oldest row is last. */
  readonly #front: unknown[] = [];
  readonly #backValues: unknown[] = [];
  #back: unknown;

  constructor(aggregate: Aggregate, checkMemory: CheckMemory) {
    this.#aggregate = aggregate;
    this.#checkMemory = checkMemory;
    this.#back = aggregate.start();
  }

  add(value: unknown): void {
    this.#backValues.push(value);
    this.#back = this.#addTo(this.#back, value);
  }

  remove(): void {
    if (this.#front.length === 0) this.#moveAllToFront();
    this.#front.pop();
  }

  result(): unknown {
    const aggregate = this.#aggregate;
    const back = protect(aggregate, this.#back);
    if (this.#front.length === 0) return aggregate.result(back);
    // `merge` may modify its first argument, so it gets a copy.
    const front = this.#front.at(-1);
    const copy = aggregate.isCustom ? deepCopyOf(front) : aggregate.merge(aggregate.start(), front);
    return aggregate.result(aggregate.merge(copy, back));
  }

  #moveAllToFront(): void {
    const aggregate = this.#aggregate;
    let bytes = 0;
    let later = aggregate.start();
    while (this.#backValues.length > 0) {
      const own = this.#addTo(aggregate.start(), this.#backValues.pop());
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
 * Returns the total of a sliding frame that computes each result afresh. It is for an accumulator
 * that keeps its values, as that of `quantile` does, with which the stacks would take quadratic
 * memory.
 */
export function createRecomputedTotal(aggregate: Aggregate): Total {
  const values = new Queue<unknown>();
  return {
    add: (value) => values.push(value),
    remove: () => values.shift(),
    result() {
      let total = aggregate.start();
      for (let at = 0; at < values.length; at++) total = aggregate.add(total, values.at(at));
      return aggregate.result(total);
    },
  };
}

/** The most entries that V8 allows in a Map. */
const MAP_SIZE_MAX = 2 ** 24;

/** The total of `countDistinct`, which counts how often the frame has each value. */
export class DistinctTotal implements Total {
  readonly #counts = new Map<Identity, number>();
  readonly #checkMemory: CheckMemory;
  #bytes = 0;

  constructor(checkMemory: CheckMemory) {
    this.#checkMemory = checkMemory;
  }

  add(value: Identity | null): void {
    if (value === null) return;
    const count = this.#counts.get(value) ?? 0;
    if (count === 0) {
      this.#bytes += identityBytesOf(value);
      this.#checkMemory(this.#counts.size < MAP_SIZE_MAX ? this.#bytes : Infinity);
    }
    this.#counts.set(value, count + 1);
  }

  remove(value: Identity | null): void {
    if (value === null) return;
    const count = this.#counts.get(value)!;
    if (count > 1) {
      this.#counts.set(value, count - 1);
    } else {
      this.#counts.delete(value);
      this.#bytes -= identityBytesOf(value);
    }
  }

  result(): number {
    return this.#counts.size;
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
