// Loads Hive tables by name. storage/test/tables/hive-commits.test.ts has the faults of such a
// load.
import { readdirSync, renameSync, rmSync } from 'node:fs';
import { job } from '@lisping/core';
import { outputs, read } from '@lisping/core/dataset';
import { hive, mapOf, parquet, type Schema } from '@lisping/core/formats';
import { toLocation } from '@lisping/storage/io';
import { listVersions, repairHiveTable } from '@lisping/storage/tables';
import { expect, test, vi } from 'vitest';
import { forEachRecord } from '../../packages/storage/src/tables/metadata/files.ts';
import {
  STORED_AS,
  type TableDefinition,
} from '../../packages/storage/test/tables/support/memory-metastore.ts';
import { createTable, DAILY, days, failure, NAME, SCHEMA, UPDATE } from '../support/hive-table.ts';

const WRITTEN = { overwritePartitions: 'written' } as const;
const ALL = { overwritePartitions: 'all' } as const;

const DOUBLE = read('sales', hive({ schema: SCHEMA }))
  .map(({ id, dt }) => ({ id: id * 2, dt: `${dt}2` }))
  .write(hive({ schema: SCHEMA }), { partitionBy: ['dt'] });

test('a run without a flag fills only an empty table', async () => {
  const { put, load, query, names } = createTable();
  put('_SUCCESS', '');
  const rows = [{ id: 1, dt: null }, ...days({ 'é/x': 2 })];
  expect((await load(rows)).metastore).toMatchObject({ registered: 2, dropped: 0 });
  expect(names()).toEqual(['dt=__HIVE_DEFAULT_PARTITION__', 'dt=é%2Fx']);
  for (const flags of [{}, { overwrite: true }])
    await expect(load([], flags)).rejects.toMatchObject(failure('OUTPUT_EXISTS', /shop.sales/));
  expect(await query()).toEqual(rows);
});

test('a run without a flag keeps a file that another writer has added meanwhile', async () => {
  const { root, put, execute } = createTable();
  async function* rows() {
    put('dt=b/000000_0', '1');
    yield* days({ a: 1 });
  }
  await expect(execute(DOUBLE, { input: { sales: rows() }, output: NAME })).rejects.toMatchObject(
    failure('OUTPUT_EXISTS', /another process/),
  );
  expect(readdirSync(root)).toEqual(['dt=b']);
});

test("a string that equals Hive's name for null does not replace the null partition", async () => {
  const { load, query } = createTable();
  await load([{ id: 1, dt: null }]);
  await expect(load([{ id: 2, dt: '__HIVE_DEFAULT_PARTITION__' }], WRITTEN)).rejects.toThrow(
    'cannot tell from null',
  );
  expect(await query()).toEqual([{ id: 1, dt: null }]);
});

test('a load replaces a partition of text, and registers no directory that it has not written', async () => {
  const { metastore, put, load, query } = createTable();
  for (const day of ['a', 'b', 'dropped']) put(`dt=${day}/000000_0`, '1\n');
  for (const day of ['a', 'b']) metastore.addPartition([day], STORED_AS.text);
  await load(days({ b: 2, c: 3 }), WRITTEN);
  expect(await query()).toEqual(days({ a: 1, b: 2, c: 3 }));
  expect((await load(days({ c: 4 }), ALL)).metastore).toMatchObject({
    registered: 0,
    updated: 1,
    dropped: 2,
  });
  expect(await query()).toEqual(days({ c: 4 }));
});

test('a named year keeps the spelling of its months, and drops those without rows', async () => {
  const { root, metastore, put, load, names } = createTable(
    { ...DAILY, partitionBy: { y: 'int', m: 'tinyint' } },
    { id: 'int32', Y: 'int32', m: 'int32' },
    ['Y', 'm'],
  );
  for (const path of ['y=1/m=01', 'y=2/m=01', 'y=2/m=02', 'y=2/m=03']) put(`${path}/000000_0`, '1');
  metastore.addPartition(['1', '01']);
  metastore.addPartition(['2', '01']);
  metastore.addPartition(['2', '02']);
  metastore.addPartition(['2', '3'], { location: `file://${root}/y=2/m=03` });
  await load(
    [2, 3, 4].map((m) => ({ id: 1, Y: 2, m })),
    { overwritePartitions: ['y=2'], allowShrink: true },
  );
  expect(names()).toEqual(['y=1/m=01', 'y=2/m=02', 'y=2/m=3', 'y=2/m=4']);
  expect(readdirSync(`${root}/y=2`)).toEqual(['m=02', 'm=03', 'm=4']);
  await expect(load([{ id: 1, Y: 2, m: 128 }], WRITTEN)).rejects.toMatchObject(
    failure('VALUE', /TINYINT/),
  );
});

