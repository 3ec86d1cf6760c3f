// The shuffles that fold the rows of each key into accumulators, as for `aggregate()`. A map task
// folds its own rows first, like a Hadoop combiner. To count rows by shop, a task with 1,000 rows
// of one shop shuffles the single count 1,000, and the reduce task merges the counts of all tasks.
//
// Equal keys, such as 1 and 1n, have the same encoding. A key's "form" is the text that tells them
// apart, and is usually empty. Each group keeps the smallest form among its rows, which decides how
// its key is output.
import {
  assert,
  decodeKey,
  isStruct,
  recordText,
  type RowCodec,
  type TotalsSink,
} from '@lisping/core';
import { createToObject } from '@lisping/core/formats';
import type { Aggregation } from '../logical/aggregations.ts';
import type { Aggregate, Totals } from './aggregate.ts';
import { createAggregate, userFunctionsOf } from './aggregators.ts';
import { ACCUMULATOR_BYTES, GroupTable } from './group-table.ts';
import type { Grouping } from './grouping.ts';
import type { Operator, Push } from './operator.ts';
import type { Emit, MapSide, Shuffle, Task } from './task.ts';
import { createTotalsFold, measuring, packingOf, type Member } from './totals.ts';

/** An encoded group key and its form (see `EncodedKey`), as the reduce side receives them. */
interface ShuffledKey {
  readonly key: string;
  readonly form: string;
}

/**
 * Describes a shuffle to `folded`: how to group the rows, what to compute, and how to output a
 * group.
 */
interface Folding<K> {
  readonly grouping: Grouping<K>;
  /** Returns what the aggregates get in place of a row. [default: the row] */
  readonly inputOf?: (row: unknown, key: K) => unknown;
  readonly aggregates: readonly Aggregate[];
  /** The user's functions that the aggregates call for a row. Needed if one of them is custom. */
  readonly userFunctions?: readonly object[];
  /** Pushes the output rows of one group, given its key and the result of each aggregate. */
  readonly finish: (key: ShuffledKey, results: unknown[], push: Push) => void;
}

/**
 * Returns a shuffle that folds the rows of each group with the aggregates, and combines in its map
 * tasks.
 */
export function folded<K>(operator: Operator, folding: Folding<K>): Shuffle {
  const { grouping, aggregates, userFunctions, finish } = folding;
  const { start, add, merge, formOf, resultsOf } = createTotalsFold(operator, aggregates);
  const groupBytesOf = measuring(aggregates, 'groupBytesOf');
  const grownBytesOf = measuring(aggregates, 'bytesOf');
  const bytesOf = (totals: unknown): number =>
    aggregates.length * ACCUMULATOR_BYTES + grownBytesOf(totals as Totals);
  const isBuiltIn = aggregates.every(({ isCustom }) => isCustom !== true);
  const showKey = (key: string): string => recordText(grouping.decode(key));
  const open: MapSide['open'] = (emit, task) => {
    const sink = isBuiltIn ? task.totalsSink() : undefined;
    return sink ? addingToTable(operator, folding, task, sink) : emittingRows(folding, emit);
  };
  return {
    mapSides: [{ open }],
    fold: {
      fold: { start, add, merge },
      isBuiltIn,
      userFunctions,
      bytesOf: isBuiltIn ? bytesOf : undefined,
    },
    packing: packingOf(aggregates),
    openReduce:
      (push, { memoryBytes }) =>
      (key: string, values: Iterable<Totals>) => {
        let merged: Totals | undefined;
        for (const totals of values) {
          merged = merged === undefined ? totals : merge(merged, totals);
          if (groupBytesOf(merged) > memoryBytes)
            throw groupTooLargeError(operator, showKey(key), memoryBytes);
        }
        assert(merged !== undefined, 'a key has at least one value');
        finish({ key, form: formOf(merged) }, resultsOf(merged), push);
      },
    showKey,
  };
}

/** Returns the map side that emits each row, for the engine to fold. */
function emittingRows<K>({ grouping, inputOf }: Folding<K>, emit: Emit): Push {
  return (row) => {
    const key = grouping.keyOf(row);
    const encoded = grouping.encode(key);
    emit(encoded.key, [encoded.form, inputOf ? inputOf(row, key) : row] satisfies Member);
  };
}

/**
 * Returns the map side that folds the rows in a `GroupTable`, and writes the accumulators to
 * `sink`. It is a faster equivalent of `emittingRows`, since it encodes a key once per group and
 * not once per row.
 */
export function addingToTable<K>(
  operator: Operator,
  { grouping, aggregates, inputOf }: Omit<Folding<K>, 'finish'>,
  { atEnd, report }: Task,
  sink: TotalsSink,
): Push {
  const table = new GroupTable(grouping, aggregates, sink);
  let rows = 0;
  atEnd(() => {
    table.drain();
    report('mapOutputRecords', rows);
  });
  return (row) => {
    rows++;
    const key = grouping.keyOf(row);
    try {
      table.add(key, inputOf ? inputOf(row, key) : row);
    } catch (error) {
      throw operator.invalid('value', error);
    }
  };
}

/** `purpose` names what keeps the values. */
export function groupTooLargeError(
  operator: Operator,
  key: string,
  memoryBytes: number,
  purpose = 'collect(), pivot(), or an exact countDistinct() or quantile()',
  hint?: string,
): Error {
  const message = `The values of the group ${key} need more than the ${Math.round(memoryBytes / 2 ** 20)} MiB of a task, for ${purpose}`;
  return operator.error('LISPING_E_GROUP_MEMORY', message, hint);
}

export function aggregate(
  operator: Operator,
  codec: RowCodec,
  grouping: Grouping,
  columns: Readonly<Record<string, Aggregation>>,
): Shuffle {
  const toRow = resultBuilder(operator, grouping, Object.keys(columns));
  return folded(operator, {
    grouping,
    aggregates: Object.values(columns).map((each) => createAggregate(operator, codec, each)),
    userFunctions: Object.values(columns).flatMap(userFunctionsOf),
    finish: (key, results, push) => operator.pass(toRow(key, results), push),
  });
}

/** Returns the function that makes a row of a group's key and the results of its aggregates. */
function resultBuilder(
  operator: Operator,
  grouping: Grouping,
  names: readonly string[],
): (key: ShuffledKey, results: readonly unknown[]) => object {
  const { columns } = grouping;
  const aggregated = new Set(names);
  if (columns?.every((column) => !aggregated.has(column)) === true) {
    const toRow = createToObject([...columns, ...names]);
    return ({ key, form }, results) => {
      const values = decodeKey(key, form) as unknown[];
      for (const result of results) values.push(result);
      return toRow(values);
    };
  }
  const toResults = createToObject(names);
  return ({ key, form }, results) => {
    const decoded = grouping.decode(key, form);
    const row = isStruct(decoded) ? decoded : { key: decoded };
    const taken = names.find((name) => Object.hasOwn(row, name));
    if (taken === undefined) return { ...row, ...toResults(results) };
    const message = `The aggregate "${taken}" has the name of a column of the key`;
    throw operator.error('LISPING_E_JOB_SHAPE', message, 'Rename the aggregate.');
  };
}
