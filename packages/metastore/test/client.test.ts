// The client against scripted servers, for the faults and versions that the real metastore does not show.
import { expect, test } from 'vitest';
import { probeMetastore } from '../src/index.ts';
import { encodeMessage, MESSAGE, readMessage } from '../src/thrift/binary.ts';
import { ByteReader } from '../src/thrift/byte-reader.ts';
import {
  i32,
  readList,
  readStruct,
  readText,
  struct,
  structList,
  TABLE,
  text,
  textList,
  textMap,
} from '../src/testing.ts';
import { openClient, serve, writeHiveSite, type Handler } from './support/fixture.ts';

const SALES = { database: 'shop', table: 'sales' };
const DOWN = 'thrift://127.0.0.1:1';
const echoTable: Handler = (fields) => ({ 0: textList([readText(fields[2])]) });
const hex = (digits: string): Buffer => Buffer.from(digits.replaceAll(' ', ''), 'hex');
/** The header of the reply to the first call after the login. */
const REPLY = '80010002 00000000 00000001';

test('decodes a message that arrives byte by byte', async () => {
  const fields = { 0: structList([{ 1: textMap({ é: '' }), 300: i32(-1) }]) };
  const message = { type: MESSAGE.reply, method: 'f', sequence: 7, fields };
  const bytes = [...encodeMessage(message)];
  expect(await readMessage(new ByteReader(async () => Buffer.from(bytes.splice(0, 1))))).toEqual(
    message,
  );
});

test.each([false, true])('concurrent calls share one login (framed: %s)', async (isFramed) => {
  const { url, calls } = await serve({ get_partition_names: echoTable }, { isFramed });
  const site = { uris: url, 'thrift.framed.transport.enabled': String(isFramed) };
  const client = openClient({ HIVE_CONF_DIR: writeHiveSite(site), HADOOP_USER_NAME: 'ann' });
  const names = ['a', 'b'].map((table) => client.listPartitionNames({ ...SALES, table }));
  expect(await Promise.all(names)).toEqual([['a'], ['b']]);
  expect(calls.map(({ fields }) => readText(fields[1]))).toEqual(['ann', 'shop', 'shop']);
});

test('fails over past a server that is down, and one that cuts the connection', async () => {
  const cutting = await serve({ get_all_databases: () => 'cut' });
  const { url } = await serve({ get_all_databases: () => ({ 0: textList(['a', 'b']) }) });
  const environment = { LISPING_CATALOG: [DOWN, cutting.url, url].join(), HADOOP_USER_NAME: 'ann' };
  expect(await probeMetastore(environment)).toBe(`${url} as ann, 2 databases`);
});

test('reconnects to its only server', async () => {
  let count = 0;
  const { url } = await serve({
    get_partition_names: (fields) => (++count === 2 ? 'cut' : echoTable(fields)),
  });
  const client = openClient({ LISPING_CATALOG: url });
  await client.listPartitionNames(SALES);
  expect(await client.listPartitionNames(SALES)).toEqual(['sales']);
});

test('names the variable if no server accepts a connection', async () => {
  await expect(openClient({ LISPING_CATALOG: DOWN }).getTable(SALES)).rejects.toMatchObject({
    code: 'LISPING_E_CONFIG',
    message: expect.stringMatching(/LISPING_CATALOG.*ECONNREFUSED/),
  });
});

test('a call times out', async () => {
  const { url } = await serve({ get_table_req: () => 'hang' });
  const HIVE_CONF_DIR = writeHiveSite({ uris: url, 'client.socket.timeout': '30ms' });
  await expect(openClient({ HIVE_CONF_DIR }).getTable(SALES)).rejects.toThrow(
    'timed out after 0.03 s',
  );
});

test('close() ends a pending call, without failover', async () => {
  const { url, calls } = await serve({
    get_table_req() {
      client.close();
      return 'hang';
    },
  });
  const client = openClient({ LISPING_CATALOG: `${url},${url}` });
  await expect(client.getTable(SALES)).rejects.toThrow('was closed');
  expect(calls).toHaveLength(2);
});

test.each<[string, ReturnType<Handler>]>([
  ['closed the connection', 'cut'],
  ['not Thrift', Buffer.from('HTTP/1.1 400 Bad Request')],
  ['not the reply to get_partition_names', hex('80010002 00000000 00000009 00')],
  ['a length of 2147483647', hex(`${REPLY} 0b0000 7fffffff`)],
  ['a length of 4294967295', hex(`${REPLY} 0f0000 0b ffffffff`)],
  ['unknown type 0', hex(`${REPLY} 0f0000 00 00000001`)],
  ['nested too deeply', hex(REPLY + '0c0000'.repeat(100))],
  ['field 0 is missing', {}],
  ['(list), got 8', { 0: i32(1) }],
  ['rejected get_partition_names: Denied', { 1: struct({ 1: text('Denied') }) }],
])('exits with 4: %s', async (message, answer) => {
  const { url } = await serve({ get_partition_names: () => answer });
  const client = openClient({ LISPING_CATALOG: `${url},${DOWN}` });
  await expect(client.listPartitionNames(SALES)).rejects.toMatchObject({
    exit: 4,
    message: expect.stringContaining(message),
  });
});

test('falls back to other methods, and sends unknown fields back', async () => {
  const unknown = { 99: structList([{ 1: i32(5) }]) };
  const table = struct({ ...unknown, [TABLE.properties]: textMap({ numRows: '1', team: 'a' }) });
  const { url, calls } = await serve({
    get_table: () => ({ 0: table }),
    alter_table_req: () => ({}),
  });
  const client = openClient({ LISPING_CATALOG: url });
  await client.clearStatistics(SALES);
  const request = readStruct(calls.at(-1)?.fields[1]);
  expect(request[4]).toEqual(struct({ ...unknown, [TABLE.properties]: textMap({ team: 'a' }) }));
  await expect(client.listPartitionNames(SALES)).rejects.toThrow(
    'has no method get_partition_names',
  );
});

test('fetches partitions in batches', async () => {
  const { url, calls } = await serve({
    get_partitions_by_names: (fields) => ({
      0: structList(readList(fields[3]).map((name) => ({ 1: textList([readText(name)]) }))),
    }),
  });
  const names = Array.from({ length: 301 }, (_, index) => String(index));
  const partitions = await openClient({ LISPING_CATALOG: url }).getPartitions(SALES, names);
  expect(partitions.flatMap(({ values }) => values)).toEqual(names);
  expect(calls.slice(1).map(({ fields }) => readList(fields[3]).length)).toEqual([300, 1]);
});
