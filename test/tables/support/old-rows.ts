// Programs that update their table, append to it, or replace the partitions that get rows, with the
// result of each.
import { scratch } from '../../support/cli.ts';
import { DELETE, fromRows, run, tryRead, type Dataset } from 'lisping';
import { expect } from 'vitest';
import { FORMAT, TABLE, writeCities } from '../../support/city-table.ts';

type Row = { id: number; city: string };
/** The ids that the table has afterward, or the message of the refusal. */
export type Case = [title: string, program: Dataset<Row>, result: number[] | string];

export const OLD = ['0 Oslo', '1 Lima', '2 Oslo'];
const CHANGES = fromRows([
  { id: 1, city: 'Oslo' },
  { id: 3, city: 'Rome' },
]);
export const ON_ID = ['id', 'id'] as const;
const isOslo = ({ city }: Row): boolean => city === 'Oslo';
const shift = (row: Row): Row => ({ ...row, id: row.id + 5 });
const OSLO = TABLE.filter(isOslo);
export const MERGED = TABLE.merge(CHANGES, ...ON_ID);

// prettier-ignore
export const UPDATES: Case[] = [
  ['map', TABLE.map(shift).sortBy('id'), [5, 6, 7]],
  ['updateWhere', TABLE.updateWhere(isOslo, shift), [1, 5, 7]],
  ['the right side of a full join', CHANGES.fullJoin(TABLE, ...ON_ID).map(([change, row]) => change ?? row ?? expect.unreachable()), [0, 1, 2, 3]],
  ['a join with a total', TABLE.crossJoin(TABLE.aggregate((a) => ({ n: a.count() }))).map(([row]) => row), [0, 1, 2]],
  ['anything in the changes', TABLE.merge(OSLO.flatMap((row) => [shift(row)]), ...ON_ID), [0, 1, 2, 5, 7]],
  ['deleteWhere, in any place', MERGED.deleteWhere(isOslo).map(shift), [8]],
  ['delete and insert', TABLE.deleteMatching(CHANGES, ...ON_ID).map(shift).union(CHANGES), [1, 3, 5, 7]],
  ['the DELETE of a merge', TABLE.merge(CHANGES, ...ON_ID, () => DELETE), [0, 2]],
  ['all but the first of each key', TABLE.groupBy('city').sortBy('id').window((w) => ({ n: w.rowNumber() })).deleteWhere(({ n }) => n > 1).drop('n'), [0, 1]],
  ['a branch that adds rows', OSLO.map(shift).union(TABLE), [0, 1, 2, 5, 7]],
  ['a filter', OSLO, 'filter() may drop'],
  ['two filters', OSLO.map(shift).union(TABLE.filter((row) => !isOslo(row))), 'filter() may drop'],
  ['dropNulls', TABLE.dropNulls('city'), 'dropNulls() may drop'],
  ['an antiJoin', TABLE.antiJoin(CHANGES, ...ON_ID).union(CHANGES), 'antiJoin() may drop'],
  ['tryRead', tryRead('t', FORMAT).rows, 'tryRead() may drop'],
  ['only new rows', CHANGES.antiJoin(TABLE, ...ON_ID), 'no current row'],
];

// prettier-ignore
export const APPENDS: Case[] = [
  ['only new rows', CHANGES.antiJoin(TABLE, ...ON_ID), [0, 1, 2, 3]],
  ['derived rows', OSLO.map(shift), 'there twice'],
  ['a merge', MERGED, 'there twice'],
];

export const WRITTEN: Case[] = [
  ['only new rows', CHANGES.antiJoin(TABLE, ...ON_ID), [0, 1, 2, 3]],
  ['one partition', OSLO.map(shift), 'can reach the output'],
  ['a merge', MERGED, 'can reach the output'],
];

export async function createTable(delta: boolean): Promise<string> {
  const output = `${scratch()}/t`;
  await run(writeCities('Oslo', 'Lima', 'Oslo'), { output, delta });
  return output;
}
