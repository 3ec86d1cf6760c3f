// Statistical aggregates on a few rows, and on a group that does not fit in memory.
import { decimal, type Decimal } from '@lisping/core';
import { csv } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { fromRows, read } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const table = read('t', csv({ header: true, schema: { g: 'int', x: 'number?', s: 'string' } }));

describe('a group that does not fit in memory', () => {
  const lines = Array.from({ length: 3000 }, (_, at) => `${at < 3 ? 1 : 2},${at},user${at}\n`);
  const inputs = { t: [`g,x,s\n${lines.join('')}`] };
  const options = { hostMemoryBytes: 20_000 };

  test('fails countDistinct of a few long values after a short one', async () => {
    const long = Array.from({ length: 100 }, (_, at) => `1,0,${String(at).padEnd(5000, 'x')}\n`);
    const program = table.aggregate((a) => ({ n: a.countDistinct('s') }));
    await expect(
      runInMemory(program, { t: [`g,x,s\n1,0,!\n${long.join('')}`] }, { hostMemoryBytes: 200_000 }),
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
