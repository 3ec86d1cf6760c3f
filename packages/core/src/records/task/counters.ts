// The counters of one attempt. They count toward the job only if the attempt is committed. A sum
// keeps only the first description of each kind of warning, so its size does not grow with the
// number of tasks.
import type { DescribeWarning, WarningKind } from '../errors/warnings.ts';
import { counterOf, type Statistic } from '../exchange/statistics.ts';
import { encodeWarning, warningKindOf } from '../exchange/warnings.ts';
import type { Counters } from '../exchange/names.ts';
import { compareStrings } from '../strings.ts';

/** Called with the first occurrence of each kind of warning. It may throw, to fail the task. */
export type OnWarning = (kind: WarningKind, description: ReturnType<DescribeWarning>) => void;

/** Accumulates counters while a task runs. */
export class CounterSet {
  readonly #totals = new Map<string, number>();
  /** The name of the counter of each kind of warning that has occurred. */
  readonly #warnings = new Map<string, string>();
  /** True after `snapshot`. Later increments would be lost. */
  isClosed = false;
  readonly #onWarning: OnWarning | undefined;

  constructor(onWarning?: OnWarning) {
    this.#onWarning = onWarning;
  }

  add(name: string, n: number): void {
    this.#totals.set(name, (this.#totals.get(name) ?? 0) + n);
  }

  /** Adds to a built-in counter. */
  report(statistic: Statistic, n: number): void {
    this.add(counterOf(statistic), n);
  }

  /** Returns the total of a built-in counter so far. */
  totalOf(statistic: Statistic): number {
    return this.#totals.get(counterOf(statistic)) ?? 0;
  }

  delete(name: string): void {
    this.#totals.delete(name);
  }

  /** Counts a warning. `describe` is called only for the first occurrence of `kind`. */
  warn(kind: WarningKind, describe: DescribeWarning): void {
    let name = this.#warnings.get(kind);
    if (name === undefined) {
      const description = describe();
      this.#onWarning?.(kind, description);
      name = encodeWarning(kind, description);
      this.#warnings.set(kind, name);
    }
    this.add(name, 1);
  }

  /** Adds the counters of another task. */
  merge(counters: Counters): void {
    for (const [name, n] of Object.entries(counters)) {
      const kind = warningKindOf(name);
      this.add(kind === null ? name : this.#warnings.getOrInsert(kind, name), n);
    }
  }

  /** Closes the set and returns the totals. Sorting makes them independent of the update order. */
  snapshot(): Counters {
    this.isClosed = true;
    const names = [...this.#totals.keys()].sort(compareStrings);
    return Object.fromEntries(names.map((name) => [name, this.#totals.get(name)!]));
  }
}

/** Adds up the counters of several tasks or passes, and sorts them by name. */
export function sumCounters(all: readonly Counters[]): Counters {
  const totals = new CounterSet();
  for (const counters of all) totals.merge(counters);
  return totals.snapshot();
}
