// Adds the columns of `window()` to the rows of a sorted group, like SQL's window functions. For a
// group sorted by the values 5, 5 and 8, `rowNumber` gives 1, 2, 3, `rank` gives 1, 1, 3, and a
// `lag` by one row gives null, 5, 5.
//
// The group is streamed. Only as many rows are buffered as the offsets and the frames require. For
// the frame 'all', `ntile` and `percentRank`, the group is read twice, and spills to a file in
// between if it is large.
import { describeValue, isStruct, Queue, recordText, type RowCodec } from '@lisping/core';
import type { WindowColumn } from '../../logical/window-columns.ts';
import { groupTooLargeError } from '../folds.ts';
import { getterOf, type Getter } from '../keys.ts';
import type { Operator, Push } from '../operator.ts';
import { RowBuffer } from '../row-buffer.ts';
import type { Task } from '../task.ts';
import type { SortedRow } from './bounds.ts';
import { createFrameColumn, type Column, type Lookahead, type OpenColumn } from './frames.ts';

export type { SortedRow };

const FRAME_HINT =
  'Use a smaller frame, aggregate the rows by day or by hour first, or give the tasks more memory. In place of a frame that reaches the last row, sort the other way and start at the first, as in `{ rows: [Infinity, 0] }`. The approximate aggregates need less memory than collect(), countDistinct() and quantile().';

/** Returns true if a column compares the sort keys of the rows. */
export function findsTies(column: WindowColumn): boolean {
  if (column.kind === 'aggregate') return column.frame.kind === 'range';
  return column.kind === 'rank' || column.kind === 'denseRank' || column.kind === 'percentRank';
}

export function createWindow(
  operator: Operator,
  codec: RowCodec,
  columns: Readonly<Record<string, WindowColumn>>,
): (key: unknown, rows: IterableIterator<SortedRow>, task: Task, push: Push) => void {
  const names = Object.keys(columns);
  const openers = Object.values(columns).map((column) => openerOf(operator, codec, column));
  return (key, rows, task, push) => {
    const checkMemory = (bytes: number): void => {
      if (bytes > task.memoryBytes)
        throw groupTooLargeError(
          operator,
          recordText(key),
          task.memoryBytes,
          'the frame of a window',
          FRAME_HINT,
        );
    };
    let buffer: RowBuffer | undefined;
    try {
      const opened = openers.map((open) => open(checkMemory));
      if (opened.every(({ preview }) => preview === undefined))
        return addColumns(operator, names, opened, rows, push);
      buffer = new RowBuffer(task);
      for (const each of rows) {
        for (const { preview } of opened) preview?.(each.row);
        buffer.add(each, each.bytes);
      }
      // The cast is safe, since the buffer gives back what it has got.
      addColumns(operator, names, opened, buffer[Symbol.iterator]() as Iterator<SortedRow>, push);
    } catch (error) {
      throw operator.invalid('value', error);
    } finally {
      buffer?.close();
    }
  };
}

function addColumns(
  operator: Operator,
  names: readonly string[],
  columns: readonly Column[],
  rows: Iterator<SortedRow>,
  push: Push,
): void {
  const queue = new Queue<SortedRow>();
  const ahead: Lookahead = (offset) => {
    while (queue.length <= offset) {
      const next = rows.next();
      if (next.done === true) return undefined;
      queue.push(next.value);
    }
    return queue.at(offset);
  };
  for (let current = ahead(0); current !== undefined; queue.shift(), current = ahead(0)) {
    // Add the columns to a copy, because the selectors of other columns must see the original row.
    const result = copyOf(operator, current.row);
    for (let at = 0; at < names.length; at++) {
      const name = names[at]!;
      if (Object.hasOwn(result, name)) throw takenError(operator, name);
      result[name] = columns[at]!.next(ahead);
    }
    operator.pass(result, push);
  }
}

function openerOf(operator: Operator, codec: RowCodec, column: WindowColumn): OpenColumn {
  switch (column.kind) {
    case 'rowNumber':
    case 'rank':
    case 'denseRank':
      return () => ({ next: numbering(column.kind) });
    case 'percentRank':
      return () => withGroupSize('rank', (rank, size) => (rank - 1) / Math.max(1, size - 1));
    case 'ntile':
      return () => withGroupSize('rowNumber', (row, size) => findBucket(row, size, column.n));
    case 'lag': {
      const get = getterOf(operator, column.value);
      return () => ({ next: lag(get, column.offset) });
    }
    case 'lead': {
      const get = getterOf(operator, column.value);
      const next: Column['next'] = (ahead) => {
        const later = ahead(column.offset);
        return later === undefined ? null : get(later.row);
      };
      return () => ({ next });
    }
    case 'fill': {
      const get = getterOf(operator, column.value);
      return () => ({ next: fill(get) });
    }
    case 'aggregate':
      return createFrameColumn(operator, codec, column);
  }
}

function numbering(kind: 'rowNumber' | 'rank' | 'denseRank'): (ahead: Lookahead) => number {
  const numbers = { rowNumber: 0, rank: 0, denseRank: 0 };
  let previous: string | undefined;
  return (ahead) => {
    const sortKey = ahead(0)?.sortKey;
    numbers.rowNumber++;
    if (sortKey !== previous) {
      numbers.rank = numbers.rowNumber;
      numbers.denseRank++;
    }
    previous = sortKey;
    return numbers[kind];
  };
}

/** Returns a column that `f` computes from a numbering and the number of rows in the group. */
function withGroupSize(
  kind: 'rowNumber' | 'rank',
  f: (number: number, size: number) => number,
): Column {
  const nextNumber = numbering(kind);
  let size = 0;
  return { preview: () => size++, next: (ahead) => f(nextNumber(ahead), size) };
}

/** Returns the bucket of a row, both from 1. As in SQL, 7 rows fill 3 buckets with 3, 2 and 2. */
function findBucket(row: number, size: number, buckets: number): number {
  const smallSize = Math.floor(size / buckets);
  const largeBuckets = size % buckets;
  const isInLarge = row <= largeBuckets * (smallSize + 1);
  return Math.ceil(isInLarge ? row / (smallSize + 1) : (row - largeBuckets) / smallSize);
}

function lag(get: Getter, offset: number): Column['next'] {
  const values = new Queue<unknown>();
  return (ahead) => {
    values.push(get(ahead(0)?.row));
    return values.length > offset ? values.shift() : null;
  };
}

function fill(get: Getter): Column['next'] {
  let last: unknown = null;
  return (ahead) => (last = get(ahead(0)?.row) ?? last);
}

function copyOf(operator: Operator, row: unknown): Record<string, unknown> {
  if (isStruct(row)) return { ...row };
  const message = `window() adds columns to an object, but the row is ${describeValue(row)}`;
  throw operator.error(
    'LISPING_E_ROW',
    message,
    'Turn the rows into objects first, as in `map(([left, right]) => ({ ...left, ...right }))`.',
  );
}

function takenError(operator: Operator, name: string): Error {
  const message = `The window column "${name}" has the name of a column of the row`;
  return operator.error('LISPING_E_JOB_SHAPE', message, 'Rename the window column.');
}
