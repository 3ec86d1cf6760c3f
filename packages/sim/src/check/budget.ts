// Bounds the work of a check. Work is measured in milliseconds, or in rows if the result must not
// depend on the machine. One `Meter` measures the whole check, and a `Budget` allots a part of its
// limit to one step.
//
// For example, with 30 s left, `budget.part(1 / 3)` ends in 10 s. If that step takes only 4 s, 26 s
// remain.
import { errorCode, LispingError, type ProgramKind } from '@lisping/core';
import { realNow } from './instrument/timers.ts';

/** `rows` counts a row once for each task and each function that takes it. */
export type Limit = { readonly seconds: number } | { readonly rows: number };

/**
 * The limit of the check that `lisping sim` runs. A dataset spends half of its limit on comparing
 * two whole runs.
 */
export const SIM_ROW_LIMITS: Readonly<Record<ProgramKind, number>> = {
  job: 1_000_000,
  dataset: 1_800_000,
};

/**
 * Reading the clock is costly, so `tick` skips this many readings after two that were less than 1
 * ms apart.
 */
const TICKS_PER_READING = 16;
/** The minimum time between two calls of `onStep`. */
const STEP_INTERVAL_MS = 10;

/** Measures how much of a limit has been spent. */
export class Meter {
  readonly limit: number;
  readonly countsRows: boolean;
  /** `tick` throws once more than this is spent. */
  stopAt: number = Infinity;
  /** Tells a watchdog of progress. */
  onStep: () => void = () => {};
  readonly #began: number;
  #rows = 0;
  #readAt = realNow();
  #steppedAt = 0;
  #ticksUntilReading = 0;

  /** Without a limit, the meter never runs out. `spentMs` has passed before it was created. */
  constructor(limit: Limit | null, spentMs = 0) {
    this.countsRows = limit !== null && 'rows' in limit;
    if (limit === null) this.limit = Infinity;
    else this.limit = 'rows' in limit ? limit.rows : limit.seconds * 1000;
    this.#began = this.#readAt - spentMs;
  }

  /** What had been spent at the last reading. It is cheap enough to ask for each row. */
  get spent(): number {
    return this.countsRows ? this.#rows : this.#readAt - this.#began;
  }

  /**
   * Returns a function that forgets the rows from now on, so that a restarted task does not count
   * them twice.
   */
  checkpoint(): () => void {
    const rows = this.#rows;
    return () => {
      this.#rows = rows;
    };
  }

  read(): number {
    this.#readAt = realNow();
    return this.spent;
  }

  /**
   * Reports that `rows` rows were processed, or with 0 that one was skipped.
   *
   * @throws An error that `isOutOfBudget`, after `stopAt`.
   */
  tick(rows = 1): void {
    this.#rows += rows;
    if (this.#ticksUntilReading-- <= 0) {
      const before = this.#readAt;
      this.read();
      this.#ticksUntilReading = this.#readAt - before < 1 ? TICKS_PER_READING : 0;
      if (this.#readAt - this.#steppedAt > STEP_INTERVAL_MS) {
        this.#steppedAt = this.#readAt;
        this.onStep();
      }
    }
    if (this.spent > this.stopAt) throw outOfBudgetError();
  }
}

export function outOfBudgetError(): LispingError {
  return new LispingError('LISPING_E_INCONCLUSIVE', 'The check has reached its time limit');
}

export function isOutOfBudget(error: unknown): boolean {
  return errorCode(error) === 'LISPING_E_INCONCLUSIVE';
}

/** What may be spent from now on. */
export class Budget {
  readonly meter: Meter;
  readonly end: number;
  readonly #start: number;

  /**
   * `end` is the reading of the meter at which the budget is spent. [default: the meter's limit]
   */
  constructor(meter: Meter, end: number = meter.limit) {
    this.meter = meter;
    this.end = end;
    this.#start = meter.read();
  }

  get spent(): number {
    return this.meter.spent - this.#start;
  }

  get left(): number {
    return Math.max(0, this.end - this.meter.spent);
  }

  /**
   * Returns true if nothing is left. It takes a new reading of the meter, whereas `left` uses the
   * last one.
   */
  isSpent(): boolean {
    return this.meter.read() >= this.end;
  }

  /** Returns a share of what is left. What that part does not spend remains in this budget. */
  part(share: number): Budget {
    const start = this.meter.read();
    return new Budget(this.meter, start + share * this.left);
  }
}
