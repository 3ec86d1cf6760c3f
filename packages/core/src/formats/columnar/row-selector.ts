// Selects the rows of a columnar file that its table has not deleted, and that pass a task's column
// tests. A test judges each entry of a dictionary once, however many rows have it.
//
// A column test predicts from one column that the program's filters will drop a row. For
// `row.country === 'DE'` and the dictionary DE, FR, it is called twice, and the rows with FR are
// then dropped by their dictionary index.
import type { ColumnTest, ColumnTests } from '@lisping/core';
import type { FileColumns } from '../binary/table-input.ts';
import type { FlatVector, Vector } from '../schema/vectors.ts';
import type { ColumnCursor } from './column-cursor.ts';
import { ReusedArray } from './reused-array.ts';

/**
 * A test earns credit for each row that it drops, pays `COST` for its work, and runs only while it
 * has credit. So a test that drops few rows soon stops. The unit is about the time of one call of a
 * filter.
 */
const CREDIT = {
  initial: 32_768,
  max: 1_048_576,
  /** Every row adds this, so that a test is tried again later. The file may be sorted. */
  perRow: 1 / 32,
  perDroppedRow: 3,
} as const;
const COST = { perRow: 1 / 8, perCall: 1, perException: 64 } as const;

const UNJUDGED = 0;
const KEEP = 1;
const DROP = 2;

/** The rows of a group from `first` to before `end`. */
export interface Batch {
  readonly first: number;
  readonly end: number;
  /** The ascending numbers of those that may pass, or null for all. */
  readonly selected: Int32Array | null;
}

/** Selects the rows of one file. */
export class RowSelector {
  readonly #tests: readonly ColumnFilter[];
  readonly #onDropped: ColumnTests['onDropped'] | undefined;
  readonly #selected = new ReusedArray();
  #active: readonly ColumnFilter[] = [];
  #deleted: Uint8Array | null = null;

  /** Without `tests`, it selects every row. */
  constructor(tests: ColumnTests | undefined, columns: FileColumns['columns']) {
    this.#onDropped = tests?.onDropped;
    this.#tests = (tests?.list() ?? []).flatMap((test) => {
      const at = columns.findIndex(({ declared }) => declared?.field.name === test.column);
      const { type, isNullable = false } = columns[at]?.declared?.field ?? {};
      if (type?.kind !== 'scalar') return [];
      return [new ColumnFilter(test, { at, isNullable, fromPage: type.pageForm?.fromPage })];
    });
  }

  /**
   * Chooses the tests for a row group, and returns the positions of their columns. `deleted` is 1
   * for each deleted row.
   */
  beginGroup(rows: number, deleted: Uint8Array | null): number[] {
    this.#deleted = deleted;
    for (const test of this.#tests) test.earn(rows * CREDIT.perRow);
    this.#active = this.#tests.filter((test) => test.hasCredit);
    return this.#active.map(({ column }) => column.at);
  }

  /** Tests the rows from `first` to the end of a page of a tested column, or to `groupEnd`. */
  select(cursorAt: (position: number) => ColumnCursor, first: number, groupEnd: number): Batch {
    const tests = this.#active.filter((test) => test.hasCredit);
    let end = groupEnd;
    for (const { column } of tests) {
      const cursor = cursorAt(column.at);
      cursor.seek(first);
      end = Math.min(end, cursor.end);
    }
    let selected = this.#liveRows(first, end);
    const liveCount = selected?.length ?? end - first;
    for (const test of tests) {
      const { vector } = cursorAt(test.column.at).read(first, null);
      selected = test.narrow(vector, { first, end, selected }, this.#selected.take(end - first));
      if (selected?.length === 0) break;
    }
    if (selected === null || selected.length === end - first) return { first, end, selected: null };
    if (selected.length < liveCount) this.#onDropped?.(liveCount - selected.length);
    return { first, end, selected };
  }

  /** Returns the rows in a range that are not deleted, or null if the group has no deleted rows. */
  #liveRows(first: number, end: number): Int32Array | null {
    const deleted = this.#deleted;
    if (deleted === null) return null;
    const live = this.#selected.take(end - first);
    let count = 0;
    for (let row = first; row < end; row++) if (deleted[row] === 0) live[count++] = row;
    return live.subarray(0, count);
  }
}

interface TestedColumn {
  /** The position among the columns that are read. */
  readonly at: number;
  readonly isNullable: boolean;
  readonly fromPage: ((held: never) => unknown) | undefined;
}

/** One test, with its credit and its verdicts on the current dictionary or page. */
class ColumnFilter {
  readonly column: TestedColumn;
  readonly #judge: ColumnTest['judge'];
  #credit: number = CREDIT.initial;
  #judged: FlatVector['values'] | null = null;
  /** The verdict on null, and then one for each of `#judged`. */
  #verdicts = new Uint8Array(0);

  constructor({ judge }: ColumnTest, column: TestedColumn) {
    this.#judge = judge;
    this.column = column;
  }

  get hasCredit(): boolean {
    return this.#credit > 0;
  }

  earn(credit: number): void {
    this.#credit = Math.min(this.#credit + credit, CREDIT.max);
  }

  /**
   * Returns the rows of a batch that may pass. They are written to `out`, which may hold the
   * batch's own list.
   */
  narrow(vector: Vector | null, batch: Batch, out: Int32Array): Int32Array | null {
    const { first, end, selected } = batch;
    // Some value does not fit the schema, and its row must report that.
    if (vector?.kind !== 'flat') return selected;
    const { values: typed, indexes } = vector;
    if (typed !== this.#judged) {
      this.#judged = typed;
      this.#verdicts = new Uint8Array(typed.length + 1);
    }
    const verdicts = this.#verdicts;
    const count = selected?.length ?? end - first;
    let kept = 0;
    for (let at = 0; at < count; at++) {
      const row = selected === null ? first + at : selected[at]!;
      const index = indexes[row - first]!;
      let verdict = verdicts[index + 1]!;
      if (verdict === UNJUDGED) {
        const earned = (at - kept) * CREDIT.perDroppedRow;
        verdict = this.#credit + earned > 0 ? this.#judgeValue(typed, index) : KEEP;
        verdicts[index + 1] = verdict;
      }
      out[kept] = row;
      kept += verdict & KEEP;
    }
    this.earn((count - kept) * CREDIT.perDroppedRow - count * COST.perRow);
    return out.subarray(0, kept);
  }

  #judgeValue(values: ArrayLike<unknown>, index: number): number {
    const { isNullable, fromPage } = this.column;
    // A null that the schema forbids must be reported.
    if (index < 0 && !isNullable) return KEEP;
    const stored = index < 0 ? null : values[index];
    const verdict = this.#judge(
      stored === null || fromPage === undefined ? stored : fromPage(stored as never),
    );
    this.#credit -= verdict === 'unknown' ? COST.perException : COST.perCall;
    return verdict === 'rejects' ? DROP : KEEP;
  }
}
