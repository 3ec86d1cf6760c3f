// Supports the rule that a run stops if it has dropped every record of a file, as malformed or
// in a `tryMap`.
//
// No task can decide that, since a file may have several splits. So a task only counts the parts of
// files in which it has dropped much. If there are any, the driver reads each file up to its first
// valid record (runtime/src/driver/running/invalid-files.ts).
import type { CounterSet } from '../counters.ts';

/** Counts the slices of a map task, that is its parts of files, that may have no valid record. */
export class SuspectSlices {
  readonly #counters: CounterSet;
  #before = { dropped: 0, tried: 0, records: 0 };

  constructor(counters: CounterSet) {
    this.#counters = counters;
  }

  /** Takes the number of records that the format has emitted in the task so far. */
  endSlice(records: number): void {
    const counters = this.#counters;
    const before = this.#before;
    const dropped = counters.totalOf('malformedRecords') + counters.totalOf('rejectedRecords');
    const tried = counters.totalOf('triedRows');
    // tryRead() may emit a record for each rejected one, so the emitted records need not be zero.
    // A tryMap() counts its own rows, since a filter may precede it.
    const candidates = tried > before.tried ? tried - before.tried : records - before.records;
    if (dropped - before.dropped >= Math.max(1, candidates)) counters.report('suspectSlices', 1);
    this.#before = { dropped, tried, records };
  }
}