test('a range replaces and drops the partitions in it', async () => {
  const { load, query, names } = createTable(DAILY);
  await load(days({ 1: 1, 2: 2, 3: 3, 10: 10 }), WRITTEN);
  await load(days({ 3: 4 }), { overwritePartitions: ['dt=2..9'], allowShrink: true });
  expect(names().sort()).toEqual(['dt=1', 'dt=10', 'dt=3']);
  expect(await query()).toEqual(expect.arrayContaining(days({ 1: 1, 3: 4, 10: 10 })));
});

test("the directories of Spark's own table keep their case", async () => {
  const properties = {
    'spark.sql.sources.provider': 'parquet',
    'spark.sql.partitionProvider': 'catalog',
    'spark.sql.sources.schema.partCol.0': 'Dt',
  };
  const { root, load, query } = createTable({ ...DAILY, properties });
  for (const id of [1, 2]) await load(days({ a: id }), WRITTEN);
  expect(readdirSync(root)).toContain('Dt=a');
  expect(await query()).toEqual(days({ a: 2 }));
});

test('a partition of a CHAR does not appear again with other padding', async () => {
  const { load } = createTable({ ...DAILY, partitionBy: { dt: 'char(2)' } });
  await load(days({ a: 1 }));
  await expect(load(days({ 'a ': 2 }), WRITTEN)).rejects.toMatchObject(
    failure('TABLE_MISMATCH', /padding/),
  );
});

test('--overwrite replaces the files of any writer, but no foreign directory', async () => {
  const { root, metastore, put, load, query } = createTable(
    { columns: { id: 'int' } },
    { id: 'int32' },
  );
  for (const path of ['4f_data.0.parq', 'HIVE_UNION_SUBDIR_1/000000_0', 'other/000000_0'])
    put(path, '1');
  await expect(load([])).rejects.toMatchObject(failure('OUTPUT_EXISTS', /shop.sales/));
  await expect(load([], { overwrite: true })).rejects.toMatchObject(
    failure('OUTPUT_EXISTS', /other/),
  );
  rmSync(`${root}/other`, { recursive: true });
  await load([{ id: 2 }], { overwrite: true });
  expect(await query()).toEqual([{ id: 2 }]);
  expect(metastore.calls).toContain('clearStatistics');
  await expect(load([], { overwrite: true })).rejects.toMatchObject(
    failure('STOPPED', /no records/),
  );
  await load([], { overwrite: true, allowShrink: true });
  expect(await query()).toEqual([]);
});

test("the files have the table's columns in its order, and only values that its types hold", async () => {
  const { root, files, load } = createTable(
    { columns: { code: 'varchar(2)', seen: 'timestamp', size: 'struct<w:smallint,h:int>' } },
    { Size: { h: 'int32', w: 'int32' }, code: 'string' },
  );
  await expect(load([{ Size: { h: 1, w: 32_768 }, code: '' }])).rejects.toMatchObject(
    failure('ROW', /SMALLINT/),
  );
  await expect(load([{ Size: { h: 1, w: 1 }, code: 'abc' }])).rejects.toMatchObject(
    failure('ROW', /VARCHAR/),
  );
  await load([{ Size: { h: 1, w: -32_768 }, code: '😀😀' }]);
  const stored: string[] = [];
  await forEachRecord(files, `${root}/part-00000.parquet`, parquet(), (row) =>
    stored.push(JSON.stringify(row)),
  );
  expect(stored).toEqual(['{"code":"😀😀","seen":null,"Size":{"w":-32768,"h":1}}']);
});

test('a CHAR is stored without its padding, at any depth', async () => {
  const { root, files, load } = createTable(
    { columns: { c: 'char(4)', v: 'varchar(4)', m: 'map<char(2),array<struct<c:char(3)>>>' } },
    { c: 'string', v: 'string', m: mapOf('string', [{ c: 'string' }]) },
  );
  const equalKeys = ['k', 'k '].map((key) => [key, []]);
  await expect(load([{ c: '', v: '', m: equalKeys }])).rejects.toThrow('the key "k " twice');
  await load([{ c: ' a\t   ', v: 'ab  ', m: [['k ', [{ c: '   ' }]]] }]);
  const stored: unknown[] = [];
  await forEachRecord(files, `${root}/part-00000.parquet`, parquet(), (row) => stored.push(row));
  expect(stored).toEqual([{ c: ' a\t', v: 'ab  ', m: [['k', [{ c: '' }]]] }]);
});

