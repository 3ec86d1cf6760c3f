// The frames of `w.aggregate()`, and the other uses of a group's order.
import { decimal } from '@lisping/core';
import { addTime, jsonLines } from '@lisping/core/formats';
import { caseCount } from '@lisping/test-support/cases';
import { duckdb } from '@lisping/test-support/duckdb';
import * as fc from 'fast-check';
import { expect, expectTypeOf, test } from 'vitest';
import { desc, fromRows, nullsLast, read, type Frame } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

async function rowsOf(...args: Parameters<typeof runInMemory>): Promise<unknown[]> {
  const { parts } = await runInMemory(...args);
  const lines = Object.values(parts).join('').trimEnd().split('\n');
  return lines.map((line): unknown => JSON.parse(line));
}

const schema = { id: 'int', site: 'int?', k: 'int?', at: 'timestamp?', n: 'int?' } as const;
const readings = read('t', jsonLines({ schema }));

const smallInteger = (max: number) => fc.option(fc.nat(max), { freq: 6 });
const tables = fc
  .array(fc.record({ site: smallInteger(1), k: smallInteger(40), n: smallInteger(9) }), {
    minLength: 1,
    maxLength: 80,
    size: 'max',
  })
  .map((rows) =>
    rows.map((row, id) => {
      const at = row.k === null ? null : new Date(Date.UTC(2026, 0, 27, 60 * row.k)).toISOString();
      return { ...row, id, at };
    }),
  );

type FrameCase = [frame: Frame | undefined, key: 'id' | 'k' | 'at', sql: string];

/** Returns a frame that looks both ways. `unit` is that of a duration. */
function between(key: FrameCase[1], before: number, after: number, unit?: string): FrameCase {
  const toExtent = (n: number) => (unit && n !== 0 && n !== Infinity ? { [unit]: n } : n);
  const toSql = (n: number, side: string, otherSide: string): string => {
    if (n === 0) return 'current row';
    if (n === Infinity) return `unbounded ${side}`;
    const size = unit ? `interval ${Math.abs(n)} ${unit}` : Math.abs(n);
    return `${size} ${n > 0 ? side : otherSide}`;
  };
  const bounds = `between ${toSql(before, 'preceding', 'following')} and ${toSql(after, 'following', 'preceding')}`;
  if (key === 'id') return [{ rows: [before, after] }, key, `rows ${bounds}`];
  return [{ range: [toExtent(before), toExtent(after)] }, key, `range ${bounds}`];
}

const extentPairs = (max: number) => {
  const extent = fc.option(fc.integer({ min: -max, max }), { nil: Infinity });
  return fc
    .tuple(extent, extent)
    .filter(([before, after]) => before + after >= (before < 0 ? 1 : 0));
};

const twoSidedFrames = fc.oneof(
  extentPairs(6).map((pair) => between('id', ...pair)),
  extentPairs(6).map((pair) => between('k', ...pair)),
  extentPairs(12).map((pair) => between('at', ...pair, 'days')),
  extentPairs(2).map((pair) => between('at', ...pair, 'months')),
);

/** A frame, its sort key, and its SQL. The frames of rows need a key without ties. */
const backwardFrames = fc
  .nat(12)
  .chain((n) =>
    fc.constantFrom<FrameCase>(
      [undefined, 'id', 'rows unbounded preceding'],
      [{ rows: n }, 'id', `rows ${n} preceding`],
      [{ range: n }, 'k', `range ${n} preceding`],
      [{ range: Infinity }, 'k', 'range unbounded preceding'],
      [{ range: { days: n } }, 'at', `range interval ${n} days preceding`],
      [{ range: { hours: 30 * n } }, 'at', `range interval ${30 * n} hours preceding`],
      [{ range: { months: 1 } }, 'at', 'range interval 1 month preceding'],
      ['all', 'k', 'rows between unbounded preceding and unbounded following'],
    ),
  );

type Reading = Record<'id' | 'k' | 'n', number | null> & { at: string | Date | null };

/** Each way to sort by a column, and its SQL. */
const orders = fc.constantFrom<[(key: keyof Reading) => never, string]>(
  [(key) => key as never, 'asc nulls first'],
  [(key) => desc(key) as never, 'desc nulls last'],
  [(key) => nullsLast(key) as never, 'asc nulls last'],
  [(key) => ((row: Reading) => desc(row[key])) as never, 'desc nulls last'],
  [(key) => ((row: Reading) => nullsLast(row[key])) as never, 'asc nulls last'],
);

