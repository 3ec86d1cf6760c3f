// When the verdict on a `maxRejected` runs, and that skipping it never accepts too many rejections.
import { csv } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { fromRows, outputs, read, tryRead } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const format = csv({ header: true, schema: { id: 'int', n: 'int' } });
const linesOf = (n: (id: number) => string): string =>
  ['id,n', ...Array.from({ length: 10 }, (_, id) => `${id},${n(id)}`), ''].join('\n');
/** Of the 20 records of `feed`, the last 4 are rejected. */
const INPUTS = {
  feed: [linesOf(String), linesOf((id) => (id < 6 ? '1' : 'x'))],
  other: [linesOf(String)],
};
const other = read('other', format);
const tryFeed = (maxRejected: number) => tryRead('feed', format, { maxRejected });
type Feed = ReturnType<typeof tryFeed>;

const PROGRAMS: Record<string, (feed: Feed) => unknown> = {
  'both results': (feed) => outputs({ ...feed }),
  'only the rejected rows': ({ rejected }) => rejected,
  'a repeated branch': ({ rows }) => outputs({ a: rows.union(rows), b: rows.distinct() }),
  'a filter': ({ rows }) => rows.filter(({ id }) => id === 1).select('id'),
  'a limit': ({ rows }) => rows.sortBy('id').limit(1),
  'a sort': ({ rows }) => rows.sortBy('id'),
  'an expectation': ({ rows }) => rows.expect('small', ({ n }) => n < 100),
  'a lookup': ({ rows }) => rows.lookup(other, 'id', 'id', { m: 'n' }).distinct(),
  'the second side of a join': ({ rows }) => other.join(rows, 'id', 'id'),
  'a join with no rows': ({ rows }) =>
    rows.join(
      other.filter(() => false),
      'id',
      'id',
    ),
  'a loop': ({ rows }) => other.iterate((all) => all.union(rows).distinct(), { times: 2 }),
};

const verdictsOf = async (...args: Parameters<typeof runInMemory>): Promise<string[]> => {
  const { summary } = await runInMemory(...args);
  return summary.passes.map(({ name }) => name).filter((name) => name.includes('rejected rows'));
};

describe.each([
  { optimize: false },
  { optimize: true, taskMemoryBytes: 1e6, parts: 2 },
  // The trial of each join gives up early.
  { optimize: true, taskMemoryBytes: 50, fixedTableBytes: 50, splitBytes: 30 },
])('with %j', (options) => {
  test.each(Object.entries(PROGRAMS))('%s is counted in passing', async (_, program) => {
    expect(await verdictsOf(program(tryFeed(0.2)), INPUTS, options)).toEqual([]);
    await expect(runInMemory(program(tryFeed(0.19)), INPUTS, options)).rejects.toThrow(
      'failed for 4 of 20 rows',
    );
  });
});

test('without counters, each verdict runs, and is named after its input', async () => {
  const program = (limit: number) =>
    tryFeed(limit).rows.union(tryRead('other', format, { maxRejected: 0 }).rows);
  expect(await verdictsOf(program(0.2), INPUTS, { hasCounters: false })).toEqual([
    'verdict on the rejected rows of tryRead feed',
    'verdict on the rejected rows of tryRead other',
  ]);
  await expect(runInMemory(program(0.19), INPUTS, { hasCounters: false })).rejects.toThrow(
    '4 of 20 rows',
  );
});

test('a second read of an input, which is not counted, keeps its limit', async () => {
  const program = outputs({ a: tryFeed(1).rows, b: tryFeed(0.19).rows });
  await expect(runInMemory(program, INPUTS)).rejects.toThrow('4 of 20 rows');
});

test('too many rejected rows fail the run before its next pass', async () => {
  const later = other.map(() => expect.unreachable());
  await expect(runInMemory(outputs({ a: tryFeed(0).rows, later }), INPUTS)).rejects.toMatchObject({
    code: 'LISPING_E_EXPECTATION',
    pass: { index: 2, name: 'verdict on the rejected rows of tryRead feed' },
  });
});

test('a tryMap() needs a verdict only in a loop, which limits each round', async () => {
  const numbers = fromRows([1, 2]);
  const halve = (rows: typeof numbers, maxRejected: number) =>
    rows.tryMap((n) => Number(BigInt(n)) / 2, { maxRejected }).rows;
  expect(await verdictsOf(halve(numbers, 0))).toEqual([]);
  const loop = numbers.iterate((rows) => halve(rows, 0.4), { times: 2 });
  await expect(runInMemory(loop)).rejects.toThrow('1 of 2 rows');
});
