// What each call of the client sends, and how it reads the reply. The numbers of the fields are
// written out, as hive_metastore.thrift has them, so that a wrong constant in the client fails a
// test.
import { describe, expect, test } from 'vitest';
import {
  bool,
  i16,
  i32,
  list,
  readList,
  readStruct,
  readText,
  struct,
  structList,
  text,
  textList,
  textMap,
  type Fields,
} from '../../src/metastore/testing.ts';
import { openClient, serve, type Handler } from './support/fixture.ts';

const SALES = { database: 'shop', table: 'sales' };
const NAME = { 1: text('shop'), 2: text('sales') };
const FULL_NAME = { 1: text('hive'), 2: text('shop'), 3: text('sales') };
const NO_STATISTICS = struct({ 1: textMap({ DO_NOT_UPDATE_STATS: 'true' }) });

/** Hive, Spark and Impala keep statistics in these properties. */
const STATISTICS =
  `numRows numFiles numFilesErasureCoded rawDataSize totalSize COLUMN_STATS_ACCURATE STATS_GENERATED
  STATS_GENERATED_VIA_STATS_TASK spark.sql.statistics.totalSize impala_intermediate_stats_chunk0
  impala.lastComputeStatsTime`.split(/\s+/);
const KEPT = { team: 'a', numRowsWanted: '1', 'spark.sql.sources.provider': 'csv' };
const STALE = textMap({
  ...KEPT,
  ...Object.fromEntries(STATISTICS.map((name) => [name, '1'])),
  transient_lastDdlTime: '1',
});

const column = (name: string, type: string): Fields => ({ 1: text(name), 2: text(type) });
const STORAGE = {
  1: structList([column('id', 'int')]),
  2: text('hdfs://nn/sales'),
  3: text('InputFormat'),
  4: text('OutputFormat'),
  5: bool(false),
  6: i32(-1),
  7: struct({ 1: text('name'), 2: text('Serde'), 3: textMap({ 'field.delim': ',' }) }),
  12: bool(true),
};
const TABLE = {
  1: text('sales'),
  2: text('shop'),
  7: struct(STORAGE),
  8: structList([column('DT', 'date'), column('shop', 'string')]),
  9: textMap(KEPT),
  12: text('EXTERNAL_TABLE'),
};
const READ_STORAGE = {
  columns: [{ name: 'id', type: 'int' }],
  location: 'hdfs://nn/sales',
  inputFormat: 'InputFormat',
  serde: 'Serde',
  serdeProperties: { 'field.delim': ',' },
  buckets: -1,
  hasSkewDirectories: true,
};

const done: Handler = () => ({});
const returning = (table: Fields): Record<string, Handler> => ({
  get_table_req: () => ({ 0: struct({ 1: struct(table) }) }),
});

/**
 * Connects to a server with these methods. `sent` returns the arguments of each call of a method.
 */
async function connect(methods: Record<string, Handler>) {
  const { url, calls } = await serve(methods);
  const sent = (name: string): Fields[] =>
    calls.filter(({ method }) => method === name).map(({ fields }) => fields);
  return { client: openClient({ LISPING_CATALOG: url, HADOOP_USER_NAME: 'ann' }), sent };
}

describe('getTable', () => {
  test.each([
    [
      'get_table_req',
      { 1: struct({ ...NAME, 3: struct({ 1: list(8, [i32(2)]) }) }) },
      struct({ 1: struct(TABLE) }),
    ],
    ['get_table', NAME, struct(TABLE)],
  ])('by %s tells a missing table from an error', async (method, request, result) => {
    const exception = struct({ 1: text('Denied\n\tat a.B.c(B.java:1)') });
    const replies: Fields[] = [{ 0: result }, { 2: exception }, { 1: exception }];
    const { client, sent } = await connect({ [method]: () => replies.shift()! });
    expect(await client.getTable(SALES)).toEqual({
      type: 'EXTERNAL_TABLE',
      partitionColumns: [
        { name: 'DT', type: 'date' },
        { name: 'shop', type: 'string' },
      ],
      storage: READ_STORAGE,
      properties: KEPT,
    });
    expect(await client.getTable(SALES)).toBeNull();
    await expect(client.getTable(SALES)).rejects.toThrow(new RegExp(`rejected ${method}: Denied$`));
    expect(sent(method)).toEqual([request, request, request]);
    expect(sent('set_ugi')).toEqual([{ 1: text('ann'), 2: textList([]) }]);
  });

  test('takes every field that is not set as empty, as in a view', async () => {
    const { client } = await connect(returning({}));
    expect(await client.getTable(SALES)).toEqual({
      type: '',
      partitionColumns: [],
      properties: {},
      storage: {
        columns: [],
        location: '',
        inputFormat: '',
        serde: '',
        serdeProperties: {},
        buckets: 0,
        hasSkewDirectories: false,
      },
    });
  });
});

test.each([
  ['get_partition_names', { ...NAME, 3: i16(-1) }],
  ['fetch_partition_names_req', { 1: struct({ ...FULL_NAME, 4: i16(-1) }) }],
])('listPartitionNames by %s sets no limit', async (method, request) => {
  const { client, sent } = await connect({ [method]: () => ({ 0: textList(['a=1', 'a=2']) }) });
  expect(await client.listPartitionNames(SALES)).toEqual(['a=1', 'a=2']);
  expect(sent(method)).toEqual([request]);
});

