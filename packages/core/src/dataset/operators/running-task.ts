// Connects a chain of operators, which a task opens once, to a job's functions, which get an `emit`
// with each call.
import { assert, type Context } from '@lisping/core';
import type { Emit } from './task.ts';

/**
 * Holds a task's open operators between calls of the job's `map` or `reduce`. A job runs one task
 * at a time.
 */
export class RunningTask<C extends Context, Entry> {
  readonly #openOperators: (emit: Emit, context: C) => Entry;
  #entry: Entry | null = null;
  #emit: Emit = () => {};

  constructor(openOperators: (emit: Emit, context: C) => Entry) {
    this.#openOperators = openOperators;
  }

  open(context: C): void {
    this.#entry = this.#openOperators((key, value) => this.#emit(key, value), context);
  }

  /** Releases the operators and their memory, since the job may outlive the task. */
  close(): void {
    this.#entry = null;
    this.#emit = () => {};
  }

  /** Returns the first operator, and connects the last one to the `emit` of the current call. */
  to(emit: Emit): Entry {
    assert(this.#entry !== null, 'a task calls its setup function first');
    this.emitTo(emit);
    return this.#entry;
  }

  /** Connects the last operator to the `emit` of the current call. */
  emitTo(emit: Emit): void {
    this.#emit = emit;
  }
}
