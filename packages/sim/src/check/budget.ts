// Bounds the work of a check. Work is measured in milliseconds, or in rows if the result must not
// depend on the machine. One `Meter` measures the whole check, and a `Budget` allots a part of its
// limit to one step.
//
// For example, with 30 s left, `budget.part(1 / 3)` ends in 10 s. If that step takes only 4 s, 26 s
// remain.
import { errorCode, LispingError, type ProgramKind } from '@lisping/core';
import { measureSlowdown, threadCpuMs } from '@lisping/runtime/host/instruments';
import { realNow } from './instrument/timers.ts';

export type Limit =
  /** Seconds by the clock. */
  | { readonly seconds: number }
  /**
   * Seconds of CPU time, so that a busy machine makes the check slower, and not weaker. A check
   * runs on one thread, and counts only that thread, since the others may run other tests. It may
   * go on until `cpuSecondsMax` to test enough rows (`overtime.ts`).
   */
  | { readonly cpuSeconds: number; readonly cpuSecondsMax: number }
  /** Counts a row once for each task and each function that takes it. */
  | { readonly rows: number };

/** The limit of a check for which the user has set none. */
export const DEFAULT_LIMIT: Limit = { cpuSeconds: 30, cpuSecondsMax: 300 };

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
/** Reading the CPU time takes a system call, so the meter does so at most this often. */
const CPU_READING_MS = 1;
/** The machine's load is estimated as if the check had begun with this long on an idle core. */
const WARM_UP_MS = 100;
/**
 * A program that waits, as for a disk or for a thread of its own, uses no CPU time, and would never
 * reach the limit. So an interval counts with at least this share of the CPU time that the machine
 * had to offer in it. Finding that out takes `sampleMs`.
 */
const WAITING = { intervalMs: 5000, share: 1 / 4, sampleMs: 50 };

/** Measures how much of a limit has been spent. */
export class Meter {
  readonly limit: number;
  /** The limit for a step that has not yet tested enough rows. */
  readonly overtimeLimit: number;
  readonly countsRows: boolean;
  /** `tick` throws once more than this is spent. */
  stopAt: number = Infinity;
  /** Tells a watchdog of progress. */
  onStep: () => void = () => {};
  readonly #countsCpu: boolean;
  readonly #began: number;
  /** The rows or the CPU time that count toward the limit. */
  #work = 0;
  #readAt = realNow();
  #cpuReadAt = this.#readAt;
  #cpuMs = threadCpuMs();
  #interval = { began: this.#readAt, cpuMs: this.#cpuMs };
  #steppedAt = 0;
  #ticksUntilReading = 0;

  /** `spentMs` has passed before the meter was created. Only a limit by the clock counts it. */
  constructor(limit: Limit, spentMs = 0) {
    this.countsRows = 'rows' in limit;
    this.#countsCpu = 'cpuSeconds' in limit;
    if ('rows' in limit) this.limit = limit.rows;
    else this.limit = 1000 * ('seconds' in limit ? limit.seconds : limit.cpuSeconds);
    this.overtimeLimit = 'cpuSecondsMax' in limit ? 1000 * limit.cpuSecondsMax : this.limit;
    this.#began = this.#readAt - spentMs;
  }

  /** What had been spent at the last reading. It is cheap enough to ask for each row. */
  get spent(): number {
    return this.countsRows || this.#countsCpu ? this.#work : this.#readAt - this.#began;
  }

  /** Estimates how long it takes by the clock to spend an amount of time, or 0 for rows. */
  toClockMs(amount: number): number {
    if (!this.#countsCpu) return this.countsRows ? 0 : amount;
    const slowdown = (this.#readAt - this.#began + WARM_UP_MS) / (this.#work + WARM_UP_MS);
    return amount * slowdown;
  }

  /**
   * Returns a function that forgets the rows or the CPU time from now on, so that a restarted task
   * does not count them twice.
   */
  checkpoint(): () => void {
    this.read();
    const work = this.#work;
    return () => {
      this.read();
      this.#work = work;
    };
  }

  read(): number {
    this.#readAt = realNow();
    if (this.#countsCpu && this.#readAt - this.#cpuReadAt >= CPU_READING_MS) {
      const cpuMs = threadCpuMs();
      this.#work += cpuMs - this.#cpuMs;
      this.#cpuMs = cpuMs;
      this.#cpuReadAt = this.#readAt;
      if (this.#readAt - this.#interval.began >= WAITING.intervalMs) this.#countWaiting();
    }
    return this.spent;
  }

  /** Ends the current interval, and counts it as `WAITING` says. */
  #countWaiting(): void {
    const usedMs = this.#cpuMs - this.#interval.cpuMs;
    const leastMs = WAITING.share * WAITING.intervalMs;
    if (usedMs < leastMs) {
      this.#work += Math.max(0, leastMs / measureSlowdown(WAITING.sampleMs) - usedMs);
      this.#cpuMs = threadCpuMs();
    }
    this.#interval = { began: realNow(), cpuMs: this.#cpuMs };
  }

  /**
   * Reports that `rows` rows were processed, or with 0 that one was skipped.
   *
   * @throws An error that `isOutOfBudget`, after `stopAt`.
   */
  tick(rows = 1): void {
    if (this.countsRows) this.#work += rows;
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

  /** Returns a part of `amount`, or of what is left if that is less. */
  take(amount: number): Budget {
    return new Budget(this.meter, Math.min(this.end, this.meter.read() + amount));
  }
}