/** Modifies its accumulator, and makes a part of the other one its own. */
const tally = {
  start: (): { inner: { total: number } | null } => ({ inner: null }),
  add(sum: { inner: { total: number } | null }, row: { n: number | null }) {
    (sum.inner ??= { total: 0 }).total += row.n ?? 0;
    return sum;
  },
  merge(a: { inner: { total: number } | null }, b: { inner: { total: number } | null }) {
    if (a.inner === null) a.inner = b.inner;
    else a.inner.total += b.inner?.total ?? 0;
    return a;
  },
};

test.each([
  ['ends at its row', backwardFrames],
  ['looks both ways', twoSidedFrames],
])('a frame that %s gives the results of DuckDB', (_, frames) =>
  fc.assert(
    fc.asyncProperty(
      tables,
      frames,
      orders,
      async (rows, [frame, key, sql], [toSortKey, order]) => {
        const program = readings
          .groupBy('site')
          .sortBy(toSortKey(key))
          .window((w) => ({
            rows: w.aggregate((a) => a.count(), frame),
            known: w.aggregate((a) => a.count('n'), frame),
            sum: w.aggregate((a) => a.sum('n'), frame),
            mean: w.aggregate((a) => a.mean('n'), frame),
            max: w.aggregate((a) => a.max('n'), frame),
            kinds: w.aggregate((a) => a.countDistinct('n'), frame),
            roughly: w.aggregate((a) => a.approxCountDistinct('n'), frame),
            median: w.aggregate((a) => a.quantile('n', 0.5), frame),
            own: w.aggregate((a) => a.fold(tally), frame),
            least: w.aggregate(
              (a) => a.minBy('id', (r) => (r.n === null ? null : [r.n, r.id])),
              frame,
            ),
            latest: w.aggregate((a) => a.maxBy('id', 'id'), frame),
            cells: w.aggregate((a) => a.pivot('n', (a) => a.fold(tally)), frame),
          }))
          .sortBy('id')
          .map((r) => [
            r.rows,
            r.known,
            r.sum,
            r.mean,
            r.max,
            r.kinds,
            r.roughly,
            r.median,
            r.own.inner?.total ?? 0,
            r.least,
            r.latest,
            Object.keys(r.cells).length,
            r.cells[3]?.inner?.total ?? 0,
          ]);
        const lines = rows.map((row) => JSON.stringify(row));
        const engine = { optimize: true, splitBytes: 700, memoryBytes: 2000, parallelism: 2 };
        const ours = await rowsOf(program, { t: [lines.join('\n')] }, engine);

        const values = rows.map(
          ({ id, site, k, at, n }) =>
            `(${id}, ${site}::int, ${k}::int, ${at && `'${at}'`}::timestamp, ${n}::int)`,
        );
        const sum = 'coalesce(sum(n) over w, 0)';
        const kinds = 'count(distinct n) over w';
        const columns = [
          'count(*) over w',
          'count(n) over w',
          sum,
          'avg(n) over w',
          'max(n) over w',
          kinds,
          kinds,
          'median(n) over w',
          sum,
          'arg_min(id, 100 * n + id) over w',
          'max(id) over w',
          kinds,
          'coalesce(sum(n) filter (n = 3) over w, 0)',
        ];
        expect(ours).toEqual(
          await duckdb(`select ${columns.map((each) => `(${each})::double`).join()}
          from (values ${values.join()}) t(id, site, k, "at", n)
          window w as (partition by site order by "${key}" ${order} ${sql}) order by id`),
        );
      },
    ),
    { numRuns: caseCount(250, { quick: 30, ci: 60 }) },
  ),
);

test('a range of Decimals is exact, and one of months follows the calendar', async () => {
  const count = (keys: readonly (string | ReturnType<typeof decimal>)[], frame: Frame) =>
    rowsOf(
      fromRows(keys.map((key) => ({ key })))
        .groupBy()
        .sortBy('key')
        .window((w) => ({ n: w.aggregate((a) => a.count(), frame) }))
        .map(({ n }) => n),
    );
  expect(
    await count(
      ['0.1', '0.4', '0.41'].map((each) => decimal(each)),
      { range: 0.3 },
    ),
  ).toEqual([1, 2, 2]);
  expect(await count(['2026-02-27', '2026-02-28', '2026-03-31'], { range: { months: 1 } })).toEqual(
    [1, 2, 2],
  );
  await expect(
    count(['2026-03-01T10:00-09:00', '2026-03-01T11:00Z'], { range: { days: 1 } }),
  ).rejects.toThrow('not in the order of its time');
  await expect(count(['2026-03-01'], { range: 6 })).rejects.toThrow(
    'needs a number as the sort key',
  );
});

