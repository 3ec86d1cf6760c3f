// The schema that `write(parquet())` takes from the plan.
import { writeFileSync } from 'node:fs';
import type { InputFormat, Untyped } from '@lisping/core';
import {
  avro,
  csv,
  day,
  hive,
  json,
  jsonLines,
  mapOf,
  nullable,
  orc,
  parquet,
  type Declaration,
  type Schema,
} from '@lisping/core/formats';
import { caseCount } from '@lisping/test-support/cases';
import { useDirectory } from '@lisping/test-support/directory';
import { duckdb } from '@lisping/test-support/duckdb';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fromRows, outputs, read, tryRead, type Dataset } from '../../src/dataset/index.ts';
import { runInMemory } from './support/run-in-memory.ts';

type Rows = Dataset<Untyped>;

interface Setting {
  readonly inputs: Record<string, string[]>;
  readonly partitionBy: string[];
}

const directory = useDirectory();

const schema = { shop: 'string', id: 'int32', price: 'decimal(9,2)?' } as const;
const format = csv({ header: true, schema });
const INPUTS = {
  sales: ['id,price,shop\n1,2.50,a\n2,,b\n'],
  bad: ['id,price,shop\n1,,a\nx,1,a\n'],
  shops: ['{"shop":"a","tags":["x"],"geo":null}\n'],
};
const sales: Rows = read('sales', format);
const ofShops = { shop: 'string', tags: ['string'], geo: nullable({ lat: 'number' }) } as const;
const shops: Rows = read('shops', jsonLines({ schema: ofShops }));
const untyped: Rows = fromRows([{ shop: 'a' }]);

function readIds(id: Declaration): Rows {
  return read('sales', csv({ header: true, schema: { id } }));
}

/** Returns the files of `rows.write(parquet())`, which must be the same as with the schema. */
async function expectSchema(
  rows: Rows,
  expected: Schema,
  { inputs = INPUTS, partitionBy = [] }: Partial<Setting> = {},
): Promise<Buffer[]> {
  const options = partitionBy.length > 0 ? { partitionBy } : {};
  const listed = await runInMemory(rows.write(parquet({ schema: expected }), options), inputs);
  for (const optimize of [false, true]) {
    const program = rows.write(parquet(), options);
    const found = await runInMemory(program, inputs, { optimize, hasAnalyzer: true });
    expect(found.binaryParts).toEqual(listed.binaryParts);
  }
  return Object.values(listed.binaryParts);
}

test.each<[string, Rows, Schema]>([
  ['a read', sales, schema],
  ['no rows', sales.filter(() => false), schema],
  ['dropNulls', sales.dropNulls('price'), schema],
  ['a semi join', sales.semiJoin(untyped, 'shop'), schema],
  ['an anti join', sales.antiJoin(untyped, 'shop'), schema],
  ['a limit of groups', sales.groupBy('shop').sortBy('id').limit(1), schema],
  ['a merge', sales.merge(sales, 'id', 'id'), schema],
  ['accepted rows', tryRead('bad', format, { maxRejected: 0.9 }).rows, schema],
  [
    'rejected records',
    tryRead('bad', format).rejected,
    { file: 'string', offset: 'int', text: 'string', reason: 'string' },
  ],
  ['a union with null', readIds('int').union(readIds('int?')), { id: 'int?' }],
  [
    'a map that copies',
    sales.map((sale) => ({ ...sale, shop: sale.id, paid: sale.price, n: 1 })).drop('n'),
    { ...schema, shop: 'int32?', paid: 'decimal(9,2)?' },
  ],
  [
    'a map of pairs',
    sales
      .join(shops, 'shop')
      .filter(([sale]) => sale.id > 0)
      .map(([sale, shop]) => ({ ...sale, ...shop })),
    { ...schema, ...ofShops },
  ],
  [
    'a map that may give null',
    sales.leftJoin(shops, 'shop').map(([{ id }, shop]) => ({ id, shop: shop?.shop ?? null })),
    { id: 'int32?', shop: 'string?' },
  ],
  ['a time', sales.map((_) => ({ on: day('2026-03-02') })), { on: 'day?' }],
  [
    'a lookup',
    sales.lookup(shops, 'shop', 'shop', { name: 'shop', tags: 'tags', geo: 'geo' }),
    { ...schema, name: 'string?', tags: nullable(['string']), geo: ofShops.geo },
  ],
  [
    'a required lookup',
    shops.select('shop').lookup(sales, 'shop', 'shop', ['id'], { required: true }),
    { shop: 'string', id: 'int32' },
  ],
  [
    'an aggregate',
    sales.groupBy('shop').aggregate((a) => ({ n: a.count(), id: a.maxBy('id', 'price') })),
    { shop: 'string', n: 'int', id: 'int32?' },
  ],
  [
    'a window',
    sales
      .groupBy('shop')
      .sortBy('id')
      .window((w) => ({ n: w.rank(), last: w.lag('id') })),
    { ...schema, n: 'int', last: 'int32?' },
  ],
])('%s gives the same bytes as its schema', async (_, rows, expected) => {
  await expectSchema(rows, expected);
});

