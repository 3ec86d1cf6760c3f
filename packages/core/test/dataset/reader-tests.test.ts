// Which filters and joins let the Parquet reader drop rows. The random programs check the answers
// more widely.
import { adaptParsers, type InputBytes } from '@lisping/core';
import { parquet } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { fromRows, read, tryRead, type Dataset } from '../../src/dataset/index.ts';
import { parquetFile } from './support/parquet-file.ts';
import { runInMemory } from './support/run-in-memory.ts';

const TYPES = { id: 'int', shop: 'string', at: 'date', note: 'string' } as const;
const LAYOUT = { groupRows: 400, pageBytes: 200, inDictionary: ['shop'] };
const ROWS = Array.from({ length: 1000 }, (_, id) => ({
  id,
  shop: `shop ${id % 10}`,
  at: new Date(id * 3_600_000),
  note: `note ${id}`,
}));
type Row = (typeof ROWS)[number];

const FILE = parquetFile(ROWS, TYPES, LAYOUT);
/** Row 501, of shop 1, lacks its note. Only a run that builds that row can notice. */
const WITH_BAD_ROW = parquetFile(
  ROWS.map((row) => (row.id === 501 ? { ...row, note: null } : row)),
  TYPES,
  LAYOUT,
);
const sales = read('t', parquet({ schema: TYPES }));

function run(program: unknown, file: InputBytes, optimize = true) {
  return runInMemory(program, { t: [file] }, { optimize, fixedTableBytes: 10_000 });
}

async function linesOf(program: unknown, file: InputBytes, optimize = true): Promise<string[]> {
  const { parts } = await run(program, file, optimize);
  return Object.values(parts).join('').split('\n').slice(0, -1).sort();
}

const isShop2 = (row: Row): boolean => row.shop === 'shop 2';
const ids = fromRows([{ id: 2n }, { id: 502 }, { id: 5000 }]);
const pairs = fromRows([{ id: 502, shop: 'shop 2' }]);

describe('a row that the reader drops', () => {
  test.each<[string, Dataset<unknown>]>([
    ['a filter', sales.filter(isShop2)],
    ['the first condition of a filter', sales.filter((r) => r.id < 500 && r.shop !== 'shop 2')],
    ['a second filter', sales.filter((r) => r.id > 7).filter(isShop2)],
    ['a filter after a select', sales.select('id', 'note').filter(({ id }) => id % 2 === 0)],
    ['a filter after an anti join', sales.antiJoin(ids, 'id', 'id').filter(isShop2)],
    ['a join', sales.join(ids, 'id', 'id').map(([sale]) => sale)],
    ['a join that loads its first side', ids.join(sales, 'id', 'id').map(([, sale]) => sale)],
    ['a semi join after a filter', sales.filter((r) => r.id > 7).semiJoin(ids, 'id', 'id')],
    ['a join on two columns', sales.semiJoin(pairs, ['shop', 'id'], ['shop', 'id'])],
  ])('for %s is never built', async (_, program) => {
    const expected = await linesOf(program, FILE, false);
    expect(expected).not.toEqual([]);
    expect(await linesOf(program, WITH_BAD_ROW)).toEqual(expected);
    await expect(run(program, WITH_BAD_ROW, false)).rejects.toThrow('note');
  });

  test('still counts as input', async () => {
    const program = sales.filter(isShop2);
    const [optimized, plain] = [await run(program, FILE), await run(program, FILE, false)];
    expect(optimized.summary.counters).toEqual(plain.summary.counters);
    expect(Object.values(plain.summary.counters)).toContain(ROWS.length);
  });
});

