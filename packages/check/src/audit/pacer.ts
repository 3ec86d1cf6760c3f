// Decides which rows a task processes, so that it ends within its budget. It takes every row for as long as it
// can. If the functions are slow, the rows are counted, and a second attempt takes some from all of the rest.
// For a reduce task, each key is a row.
import type { RecordRef } from '@lisping/core';
import type { Budget } from '../budget.ts';

/** A task takes every row until it has spent this share of its budget. */
const UNPACED_SHARE = 1 / 4;
/** Skipping a row saves time only if it takes far longer than reading it. On a meter of rows, every row is slow. */
const SLOW_ROW_MS = 0.02;

export type Pace =
  | { readonly kind: 'first-attempt' }
  /** `total` is the number of the task's rows, or null if they could not be counted in time. */
  | { readonly kind: 'second-attempt'; readonly first: Pacer; readonly total: number | null }
  /** Takes the first rows, and skips none. */
  | { readonly kind: 'head'; readonly rows: number };

type Stop = 'slow' | 'spent' | 'enough';

export class Pacer {
  /** The rows that this attempt has processed. */
  taken = 0;
  /** The rows that it has left out, before any stop. */
  skipped = 0;
  /** Why it takes no more rows. */
  stop: Stop | null = null;
  stoppedAt: RecordRef | undefined;
  readonly #where: () => RecordRef | undefined;
  readonly #budget: Budget;
  readonly #pace: Pace;
  readonly #first: Pacer | undefined;
  #seen = 0;
  #credit = 0;
  /** What the task had spent when this attempt took its first row, as on the tables of its broadcasts. */
  #spentOnStart = 0;
  #spentOnRows = 0;

  /** `where` returns the row that the task has reached. */
  constructor(budget: Budget, pace: Pace, where: () => RecordRef | undefined) {
    this.#where = where;
    this.#budget = budget;
    this.#pace = pace;
    this.#first = pace.kind === 'second-attempt' ? pace.first : undefined;
  }

  /** The rows that the task has processed, in both attempts. */
  get takenInAll(): number {
    return (this.#first?.taken ?? 0) + this.taken;
  }

  /** Returns whether to process the next row. It throws as `Meter.tick` does. */
  takesNext(): boolean {
    const isDue = this.stop === null && this.#seen >= (this.#first?.taken ?? 0);
    const decision = isDue ? this.#decide() : null;
    this.#seen++;
    if (decision === 'take') this.taken++;
    else if (decision === 'skip') this.skipped++;
    else if (decision !== null) this.end(decision);
    this.#budget.meter.tick(decision === 'take' ? 1 : 0);
    return decision === 'take';
  }

  /** The task may then take the time to write what it has. */
  end(stop: Stop): void {
    this.stop = stop;
    this.stoppedAt = this.#where();
    this.#budget.meter.stopAt = Infinity;
  }

  #decide(): 'take' | 'skip' | Stop {
    const pace = this.#pace;
    if (pace.kind === 'head' && this.taken >= pace.rows) return 'enough';
    if (this.taken === 0) {
      this.#budget.meter.read();
      this.#spentOnStart = this.#budget.spent;
      return 'take';
    }
    const { spent, left } = this.#budget;
    if (left === 0) return 'spent';
    if (pace.kind === 'head') return 'take';
    this.#spentOnRows = spent - this.#spentOnStart;
    if (pace.kind === 'first-attempt') return this.#needsSecondAttempt() ? 'slow' : 'take';
    if (pace.total === null) return 'take';
    // Each row earns the share of the remaining rows that the budget can still pay for.
    const cost = (pace.first.#spentOnRows + this.#spentOnRows) / this.takenInAll;
    this.#credit += Math.min(1, left / (cost * (pace.total - this.#seen)));
    if (this.#credit < 1) return 'skip';
    this.#credit--;
    return 'take';
  }

  #needsSecondAttempt(): boolean {
    const { spent, left } = this.#budget;
    if (spent <= UNPACED_SHARE * (spent + left)) return false;
    const canStartAgain = left > 2 * this.#spentOnStart;
    return canStartAgain && this.#spentOnRows / this.taken > SLOW_ROW_MS;
  }
}
