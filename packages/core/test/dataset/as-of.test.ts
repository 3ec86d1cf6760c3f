// `lookup()` with `asOf`.
import { decimal } from '@lisping/core';
import { jsonLines } from '@lisping/core/formats';
import { duckdb } from '@lisping/test-support/duckdb';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { fromRows, read } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const asOf = { at: 'at', from: 'from', until: 'until' } as const;
const rowsOf = (parts: Record<string, string>): unknown[] =>
  Object.values(parts)
    .join('')
    .trimEnd()
    .split('\n')
    .map((line): unknown => JSON.parse(line));

test.each([true, false])(
  "with broadcast: %s, it gives the rows of DuckDB's ASOF join",
  async (broadcast) => {
    const time = (hours: string): string =>
      `timestamp '2026-01-01' + to_hours(nullif(${hours}, 77))`;
    const tables = `with
    uses as (select i::int id, nullif(i % 7, 6) plan, ${time('i * 37 % 500')} t from range(1500) r(i)),
    prices as (select i::int price, i % 5 plan, ${time('i * 11 % 499')} t from range(200) r(i))`;
    const fileOf = async (name: string) => [
      (await duckdb(`${tables} select to_json(${name}) from ${name}`)).join('\n'),
    ];
    const columns = { plan: 'int?', t: 'datetime?' } as const;
    const prices = read('prices', jsonLines({ schema: { ...columns, price: 'int' } }));
    const program = read('uses', jsonLines({ schema: { ...columns, id: 'int' } }))
      .lookup(prices, 'plan', 'plan', ['price'], { asOf: { at: 't', from: 't' }, broadcast })
      .map(({ id, price }) => [id, price] as const)
      .sortBy(([id]) => id);
    const inputs = { uses: await fileOf('uses'), prices: await fileOf('prices') };
    const { parts } = await runInMemory(program, inputs, { optimize: true, splitBytes: 20_000 });
    expect(rowsOf(parts)).toEqual(
      await duckdb(
        `${tables} select id, price from uses asof left join prices using (plan, t) order by id`,
      ),
    );
  },
);

type Period = { from: unknown; until: unknown };

/** Returns the position of the period that is valid at a time. */
async function periodAt(at: unknown, periods: readonly Period[]) {
  const numbered = fromRows(
    periods.map((period, n) => ({ key: 'a', n, ...(period as { from: number; until: number }) })),
  );
  const program = fromRows([{ key: 'a', at: at as number }])
    .lookup(numbered, 'key', 'key', ['n'], { asOf, required: true })
    .map(({ n }) => n);
  return rowsOf((await runInMemory(program)).parts)[0];
}

test('a gap or an overlap fails the run only at a time within it', () => {
  const time = fc.integer({ min: -6, max: 6 });
  const period = fc.record({ from: time, until: fc.option(time) });
  return fc.assert(
    fc.asyncProperty(time, fc.array(period, { maxLength: 7 }), async (at, periods) => {
      const valid = periods.flatMap(({ from, until }, n) =>
        from <= at && at < (until ?? Infinity) ? n : [],
      );
      if (valid.length === 1) {
        expect(await periodAt(at, periods)).toBe(valid[0]);
        return;
      }
      const problem = valid.length === 0 ? 'no match' : 'more than one match';
      await expect(periodAt(at, periods)).rejects.toThrow(`${problem} for the key "a" as of ${at}`);
    }),
    { numRuns: caseCount(100, { quick: 15 }) },
  );
});

test.each([
  [new Date(0), new Date(-1), new Date(0)],
  [2n ** 64n + 1n, decimal('0.5'), 2n ** 64n + 1n],
  [decimal('10.01'), 9, 10],
  ['2026-03-01', '2026-01-01T00:00:00.000000Z', '2026-03-01T00:00:00.000000Z'],
  ['2026-03-01T08:00:00.000000', '2026-03-01', '2026-03-01T08:00:00.000000Z'],
  ['2026-03-01 15:00:00', '2026-01-01', '2026-03-01'],
  ['2026-03-01', '2026-01-01T00:00:00.000Z', '2026-03-01T00:00:00.000Z'],
  ['2026-02-28T23:30-01:00', '2026-01', '2026-03'],
  ['9999-12-31 23:00-05', new Date(0), '9999-12-31T23:59:59Z'],
  ['2026-03-01 00:00:00.0000001', '2026-03-01', '2026-03-01 00:00:00.000000100'],
])('%s is compared by its value', async (at, from, until) => {
  expect(
    await periodAt(at, [
      { from, until },
      { from: until, until: null },
    ]),
  ).toBe(1);
});

test.each([
  ['2026-03-01T08:00:00.000000Z', '2026-03-01 12:00:00'],
  ['2026-03-01T00:30+01:00', '2026-03-01'],
  ['2026-03-01T00:00:00Z', '2026-03-01T00:00:00.000001Z'],
  ['2026-03-01T00:00:00.00000009Z', '2026-03-01 00:00:00.0000001'],
])('%s is before %s', async (at, until) => {
  expect(await periodAt(at, [{ from: '2026-01-01', until }])).toBe(0);
});

test.each(['', '03/01/2026', '2026-02-30', '9'])('the text "%s" is an error', async (until) => {
  await expect(periodAt('2026-03-01', [{ from: '2026-01-01', until }])).rejects.toThrow(
    `cannot read "${until}" in "until" as a time`,
  );
});

test('times of different types are an error', async () => {
  await expect(periodAt('2026-03-01', [{ from: 1, until: null }])).rejects.toThrow(
    /cannot compare .* in "at" with .* in "from"/,
  );
});

test('the periods of a key must fit in memory', async () => {
  const periods = Array.from({ length: 1000 }, (_, from) => ({ from, until: from + 1 }));
  await expect(periodAt(5, periods)).rejects.toMatchObject({
    code: 'LISPING_E_GROUP_MEMORY',
  });
});