test('a load warns of a day that Hive 3.1 shows wrongly, by name or by path', async () => {
  const { root, load, names } = createTable(
    { ...DAILY, columns: { omitted: 'int', on: 'array<date>' } },
    { on: ['day'], dt: 'string' },
  );
  const rows = [{ on: ['2016-01-15', '0001-01-01'], dt: 'a' }];
  for (const output of [NAME, root]) {
    await expect(load(rows, { ...WRITTEN, output, strict: true })).rejects.toMatchObject(
      failure('STRICT', /"on\[\]" has the value 0001-01-01.*LISPING_W_CALENDAR/),
    );
  }
  expect(names()).toEqual([]);
});

test.each<[Partial<TableDefinition>, string, RegExp]>([
  [{ storage: STORED_AS.orc }, 'FORMAT', /ORC/],
  [{ storage: { buckets: 4 } }, 'FORMAT', /buckets/],
  [{ storage: { hasSkewDirectories: true } }, 'FORMAT', /skewed/],
  [{ properties: { 'spark.sql.sources.schema.numBuckets': '4' } }, 'FORMAT', /buckets/],
  [{ properties: { table_type: 'ICEBERG', metadata_location: '/a.json' } }, 'FORMAT', /Iceberg/],
  [{ properties: { transactional: 'true' } }, 'FORMAT', /transactional/],
  [{ columns: { id: 'int', at: 'timestamp_ntz' } }, 'FORMAT', /timestamp_ntz/],
  [{ partitionBy: {} }, 'MISMATCH', /has no partitions/],
  [{ partitionBy: { shop: 'string' } }, 'MISMATCH', /partitioned by shop, but/],
  [{ columns: { id: 'bigint' } }, 'MISMATCH', /bigint in the column "id"/],
  [{ columns: { key: 'int' } }, 'MISMATCH', /no column "id"/],
  [{ partitionBy: { dt: 'date' } }, 'MISMATCH', /day in the column "dt"/],
  [{ partitionBy: { dt: 'string', shop: 'string' } }, 'MISMATCH', /partitioned by dt, shop/],
])('a table with %j is refused', async (change, code, message) => {
  const { load } = createTable({ ...DAILY, ...change }, SCHEMA, ['dt']);
  await expect(load([], WRITTEN)).rejects.toMatchObject(failure(`TABLE_${code}`, message));
});

test('a job cannot load a table', async () => {
  const { execute } = createTable({ columns: { id: 'int' } });
  const program = job({ source: [0], output: hive({ schema: { id: 'int32' } }), map() {} });
  await expect(execute(program, { output: NAME })).rejects.toMatchObject(
    failure('TABLE_FORMAT', /only hold a dataset/),
  );
});

test('a struct needs all its fields', async () => {
  const { load } = createTable(
    { columns: { size: 'struct<w:int,h:int>' } },
    { size: { w: 'int32' } },
  );
  await expect(load([])).rejects.toMatchObject(failure('TABLE_MISMATCH', /field "size.h"/));
});

test('a load must have the zone of the partitions that stay', async () => {
  const schema = { at: 'datetime', dt: 'string' } as const;
  const { metastore, put, load, names } = createTable(
    { ...DAILY, columns: { at: 'timestamp' } },
    schema,
  );
  const loadDay = (dt: string, timeZone: string) =>
    load([{ at: '2016-01-15T23:30:00', dt }], WRITTEN, hive<Schema>({ schema, timeZone }));
  put('dt=a/000000_0', '2016-01-15 23:30:00\n');
  metastore.addPartition(['a'], STORED_AS.text);
  metastore.addPartition(['empty']);
  await loadDay('b', 'Asia/Tokyo');
  await loadDay('b', 'America/New_York');
  await expect(loadDay('c', 'Asia/Tokyo')).rejects.toMatchObject(
    failure('TABLE_MISMATCH', /dt=b.*New_York.*Tokyo/),
  );
  await loadDay('d', 'US/Eastern');
  expect(names()).toEqual(['dt=a', 'dt=b', 'dt=d', 'dt=empty']);
});

test("parquet() cannot load a table's first day before 1582, by name or by path", async () => {
  const schema: Schema = { on: ['day'], dt: 'string' };
  const { root, load } = createTable({ ...DAILY, columns: { on: 'array<date>' } }, schema);
  const loadDay = (day: string, output: string) =>
    load([{ on: [day], dt: 'b' }], { ...WRITTEN, output }, parquet({ schema }));
  await load([{ on: ['2016-01-15'], dt: 'a' }]);
  await expect(loadDay('1582-10-14', NAME)).rejects.toMatchObject(
    failure('TABLE_FORMAT', /hive\(\)/),
  );
  await expect(loadDay('1582-10-14', root)).rejects.toMatchObject(
    failure('TABLE_MISMATCH', /"on".*another calendar/),
  );
  expect(readdirSync(root)).not.toContain('dt=b');
  await loadDay('1582-10-15', root);
  expect(readdirSync(root)).toContain('dt=b');
});

