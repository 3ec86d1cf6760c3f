// Rows in memory as the input of `run()`, and the members of `outputs()` as a result.
import {
  avro,
  csv,
  decimal,
  jsonLines,
  lines,
  mapOf,
  outputs,
  parquet,
  read,
  run,
  tryRead,
  type InputFormat,
} from 'lisping';
import { expect, expectTypeOf, test } from 'vitest';
import { useSandbox } from '../support/lisping.ts';
import { order, orders, rowsOf, schema } from './support/orders.ts';

const sandbox = useSandbox({
  'names.csv': 'id,name\n1,Ada\n',
});

test.for<[string, InputFormat<unknown>]>([
  ['csv', csv({ header: true, schema })],
  ['jsonLines', jsonLines({ schema })],
  ['parquet', parquet({ schema })],
  ['avro', avro({ schema })],
  ['jsonLines without a schema', jsonLines()],
])('%s takes rows with all their types', async ([, format]) => {
  expect(await rowsOf(read('orders', format), { orders })).toEqual(orders);
});

test('rows get the form that a reader gives them', async () => {
  const format = parquet({
    schema: { f: 'float32', n: 'bigint', tags: mapOf('string', ['int']), late: 'int?' },
    optional: ['late'],
  });
  const tags = [['a', [1]]];
  expect(await rowsOf(read('t', format), [{ other: 1, tags, n: 0, f: 0.1 }])).toEqual([
    { f: Math.fround(0.1), n: 0n, tags, late: null },
  ]);
});

test('strings are parsed, as a database driver gives them', async () => {
  const format = parquet({ schema: { total: 'decimal(9,2)', id: 'bigint', at: 'timestamp' } });
  const row = { total: '0.50', id: '9007199254740993', at: '2026-03-02 09:30:00+01' };
  expect(await rowsOf(read('t', format), [row])).toEqual([
    { total: decimal('0.5'), id: 9_007_199_254_740_993n, at: '2026-03-02T08:30:00.000000Z' },
  ]);
});

test('a filter on a partition column applies to rows, and select() keeps its columns', async () => {
  const days = read('orders', parquet({ schema })).filter(({ day }) => day > '2026-03-02');
  const input = { orders: [order, { ...order, day: '2026-03-03' }] };
  expect(await rowsOf(days.select('day'), input)).toEqual([{ day: '2026-03-03' }]);
  expect(await rowsOf(days, { orders: [] })).toEqual([]);
});

test('text is given as lines, and a row may look like a file', async () => {
  expect(await rowsOf(read('log', lines()), { log: { lines: ['a b'] } })).toEqual(['a b']);
  await expect(rowsOf(read('log', lines()), { log: [{}] })).rejects.toThrow(
    'Invalid row log[0]: lines() reads strings',
  );
  const pages = [{ name: 'a', content: 'see s3://b and hdfs://c' }];
  expect(await rowsOf(read('pages', jsonLines()), { pages })).toEqual(pages);
});

// prettier-ignore
test.for<[object, string]>([
  [{ ...order, total: 9.5 }, 'column "total" has the type decimal(9,2), but its value is 9.5'],
  [{ ...order, day: null }, 'column "day" has the type day, but its value is null'],
  [{ ...order, note: undefined }, 'undefined is not allowed in a row, at note'],
  [{ id: 1n }, 'column "total" is missing'],
  [[1], 'the row is an array'],
])('an invalid row is an error, even in a column that is not used: %#', async ([row, problem]) => {
  const ids = read('orders', parquet({ schema })).select('id');
  await expect(rowsOf(ids, { orders: [order, row] })).rejects.toMatchObject({
    code: 'LISPING_E_RECORD',
    message: expect.stringContaining(`Invalid row orders[1]: ${problem}`),
  });
});

test('tryRead() rejects the rows that do not fit', async () => {
  const { rows, rejected } = tryRead('t', jsonLines({ schema: { n: 'int' } }));
  const result = await run(outputs({ rows, rejected }), { input: [{ n: 1 }, { n: 'x' }] });
  expect(result.outputs).toMatchObject({
    rows: [{ n: 1 }],
    rejected: [{ text: '{"n":"x"}', reason: expect.stringContaining('column "n"') }],
  });
});

test('outputs() gives its members by name, whatever their formats', async () => {
  const numbers = read('numbers', jsonLines({ schema: { n: 'int', kind: 'string' } }));
  const program = outputs({
    table: numbers.write(parquet({ schema: { n: 'int' } }), { partitionBy: ['kind'] }),
    more: outputs({ none: numbers.filter(() => false), n: numbers.map(({ n }) => n) }),
  });
  const rows = [{ n: 1, kind: 'odd' }];
  const result = await run(program, { input: { numbers: rows } });
  expectTypeOf(result.outputs).toEqualTypeOf<{
    table: typeof rows;
    more: { none: typeof rows; n: number[] };
  }>();
  expect(result.outputs).toEqual({ table: rows, more: { none: [], n: [1] } });
});

test('an input may be called like the properties of a file in memory', async () => {
  const format = csv({ header: true, schema: { id: 'int' } });
  const content = sandbox.file('names.csv');
  expect(await rowsOf(read('content', format), { content })).toEqual([{ id: 1 }]);
  expect(await rowsOf(read('lines', format), { lines: [{ id: 2 }] })).toEqual([{ id: 2 }]);
});