describe('getPartitions', () => {
  const request = { ...NAME, 3: textList(['a=1']) };
  const found = structList([{ 1: textList(['1']), 6: struct(STORAGE), 7: textMap(KEPT) }]);

  test.each([
    ['get_partitions_by_names', request, found],
    ['get_partitions_by_names_req', { 1: struct(request) }, struct({ 1: found })],
  ])('by %s reads the values, the storage and the properties', async (method, fields, result) => {
    const { client, sent } = await connect({ [method]: () => ({ 0: result }) });
    expect(await client.getPartitions(SALES, ['a=1'])).toEqual([
      { values: ['1'], storage: READ_STORAGE, properties: KEPT },
    ]);
    expect(sent(method)).toEqual([fields]);
  });

  test.each([
    ['field 1 is missing', { 0: structList([{}]) }],
    ['rejected get_partitions_by_names: it gave no reason', { 2: struct({}) }],
  ])('does not take this for a table without partitions: %s', async (message, reply) => {
    const { client } = await connect({ get_partitions_by_names: () => reply });
    await expect(client.getPartitions(SALES, ['a=1'])).rejects.toThrow(message);
  });
});

describe('registerPartitions', () => {
  const partition = (values: string[], location: string): Fields => ({
    1: textList(values),
    2: text('shop'),
    3: text('sales'),
    6: struct({ ...STORAGE, 2: text(location) }),
    7: textMap({}),
  });

  test.each([
    ['alter_partitions_with_environment_context', false],
    ['alter_partitions_req', true],
  ])('adds new partitions, and changes existing ones by %s', async (method, isRequest) => {
    const old = { 1: textList(['1', 'A/b: é%']), 4: i32(7), 6: struct({ 9: i32(1) }), 7: STALE };
    const { client, sent } = await connect({
      ...returning(TABLE),
      get_partitions_by_names: () => ({ 0: structList([old]) }),
      add_partitions_req: done,
      [method]: done,
    });
    const updated = await client.registerPartitions(SALES, [
      { values: ['2', 'c'], location: '/new' },
      { values: ['1', 'A/b: é%'], location: '/moved' },
    ]);
    expect(updated).toBe(1);
    const names = textList(['dt=2/shop=c', 'dt=1/shop=A%2Fb%3A é%25']);
    expect(sent('get_partitions_by_names')).toEqual([{ ...NAME, 3: names }]);
    const added = structList([partition(['2', 'c'], '/new')]);
    // Fields 4 and 5 are ifNotExists and needResult.
    expect(sent('add_partitions_req')).toEqual([
      { 1: struct({ ...NAME, 3: added, 4: bool(true), 5: bool(false) }) },
    ]);
    const moved = partition(['1', 'A/b: é%'], '/moved');
    const altered = structList([{ ...moved, 4: i32(7), 7: textMap(KEPT) }]);
    expect(sent(method)).toEqual([
      isRequest
        ? { 1: struct({ ...FULL_NAME, 4: altered, 5: NO_STATISTICS }) }
        : { ...NAME, 3: altered, 4: NO_STATISTICS },
    ]);
  });

  test('adds each partition once, in batches of 300', async () => {
    const { client, sent } = await connect({
      ...returning({ ...TABLE, 7: struct({}) }),
      get_partitions_by_names: () => ({ 0: structList([]) }),
      add_partitions_req: done,
    });
    const days = Array.from({ length: 301 }, (_, day) => String(day));
    const updated = await client.registerPartitions(
      SALES,
      days.map((day) => ({ values: [day, 'a'], location: '' })),
    );
    expect(updated).toBe(0);
    const batches = sent('add_partitions_req').map((fields) =>
      readList(readStruct(fields[1])[3]).map((each) => readText(readList(readStruct(each)[1])[0])),
    );
    expect(batches).toEqual([days.slice(0, 300), ['300']]);
  });

  test('fails if the table is gone, unless there is nothing to register', async () => {
    const { client } = await connect({ get_table_req: () => ({ 2: struct({}) }) });
    await client.registerPartitions(SALES, []);
    await expect(client.registerPartitions(SALES, [{ values: [], location: '' }])).rejects.toThrow(
      'no longer has the table shop.sales',
    );
  });
});

test('dropPartitions keeps the files, ignores missing partitions, and sends batches of 300', async () => {
  const { client, sent } = await connect({ drop_partitions_req: done });
  const names = Array.from({ length: 600 }, (_, day) => `dt=${day}`);
  await client.dropPartitions(SALES, names);
  await client.dropPartitions(SALES, []);
  // These are deleteData, ifExists and needResult.
  const flags = { 4: bool(false), 5: bool(true), 8: bool(false) };
  expect(sent('drop_partitions_req')).toEqual(
    [names.slice(0, 300), names.slice(300)].map((batch) => ({
      1: struct({ ...NAME, 3: struct({ 1: textList(batch) }), ...flags }),
    })),
  );
});

describe('clearStatistics', () => {
  const ALTER = 'alter_table_with_environment_context';

  test('removes only the statistics and the time of the last change', async () => {
    const { client, sent } = await connect({ ...returning({ ...TABLE, 9: STALE }), [ALTER]: done });
    await client.clearStatistics(SALES);
    expect(sent(ALTER)).toEqual([{ ...NAME, 3: struct(TABLE), 4: NO_STATISTICS }]);
  });

  test('does not change a table that has none', async () => {
    const { client, sent } = await connect(returning(TABLE));
    await client.clearStatistics(SALES);
    expect(sent(ALTER)).toEqual([]);
  });

  test('fails if the server refuses the change', async () => {
    const { client } = await connect({
      ...returning({ ...TABLE, 9: STALE }),
      [ALTER]: () => ({ 1: struct({ 1: text('Denied') }) }),
    });
    await expect(client.clearStatistics(SALES)).rejects.toThrow(`rejected ${ALTER}: Denied`);
  });
});
