// The inputs and the helpers with which the two whole runs of dataset programs are tested.
import type { CheckResult } from '@lisping/sim/check';
import type { Dataset } from '@lisping/core/dataset';
import { expect } from 'vitest';

export type Row = { id: number };

export const failedProperty = ({ properties }: CheckResult) =>
  properties.find(({ status }) => status === 'failed') ?? expect.unreachable();
export const messageOf = ({ properties }: CheckResult, property: string) =>
  properties.find(({ name }) => name === property)?.message;

/** Keeps the first row of each key. Only the ids 4,600 and 4,990 have the same key. */
export const firstOfEachKey = (rows: Dataset<Row>) =>
  rows
    .groupBy(({ id }) => (id === 4990 ? 4600 : id))
    .aggregate((a) => ({
      first: a.fold<number>({
        start: () => -1,
        add: (first, { id }) => (first < 0 ? id : first),
        merge: (left, right) => (left < 0 ? right : left),
      }),
    }));

export type Tally = Record<string, number>;

export const byName = ([a]: [string, number], [b]: [string, number]): number => (a < b ? -1 : 1);

/** Counts the names of each group in an object, whose properties have the order of the rows. */
export function countByName(rows: Dataset<{ group: number; name: string }>) {
  const add = (tally: Tally, name: string, n: number) => ({
    ...tally,
    [name]: (tally[name] ?? 0) + n,
  });
  return rows.groupBy('group').aggregate((a) => ({
    counts: a.fold<Tally>({
      start: () => ({}),
      add: (tally, { name }) => add(tally, name, 1),
      merge: (left, right) => Object.entries(right).reduce((sum, each) => add(sum, ...each), left),
    }),
  }));
}