test('what only a lake table can do is refused', async () => {
  const { files, load, execute } = createTable();
  await expect(load([], { append: 'a' })).rejects.toMatchObject(failure('USAGE', /--append/));
  await expect(load([], { delta: true })).rejects.toMatchObject(failure('USAGE', /--delta/));
  await expect(load([], { output: `${NAME}@1` })).rejects.toMatchObject(failure('USAGE', /@/));
  await expect(load([], { output: `${NAME}2` })).rejects.toMatchObject(
    failure('OUTPUT_MISSING', /sales2/),
  );
  await expect(
    execute(outputs({ a: DOUBLE }), { input: NAME, output: NAME }),
  ).rejects.toMatchObject(failure('USAGE', /outputs/));
  await expect(listVersions(files, toLocation(NAME))).rejects.toMatchObject(
    failure('TABLE_FORMAT', /no versions/),
  );
});

test('a relocated partition is not replaced', async () => {
  const { root, metastore, load, query } = createTable();
  await load(days({ a: 1 }));
  renameSync(`${root}/dt=a`, `${root}-moved`);
  metastore.addPartition(['a'], { location: `file:${root}-moved` });
  const refusal = failure('TABLE_FORMAT', /dt=a has the location/);
  // A task would fail at this row.
  for (const flags of [ALL, { overwritePartitions: ['dt=a'] }])
    await expect(load([{ id: 'x' }], flags)).rejects.toMatchObject(refusal);
  await expect(load(days({ a: 2 }), WRITTEN)).rejects.toMatchObject(refusal);
  expect(readdirSync(root)).toEqual(['_SUCCESS']);
  await load(days({ b: 2 }), WRITTEN);
  await expect(query()).rejects.toThrow('LISPING_W_OUTSIDE_TABLE');
  expect(readdirSync(`${root}-moved`)).toHaveLength(1);
  expect(readdirSync(root)).toContain('dt=b');
});

test('a load fetches few partitions, but finds a renamed one in its directory', async () => {
  const { root, metastore, put, load } = createTable();
  for (let day = 0; day < 400; day++) metastore.addPartition([`x${day}`]);
  metastore.addPartition(['a'], { location: `file:${root}/dt=b` });
  put('dt=b/000000_0', '1');
  const fetch = vi.spyOn(metastore, 'getPartitions');
  await load(days({ c: 1 }), WRITTEN);
  expect(fetch.mock.calls.flatMap(([, names]) => names)).toHaveLength(200);
  await expect(load(days({ b: 1 }), WRITTEN)).rejects.toMatchObject(
    failure('TABLE_FORMAT', /dt=a .* would replace/),
  );
});

test('an update loses no column and no unregistered directory', async () => {
  const wide = createTable({ ...DAILY, columns: { id: 'int', note: 'string' } });
  await expect(wide.execute(DOUBLE, UPDATE)).rejects.toMatchObject(
    failure('TABLE_MISMATCH', /"note"/),
  );
  const { put, execute } = createTable();
  put('dt=dropped/000000_0', '1');
  await expect(execute(DOUBLE, UPDATE)).rejects.toMatchObject(failure('USAGE', /would delete/));
});

test('an unregistered update blocks other updates until a repair', async () => {
  const { files, metastore, load, execute, query, loseRegistration } = createTable();
  await load(days({ a: 1 }));
  loseRegistration();
  await expect(execute(DOUBLE, UPDATE)).rejects.toMatchObject(failure('OUTPUT_WRITE', /committed/));
  await expect(execute(DOUBLE, UPDATE)).rejects.toMatchObject(
    failure('TABLE_INCOMPLETE', /earlier/),
  );
  await repairHiveTable(files, metastore, NAME, {});
  await execute(DOUBLE, UPDATE);
  expect(await query()).toEqual(days({ a22: 4 }));
});

test('a named day without rows is registered, and has arrived', async () => {
  const { put, load, execute, names } = createTable();
  await load(days({ a: 1 }));
  put('../_SUCCESS', ''); // the input of 0 bytes is complete
  expect((await load([], { overwritePartitions: ['dt=b'] })).metastore).toMatchObject({
    registered: 1,
  });
  expect(names()).toEqual(['dt=a', 'dt=b']);
  const count = read('sales', hive({ schema: SCHEMA }))
    .filter(({ dt }) => dt === 'b')
    .aggregate((a) => ({ n: a.count() }));
  expect((await execute(count, { input: NAME })).warnings).toEqual([]);
});