test.each<[string, (options: { schema: typeof ofShops }) => InputFormat<unknown>]>(
  Object.entries({ json, jsonLines, parquet, orc, avro, hive }),
)('%s() declares its types', async (_, create) => {
  const rows: Rows = read('shops', create({ schema: ofShops })).drop('shop' as never);
  const { tags, geo } = ofShops;
  await expectSchema(rows, { tags, geo }, { inputs: { shops: [] } });
});

test('a column of partitionBy needs no type', async () => {
  await expectSchema(sales, schema, { partitionBy: ['price'] });
  const marked = sales.map((sale) => ({ ...sale, isOdd: sale.id % 2 === 1 }));
  await expectSchema(marked, schema, { partitionBy: ['isOdd', 'shop'] });
});

test('each output gets its own columns', async () => {
  const program = outputs({
    a: sales.select('id').write(parquet()),
    b: untyped.write(csv({ header: true })),
    c: shops.select('shop').write(parquet()),
  });
  const { parts, binaryParts } = await runInMemory(program, INPUTS);
  const [ids] = await expectSchema(sales.select('id'), { id: 'int32' });
  const [names] = await expectSchema(shops.select('shop'), { shop: 'string' });
  expect(parts['b/part-00000']).toBe('shop\na\n');
  expect(binaryParts['a/part-00000.parquet']).toEqual(ids);
  expect(binaryParts['c/part-00000.parquet']).toEqual(names);
});

test.each<[Rows, column: string, entries: string]>([
  [sales.map((_) => ({ at: new Date(0).toISOString() })), 'at', "at: 'TYPE'"],
  [untyped, 'shop', "shop: 'TYPE'"],
  [sales.select('shop').union(untyped), 'shop', "shop: 'TYPE'"],
  [readIds('int').union(readIds('number')), 'id', "id: 'TYPE'"],
  [sales.drop('id').select('shop', 'id'), 'id', "shop: 'string', id: 'TYPE'"],
  [read('sales', jsonLines()).select('id'), 'id', "id: 'TYPE'"],
  [
    sales.map((sale) => ({ ...sale, id: sale.id > 1 ? sale.id : 0.5 })),
    'id',
    "shop: 'string', id: 'TYPE', price: 'decimal(9,2)?'",
  ],
  [
    shops.map(({ tags }) => ({ tags, 'all tags': tags.length })),
    'all tags',
    `tags: ["nullable",["string"]], "all tags": 'TYPE'`,
  ],
  [
    sales.groupBy('shop').aggregate((a) => ({ sum: a.sum('id') })),
    'sum',
    "shop: 'string', sum: 'TYPE'",
  ],
])('the error prints the schema as far as it is known: %#', async (rows, column, entries) => {
  const run = runInMemory(rows.write(parquet()), INPUTS, { optimize: true });
  await expect(run).rejects.toMatchObject({
    code: 'LISPING_E_FORMAT',
    message: `write() cannot tell the type of "${column}" for the Parquet schema`,
    hint: expect.stringContaining(`parquet({ schema: { ${entries} } })`),
  });
});