test('a row returns to a frame of months at the end of a longer month', async () => {
  const times = ['02-28T00:30', '02-28T12:00', '03-30T23:00', '03-31T01:00', '04-02T00:00'];
  const frame = { range: { months: 1 } };
  const program = fromRows(times.map((time, id) => ({ id, at: `2026-${time}Z` })))
    .groupBy()
    .sortBy('at')
    .window((w) => ({
      min: w.aggregate((a) => a.min('id'), frame),
      ids: w.aggregate((a) => a.collect('id'), frame),
    }))
    .map(({ min, ids }) => `${min}: ${ids.join()}`);
  expect(await rowsOf(program)).toEqual(['0: 0', '0: 0,1', '2: 2', '1: 1,2,3', '2: 2,3,4']);
});

test('a frame of months agrees with a search of all rows, where its bounds move back', () => {
  const hours = fc.uniqueArray(fc.nat(24 * 5), { minLength: 1, maxLength: 12, size: 'max' });
  const addMonths = (time: number, months: number): number =>
    Math.abs(months) === Infinity ? months : addTime(new Date(time), { months }).getTime();
  return fc.assert(
    fc.asyncProperty(hours, extentPairs(2), fc.boolean(), async (offsets, pair, isDescending) => {
      // The last days of five months.
      const times = [0, 1, 2, 3, 4].flatMap((month) =>
        offsets.map((hour) => Date.UTC(2026, month, -3, hour + month)),
      );
      const [frame] = between('at', ...pair, 'months');
      const program = fromRows(times.map((time) => ({ time, at: new Date(time) })))
        .groupBy()
        .sortBy(isDescending ? desc('at') : 'at')
        .window((w) => ({
          rows: w.aggregate((a) => a.count(), frame),
          kinds: w.aggregate((a) => a.countDistinct('time'), frame),
          all: w.aggregate((a) => a.collect('time'), frame),
        }))
        .sortBy('time')
        .map(({ rows, kinds, all }) => [rows, kinds, all.toSorted((a, b) => a - b)]);
      const [earlier, later] = isDescending ? pair.toReversed() : pair;
      const sorted = times.toSorted((a, b) => a - b);
      const expected = sorted.map((time) => {
        const from = addMonths(time, -earlier!);
        const to = addMonths(time, later!);
        const all = sorted.filter((other) => other >= from && other <= to);
        return [all.length, all.length, all];
      });
      expect(await rowsOf(program)).toEqual(expected);
    }),
    { numRuns: caseCount(100, { quick: 15, ci: 25 }) },
  );
});

test('a range of 0 and Infinity needs no number as its sort key', async () => {
  const program = fromRows(['a', 'b', 'b', 'c'].map((name) => ({ name, n: 1 })))
    .groupBy()
    .sortBy('name', 'n')
    .window((w) => ({
      ties: w.aggregate((a) => a.count(), { range: [0, 0] }),
      rest: w.aggregate((a) => a.count(), { range: [0, Infinity] }),
    }))
    .map(({ ties, rest }) => `${ties} ${rest}`);
  expect(await rowsOf(program)).toEqual(['1 4', '2 3', '2 3', '1 1']);
});

test('ntile and percentRank give the results of DuckDB, also if the group spills', () =>
  fc.assert(
    fc.asyncProperty(
      tables,
      fc.integer({ min: 1, max: 50 }),
      orders,
      async (rows, n, [toSortKey, order]) => {
        const program = readings
          .groupBy('site')
          .sortBy(toSortKey('n'))
          .window((w) => ({ row: w.rowNumber(), tile: w.ntile(n), share: w.percentRank() }))
          .sortBy('site', 'row')
          .map(({ tile, share }) => [tile, share]);
        const t = [rows.map((row) => JSON.stringify(row)).join('\n')];
        const engine = { optimize: true, splitBytes: 700, hostMemoryBytes: 4000 };
        const values = rows.map((row) => `(${row.site}::int, ${row.n}::int)`);
        expect(await rowsOf(program, { t }, engine)).toEqual(
          await duckdb(`select (ntile(${n}) over w)::double, percent_rank() over w
          from (values ${values.join()}) t(site, n) window w as (partition by site order by n ${order})
          order by site nulls first, 1, 2`),
        );
      },
    ),
    { numRuns: caseCount(100, { quick: 15, ci: 25 }) },
  ));

