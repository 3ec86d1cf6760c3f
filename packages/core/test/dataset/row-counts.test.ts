// The rows into and out of each operator. The random programs compare them across strategies.
import { csv, parquet } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { fromRows, outputs, read, tryRead, type Dataset } from '../../src/dataset/index.ts';
import { parquetFile } from './support/parquet-file.ts';
import { runInMemory } from './support/run-in-memory.ts';

const schema = { id: 'int', shop: 'int?' } as const;
const ROWS = Array.from({ length: 100 }, (_, id) => ({ id, shop: id % 10 === 0 ? null : id % 5 }));
const INPUTS = {
  sales: [
    parquetFile(
      ROWS,
      { id: 'int', shop: 'int' },
      { groupRows: 100, pageBytes: 1000, inDictionary: ['shop'] },
    ),
  ],
  shops: ['id\n1\n2\n2\n9\n'],
};
const sales = read('sales', parquet({ schema }));
const shops = read('shops', csv({ header: true, schema: { id: 'int' } }));

const operatorsOf = async (program: unknown, optimize: boolean) =>
  (await runInMemory(program, INPUTS, { optimize, taskMemoryBytes: 1e6 })).summary.operators;

test.each([{}, { broadcast: true }, { broadcast: false }])(
  'a join with %j reports the unmatched rows of both datasets',
  async (options) => {
    const program = sales
      .join(shops, 'shop', 'id', options)
      .groupBy(([{ shop }]) => shop)
      .aggregate((a) => ({ n: a.count() }));
    expect(await operatorsOf(program, true)).toEqual([
      { kind: 'read', name: 'read sales', rowsIn: 100, rowsOut: 100 },
      { kind: 'read', name: 'read shops', rowsIn: 4, rowsOut: 4 },
      {
        kind: 'join',
        name: 'join sales with shops on shop',
        rowsIn: 100,
        rowsOut: 60,
        unmatched: [
          { dataset: 'sales', rows: 60 },
          { dataset: 'shops', rows: 1 },
        ],
      },
      { kind: 'grouping', name: 'aggregate by a function', rowsIn: 60, rowsOut: 2 },
    ]);
  },
);

test.each([{}, { broadcast: true }, { broadcast: false }])(
  'a join with %j counts the rows of one dataset if the other is empty',
  async (options) => {
    const none = sales.filter(() => false).distinct();
    const joinOf = async (joined: Dataset<unknown>) => {
      const count = joined.aggregate((a) => ({ n: a.count() }));
      return (await operatorsOf(count, true)).find(({ kind }) => kind === 'join');
    };
    expect(await joinOf(none.join(shops, 'shop', 'id', options))).toMatchObject({
      rowsIn: 0,
      unmatched: [{ rows: 0 }, { rows: 4 }],
    });
    expect(await joinOf(shops.join(none, 'id', 'shop', options))).toMatchObject({
      rowsIn: 4,
      unmatched: [{ rows: 4 }, { rows: 0 }],
    });
  },
);

test('an abandoned trial adds no rows to a broadcast that it has run', async () => {
  const known = sales.join(shops, 'shop', 'id', { broadcast: true }).map(([sale]) => sale);
  const program = known.join(known, 'id', 'id').aggregate((a) => ({ n: a.count() }));
  const { summary } = await runInMemory(program, INPUTS, { optimize: true, taskMemoryBytes: 6000 });
  expect(summary.passes.map(({ trial }) => trial)).toContain('abandoned');
  expect(summary.operators.find(({ kind }) => kind === 'join')?.unmatched).toEqual([
    { dataset: 'sales', rows: 60 },
    { dataset: 'shops', rows: 1 },
  ]);
});

