/**
 * A sequence of random choices, such as those for one fault. The n-th choice is computed from the
 * seed, the sequence's key and n, so making more or fewer choices under one key does not change
 * those under another.
 */
import { mixKey, type Draws } from '@lisping/runtime/host/instruments';

export class Choices {
  private readonly draws: Draws;
  private readonly key: number;
  private count = 0;

  constructor(draws: Draws, key: number) {
    this.draws = draws;
    this.key = key;
  }

  /** An integer from 0 to `limit` - 1. */
  below(limit: number): number {
    return this.draws.below(Math.max(1, limit), mixKey(this.key, this.count++));
  }

  /** An integer from `least` to `most`, inclusive. */
  between(least: number, most: number): number {
    return least + this.below(most - least + 1);
  }

  /** True with probability 1 / `times`. */
  oneIn(times: number): boolean {
    return this.below(times) === 0;
  }

  /** One of the arguments. Repeat an argument to give it more weight. */
  pick<T>(...all: readonly [T, ...T[]]): T {
    // The cast is safe because the list is not empty. A fallback with `??` would replace a null
    // argument.
    return this.among(all) as T;
  }

  /** One element, or undefined if the list is empty. */
  among<T>(all: readonly T[]): T | undefined {
    return all[this.below(all.length)];
  }
}
