// Supports the rule that a run stops if it has dropped every record of a file as malformed.
//
// No task can decide that, since a file may have several splits. So a task only counts the parts of
// files in which it has dropped much. If there are any, the driver reads each file up to its first
// valid record (driver/src/running/invalid-files.ts).
import { counterOf } from '../plan/exchange.ts';
import type { CounterSet } from '../task/counters.ts';
import type { InputFormat } from './format.ts';

/**
 * Returns a format that gives only the valid records, and reports each other one as
 * `LISPING_W_MALFORMED_RECORD`. Returns null if the rule does not apply to this format.
 */
export function validRecordsOf(format: InputFormat<unknown> | null): InputFormat<unknown> | null {
  if (format?.validRecords !== undefined) return format.validRecords;
  return format?.skipsMalformed === true ? format : null;
}

const DROPPED = [counterOf('malformedRecords'), counterOf('rejectedRecords')];

/** Counts the slices of a map task, that is its parts of files, that may have no valid record. */
export class SuspectSlices {
  readonly #counters: CounterSet;
  #dropped = 0;
  #recordsBefore = 0;

  constructor(counters: CounterSet) {
    this.#counters = counters;
  }

  /** Observes a counter that the input format increments. */
  noteCount(counter: string, n: number): void {
    if (DROPPED.includes(counter)) this.#dropped += n;
  }

  /** Takes the number of records that the format has emitted in the task so far. */
  endSlice(records: number): void {
    // tryRead() may emit a record for each rejected one, so the emitted records need not be zero.
    const isSuspect = this.#dropped > 0 && this.#dropped >= records - this.#recordsBefore;
    if (isSuspect) this.#counters.report('suspectSlices', 1);
    this.#dropped = 0;
    this.#recordsBefore = records;
  }
}