test('rows that a reader drops count for their only filter, and are marked if there are several', async () => {
  const inShop = sales.filter(({ shop }) => shop === 1);
  expect((await operatorsOf(inShop, true))[1]).toEqual({
    kind: 'filter',
    name: 'filter',
    rowsIn: 100,
    rowsOut: 20,
  });
  const [, ...filters] = await operatorsOf(
    inShop.filter(({ id }) => id < 50),
    true,
  );
  expect(filters.map(({ droppedEarly = 0 }) => droppedEarly >= 80)).toEqual([true, true]);
});

test('rejecting every record is a warning, unless there is a limit', async () => {
  const days = csv({ header: true, schema: { id: 'day' } });
  const warningsOf = async (options = {}) => {
    const { summary } = await runInMemory(outputs({ ...tryRead('shops', days, options) }), INPUTS);
    return summary.warnings.map(({ message }) => message);
  };
  expect(await warningsOf()).toEqual(['tryRead shops has rejected every row: 4 rows in all']);
  expect(await warningsOf({ maxRejected: 1 })).toEqual([]);
});

async function passOperatorsOf(program: unknown, optimize = true) {
  const { summary } = await runInMemory(program, INPUTS, { optimize, taskMemoryBytes: 1e6 });
  return summary.passOperators?.map(({ pass, name, rowsIn, rowsOut }) => [
    pass,
    name,
    rowsIn,
    rowsOut,
  ]);
}

test.each([
  ['broadcast', true, 1],
  ['shuffled', false, 0],
])(
  'a %s join and its neighbors are listed in the pass that runs them',
  async (_, optimize, pass) => {
    const program = sales
      .semiJoin(shops, 'shop', 'id')
      .flatMap(({ id }) => [id, id, id])
      .map((id) => id % 2)
      .distinct();
    expect(await passOperatorsOf(program, optimize)).toEqual(
      expect.arrayContaining([
        [0, 'read shops', 4, 4],
        [pass, 'read sales', 100, 100],
        [pass, 'semiJoin sales with shops on shop', 100, 40],
        [pass, 'flatMap', 40, 120],
        [pass, 'map', 120, 120],
        [1, 'distinct', 120, 2],
      ]),
    );
  },
);

test('an operator after a union has the rows of all branches, and two flatMaps in a row have theirs', async () => {
  const program = sales
    .map(({ id }) => ({ id }))
    .union(shops)
    .flatMap((row) => [row, row])
    .flatMap((row) => [row, row, row])
    .filter(({ id }) => id === 2);
  expect(await passOperatorsOf(program)).toEqual([
    [0, 'read sales', 100, 100],
    [0, 'map', 100, 100],
    [0, 'read shops', 4, 4],
    [0, 'flatMap', 104, 208],
    [0, 'flatMap', 208, 624],
    [0, 'filter', 624, 18],
  ]);
});

test('rows in the program, a limit and the steps after a shuffle are counted', async () => {
  const program = fromRows([{ id: 1 }, { id: 2 }, { id: 3 }])
    .sortBy('id')
    .limit(2)
    .flatMap((row) => [row, row])
    .map(({ id }) => id);
  expect((await passOperatorsOf(program))?.map((each) => each.slice(2))).toEqual([
    [3, 3],
    [3, 2],
    [2, 4],
    [4, 4],
  ]);
});

test('a select between two filters is marked with the rows that the reader drops', async () => {
  const program = sales
    .filter(({ shop }) => shop === 1)
    .select('id')
    .filter(({ id }) => id < 50);
  const { summary } = await runInMemory(program, INPUTS, { optimize: true });
  const select = summary.passOperators?.find(({ name }) => name === 'select id');
  expect(select?.droppedEarly).toBeGreaterThanOrEqual(80);
});

test('a read that a verdict repeats names the pass that counts its rows', async () => {
  const { summary } = await runInMemory(shops.expectCount({ min: 1 }), INPUTS);
  expect(summary.passOperators).toMatchObject([
    { pass: 0, name: 'read shops', rowsOut: null, countingPass: 1 },
    { pass: 1, name: 'read shops', rowsOut: 4 },
  ]);
});
