// Finds the first rows of a sort, for `sortBy(…).limit(n)`. This is a sort into one part, whose map
// tasks drop rows.
//
// A map task collects up to 2n rows, and then keeps the first n. With n = 2, the rows 5, 9, 3, 8
// and 7 leave 3 and 5, and any later row above 5 is dropped at once. If 2n rows would not fit in
// memory, the task shuffles all rows that it cannot drop yet, as for a plain sort. The reduce task
// holds no rows.
import type { RowCodec } from '@lisping/core';
import { first } from './aggregators.ts';
import type { WriteSortKey } from './sort-keys.ts';
import { emittingSortable, sortRows } from './sort.ts';
import type { MapSide, Shuffle } from './task.ts';

/** The share of a map task's memory for the rows that it collects. */
const MEMORY_SHARE = 1 / 4;
/**
 * The fewest rows from which the size of 2n rows is estimated, so that one long row does not
 * decide.
 */
const ESTIMATE_ROWS_MIN = 1000;

/** Returns a shuffle that produces the first `n` rows, in order. */
export function top(codec: RowCodec, sortKey: WriteSortKey, n: number): Shuffle {
  const sort = sortRows(codec, sortKey);
  const firstRows = first(codec, n, sortKey);
  const open: MapSide['open'] = (emit, { memoryBytes, atEnd }) => {
    const emitRow = emittingSortable(codec, sortKey, emit);
    // The collected rows, the bound above which a row is dropped, and the bytes of the rows.
    let collected = firstRows.start();
    let isCollecting = true;
    const flush = (): void => {
      const [rows, bound] = collected;
      for (const row of rows) emit(row, undefined);
      collected = [[], bound, 0];
      isCollecting = bound !== null; // a bound still drops rows
    };
    atEnd(flush);
    return (row) => {
      if (!isCollecting) return emitRow(row);
      collected = firstRows.add(collected, row);
      const [rows, , bytes] = collected;
      // The factor by which the bytes will grow until there are 2n rows.
      const growth = Math.max(1, (2 * n) / Math.max(rows.length, ESTIMATE_ROWS_MIN));
      if (bytes * growth > memoryBytes * MEMORY_SHARE) flush();
    };
  };
  return {
    ...sort,
    mapSides: [{ open }],
    openReduce(push, task) {
      let left = n;
      const reduce = sort.openReduce((row) => {
        if (left-- > 0) push(row);
      }, task);
      return (key, copies) => {
        if (left > 0) reduce(key, copies);
      };
    },
  };
}
