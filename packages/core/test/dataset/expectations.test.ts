// The errors of lookups and expectations: their texts, and that no optimization hides them.
import { csv } from '@lisping/core/formats';
import { describe, expect, test } from 'vitest';
import { fromRows, outputs, read, tryRead } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

const format = csv({ header: true, schema: { id: 'int', item: 'string?', n: 'int' } });
const sales = read('sales', format);
const INPUTS = { sales: ['id,item,n\n1,axe,2\n2,kite,-1\n', 'id,item,n\n3,,-3\n4,,4\n5,axe,5\n'] };
const items = fromRows([
  { name: 'axe', n: 1 },
  { name: 'rope', n: 2 },
  { name: 'rope', n: 3 },
]);

const rowsOf = async (program: unknown, optimize = true): Promise<unknown[]> => {
  const { parts } = await runInMemory(program, INPUTS, { optimize });
  return Object.values(parts)
    .join('')
    .split('\n')
    .slice(0, -1)
    .map((line): unknown => JSON.parse(line));
};

describe.each([true, false])('with optimize: %s', (optimize) => {
  test.each([{}, { broadcast: true }, { broadcast: false }])(
    'a lookup with %j fails whichever columns are used',
    async (options) => {
      const count = (rows: typeof sales) =>
        rowsOf(
          rows.aggregate((a) => ({ n: a.count() })),
          optimize,
        );
      await expect(
        count(sales.lookup(items, 'item', 'name', { m: 'n' }, options)),
      ).resolves.toEqual([{ n: 5 }]);
      await expect(
        count(sales.lookup(items.union(items), 'item', 'name', { m: 'n' }, options)),
      ).rejects.toThrow('more than one match for the key "axe"');
      const named = sales.filter(({ item }) => item !== null);
      await expect(
        count(named.lookup(items, 'item', 'name', { m: 'n' }, { ...options, required: true })),
      ).rejects.toThrow('no match for the key "kite"');
      // @ts-expect-error The name is taken.
      await expect(count(sales.lookup(items, 'item', 'name', ['n'], options))).rejects.toThrow(
        'adds the column "n", which the row already has',
      );
    },
  );

  test('an expectation sees whole rows that a later filter drops', async () => {
    const checked = sales.expect('positive', ({ n }) => n > 0, { maxFailed: 0.3 });
    await expect(
      rowsOf(checked.filter(({ id }) => id === 1).select('id'), optimize),
    ).rejects.toMatchObject({
      code: 'LISPING_E_EXPECTATION',
      message:
        'The expectation "positive" failed for 2 of 5 rows, which is more than 30%:\n{"id":2,"item":"kite","n":-1}\n{"id":3,"item":null,"n":-3}',
    });
  });

  test('a misspelled column of drop() fails, even if no column is used', async () => {
    const dropped = sales.filter(() => true).drop('nn' as 'n');
    await expect(
      rowsOf(
        dropped.aggregate((a) => ({ n: a.count() })),
        optimize,
      ),
    ).rejects.toThrow('needs the column "nn"');
  });
});

test('a fraction at the limit passes, and consecutive rules share one pass', async () => {
  const checked = sales
    .expect('positive', ({ n }) => n > 0, { maxFailed: 0.4 })
    .expect('small', ({ n }) => n < 9);
  const { summary } = await runInMemory(checked, INPUTS);
  expect(summary.passes.map(({ name }) => name)[0]).toBe('verdict on "positive", "small"');
  expect([summary.passes.length, summary.inputRecords]).toEqual([2, 5]);
});

test('a rule may rely on an earlier one', async () => {
  const checked = sales
    .expect('named', ({ item }) => item !== null)
    .expect('short', ({ item }) => item!.length < 9);
  await expect(rowsOf(checked)).rejects.toThrow('"named" failed for 2 of 5 rows');
});

test('null keys are not duplicates, and at most five rows are shown', async () => {
  await expect(rowsOf(sales.expectUnique('item'))).rejects.toThrow(
    '"unique by item" failed for 2 of 5 rows:\n{"id":1,',
  );
  await expect(rowsOf(sales.expectUnique(['item', 'n']))).resolves.toHaveLength(5);
  const zeros = fromRows(Array<number>(7).fill(0)).expectUnique((n) => n);
  await expect(rowsOf(zeros)).rejects.toThrow(/7 of 7 rows, such as:(\n0){5}$/);
});

