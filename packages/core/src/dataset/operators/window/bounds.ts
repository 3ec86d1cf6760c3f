// Finds the rows of a frame by their numbers in the group, which count from 0. For row 5, the frame
// `{ rows: [3, -1] }` starts at 2 and ends at 5, which is the first row that it leaves out.
import type { RowsFrame } from '../../logical/window-columns.ts';

/** A row of a group, with its encoded sort key. */
export interface SortedRow {
  readonly row: unknown;
  /** Empty unless a column needs it. */
  readonly sortKey: string;
  /** An estimate of the row's memory. */
  readonly bytes: number;
}

export interface Bounds {
  readonly start: number;
  /** At least `start`. */
  readonly end: number;
  /** The first row that may still enter or leave the frame. */
  readonly firstNeeded: number;
}

/** Reads until `count` rows of the group have been read. Returns `count`, or less at its end. */
export type ReadRows = (count: number) => number;

/** Finds the frames of one group's rows, in their order. */
export interface BoundsFinder {
  /** Gets each row when it is read. */
  add?(row: SortedRow): void;
  find(current: number, read: ReadRows): Bounds;
}

export interface Framing {
  /** True if no row ever leaves the frame. */
  readonly onlyGrows: boolean;
  /** Starts a new group. */
  open(): BoundsFinder;
}

export function createRowsFraming({ before, after }: RowsFrame): Framing {
  const find: BoundsFinder['find'] = (current, read) => {
    const end = read(Math.max(0, current + 1 + (after ?? Infinity)));
    if (before === null) return { start: 0, end, firstNeeded: end };
    const start = Math.min(Math.max(0, current - before), end);
    return { start, end, firstNeeded: start };
  };
  return { onlyGrows: before === null, open: () => ({ find }) };
}