test('only what a frame must hold counts against the memory', async () => {
  const groups = fromRows(Array.from({ length: 3000 }, (_, id) => ({ id, kind: id % 7 })))
    .groupBy()
    .sortBy('id');
  const small = { hostMemoryBytes: 20_000 };
  const count = (column: 'id' | 'kind', frame?: Frame) =>
    runInMemory(
      groups.window((w) => ({ n: w.aggregate((a) => a.countDistinct(column), frame) })),
      {},
      small,
    );
  await count('kind');
  await count('kind', { rows: [Infinity, -5] });
  await count('kind', { range: [Infinity, 5] });
  await count('id', { range: [-5, 10] });
  const tooLarge = { code: 'LISPING_E_GROUP_MEMORY' };
  await expect(count('id')).rejects.toMatchObject(tooLarge);
  await expect(count('kind', { rows: [0, Infinity] })).rejects.toMatchObject(tooLarge);
  await expect(count('kind', { rows: [Infinity, 2000] })).rejects.toMatchObject(tooLarge);
  const tiles = groups.window((w) => ({ tile: w.ntile(4), share: w.percentRank() }));
  expect((await runInMemory(tiles, {}, small)).spilledRows).toBeGreaterThan(2000);
});

test('countDistinct takes linear time in a running and in a sliding frame', async () => {
  const program = fromRows(
    Array.from({ length: 40_000 }, (_, id) => ({ id, user: `u${id % 30_000}` })),
  )
    .groupBy()
    .sortBy('id')
    .window((w) => ({
      soFar: w.aggregate((a) => a.countDistinct('user')),
      near: w.aggregate((a) => a.countDistinct('user'), { rows: [5000, 5000] }),
    }))
    .aggregate((a) => ({ soFar: a.max('soFar'), near: a.max('near') }));
  // In quadratic time, this would take minutes, and exceed the timeout of the test.
  expect(await rowsOf(program)).toEqual([{ soFar: 30_000, near: 10_001 }]);
});

test('ntile needs at least one bucket', () => {
  const groups = readings.groupBy('site').sortBy('at');
  for (const n of [0, 1.5])
    expect(() => groups.window((w) => ({ tile: w.ntile(n) }))).toThrow('at least 1');
});

test('the types of frames, ntile and percentRank are checked', () => {
  const groups = readings.groupBy('site').sortBy('k');
  groups
    .window((w) => ({ tile: w.ntile(4), share: w.percentRank() }))
    .map(({ tile, share }) => {
      expectTypeOf([tile, share]).toEqualTypeOf<number[]>();
      return tile;
    });
  expectTypeOf<{ rows: readonly [3, -1] }>().toExtend<Frame>();
  expectTypeOf<{ range: [{ days: 2 }, 0] }>().toExtend<Frame>();
  expectTypeOf<{ rows: [3] }>().not.toExtend<Frame>();
  expectTypeOf<{ rows: [{ days: 2 }, 0] }>().not.toExtend<Frame>();
});

test('a frame in the wrong place is refused', () => {
  const groups = readings.groupBy('site').sortBy('at');
  // @ts-expect-error JavaScript has no such check.
  expect(() => groups.window((w) => ({ v: w.aggregate((a) => a.max('n', { rows: 1 })) }))).toThrow(
    'max() takes no frame',
  );
});

test("'all' spills a large group, and a sliding frame that does not fit fails", async () => {
  const groups = fromRows(Array.from({ length: 3000 }, (_, id) => ({ id }))).groupBy();
  const small = { hostMemoryBytes: 20_000 };
  const all = groups.window((w) => ({ n: w.aggregate((a) => a.count(), 'all') }));
  expect(await rowsOf(all.select('n').distinct(), {}, small)).toEqual([{ n: 3000 }]);
  expect((await runInMemory(all, {}, small)).spilledRows).toBeGreaterThan(2000);
  const sliding = (rows: number) =>
    groups.sortBy('id').window((w) => ({ n: w.aggregate((a) => a.max('id'), { rows }) }));
  expect(await rowsOf(sliding(20), {}, small)).toHaveLength(3000);
  await expect(runInMemory(sliding(2999), {}, small)).rejects.toMatchObject({
    code: 'LISPING_E_GROUP_MEMORY',
  });
});

