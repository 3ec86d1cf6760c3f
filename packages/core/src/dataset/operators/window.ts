// Adds the columns of `window()` to the rows of a sorted group, like SQL's window functions. For a
// group sorted by the values 5, 5 and 8, `rowNumber` gives 1, 2, 3, `rank` gives 1, 1, 3, and a
// `lag` by one row gives null, 5, 5.
//
// The group is streamed. Only as many rows are buffered as the offsets of `lag` and `lead` require.
import { describeValue, isStruct, Queue } from '@lisping/core';
import type { WindowColumn } from '../logical/expressions.ts';
import { getterOf, type Getter } from './keys.ts';
import type { Operator, Push } from './operator.ts';
import { addToSum, decimalSumOf, emptySum, sumOf, type Sum } from './sum.ts';

/** A row of a group, with its encoded sort key. */
export interface SortedRow {
  readonly row: unknown;
  readonly sortKey: string;
}

/**
 * Computes a window column, and is called once per row of a group, in order. `ahead(0)` is the
 * current row, and `ahead(n)` is the nth row after it.
 */
type Column = (ahead: Lookahead) => unknown;
type Lookahead = (offset: number) => SortedRow | undefined;

export function createWindow(
  operator: Operator,
  columns: Readonly<Record<string, WindowColumn>>,
): (rows: Iterator<SortedRow>, push: Push) => void {
  const openers = Object.entries(columns).map(([name, column]) => ({
    name,
    open: openerOf(operator, column),
  }));
  return (rows, push) => {
    const opened = openers.map(({ name, open }) => ({ name, valueOf: open() }));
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
      // Add the columns to a copy, because the selectors of other columns must see the original
      // row.
      const result = copyOf(operator, current.row);
      for (const { name, valueOf } of opened) {
        if (Object.hasOwn(result, name)) throw takenError(operator, name);
        result[name] = valueOf(ahead);
      }
      operator.pass(result, push);
    }
  };
}

/** Returns the function that starts a column for a new group. */
function openerOf(operator: Operator, column: WindowColumn): () => Column {
  switch (column.kind) {
    case 'rowNumber':
    case 'rank':
    case 'denseRank':
      return () => numbering(column.kind);
    case 'lag': {
      const get = getterOf(operator, column.value);
      return () => lag(get, column.offset);
    }
    case 'lead': {
      const get = getterOf(operator, column.value);
      return () => (ahead) => {
        const later = ahead(column.offset);
        return later === undefined ? null : get(later.row);
      };
    }
    case 'sum': {
      const get = getterOf(operator, column.value);
      return () => runningSum(operator, get, column.isDecimal ? decimalSumOf : sumOf);
    }
  }
}

function numbering(kind: 'rowNumber' | 'rank' | 'denseRank'): Column {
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

function lag(get: Getter, offset: number): Column {
  const values = new Queue<unknown>();
  return (ahead) => {
    values.push(get(ahead(0)?.row));
    return values.length > offset ? values.shift() : null;
  };
}

function runningSum(operator: Operator, get: Getter, resultOf: (sum: Sum) => unknown): Column {
  const total = emptySum();
  return (ahead) => {
    try {
      return resultOf(addToSum(total, get(ahead(0)?.row)));
    } catch (error) {
      throw operator.invalid('value', error);
    }
  };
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
