// The columns of `w.aggregate()`, which decide the rows that enter and leave the frame of each row.
import type { WindowFrame } from '../../logical/window-columns.ts';
import type { Aggregate } from '../aggregate.ts';
import type { Operator } from '../operator.ts';
import { deepCopyOf, GrowingTotal, SlidingTotal, type CheckMemory } from './frame-totals.ts';
import { createRange } from './ranges.ts';

/** A row of a group, with its encoded sort key. */
export interface SortedRow {
  readonly row: unknown;
  /** Empty unless a column needs it. */
  readonly sortKey: string;
  /** An estimate of the row's memory. */
  readonly bytes: number;
}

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

export function createFrameColumn(
  operator: Operator,
  aggregate: Aggregate,
  frame: WindowFrame,
): OpenColumn {
  switch (frame.kind) {
    case 'all':
      return (checkMemory) => {
        const total = new GrowingTotal(aggregate, checkMemory);
        let result: unknown;
        return {
          preview: (row) => total.add(row),
          next: () => deepCopyOf((result ??= total.result())),
        };
      };
    case 'soFar':
      return (checkMemory) => {
        const total = new GrowingTotal(aggregate, checkMemory);
        return frame.hasTies ? byTies(total, checkMemory) : byRow(total);
      };
    case 'rows':
      return (checkMemory) => {
        const total = new SlidingTotal(aggregate, checkMemory);
        return byRow(total, () => {
          if (total.size > frame.preceding) total.removeOldest();
        });
      };
    case 'range': {
      const openRange = createRange(operator, frame);
      return (checkMemory) => {
        const total = new SlidingTotal(aggregate, checkMemory);
        return byTies(total, checkMemory, openRange(total));
      };
    }
  }
}

/** Returns a column whose frame ends at the current row. `trim` runs before a row enters. */
function byRow(total: GrowingTotal | SlidingTotal, trim?: () => void): Column {
  return {
    next(ahead) {
      trim?.();
      total.add(ahead(0)?.row);
      return total.result();
    },
  };
}

/**
 * Returns a column whose frame ends at the last row with the current sort key. `trim` gets the
 * first of these rows and their number, before they enter.
 */
function byTies(
  total: GrowingTotal | SlidingTotal,
  checkMemory: CheckMemory,
  trim?: (row: unknown, ties: number) => void,
): Column {
  let waiting = 0;
  let result: unknown;
  return {
    next(ahead) {
      if (waiting === 0) {
        waiting = countTies(ahead, checkMemory);
        trim?.(ahead(0)?.row, waiting);
        for (let at = 0; at < waiting; at++) total.add(ahead(at)?.row);
        result = total.result();
      }
      return --waiting === 0 ? result : deepCopyOf(result);
    },
  };
}

/** Counts the rows with the current sort key, all of which are then in memory. */
function countTies(ahead: Lookahead, checkMemory: CheckMemory): number {
  const sortKey = ahead(0)?.sortKey;
  let ties = 1;
  for (let bytes = 0; ahead(ties)?.sortKey === sortKey; ties++) {
    bytes += ahead(ties)?.bytes ?? 0;
    checkMemory(bytes);
  }
  return ties;
}