test('write() says why it cannot tell the columns', async () => {
  const run = runInMemory(sales.flatMap((sale) => [sale]).write(parquet()), INPUTS);
  await expect(run).rejects.toThrow('for the Parquet schema, since a function of flatMap()');
});

test('the options for input need a schema in write()', () => {
  expect(() => sales.write(parquet({ columns: ['id'] }) as never)).toThrow('needs a "schema"');
});

/** A declaration, a value as JSON, and the type that DuckDB reads. */
const TYPES: readonly (readonly [Declaration, unknown, string])[] = [
  ['string', 'a', 'VARCHAR'],
  ['int?', null, 'BIGINT'],
  ['int32', 7, 'INTEGER'],
  ['number', 1, 'DOUBLE'],
  ['float32?', 0.5, 'FLOAT'],
  ['boolean', true, 'BOOLEAN'],
  ['decimal(9,2)?', null, 'DECIMAL(9,2)'],
  ['decimal(30,4)', 1, 'DECIMAL(30,4)'],
  ['day', '2026-03-02', 'DATE'],
  ['datetime?', '2026-03-02T08:30', 'TIMESTAMP'],
  ['timestamp', '2026-03-02T08:30Z', 'TIMESTAMP WITH TIME ZONE'],
  ['bytes', 'YQ==', 'BLOB'],
  [['int32?'], [], 'INTEGER[]'],
  [nullable({ lat: 'number' }), null, 'STRUCT(lat DOUBLE)'],
  [mapOf('string', 'day'), {}, 'MAP(VARCHAR, DATE)'],
];

/** Each step keeps the column `id`, and returns the rows with their other columns. */
const STEPS: Readonly<Record<string, (rows: Rows, names: string[]) => [Rows, string[]]>> = {
  filter: (rows, names) => [rows.filter((row) => row.id !== 2), names],
  select: (rows, names) => [rows.select('id', ...names.toReversed()), names.toReversed()],
  drop: (rows, [first, ...others]) => [first === undefined ? rows : rows.drop(first), others],
  copy: (rows, names) => [rows.map((row) => ({ ...row })), names],
  distinct: (rows, names) => [rows.distinct(), names],
  sortBy: (rows, names) => [rows.sortBy('id'), names],
  limit: (rows, names) => [rows.sortBy('id').limit(2), names],
  sample: (rows, names) => [rows.sample(0.9, { by: 'id' }), names],
  expect: (rows, names) => [rows.expect('positive', (row) => row.id > 0), names],
  cache: (rows, names) => [rows.cache(), names],
  union: (rows, names) => [rows.union(rows), names],
  except: (rows, names) => [rows.except(rows.filter((row) => row.id === 1)), names],
  intersect: (rows, names) => [rows.intersect(rows), names],
};

test('after any steps, DuckDB reads the declared types', () =>
  fc.assert(
    fc.asyncProperty(
      fc.array(fc.constantFrom(...TYPES), { minLength: 1, maxLength: 6 }),
      fc.array(fc.constantFrom(...Object.keys(STEPS)), { maxLength: 4 }),
      async (types, steps) => {
        const columns = new Map(types.map((type, at) => [`c${at}`, type]));
        const declare = (names: string[]): Schema => ({
          id: 'int',
          ...Object.fromEntries(names.map((name) => [name, columns.get(name)![0]])),
        });
        const values = Object.fromEntries(columns.entries().map(([name, type]) => [name, type[1]]));
        const text = [1, 2, 3].map((id) => `${JSON.stringify({ id, ...values })}\n`).join('');
        let names = [...columns.keys()];
        let rows: Rows = read('t', jsonLines({ schema: declare(names) }));
        for (const step of steps) [rows, names] = STEPS[step]!(rows, names);
        const [bytes] = await expectSchema(rows, declare(names), { inputs: { t: [text] } });
        const file = `${directory}/part.parquet`;
        writeFileSync(file, bytes!);
        expect(await duckdb(`select column_name, column_type from (describe '${file}')`)).toEqual([
          ['id', 'BIGINT'],
          ...names.map((name) => [name, columns.get(name)![2]]),
        ]);
      },
    ),
    { numRuns: caseCount(400, { quick: 15, ci: 100 }) },
  ));
