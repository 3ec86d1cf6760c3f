// Reads Hive tables by name, from a metastore in memory and files on the disk.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { hive, type Schema } from '@lisping/core/formats';
import { findConsistently, localFileSystem, toLocation } from '@lisping/storage/io';
import { expect, onTestFinished, test } from 'vitest';
import { assertReadsTable, openInputTable } from '../../src/tables/index.ts';
import { readFirstRows } from '../../src/tables/read/preview.ts';
import type { FileFilter } from '../../src/tables/table.ts';
import {
  MemoryMetastore,
  STORED_AS,
  toColumns,
  type TableDefinition,
} from './support/memory-metastore.ts';

const NAME = 'table://Shop.sales';
const DAILY = { columns: { id: 'int' }, partitionBy: { dt: 'string' }, storage: STORED_AS.text };

const fromHive = (name: string): Buffer =>
  readFileSync(new URL(`../../../core/testdata/formats/hive/${name}`, import.meta.url));

const failure = (code: string, message: RegExp): object => ({
  code: `LISPING_E_${code}`,
  message: expect.stringMatching(message),
});

/** `contents` has the files by their paths within the table's directory. */
function createTable(definition: TableDefinition, contents: Record<string, string | Buffer> = {}) {
  const warehouse = mkdtempSync(join(tmpdir(), 'lisping-hive-'));
  onTestFinished(() => rmSync(warehouse, { recursive: true }));
  const root = toLocation(join(warehouse, 'sales'));
  for (const [path, content] of Object.entries(contents)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), content);
  }
  const metastore = new MemoryMetastore(root, definition);
  const listed = new Set<string>();
  const files = {
    ...localFileSystem,
    openMetastore: async () => metastore,
    async list(location: string) {
      const entries = await localFileSystem.list(location);
      if (entries !== null) listed.add(location);
      return entries;
    },
  };
  const open = () => openInputTable(files, { kind: 'catalog', location: NAME });
  const read = async (schema: Schema, filter?: FileFilter) => {
    const format = hive({ schema });
    const input = await open();
    assertReadsTable(
      { origin: null, splitting: 'format', hiveColumns: format.hiveColumns },
      input.table,
      NAME,
    );
    const found = await findConsistently(files, {}, await input.select(filter));
    const rows = await Promise.all(
      found.files.map((file) => readFirstRows(files, file, format, 9)),
    );
    return { ...found, rows: rows.flat().map((row) => Object.values(row)) };
  };
  return { root, metastore, listed, read, preview: async () => await (await open()).preview(1) };
}

function onlyDay(dt: string): FileFilter {
  return {
    comparedColumns: [],
    rejects: async (items) =>
      items.map(({ base }) => base?.table !== undefined && base.table.constants['dt'] !== dt),
  };
}

test('the metastore decides which directories are read, and with which values', async () => {
  const { root, metastore, read } = createTable(DAILY, {
    'dt=dropped/000000_0': '1\n',
    'dt=moved/000000_0': '2\n',
    '../old, [1]/dt=other/000000_0': '20\n',
    'dt=a%2Fb/HIVE_UNION_SUBDIR_1/000000_0': '3\n',
    'dt=a%2Fb/.hive-staging/000000_0': '99\n',
    'dt=a%2Fb/000001_0': '',
    'dt=__HIVE_DEFAULT_PARTITION__/000000_0': '4\n',
  });
  metastore.addPartition(['moved'], { location: `file:${dirname(root)}/old, [1]/dt=other` });
  for (const dt of ['a/b', 'gone', '__HIVE_DEFAULT_PARTITION__']) metastore.addPartition([dt]);
  const { rows, files, warnings } = await read({ DT: 'string?', id: 'int' });
  expect(rows.flat()).toEqual([null, 4, 'a/b', 3, 'moved', 20]);
  expect(files).toHaveLength(3);
  expect(warnings.map(({ code }) => code)).toEqual([
    'LISPING_W_MISSING_DIRECTORY',
    'LISPING_W_OUTSIDE_TABLE',
  ]);
});

