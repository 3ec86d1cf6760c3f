// The columns of `w.aggregate()`, which move the values of rows into and out of each row's frame.
import { estimateBytes, Queue, type RowCodec } from '@lisping/core';
import type { Aggregation } from '../../logical/aggregations.ts';
import type { AggregateColumn } from '../../logical/window-columns.ts';
import { createAggregate } from '../aggregators.ts';
import { ACCUMULATOR_BYTES } from '../group-table.ts';
import type { Getter } from '../keys.ts';
import type { Operator } from '../operator.ts';
import { selectIdentity } from '../statistics/exact.ts';
import { createRowsFraming, type Bounds, type BoundsFinder, type SortedRow } from './bounds.ts';
import {
  createRecomputedTotal,
  deepCopyOf,
  DistinctTotal,
  GrowingTotal,
  StackedTotal,
  type CheckMemory,
  type Total,
} from './frame-totals.ts';
import { createRangeFraming } from './ranges.ts';

/** `ahead(0)` is the current row, and `ahead(n)` is the nth row after it. */
export type Lookahead = (offset: number) => SortedRow | undefined;

/** Computes a window column for one group. */
export interface Column {
  /** Is called once per row, in order. */
  readonly next: (ahead: Lookahead) => unknown;
  /** If present, it gets all rows of the group before the first call of `next`. */
  readonly preview?: (row: unknown) => void;
}

/** Starts a column for a new group. */
export type OpenColumn = (checkMemory: CheckMemory) => Column;

type StartTotal = (checkMemory: CheckMemory) => Total;

export function createFrameColumn(
  operator: Operator,
  codec: RowCodec,
  { aggregation, frame }: AggregateColumn,
): OpenColumn {
  const aggregate = createAggregate(operator, codec, aggregation);
  if (frame.kind === 'all')
    return (checkMemory) => {
      const total = new GrowingTotal(aggregate, checkMemory);
      let result: unknown;
      return {
        preview: (row) => total.add(aggregate.select(row)),
        next: () => deepCopyOf((result ??= total.result())),
      };
    };
  const framing =
    frame.kind === 'rows' ? createRowsFraming(frame) : createRangeFraming(operator, frame);
  const isDistinct = aggregation.kind === 'countDistinct';
  const select = isDistinct ? selectIdentity(aggregate.select) : aggregate.select;
  const startTotal: StartTotal = (checkMemory) => {
    if (isDistinct) return new DistinctTotal(checkMemory);
    if (framing.onlyGrows) return new GrowingTotal(aggregate, checkMemory);
    if (keepsValues(aggregation)) return createRecomputedTotal(aggregate);
    return new StackedTotal(aggregate, checkMemory);
  };
  if (frame.kind === 'rows' && frame.before === null && frame.after === 0)
    return (checkMemory) => soFar(select, startTotal(checkMemory));
  return (checkMemory) => {
    const values = new FrameValues(select, startTotal, checkMemory);
    return moving(values, framing.open(), checkMemory, frame.kind === 'range');
  };
}

/** Returns true if the accumulator grows with the rows, and not just with the keys of a pivot. */
function keepsValues(aggregation: Aggregation): boolean {
  if (aggregation.kind === 'pivot') return keepsValues(aggregation.inner);
  return ['collect', 'countDistinct', 'quantile'].includes(aggregation.kind);
}

/** Returns the column of the default frame. It holds no values, so it is faster than `moving`. */
function soFar(select: Getter, total: Total): Column {
  return {
    next(ahead) {
      total.add(select(ahead(0)?.row));
      return total.result();
    },
  };
}

/**
 * Returns a column that reads as far ahead as `finder` asks. With `sharesTies`, rows with equal
 * sort keys have the same frame, whose result is computed once.
 */
function moving(
  values: FrameValues,
  finder: BoundsFinder,
  checkMemory: CheckMemory,
  sharesTies: boolean,
): Column {
  let ahead: Lookahead;
  let current = 0;
  let rowsRead = 0;
  /** The memory of the rows that have been read after the current one. */
  let aheadBytes = 0;
  let result: unknown;
  let isResultKept = false;
  const read = (count: number): number => {
    for (; rowsRead < count; rowsRead++) {
      const next = ahead(rowsRead - current);
      if (next === undefined) return rowsRead;
      finder.add?.(next);
      values.add(next.row);
      // The new row does not count yet, since it may only show where the frame ends.
      checkMemory(aheadBytes);
      aheadBytes += next.bytes;
    }
    return count;
  };
  return {
    next(lookahead) {
      ahead = lookahead;
      read(current + 1);
      const { sortKey, bytes } = ahead(0)!;
      aheadBytes -= bytes;
      if (!isResultKept) result = values.aggregate(finder.find(current, read));
      isResultKept = sharesTies && ahead(1)?.sortKey === sortKey;
      current++;
      return isResultKept ? deepCopyOf(result) : result;
    },
  };
}

/** Holds the values of the rows that may still enter or leave a frame, and the frame's total. */
class FrameValues {
  readonly #select: Getter;
  readonly #startTotal: () => Total;
  readonly #checkMemory: CheckMemory;
  readonly #values = new Queue<unknown>();
  #bytes = 0;
  /** The number of the row whose value is the first in `#values`. */
  #first = 0;
  /** The total of the rows from `#start` up to, but not including, `#end`. */
  #total: Total;
  #start = 0;
  #end = 0;

  constructor(select: Getter, startTotal: StartTotal, checkMemory: CheckMemory) {
    this.#select = select;
    this.#checkMemory = (bytes) => checkMemory(this.#bytes + bytes);
    this.#startTotal = () => startTotal(this.#checkMemory);
    this.#total = this.#startTotal();
  }

  add(row: unknown): void {
    const value = this.#select(row);
    this.#values.push(value);
    this.#bytes += bytesOfValue(value);
    this.#checkMemory(0);
  }

  /** Moves the frame, and returns its result. */
  aggregate({ start, end, firstNeeded }: Bounds): unknown {
    const values = this.#values;
    // A total cannot move back, which only a range of months does, on a few days of the year.
    if (start < this.#start || end < this.#end || start > this.#end) {
      this.#total = this.#startTotal();
      this.#start = start;
      this.#end = start;
    }
    const total = this.#total;
    while (this.#start < start) total.remove!(values.at(this.#start++ - this.#first));
    while (this.#end < end) total.add(values.at(this.#end++ - this.#first));
    for (; this.#first < firstNeeded; this.#first++) this.#bytes -= bytesOfValue(values.shift());
    return total.result();
  }
}

/** Includes the accumulator that the value gets in the front of a `StackedTotal`. */
function bytesOfValue(value: unknown): number {
  return ACCUMULATOR_BYTES + (typeof value === 'number' ? 0 : estimateBytes(value));
}
