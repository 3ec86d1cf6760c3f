// Decides which rows a task of `lisping check` processes, so that the task ends within its budget.
// The first attempt takes every row. If the user's functions turn out to be slow, that attempt
// stops, the task's rows are counted, and a second attempt takes an evenly spaced sample of the
// remaining rows. For a reduce task, each key counts as a row.
//
// For example, a task has 4 seconds for 10,000 rows of 1 ms each. The first attempt stops after 1
// second and 1,000 rows. The remaining 3 seconds cover a third of the other 9,000 rows, so the
// second attempt takes every third row.
import type { RecordRef } from '@lisping/core';
import type { Budget } from '../budget.ts';

/** A task takes every row until it has spent this share of its budget. */
const UNPACED_SHARE = 1 / 4;
/**
 * A row is slow if it takes longer than this. Sampling saves time only for slow rows, since skipped
 * rows must still be read. If the meter counts rows instead of milliseconds, every row is slow.
 */
const SLOW_ROW_MS = 0.02;

/** How an attempt selects its rows. */
export type Pace =
  /** Takes every row until the budget is spent, however slow the rows are. */
  | { readonly kind: 'only-attempt' }
  | { readonly kind: 'first-attempt' }
  /** `total` is the number of the task's rows, or null if they could not be counted in time. */
  | { readonly kind: 'second-attempt'; readonly first: Pacer; readonly total: number | null };

/**
 * Why an attempt has stopped: it is too `slow` and needs a second attempt, or its budget is
 * `spent`.
 */
type Stop = 'slow' | 'spent';

export class Pacer {
  /** The rows that this attempt has processed. */
  taken = 0;
  /** The rows that this attempt has skipped before it stopped. */
  skipped = 0;
  /** The reason why this attempt has stopped, or null while it still takes rows. */
  stop: Stop | null = null;
  stoppedAt: RecordRef | undefined;
  readonly #where: () => RecordRef | undefined;
  readonly #budget: Budget;
  readonly #pace: Pace;
  readonly #first: Pacer | undefined;
  /** The number of the first row that this attempt may take. */
  readonly #start: number;
  #seen = 0;
  /**
   * The sum of the sampling rates of the rows so far, minus the rows taken. A row is taken when
   * this reaches 1.
   */
  #credit = 0;
  /**
   * The budget that the task had spent before this attempt's first row, for example on building
   * broadcast tables.
   */
  #spentOnStart = 0;
  #spentOnRows = 0;

  /** `where` returns the row that the task has reached. */
  constructor(budget: Budget, pace: Pace, where: () => RecordRef | undefined) {
    this.#where = where;
    this.#budget = budget;
    this.#pace = pace;
    this.#first = pace.kind === 'second-attempt' ? pace.first : undefined;
    this.#start = this.#first?.taken ?? 0;
  }

  /** The rows that the task has processed, in both attempts. */
  get takenInAll(): number {
    return (this.#first?.taken ?? 0) + this.taken;
  }

  /**
   * Returns whether to process the next row. Throws an error that `isOutOfBudget` after the meter's
   * deadline.
   */
  takesNext(): boolean {
    const isDue = this.stop === null && this.#seen >= this.#start;
    const decision = isDue ? this.#decide() : null;
    this.#seen++;
    if (decision === 'take') this.taken++;
    else if (decision === 'skip') this.skipped++;
    else if (decision !== null) this.end(decision);
    this.#budget.meter.tick(decision === 'take' ? 1 : 0);
    return decision === 'take';
  }

  /**
   * Stops taking rows, and lifts the meter's deadline so that the task can write the output that it
   * has so far.
   */
  end(stop: Stop): void {
    this.stop = stop;
    this.stoppedAt = this.#where();
    this.#budget.meter.stopAt = Infinity;
  }

  #decide(): 'take' | 'skip' | Stop {
    const pace = this.#pace;
    if (this.taken === 0) {
      this.#budget.meter.read();
      this.#spentOnStart = this.#budget.spent;
      return 'take';
    }
    const { spent, left } = this.#budget;
    if (left === 0) return 'spent';
    this.#spentOnRows = spent - this.#spentOnStart;
    if (pace.kind === 'first-attempt') return this.#needsSecondAttempt() ? 'slow' : 'take';
    if (pace.kind === 'only-attempt' || pace.total === null) return 'take';
    // The sampling rate is the fraction of the remaining rows that the remaining budget can cover.
    const cost = (pace.first.#spentOnRows + this.#spentOnRows) / this.takenInAll;
    this.#credit += Math.min(1, left / (cost * (pace.total - this.#seen)));
    if (this.#credit < 1) return 'skip';
    this.#credit--;
    return 'take';
  }

  /**
   * Returns true if the rows are slow enough to sample, and enough budget is left to start the task
   * again.
   */
  #needsSecondAttempt(): boolean {
    const { spent, left } = this.#budget;
    if (spent <= UNPACED_SHARE * (spent + left)) return false;
    const canStartAgain = left > 2 * this.#spentOnStart;
    return canStartAgain && this.#spentOnRows / this.taken > SLOW_ROW_MS;
  }
}
