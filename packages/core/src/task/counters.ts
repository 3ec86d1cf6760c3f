// The counters of one attempt. They count toward the job only if the attempt is committed.
//
// Warnings travel as counters, so every host commits them exactly once. Such a counter is named
// `lisping.warning.KIND`, followed by a space and the first occurrence as JSON. A sum keeps only the
// first description of each kind, so its size does not grow with the number of tasks.
import {
  isWarningKind,
  warningEntry,
  type DescribeWarning,
  type Warning,
  type WarningKind,
} from '../errors/warnings.ts';
import { compareStrings } from '../strings.ts';

/** Counter totals, sorted by name. The built-in counters start with `lisping.`. */
export type Counters = Readonly<Record<string, number>>;

/** Counts the records and rows that `tryRead` and `tryMap` reject. */
export const REJECTED_RECORDS = 'lisping.rejected_records';

const WARNING_PREFIX = 'lisping.warning.';
const MAX_WARNING_LENGTH = 1_000;

/** Accumulates counters while a task runs. */
export class CounterSet {
  readonly #totals = new Map<string, number>();
  /** The name of the counter of each kind of warning that has occurred. */
  readonly #warnings = new Map<string, string>();
  /** True after `snapshot`. Later increments would be lost. */
  isClosed = false;

  add(name: string, n: number): void {
    this.#totals.set(name, (this.#totals.get(name) ?? 0) + n);
  }

  delete(name: string): void {
    this.#totals.delete(name);
  }

  /** Counts a warning. `describe` is called only for the first occurrence of `kind`. */
  warn(kind: WarningKind, describe: DescribeWarning): void {
    let name = this.#warnings.get(kind);
    if (name === undefined) {
      const { message, hint } = describe();
      const texts = hint === undefined ? [message] : [message, hint];
      const sample = JSON.stringify(texts.map((text) => text.slice(0, MAX_WARNING_LENGTH)));
      name = `${WARNING_PREFIX}${kind} ${sample}`;
      this.#warnings.set(kind, name);
    }
    this.add(name, 1);
  }

  /** Adds the counters of another task. */
  merge(counters: Counters): void {
    for (const [name, n] of Object.entries(counters)) {
      const kind = warningKindOf(name);
      if (kind !== null && !this.#warnings.has(kind)) this.#warnings.set(kind, name);
      this.add(kind === null ? name : this.#warnings.get(kind)!, n);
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

/** Returns the kind of the warning that a counter carries, or null for an ordinary counter. */
export function warningKindOf(name: string): WarningKind | null {
  if (!name.startsWith(WARNING_PREFIX)) return null;
  const kind = name.slice(WARNING_PREFIX.length).split(' ', 1)[0]!;
  return isWarningKind(kind) ? kind : null;
}

/**
 * Separates the warnings from the other counters.
 *
 * @example
 * const { counters, warnings } = splitWarnings(sumCounters(tasks));
 */
export function splitWarnings(all: Counters): { counters: Counters; warnings: Warning[] } {
  const counters: [string, number][] = [];
  const warnings: Warning[] = [];
  for (const [name, count] of Object.entries(all)) {
    const kind = warningKindOf(name);
    if (kind === null) counters.push([name, count]);
    else {
      const sample = name.slice(WARNING_PREFIX.length + kind.length + 1);
      const entry = warningEntry(kind);
      const [message = entry.summary, hint = entry.hint] = parseSample(sample);
      warnings.push({ code: entry.code, message, hint, count });
    }
  }
  return { counters: Object.fromEntries(counters), warnings };
}

/** Returns no texts if the description was lost on the way, or comes from a faulty peer. */
function parseSample(sample: string): string[] {
  try {
    return (JSON.parse(sample) as unknown[]).map(String);
  } catch {
    return [];
  }
}
