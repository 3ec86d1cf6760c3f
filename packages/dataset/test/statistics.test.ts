// Distinct counts and quantiles, against DuckDB, and the errors of their sketches.
import { decimal, type Decimal } from '@lisping/core';
import { csv } from '@lisping/formats';
import { duckdb } from '@lisping/test-support/duckdb';
import { describe, expect, test } from 'vitest';
import { fromRows, read } from '../src/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const table = read('t', csv({ header: true, schema: { g: 'int', x: 'number?', s: 'string' } }));
const ROWS = `SELECT CASE WHEN range < 3 THEN 0 WHEN range < 900 THEN 1 ELSE 2 END AS g,
  CASE WHEN range % 11 = 1 THEN NULL ELSE exp((hash(range) % 2000)::DOUBLE / 100 - 5) END AS x,
  'user' || hash(range) % 15000 AS s FROM range(30000)`;
const QUANTILES = [0, 0.1, 0.5, 0.95, 1];

const lines = (await duckdb(ROWS)).map(([g, x, s]) => `${[g, x ?? '', s].join()}\n`);
const expected = await duckdb(
  `SELECT count(DISTINCT x)::INT, count(DISTINCT s)::INT, quantile_cont(x, [${QUANTILES.join()}]::DOUBLE[]) FROM (${ROWS}) GROUP BY g ORDER BY g`,
);

/** Runs in one task, and with the rows reversed in many that spill. Both must give the same bytes. */
async function statistics(
  count: 'countDistinct' | 'approxCountDistinct',
  quantile: 'quantile' | 'approxQuantile',
) {
  const program = table
    .groupBy('g')
    .aggregate((a) => ({
      xs: a[count]('x'),
      names: a[count]('s'),
      ...Object.fromEntries(QUANTILES.map((q, at) => [`q${at}`, a[quantile]('x', q)])),
    }))
    .sortBy('g')
    .map(({ g: _, ...results }) => Object.values(results));
  const fileOf = (rows: string[]): string[] => [`g,x,s\n${rows.join('')}`];
  const whole = await runInMemory(program, { t: fileOf(lines) }, { memoryBytes: 1e8 });
  const reversed = lines.toReversed();
  const files = [0, 500, 10_000, 29_990].flatMap((start, at, all) =>
    fileOf(reversed.slice(start, all[at + 1])),
  );
  const divided = await runInMemory(program, { t: files }, { memoryBytes: 1e6, splitBytes: 4e5 });
  expect(divided.parts).toEqual(whole.parts);
  const text = Object.values(whole.parts).join('').trim();
  return text.split('\n').map((line) => JSON.parse(line) as number[]);
}

test('the exact statistics are those of DuckDB', { tags: 'long' }, async () => {
  expect(await statistics('countDistinct', 'quantile')).toEqual(expected.map((row) => row.flat()));
});

test(
  'the estimates are within their stated errors, and small counts and the extremes are exact',
  { tags: 'long' },
  async () => {
    const estimates = await statistics('approxCountDistinct', 'approxQuantile');
    for (const [group, row] of expected.entries()) {
      const errors = (row.flat() as number[]).map((exact, at) =>
        Math.abs((estimates[group]?.[at] ?? 0) / exact - 1),
      );
      const [xs = 1, names = 1, min, ...rest] = errors;
      expect(Math.max(xs, names)).toBeLessThanOrEqual(group < 2 ? 0 : 0.021);
      expect([min, rest.pop()]).toEqual([0, 0]);
      expect(Math.max(...rest)).toBeLessThan(0.008);
    }
  },
);

describe('a group that does not fit in memory', () => {
  const inputs = { t: [`g,x,s\n${lines.join('')}`] };
  const options = { hostMemoryBytes: 200_000 };

  test('fails countDistinct of a few long values after a short one', async () => {
    const long = Array.from({ length: 100 }, (_, at) => `1,0,${String(at).padEnd(5000, 'x')}\n`);
    const program = table.aggregate((a) => ({ n: a.countDistinct('s') }));
    await expect(
      runInMemory(program, { t: [`g,x,s\n1,0,!\n${long.join('')}`] }, options),
    ).rejects.toMatchObject({ code: 'LISPING_E_GROUP_MEMORY' });
  });

  test.each([
    ['quantile', table.groupBy('g').aggregate((a) => ({ n: a.quantile('x', 0.5) }))],
    ['countDistinct', table.groupBy('g').aggregate((a) => ({ n: a.countDistinct('s') }))],
  ])('fails %s, and names the sketches', async (_, program) => {
    await expect(runInMemory(program, inputs, options)).rejects.toMatchObject({
      code: 'LISPING_E_GROUP_MEMORY',
      message: expect.stringContaining('{"g":2}') as unknown,
      hint: expect.stringMatching(/a\.approxCountDistinct.*a\.approxQuantile/) as unknown,
    });
  });
});

test('a standard deviation is exact for large values, and a mean of Decimals is rounded once', async () => {
  const resultsOf = async (values: readonly (number | bigint | Decimal)[]) => {
    const { parts } = await runInMemory(
      fromRows(values)
        .aggregate((a) => ({ s: a.stddev((x) => x) }))
        .map(({ s }) => s),
    );
    return Number(Object.values(parts).join(''));
  };
  expect(await resultsOf([1e15 + 0.25, 1e15 + 0.5, 1e15 + 0.75])).toBe(0.25);
  expect(await resultsOf([-1e300, 0, 1e300])).toBe(1e300);
  expect(await resultsOf([-5e-324, 0, 5e-324])).toBe(5e-324);
  expect(await resultsOf([10n ** 30n, 10n ** 30n + 2n])).toBe(Math.SQRT2);
  expect(await resultsOf([decimal('0.1'), decimal('0.2'), decimal('0.3')])).toBe(0.1);
  const prices = fromRows([decimal('0.01'), decimal('0.02'), null]);
  const { parts } = await runInMemory(prices.aggregate((a) => ({ mean: a.mean((x) => x, 2) })));
  expect(Object.values(parts)).toEqual(['{"mean":0.02}\n']);
});

test('collect keeps duplicates and the sign of zero, and sorts alike in any order of rows', async () => {
  const values = [1, -0, null, 0, -1, 1];
  for (const rows of [values, values.toReversed()]) {
    const { parts } = await runInMemory(
      fromRows(rows)
        .aggregate((a) => ({ all: a.collect((x) => x) }))
        .map(({ all }) => all.map((x) => (Object.is(x, -0) ? '-0' : String(x))).join(' ')),
    );
    expect(Object.values(parts).join('')).toContain('-1 0 -0 1 1');
  }
});