describe('the reader builds every row', () => {
  test.each<[string, Dataset<unknown>]>([
    ['a filter that counts', sales.filter((r, { counter }) => (counter('n'), isShop2(r)))],
    ['a filter after a map', sales.map((r) => ({ ...r, shop: 'x' })).filter(isShop2)],
    ['a filter that needs two columns', sales.filter((r) => r.id < 5 || r.shop === 'shop 2')],
    ['a left join', sales.leftJoin(ids, 'id', 'id')],
    ['an anti join', sales.antiJoin(fromRows([{ id: 501 }]), 'id', 'id')],
    ['a join by a function', sales.semiJoin(ids, (r) => r.id + 1, 'id')],
  ])('for %s', async (_, program) => {
    await expect(run(program, WITH_BAD_ROW)).rejects.toThrow('note');
  });

  test('for tryRead, which rejects the bad one', async () => {
    const tried = tryRead('t', parquet({ schema: TYPES }));
    const { summary } = await run(tried.rows.filter(isShop2), WITH_BAD_ROW);
    expect(summary.warnings).toMatchObject([{ code: 'LISPING_W_REJECTED_UNUSED' }]);
  });

  test("for malformed: 'skip', which counts the bad one", async () => {
    const skipping = read('t', parquet({ schema: TYPES, malformed: 'skip' }));
    const { summary } = await run(skipping.filter(isShop2), WITH_BAD_ROW);
    expect(summary.warnings).toMatchObject([{ count: 1 }]);
  });

  test('for a format that wraps the reader and changes its rows', async () => {
    const moved = adaptParsers(parquet({ schema: TYPES }), ({ emit, context }) => ({
      emit: (row, offset) => emit({ ...row, shop: 'shop 2' }, offset),
      context,
    }));
    expect(await linesOf(read('t', moved).filter(isShop2), FILE)).toHaveLength(ROWS.length);
  });
});

test.each<[string, (row: Row) => unknown]>([
  ['assigns a column', (r) => (r.id = r.id + 500)],
  ['assigns another column', (r) => r.shop !== '' && (r.id = 502)],
  ['modifies a Date', (r) => r.at.setUTCHours(r.at.getUTCHours() + 500)],
])('later steps get the values of a filter that %s', async (_, change) => {
  const changed = sales.filter(change as (row: Row) => boolean);
  const times = fromRows([{ at: new Date(502 * 3_600_000) }]);
  for (const program of [
    changed.semiJoin(ids, 'id', 'id'),
    changed.semiJoin(times, 'at', 'at'),
    changed.filter((r) => r.id === 502),
    changed.filter((r) => r.at.getTime() === 502 * 3_600_000),
  ])
    expect(await linesOf(program, FILE)).toEqual(await linesOf(program, FILE, false));
});

test('a filter that keeps state is an error', async () => {
  const seen = new Set<string>();
  const firstOfEach = sales.filter(({ shop }) => !seen.has(shop) && Boolean(seen.add(shop)));
  await expect(run(firstOfEach, FILE)).rejects.toMatchObject({
    code: 'LISPING_E_JOB_SHAPE',
    message: 'filter() gave two different answers for the same value of "shop"',
  });
});

test('a filter that throws fails with its row', async () => {
  const program = sales.filter(({ id }) => id < 700 || JSON.parse('{'));
  await expect(run(program, FILE)).rejects.toMatchObject({
    code: 'LISPING_E_JOB_THREW',
    record: { text: expect.stringContaining('note 700') as string },
  });
});

test.each([
  ['one column', sales.semiJoin(fromRows([{ id: '2' }]) as never, 'id', 'id' as never)],
  ['a list', sales.semiJoin(fromRows([{ id: '2' }]) as never, ['id'], ['id'] as never)],
  ['a list of another length', sales.semiJoin(ids, ['id'], ((r: Row) => [r.id, 1]) as never)],
])('a join still warns of keys of another type, for %s', async (_, program) => {
  const { summary } = await run(program, FILE);
  expect(summary.warnings.map(({ code }) => code)).toContain('LISPING_W_JOIN_KEY_TYPES');
});

test('a filter that counts in an outer variable is called once for each row', async () => {
  const rows = Array.from({ length: 200 }, (_, id) => ({ id }));
  const layout = { groupRows: 100, pageBytes: 1000, inDictionary: [] };
  let taken = 0;
  const first = read('t', parquet({ schema: { id: 'int' } }))
    .filter((row) => row.id >= 0 && taken++ < 100)
    .aggregate((a) => ({ n: a.count() }));
  const t = [parquetFile(rows, { id: 'int' }, layout)];
  expect((await runInMemory(first, { t }, { optimize: true })).parts).toEqual({
    'part-00000': '{"n":100}\n',
  });
});
