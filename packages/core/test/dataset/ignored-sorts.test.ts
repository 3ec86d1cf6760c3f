// The warning about a sortBy() whose order nothing uses.
import { WARNINGS } from '@lisping/core';
import { jsonLines } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { fromRows, outputs, type Dataset } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const rows = fromRows([{ id: 1, n: 2 }]);
const sorted = rows.sortBy('n');
const groups = rows.groupBy('id').sortBy('n');
const all = <T>(_: unknown, group: Iterable<T>): T[] => [...group];
const counted = sorted.aggregate((a) => ({ n: a.count() }));
const REPLACED = 'has no effect, since a later sortBy() replaces its order';

async function warningsOf(program: unknown) {
  const { summary } = await runInMemory(program);
  return summary.warnings.filter(({ code }) => code === 'LISPING_W_SORT_IGNORED');
}

// prettier-ignore
test.each<[string, unknown]>([
  ['has no effect on "distinct"', sorted.map((row) => row).distinct()],
  ['has no effect on "aggregate"', counted],
  ['has no effect on "aggregate by id"', sorted.groupBy('id').aggregate((a) => ({ top: a.first(1, 'n') }))],
  ['has no effect on "aggregate by id"', groups.aggregate((a) => ({ n: a.count() }))],
  ['has no effect on "flatMapGroups by id, sorted by id"', sorted.groupBy('id').sortBy('id').flatMapGroups(all)],
  ['has no effect on "flatMapGroups by id"', outputs({ sorted, grouped: sorted.groupBy('id').flatMapGroups(all) })],
  ['has no effect on "join rows with rows on id"', rows.join(sorted, 'id', 'id')],
  ['has no effect on "semiJoin rows with rows on id (broadcast)"', sorted.semiJoin(rows, 'id', 'id', { broadcast: true })],
  ['has no effect on "crossJoin rows with rows"', rows.crossJoin(sorted)],
  ['has no effect on "union"', outputs({ rows, both: sorted.union(sorted) })],
  ['has no effect on "iterate"', sorted.iterate((current) => current, { times: 2 })],
  ['has no effect on "iterate"', rows.iterate((current) => current.sortBy('n'), { times: 2 })],
  [REPLACED, sorted.filter(() => true).sortBy('id')],
  [REPLACED, sorted.sortBy('id').limit(1)],
  [REPLACED, groups.sortBy('id').flatMapGroups(all)],
])('%#: sortBy(n) %s', async (problem, program) => {
  expect(await warningsOf(program)).toMatchObject([{ message: `sortBy(n) ${problem}`, count: 1 }]);
});

test('it is a stop only if nothing uses the order, and the next step depends on one', async () => {
  const grouped = sorted.groupBy('id').flatMapGroups(all);
  expect(await warningsOf(grouped)).toMatchObject([{ severity: 'stop' }]);
  expect(await warningsOf(outputs({ sorted, grouped }))).toMatchObject([{ severity: 'doubt' }]);
  expect(await warningsOf(counted)).toMatchObject([{ severity: 'doubt' }]);
});

test('a pivot uses or needs an order if its aggregate does', async () => {
  const listed = groups.aggregate((a) => ({ v: a.pivot('n', (a) => a.collect('n')) }));
  expect(await warningsOf(listed)).toEqual([]);
  const first = sorted.aggregate((a) => ({ v: a.pivot('n', (a) => a.first(1)) }));
  expect(await warningsOf(first)).toMatchObject([{ severity: 'stop' }]);
});

test('counts the calls', async () => {
  expect(await warningsOf(sorted.sortBy('id').distinct())).toMatchObject([{ count: 2 }]);
});

// prettier-ignore
test.each<[string, unknown]>([
  ['an output', sorted.flatMap((row) => [row]).select('id')],
  ['partitions', sorted.write(jsonLines(), { partitionBy: ['id'] })],
  ['one of two outputs', outputs({ sorted, counted })],
  ['a limit', sorted.limit(2).limit(1).sortBy('id').limit(1).distinct()],
  ['a limit beside another use', sorted.limit(1).crossJoin(counted)],
  ['a limit in a loop', rows.iterate((current) => current.sortBy('n').limit(1), { times: 2 })],
  ['flatMapGroups', groups.flatMapGroups(all).distinct()],
  ['one of two uses of the groups', groups.flatMapGroups(all).union(groups.aggregate((a) => ({ n: a.count() })))],
])('an order is used by %s', async (_, program) => {
  expect(await warningsOf(program)).toEqual([]);
});

describe('the methods that the hint lists are those that keep an order', () => {
  const byN = fromRows([1, 2, 3].map((id) => ({ id, n: id % 3, extra: 0 }))).sortBy('n');
  const isNone = (): boolean => false;
  /** Every method that takes one row at a time, with arguments that keep each row. */
  const STEPS: Record<string, (rows: typeof byN) => Dataset<{ id: number }>> = {
    map: (rows) => rows.map((row) => row),
    tryMap: (rows) => rows.tryMap((row) => row).rows,
    flatMap: (rows) => rows.flatMap((row) => [row]),
    filter: (rows) => rows.filter(() => true),
    select: (rows) => rows.select('id'),
    drop: (rows) => rows.drop('extra'),
    dropNulls: (rows) => rows.dropNulls('n'),
    sample: (rows) => rows.sample(1, { by: 'id' }),
    updateWhere: (rows) => rows.updateWhere(isNone, (row) => row),
    deleteWhere: (rows) => rows.deleteWhere(isNone),
    limit: (rows) => rows.limit(9),
    cache: (rows) => rows.cache(),
    distinct: (rows) => rows.distinct(),
    expect: (rows) => rows.expect('any', () => true),
    expectUnique: (rows) => rows.expectUnique('id'),
    expectCount: (rows) => rows.expectCount({ min: 1 }),
  };
  const [, list = ''] =
    /keep an order are (.*?)\. /.exec(WARNINGS.LISPING_W_SORT_IGNORED.hint) ?? [];
  const listed = list
    .replace('the expectations', 'expect(), expectUnique(), expectCount()')
    .match(/\w+(?=\(\))/g);

  test('each of them is tested', () => {
    expect(Object.keys(STEPS)).toEqual(expect.arrayContaining(listed ?? expect.unreachable()));
  });

  test.each(Object.entries(STEPS))('%s', async (name, step) => {
    const program = step(byN).map(({ id }) => id);
    const isListed = listed?.includes(name) ?? false;
    expect((await warningsOf(program)).length === 0).toBe(isListed);
    if (isListed)
      expect(Object.values((await runInMemory(program)).parts).join('')).toBe('3\n1\n2\n');
  });
});
