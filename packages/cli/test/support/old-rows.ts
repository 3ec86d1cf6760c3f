// Programs that update their table, append to it, or replace the partitions that get rows, with the result of each.
import { scratch } from '@lisping/test-support/cli';
import { fromRows, run, tryRead, type Dataset } from 'lisping';
import { expect } from 'vitest';
import { FORMAT, TABLE, writeCities } from './city-table.ts';

type Row = { id: number; city: string };
/** The ids that the table has afterward, or the message of the refusal. */
export type Case = [title: string, program: Dataset<Row>, result: number[] | string];

export const OLD = ['0 Oslo', '1 Lima', '2 Oslo'];
export const CHANGES = fromRows([
  { id: 1, city: 'Oslo' },
  { id: 3, city: 'Rome' },
]);
export const ON_ID = ['id', 'id'] as const;
const isOslo = ({ city }: Row): boolean => city === 'Oslo';
const shift = (row: Row): Row => ({ ...row, id: row.id + 5 });
const OSLO = TABLE.filter(isOslo);
const UNMATCHED = TABLE.antiJoin(CHANGES, ...ON_ID);
export const MERGED = TABLE.merge(CHANGES, ...ON_ID);

// prettier-ignore
export const UPDATES: Case[] = [
  ['map', TABLE.map(shift).sortBy('id'), [5, 6, 7]],
  ['updateWhere', TABLE.updateWhere(isOslo, shift), [1, 5, 7]],
  ['the right side of a full join', CHANGES.fullJoin(TABLE, ...ON_ID).map(([change, row]) => change ?? row ?? expect.unreachable()), [0, 1, 2, 3]],
  ['a join with a total', TABLE.crossJoin(TABLE.aggregate((a) => ({ n: a.count() }))).map(([row]) => row), [0, 1, 2]],
  ['anything in the changes', TABLE.merge(OSLO.flatMap((row) => [shift(row)]), ...ON_ID), [0, 1, 2, 5, 7]],
  ['selections at the end', MERGED.filter(isOslo).distinct().sortBy('id'), [0, 1, 2]],
  ['the first of each key', TABLE.union(CHANGES).groupBy('id').sortBy('city').limit(1), [0, 1, 2, 3]],
  ['delete and insert', UNMATCHED.union(CHANGES).map(shift), [5, 6, 7, 8]],
  ['a bypassed selection', OSLO.map(shift).union(CHANGES).union(TABLE.filter((row) => !isOslo(row))), [1, 1, 3, 5, 7]],
  ['a loop that keeps all rows', TABLE.iterate((rows) => rows.map(shift), { times: 2 }), [10, 11, 12]],
  ['filter and map', OSLO.map(shift), 'filter() comes before map()'],
  ['a selection on both branches', OSLO.map(shift).union(OSLO), 'filter() comes before map()'],
  ['a branch that only consults', OSLO.union(CHANGES.antiJoin(TABLE, ...ON_ID)).sortBy('id'), 'filter() comes before union()'],
  ['a change between antiJoin and union', UNMATCHED.map(shift).union(CHANGES), 'antiJoin() comes before map()'],
  ['the next round of a loop', TABLE.iterate((rows) => rows.map(shift).filter(isOslo), { times: 2 }), 'filter() comes before map()'],
  ['tryRead', tryRead('t', FORMAT).rows.map(shift), 'tryRead() comes before map()'],
  ['only new rows', CHANGES.antiJoin(TABLE, ...ON_ID), 'only the argument of antiJoin()'],
  ['an inner join', TABLE.join(CHANGES, ...ON_ID).map(([, change]) => change), 'join() may drop'],
  ['an aggregate', TABLE.groupBy('city').aggregate((a) => ({ id: a.max('id') })), 'aggregate() may drop'],
];

// prettier-ignore
export const APPENDS: Case[] = [
  ['only new rows', CHANGES.antiJoin(TABLE, ...ON_ID), [0, 1, 2, 3]],
  ['derived rows', OSLO.map(shift), [0, 1, 2, 5, 7]],
  ['a selection', OSLO.select('id', 'city'), 'there twice'],
  ['a merge', MERGED.map(shift), 'there twice'],
  ['a reversed merge', CHANGES.merge(TABLE, ...ON_ID), 'there twice'],
  ['updateWhere', TABLE.updateWhere(isOslo, shift), 'there twice'],
];

export const WRITTEN: Case[] = [
  ['one partition', OSLO.map(shift), [1, 5, 7]],
  ['a merge', MERGED, 'if merge() took'],
  ['updateWhere', TABLE.updateWhere(isOslo, shift), 'if updateWhere() took'],
];

export async function createTable(delta: boolean): Promise<string> {
  const output = `${scratch()}/t`;
  await run(writeCities('Oslo', 'Lima', 'Oslo'), { output, delta });
  return output;
}
