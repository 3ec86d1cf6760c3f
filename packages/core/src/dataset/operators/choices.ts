// Enumerates the ways in which a computation can make a series of binary choices, by running it
// once for each. For example, to see whether a filter can accept a value between 10 and 20,
// probe.ts lets each of the filter's comparisons choose between 10 and 20. The search is
// depth-first, and tries false before true.

/** The most choices of one run. There are at most 2 to this power runs. */
const CHOICES_MAX = 12;

/**
 * @example
 * const choices = new Choices();
 * do console.log(choices.next() || choices.next());
 * while (choices.advance()); // false, true, true
 */
export class Choices {
  /** True if a run has made so many choices that not all their combinations are tried. */
  areTooMany = false;
  /**
   * The choices of the current run. Those after `#made` are still to be repeated from the previous
   * run.
   */
  readonly #path: boolean[] = [];
  #made = 0;

  /** Makes the next choice of the current run. */
  next(): boolean {
    this.areTooMany ||= this.#made === CHOICES_MAX;
    if (this.#made === this.#path.length) this.#path.push(false);
    return this.#path[this.#made++] === true;
  }

  /** Chooses one of several items, by halving their list. */
  pick(items: readonly unknown[]): unknown {
    if (items.length <= 1) return items[0];
    const half = items.length >> 1;
    return this.pick(this.next() ? items.slice(half) : items.slice(0, half));
  }

  /**
   * Prepares the next run, by turning the last false choice to true. Returns false if there is none
   * left.
   */
  advance(): boolean {
    const last = this.#path.lastIndexOf(false);
    this.#path.length = last + 1;
    if (last >= 0) this.#path[last] = true;
    this.#made = 0;
    return last >= 0;
  }
}
