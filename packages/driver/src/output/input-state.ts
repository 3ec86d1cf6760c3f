// Finds out whether a run's input has no records at all, as after an export that has failed. Such a
// run may not replace rows (`io/src/load-rules/stops.ts`).
import {
  statisticsOf,
  type Counters,
  type ProgramOperator,
  type ProgramOutline,
} from '@lisping/core';
import type { ResolvedInputs } from '../inputs/inputs.ts';

/** What a run has counted, as in its `RunSummary`. */
export interface RecordCounts {
  /** Null if Hadoop has returned no counters. */
  readonly inputRecords: number | null;
  readonly skippedRecords?: number;
  readonly operators: readonly (Pick<ProgramOperator, 'kind' | 'name'> & { rowsIn: number })[];
  readonly counters: Counters;
}

export class InputState {
  /** True once it is known that the program has inputs, and that none of them has a record. */
  isEmpty = false;
  readonly #program: ProgramOutline;
  #mayBeEmpty = false;

  constructor(program: ProgramOutline) {
    this.#program = program;
  }

  /** Decides before the first task, and so without counters, if no file has a byte. */
  noteFiles({ files, skipped = [], tables = [] }: ResolvedInputs): void {
    const readers = this.#program.passes
      .flatMap(({ inputs }) => inputs)
      .filter(({ origin }) => origin?.input !== undefined);
    const all = [...files.values()].flat();
    // If the filters have rejected every file, the input has records, although no task reads one.
    const skips = skipped.length > 0 || tables.some(({ skippedFiles }) => skippedFiles > 0);
    this.#mayBeEmpty = readers.length > 0 && !(skips && all.length === 0);
    // A stream has no version, and no size yet. A format that cannot be split, such as
    // `wholeFiles()`, may give a record for an empty file.
    const hasNoBytes = all.every(({ size, version }) => size === 0 && version !== '');
    const needsBytes = all.length === 0 || readers.every(({ splitting }) => splitting !== 'none');
    this.isEmpty = this.#mayBeEmpty && hasNoBytes && needsBytes;
  }

  /** Decides after the last task. */
  noteCounts({ inputRecords, skippedRecords = 0, operators, counters }: RecordCounts): void {
    if (!this.#mayBeEmpty || inputRecords === null) return;
    const { malformedRecords = 0 } = statisticsOf(counters);
    if (skippedRecords > 0 || malformedRecords > 0) return;
    this.isEmpty ||= inputRecords === 0 || this.#areReadsEmpty(operators);
  }

  /**
   * `inputRecords` includes the rows of `fromRows`, which the counts of the reads leave out. Of
   * several reads of one input, only one has a count.
   */
  #areReadsEmpty(counted: RecordCounts['operators']): boolean {
    const reads = this.#program.facts.operators.filter(({ kind }) => kind === 'read');
    const counts = counted.filter(({ kind }) => kind === 'read');
    const areCounted = reads.every(({ name }) => counts.some((count) => count.name === name));
    return reads.length > 0 && areCounted && counts.every(({ rowsIn }) => rowsIn === 0);
  }
}
