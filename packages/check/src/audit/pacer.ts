// Decides which rows a task processes, so that it ends within its budget. It takes every row for as long as it
// can. If the functions are slow, the rows are counted, and a second attempt takes some from all of the rest.
// For a reduce task, each key is a row.
import type { Budget } from '../budget.ts';

/** A task takes every row until it has spent this share of its budget. */
const UNPACED_SHARE = 1 / 4;
/** Skipping a row saves time only if it costs far more than reading it, in the unit of the meter. */
const SLOW_ROW_COST = 0.02;

export type Pace =
  | { readonly kind: 'first-attempt' }
  /** `total` is null if the rows could not be counted in time. */
  | { readonly kind: 'second-attempt'; readonly from: number; readonly total: number | null }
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
  readonly #budget: Budget;
  readonly #pace: Pace;
  #seen = 0;
  #credit = 0;

  constructor(budget: Budget, pace: Pace) {
    this.#budget = budget;
    this.#pace = pace;
  }

  /** Returns whether to process the next row. It throws as `Meter.tick` does. */
  takesNext(): boolean {
    const decision = this.stop === null ? this.#decide() : 'pass';
    this.#seen++;
    if (decision === 'take') this.taken++;
    else if (decision === 'skip') this.skipped++;
    else if (decision !== 'pass') this.end(decision);
    this.#budget.meter.tick(decision === 'take' ? 1 : 0);
    return decision === 'take';
  }

  /** The task may then take the time to write what it has. */
  end(stop: Stop): void {
    this.stop = stop;
    this.#budget.meter.stopAt = Infinity;
  }

  /** `pass` is for a row that the first attempt has taken. */
  #decide(): 'take' | 'skip' | 'pass' | Stop {
    const pace = this.#pace;
    const { spent, left } = this.#budget;
    const from = pace.kind === 'second-attempt' ? pace.from : 0;
    const done = from + this.taken;
    if (pace.kind === 'head' && done >= pace.rows) return 'enough';
    if (done === 0) return 'take';
    if (left === 0) return 'spent';
    if (pace.kind === 'head') return 'take';
    const cost = spent / done;
    if (pace.kind === 'first-attempt')
      return spent > UNPACED_SHARE * (spent + left) && cost > SLOW_ROW_COST ? 'slow' : 'take';
    if (this.#seen < from) return 'pass';
    if (pace.total === null) return 'take';
    // Each row earns the share of the remaining rows that the budget can still pay for.
    this.#credit += Math.min(1, left / (cost * (pace.total - this.#seen)));
    if (this.#credit < 1) return 'skip';
    this.#credit--;
    return 'take';
  }
}
