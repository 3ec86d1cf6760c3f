// Distinct counts and quantiles, against DuckDB, and the errors of their sketches.
import { csv } from '@lisping/core/formats';
import { duckdb } from '@lisping/test-support/duckdb';
import { beforeAll, expect, test } from 'vitest';
import { read } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const table = read('t', csv({ header: true, schema: { g: 'int', x: 'number?', s: 'string' } }));
const ROWS = `SELECT CASE WHEN range < 3 THEN 0 WHEN range < 900 THEN 1 ELSE 2 END AS g,
  CASE WHEN range % 11 = 1 THEN NULL ELSE exp((hash(range) % 2000)::DOUBLE / 100 - 5) END AS x,
  'user' || hash(range) % 15000 AS s FROM range(30000)`;
const QUANTILES = [0, 0.1, 0.5, 0.95, 1];

let lines: string[];
let expected: Awaited<ReturnType<typeof duckdb>>;

beforeAll(async () => {
  lines = (await duckdb(ROWS)).map(([g, x, s]) => `${[g, x ?? '', s].join()}\n`);
  expected = await duckdb(
    `SELECT count(DISTINCT x)::INT, count(DISTINCT s)::INT, quantile_cont(x, [${QUANTILES.join()}]::DOUBLE[]) FROM (${ROWS}) GROUP BY g ORDER BY g`,
  );
});

/**
 * Runs in one task, and with the rows reversed in many that spill. Both must give the same bytes.
 */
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

test('the exact statistics are those of DuckDB', async () => {
  expect(await statistics('countDistinct', 'quantile')).toEqual(expected.map((row) => row.flat()));
});

test('the estimates are within their stated errors, and small counts and the extremes are exact', async () => {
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
});