test('one day of 2,000 takes three calls and one listing, whatever the others hold', async () => {
  const { root, metastore, listed, read } = createTable(DAILY, { 'dt=x/000000_0': '1\n' });
  for (let day = 1; day < 2000; day++) metastore.addPartition([String(day)], STORED_AS.rcfile);
  metastore.addPartition(['x']);
  expect((await read({ id: 'int' }, onlyDay('x'))).rows).toEqual([[1]]);
  expect(metastore.calls).toEqual(['getTable', 'listPartitionNames', 'getPartitions']);
  expect([...listed]).toEqual([`${root}/dt=x`]);
  await expect(read({ id: 'int' }, onlyDay('7'))).rejects.toMatchObject(
    failure('TABLE_FORMAT', /dt=7.*RCFile/),
  );
});

test('each partition has its own format and delimiters, and the columns of its table', async () => {
  const columns = { id: 'int', city: 'char(5)', tags: 'array<varchar(2)>' };
  const { metastore, read } = createTable(
    { ...DAILY, columns, properties: { 'serialization.null.format': '' } },
    {
      'dt=1/a': fromHive('unnamed.orc'),
      'dt=2/a': '2\tRom\tabc,\tsurplus\n',
      'dt=3/a': '3\x01Lima\n',
    },
  );
  metastore.addPartition(['1'], STORED_AS.orc);
  metastore.addPartition(['2'], {
    serdeProperties: { 'serialization.format': '9', 'colelction.delim': ',' },
  });
  metastore.addPartition(['3'], { columns: toColumns({ id: 'int' }) });
  const { rows } = await read({ tags: ['nullable', ['string?']], city: 'string?' });
  expect(rows).toEqual([
    [null, 'Oslo '],
    [['ab', null], 'Rom  '],
    [null, 'Lima '],
  ]);
});

test.each<[Partial<TableDefinition>, RegExp]>([
  [{ type: 'VIRTUAL_VIEW' }, /view/],
  [{ properties: { transactional: 'TRUE' } }, /transactional/],
  [{ properties: { storage_handler: 'HBase' } }, /storage handler HBase/],
  [{ storage: { inputFormat: 'Symlink' } }, /input format Symlink/],
  [{ storage: { serde: 'OpenCSVSerde' } }, /serde OpenCSVSerde/],
  [{ properties: { 'spark.sql.sources.provider': 'delta' } }, /provider delta/],
  [
    { partitionBy: { dt: 'int' }, properties: { 'spark.sql.sources.provider': 'parquet' } },
    /without the metastore/,
  ],
  [{ storage: STORED_AS.text, properties: { 'skip.footer.line.count': '1' } }, /skip.footer/],
  [{ storage: STORED_AS.text, properties: { 'timestamp.formats': 'millis' } }, /timestamp.formats/],
  [{ storage: STORED_AS.text, properties: { 'serialization.encoding': 'GBK' } }, /encoding/],
  [{ storage: STORED_AS.text, properties: { 'field.delim': '-2' } }, /field.delim/],
])('refuses %j', async (definition, message) => {
  const { read } = createTable({ columns: { id: 'int' }, ...definition });
  await expect(read({ id: 'int' })).rejects.toMatchObject(failure('TABLE_FORMAT', message));
});

test('refuses a renamed column of ORC only if it is read', async () => {
  const columns = { id: 'bigint', title: 'string' };
  const { read } = createTable({ columns, storage: STORED_AS.orc }, { a: fromHive('flat.orc') });
  expect((await read({ id: 'bigint' })).rows).toHaveLength(4);
  await expect(read({ title: 'string?' })).rejects.toMatchObject(
    failure('TABLE_FORMAT', /renamed/),
  );
});

test.each<[Schema, RegExp]>([
  [{ cty: 'string?' }, /no column "cty", only geo/],
  [{ geo: [{ lon: 'number?' }] }, /no column "geo\[\].lon"/],
  [{ geo: 'string?' }, /type list for "geo"/],
])('the schema %j does not match', async (schema, message) => {
  const { read } = createTable({ columns: { geo: 'array<struct<lat:double>>' } });
  await expect(read(schema)).rejects.toMatchObject(failure('TABLE_MISMATCH', message));
});

