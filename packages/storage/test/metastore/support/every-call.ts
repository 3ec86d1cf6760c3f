// Makes every call of the client on a real metastore. The table is a managed one, whose files the
// server could delete.
import { randomBytes } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TableName } from '@lisping/storage/io';
import { expect, onTestFinished } from 'vitest';
import type { Environment } from '../../../src/metastore/settings.ts';
import {
  call,
  COLUMN,
  PARTITION,
  SERDE,
  STORAGE,
  struct,
  structList,
  TABLE,
  text,
  textList,
  textMap,
  type Value,
} from '../../../src/metastore/testing.ts';
import { openClient } from './fixture.ts';

/**
 * Together they exceed 64 KiB, which is the size of both a socket's chunk and the server's SASL
 * buffer.
 */
const KEPT = { a: 'é'.repeat(20_000), b: 'b'.repeat(30_000) };
const STATISTICS = {
  numRows: '7',
  totalSize: '70',
  COLUMN_STATS_ACCURATE: '{"BASIC_STATS":"true"}',
  'spark.sql.statistics.numRows': '7',
  impala_intermediate_stats_chunk0: 'x',
};
const ANY_TEXT: unknown = expect.any(String);
const MODIFIED = { transient_lastDdlTime: ANY_TEXT };
const OLD = { values: ['a/b: é%'], name: 'dt=a%2Fb%3A é%25' };

export async function testEveryCall(environment: Environment): Promise<void> {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-metastore-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const root = `file:${directory}`;
  const folders = ['old', OLD.name, 'dt=new'];
  for (const folder of folders) {
    mkdirSync(join(directory, folder));
    writeFileSync(join(directory, folder, 'part'), folder);
  }
  const name = await createTable(environment, root);
  const client = openClient(environment);

  expect(await client.getTable({ ...name, table: 'missing' })).toBeNull();
  expect(await client.getTable({ ...name, database: 'missing' })).toBeNull();
  const table = await client.getTable(name);
  expect(table).toMatchObject({
    type: 'MANAGED_TABLE',
    partitionColumns: [{ name: 'dt', type: 'string' }],
    storage: { location: root, serde: 'NewSerde', serdeProperties: { 'field.delim': '\u0001' } },
    properties: STATISTICS,
  });
  await client.clearStatistics(name);
  expect(await client.getTable(name)).toEqual({ ...table, properties: { ...KEPT, ...MODIFIED } });

  const location = `${root}/${OLD.name}`;
  await client.registerPartitions(name, [
    { values: OLD.values, location },
    { values: ['new'], location: `${root}/dt=new` },
  ]);
  expect(await client.listPartitionNames(name)).toEqual([OLD.name, 'dt=new']);
  expect(await client.getPartitions(name, [OLD.name, 'dt=missing'])).toEqual([
    {
      values: OLD.values,
      storage: { ...table?.storage, location },
      properties: { team: 'a', ...MODIFIED },
    },
  ]);

  await client.dropPartitions(name, [OLD.name, 'dt=missing']);
  await client.dropPartitions(name, [OLD.name]);
  expect(await client.listPartitionNames(name)).toEqual(['dt=new']);
  expect(folders.map((folder) => readFileSync(join(directory, folder, 'part'), 'utf8'))).toEqual(
    folders,
  );
}

/** Creates a table with the partition `OLD`, which has a location and a serde of its own. */
async function createTable(environment: Environment, root: string): Promise<TableName> {
  const name = { database: 'default', table: `client_${randomBytes(6).toString('hex')}` };
  const table = struct({
    [TABLE.database]: text(name.database),
    [TABLE.name]: text(name.table),
    [TABLE.type]: text('MANAGED_TABLE'),
    [TABLE.storage]: buildStorage(root, 'NewSerde'),
    [TABLE.partitionColumns]: buildColumns('dt'),
    [TABLE.properties]: textMap({ ...KEPT, ...STATISTICS }),
  });
  const partition = struct({
    [PARTITION.database]: text(name.database),
    [PARTITION.table]: text(name.table),
    [PARTITION.values]: textList(OLD.values),
    [PARTITION.storage]: buildStorage(`${root}/old`, 'OldSerde'),
    [PARTITION.properties]: textMap({ team: 'a', ...STATISTICS }),
  });
  await call(environment, 'create_table', table);
  await call(environment, 'add_partition', partition);
  return name;
}

function buildStorage(location: string, serde: string): Value {
  return struct({
    [STORAGE.columns]: buildColumns('id'),
    [STORAGE.location]: text(location),
    [STORAGE.serde]: struct({
      [SERDE.className]: text(serde),
      [SERDE.properties]: textMap({ 'field.delim': '\u0001' }),
    }),
  });
}

function buildColumns(name: string): Value {
  return structList([{ [COLUMN.name]: text(name), [COLUMN.type]: text('string') }]);
}