test('the examples of wide rows are whole, and fewer', async () => {
  const rows = fromRows([1, 2, 3].map((id) => ({ id, text: 'x'.repeat(1500), amount: -id })));
  await expect(rowsOf(rows.expect('positive', ({ amount }) => amount > 0))).rejects.toThrow(
    /3 of 3 rows, such as:\n.*"amount":-1\}\n.*"amount":-2\}$/,
  );
});

test('the examples of duplicates share their keys', async () => {
  const rows = fromRows(Array.from({ length: 12 }, (_, n) => ({ n, k: n % 6 })));
  await expect(rowsOf(rows.expectUnique('k'))).rejects.toThrow('\n{"n":0,"k":0}\n{"n":6,"k":0}\n');
});

test('rejected rows within a limit need no output', async () => {
  const tried = sales.tryMap(({ item }) => item!.length, { maxRejected: 0.5 });
  expect((await runInMemory(tried.rows, INPUTS)).summary.warnings).toEqual([]);
});

test('maxRejected limits tryRead and tryMap, and changes neither rows nor counters', async () => {
  const strict = csv({ header: true, schema: { id: 'int', item: 'day?' } });
  const run = (options = {}) =>
    runInMemory(outputs({ ...tryRead('sales', strict, options) }), INPUTS);
  const [free, limited] = [await run(), await run({ maxRejected: 0.6 })];
  expect(limited.parts).toEqual(free.parts);
  expect(limited.summary).toMatchObject({
    inputRecords: 5,
    counters: { 'lisping.rejected_records': 3 },
  });
  await expect(run({ maxRejected: 0.59 })).rejects.toThrow('3 of 5 rows');
  const tried = sales.tryMap(({ item }) => item!.length, { maxRejected: 0 });
  await expect(rowsOf(tried.rows)).rejects.toThrow(
    '"maxRejected of tryMap()" failed for 2 of 5 rows',
  );
});

test.each(['\n', '\r\n'])('a rejected CSV record counts with all its lines (%j)', async (end) => {
  const feed = ['id,item,n', '1,a,1', '2,"b,2', '3,c,3', '4,d,4"', '5,e,5', ''].join(end);
  const run = (maxRejected: number) =>
    runInMemory(tryRead('sales', format, { maxRejected }).rows, { sales: [feed] });
  await expect(run(0.59)).rejects.toThrow('3 of 5 rows, which is more than 59%:');
  await expect(run(0.6)).resolves.toBeDefined();
});

test('the summary has the failures that each maxFailed has tolerated', async () => {
  const limits = Array.from({ length: 20 }, (_, limit) => limit);
  const checked = limits.reduce(
    (rows, limit) => rows.expect(`above ${limit}`, ({ id }) => id > limit, { maxFailed: 1 }),
    sales.expectCount({ min: 1 }).expect('always', () => true),
  );
  const { summary } = await runInMemory(checked.union(checked), INPUTS);
  expect(summary.operators.slice(1)).toEqual(
    limits.map((limit) => ({
      kind: 'expect',
      name: `expect "above ${limit}"`,
      rowsIn: 5,
      rowsOut: 5,
      failed: Math.min(limit, 5),
    })),
  );
});

describe('expectCount', () => {
  test('includes its bounds, and counts the rows that a later filter drops', async () => {
    const checked = sales.expectCount({ min: 5, max: 5 });
    await expect(rowsOf(checked.filter(({ id }) => id === 1))).resolves.toHaveLength(1);
  });

  test.each([
    [{ min: 6 }, '"at least 6 rows" failed: the dataset has 5 rows'],
    [{ max: 4 }, '"at most 4 rows" failed'],
    [{ min: 1, max: 4 }, '"1 to 4 rows" failed'],
  ])('fails outside %j', async (bounds, message) => {
    await expect(rowsOf(sales.expectCount(bounds))).rejects.toThrow(message);
  });

  test.each([[['id,item,n\n']], [['']], [[]]])('gives a verdict on the files %j', async (files) => {
    const run = (min: number) =>
      runInMemory(sales.expect('never', () => false).expectCount({ min }), { sales: files });
    await expect(run(1)).rejects.toThrow('the dataset has 0 rows');
    await expect(run(0)).resolves.toBeDefined();
  });

  test.each([{}, { min: -1 }, { min: NaN }, { max: 0.5 }, { min: 2, max: 1 }])(
    'refuses %j',
    (bounds) => {
      expect(() => sales.expectCount(bounds)).toThrow('expectCount() expects');
    },
  );
});