test("an Avro schema overrules the metastore's columns, and its default is not taken for null", async () => {
  const fields = [
    { name: 'ID', type: ['null', 'long'] },
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'key', type: ['null', 'long'], default: null, aliases: ['id'] },
    { name: 'rank', type: 'int', default: 5 },
  ];
  const properties = { 'avro.schema.literal': JSON.stringify({ type: 'record', fields }) };
  const { read } = createTable(
    { columns: {}, storage: STORED_AS.avro, properties },
    { a: fromHive('flat.avro') },
  );
  expect((await read({ id: 'bigint', note: 'string?' })).rows[0]).toEqual([1n, null]);
  await expect(read({ key: 'int?' })).rejects.toMatchObject(failure('TABLE_FORMAT', /alias/));
  await expect(read({ rank: 'int?' })).rejects.toMatchObject(failure('TABLE_FORMAT', /default/));
});

test('an Avro schema that is too deep, or that expands too much, is refused', async () => {
  const record = (name: string, ...types: string[]): string =>
    `{"type":"record","name":"${name}","fields":[${types.map((type, at) => `{"name":"f${at}","type":${type}}`).join()}]}`;
  let doubling = record('T0', '"int"');
  for (let level = 1; level < 60; level++)
    doubling = record(`T${level}`, doubling, `"T${level - 1}"`);
  const deep = record('R', `${'{"type":"array","items":'.repeat(1e4)}"int"${'}'.repeat(1e4)}`);
  for (const [schema, limit] of [
    [doubling, /1,000,000 fields/],
    [deep, /255 levels/],
  ] as const) {
    const properties = { 'avro.schema.literal': schema };
    const { read } = createTable({ columns: {}, storage: STORED_AS.avro, properties }, {});
    await expect(read({ f0: 'int?' })).rejects.toMatchObject(failure('LIMIT', limit));
  }
});

test('a type that is too deep leaves the other columns readable', async () => {
  const deep = `${'array<'.repeat(1e4)}int${'>'.repeat(1e4)}`;
  const { read, preview } = createTable({ columns: { id: 'int', deep } });
  expect((await preview()).columns).toEqual(['id']);
  await expect(read({ deep: ['int'] })).rejects.toMatchObject(
    failure('TABLE_MISMATCH', /^.{0,400}$/),
  );
});

test("Spark's schema replaces its placeholder", async () => {
  const json = JSON.stringify({
    type: 'struct',
    fields: [{ name: 'Id', type: 'long', nullable: true }],
  });
  const properties = {
    'spark.sql.sources.provider': 'parquet',
    'spark.sql.sources.schema.part.0': json.slice(0, 9),
    'spark.sql.sources.schema.part.1': json.slice(9),
  };
  const { preview } = createTable(
    { columns: { col: 'array<string>' }, properties },
    { a: fromHive('flat.parquet') },
  );
  expect((await preview()).rows).toEqual([{ id: 1n }]);
});

test("head gives the table's types, and names what it cannot show", async () => {
  const columns = {
    seen: 'timestamp',
    odd: 'uniontype<int,string>',
    by: 'map<tinyint,struct<`a b`:decimal(9, 2)>>',
  };
  const { metastore, preview } = createTable(
    { columns, partitionBy: { dt: 'int' } },
    { 'dt=2/a': fromHive('flat.parquet') },
  );
  metastore.addPartition(['1'], STORED_AS.rcfile);
  metastore.addPartition(['2']);
  const { options, rows, notes } = await preview();
  expect(options.schema).toEqual({
    seen: 'datetime?',
    by: ['nullable', ['map', 'int32', ['nullable', { 'a b': 'decimal(9,2)?' }]]],
    dt: 'int32?',
  });
  expect(rows).toEqual([{ seen: '2016-01-16T04:30:00.000000', by: null, dt: 2 }]);
  expect(notes.join(' ')).toMatch(/2 partitions, by dt.*RCFile.*timeZone.*holds them: odd/);
});

test('head shows decimals with the scale of their column, at any depth', async () => {
  const columns = {
    price: 'decimal(9,2)',
    by: 'map<decimal(2,1),struct<rates:array<decimal(5,3)>>>',
  };
  const { preview } = createTable(
    { columns, storage: STORED_AS.text },
    { a: '12.5\x011\x032\x05\\N\n' },
  );
  expect((await preview()).rows).toEqual([
    { price: '12.50', by: [['1.0', { rates: ['2.000', null] }]] },
  ]);
});