test('the calls of a fold do not grow with the frame', async () => {
  const countCalls = async (rows: number | [number, number]): Promise<number> => {
    let calls = 0;
    const fold = { start: () => 0, add: () => ++calls, merge: () => ++calls };
    const groups = fromRows(Array.from({ length: 1000 }, (_, id) => ({ id })))
      .groupBy()
      .sortBy('id');
    await runInMemory(groups.window((w) => ({ n: w.aggregate((a) => a.fold(fold), { rows }) })));
    return calls;
  };
  for (const rows of [3, 300]) expect(await countCalls(rows)).toBeLessThanOrEqual(4000);
  expect(await countCalls([300, 300])).toBeLessThanOrEqual(4000);
});

test.each<[unknown, string]>([
  [{ rows: -1 }, 'Invalid frame'],
  [{ rows: 1, range: 1 }, 'Invalid frame'],
  [6, 'Invalid frame'],
  [{ rows: [1] }, 'Invalid frame'],
  [{ rows: [1, 0.5] }, 'Invalid frame'],
  [{ rows: [1, -2] }, 'Invalid frame'],
  [{ rows: [-3, 3] }, 'Invalid frame'],
  [{ range: [-Infinity, Infinity] }, 'Invalid frame'],
  [{ range: [Number.NaN, 1] }, 'Invalid frame'],
  [{ range: [{ days: 1 }, 1] }, 'Invalid frame'],
  [{ range: [{ days: -7 }, { weeks: 1 }] }, 'Invalid frame'],
  [{ range: [{ months: 1, days: -1 }, 0] }, 'Invalid frame'],
  [{ range: { day: 6 } }, 'invalid duration'],
  [{ range: { days: -6 } }, 'Invalid frame'],
])('the frame %j is refused', (frame, message) => {
  const groups = readings.groupBy('site').sortBy('at');
  expect(() =>
    groups.window((w) => ({ v: w.aggregate((a) => a.count(), frame as never) })),
  ).toThrow(message);
});

test('a range needs one sort key', () => {
  const groups = readings.groupBy('site').sortBy('k', 'id');
  expect(() => groups.window((w) => ({ v: w.aggregate((a) => a.count(), { range: 1 }) }))).toThrow(
    'exactly one sort key',
  );
});

const visits = fromRows([
  { at: 2, page: 'pay', cents: 1 },
  { at: 3, page: null, cents: 4 },
  { at: 1, page: 'shop', cents: 9 },
  { at: 2, page: 'cart', cents: 5 },
])
  .groupBy()
  .sortBy('at');

test("collect and first keep the group's order, and agree on ties", async () => {
  const program = visits.aggregate((a) => ({
    pages: a.collect('page'),
    prices: a.collect(({ cents }) => ({ cents })),
    entry: a.first(1),
  }));
  expect((await runInMemory(program)).summary.warnings).toEqual([]);
  expect(await rowsOf(program)).toEqual([
    {
      pages: ['shop', 'cart', 'pay'],
      prices: [9, 5, 1, 4].map((cents) => ({ cents })),
      entry: [{ at: 1, page: 'shop', cents: 9 }],
    },
  ]);
});

test('a fold stops a run beside a collect, since it does not follow the order', async () => {
  const fold = { start: () => 0, add: (n: number) => n + 1, merge: Math.max };
  const program = visits.aggregate((a) => ({ pages: a.collect('page'), n: a.fold(fold) }));
  const { warnings } = (await runInMemory(program)).summary;
  expect(warnings).toMatchObject([{ code: 'LISPING_W_SORT_IGNORED', severity: 'stop' }]);
});

test('the rows of a group are an iterator, whose helpers also run only once', async () => {
  const rest = visits.flatMapGroups((_, rows) => [
    [rows.next().value?.at ?? 0, rows.map(({ at }) => at).toArray()],
  ]);
  expect(await rowsOf(rest)).toEqual([[1, [2, 2, 3]]]);
  const length = visits.flatMapGroups((_, rows) => [Reflect.get(rows.filter(Boolean), 'length')]);
  await expect(runInMemory(length)).rejects.toThrow('not an array');
  const twice = visits.flatMapGroups((_, rows) =>
    rows.some(({ at }) => at > 1) ? rows.toArray() : [],
  );
  await expect(runInMemory(twice)).rejects.toMatchObject({ code: 'LISPING_E_VALUES_TWICE' });
});
