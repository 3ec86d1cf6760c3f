// Holds the rows of one key for a shuffle join or a window, however many there are.
import { estimateBytes, type SpillFile } from '@lisping/core';
import type { Task } from './task.ts';

/**
 * The share of a task's memory that the buffer may use. The rest is for other buffers and
 * uncollected garbage.
 */
const MEMORY_SHARE = 1 / 4;

/**
 * A list of rows that can be iterated many times. Rows that do not fit in memory spill to a file.
 */
export class RowBuffer implements Iterable<unknown> {
  readonly #task: Task;
  readonly #held: unknown[] = [];
  #heldBytes = 0;
  #spilled: SpillFile | null = null;

  constructor(task: Task) {
    this.#task = task;
  }

  get isEmpty(): boolean {
    return this.#held.length === 0;
  }

  /** `bytes` is the row's memory, if the caller knows it. */
  add(row: unknown, bytes?: number): void {
    if (this.#heldBytes > this.#task.memoryBytes * MEMORY_SHARE) {
      (this.#spilled ??= this.#task.createSpillFile()).append(this.#task.codec.toText(row));
      return;
    }
    // Most keys have a single row, which is not worth measuring.
    if (this.#held.push(row) > 1) this.#heldBytes += bytes ?? estimateBytes(row);
  }

  [Symbol.iterator](): Iterator<unknown> {
    return this.#spilled === null ? this.#held.values() : this.#withSpilled(this.#spilled);
  }

  close(): void {
    this.#spilled?.delete();
  }

  *#withSpilled(spilled: SpillFile): Generator<unknown> {
    yield* this.#held;
    for (const line of spilled.lines()) yield this.#task.codec.fromText(line);
  }
}
