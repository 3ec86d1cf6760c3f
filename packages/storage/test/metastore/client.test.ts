// The client against scripted servers, for the faults and versions that the real metastore does not
// show.
import { LispingError } from '@lisping/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { explainFailures } from '../../src/metastore/failures.ts';
import { probeMetastore } from '../../src/metastore/index.ts';
import { findSettings } from '../../src/metastore/settings.ts';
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
} from '../../src/metastore/testing.ts';
import { openClient, serve, writeHiveSite, type Handler } from './support/fixture.ts';

const SALES = { database: 'shop', table: 'sales' };
const DOWN = 'thrift://127.0.0.1:1';
const echoTable: Handler = (fields) => ({ 0: textList([readText(fields[2])]) });
const hex = (digits: string): Buffer => Buffer.from(digits.replaceAll(' ', ''), 'hex');
/** The header of the reply to the first call after the login. */
const REPLY = '80010002 00000000 00000001';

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
  ['not the reply to get_partition_names', hex('80010001 00000000 00000001 00')],
  ['rejected get_partition_names: it gave', hex('80010003 00000000 00000001 080002 00000006 00')],
  ['a length of -1', hex(`${REPLY} 0f0000 0b ffffffff`)],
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

test.each([
  ['256 MiB', '0b0000 7fffffff'],
  ['5,000,000 values', '0f0000 0b 7fffffff'],
  // Each of the two lists alone would fit.
  ['5,000,000 values', '0f0000 0f 00300000 0b 00300000'],
])('refuses a reply of more than %s before it arrives, and only once', async (limit, start) => {
  const { url, calls } = await serve({ get_partition_names: () => hex(`${REPLY} ${start}`) });
  const client = openClient({ LISPING_CATALOG: `${url},${url}/` });
  await expect(client.listPartitionNames(SALES)).rejects.toMatchObject({
    code: 'LISPING_E_LIMIT',
    message: `Cannot read the reply of ${url} to get_partition_names: it exceeds the limit of ${limit}`,
  });
  expect(calls).toHaveLength(2);
});

test("shortens an exception's message of many blank lines in linear time", async () => {
  const reason = text(`Denied${'\n'.repeat(500_000)}.\n\tat Server.java`);
  const { url } = await serve({ get_partition_names: () => ({ 1: struct({ 1: reason }) }) });
  const client = openClient({ LISPING_CATALOG: url });
  const message = await client.listPartitionNames(SALES).catch((error: Error) => error.message);
  expect(message.at(-1)).toBe('.');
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

test('stays with the server that has answered, and does not repeat a call that it has rejected', async () => {
  const cutting = await serve({ get_partition_names: () => 'cut' });
  const replies = [{ 1: struct({}) }, { 0: textList([]) }];
  const { url, calls } = await serve({ get_partition_names: () => replies.shift()! });
  const client = openClient({ LISPING_CATALOG: `${cutting.url},${url}` });
  await expect(client.listPartitionNames(SALES)).rejects.toThrow('rejected');
  expect(await client.listPartitionNames(SALES)).toEqual([]);
  expect([cutting.calls.length, calls.length]).toEqual([2, 3]);
});

test('a call that no server answers does not fail the next one', async () => {
  const replies: ReturnType<Handler>[] = ['cut', { 0: textList([]) }];
  const { url } = await serve({ get_partition_names: () => replies.shift()! });
  const client = openClient({ LISPING_CATALOG: url });
  const results = await Promise.allSettled([1, 2].map(() => client.listPartitionNames(SALES)));
  expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
});

test('logs in again after a minute without a call, and goes on if the server declines the user', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { url, calls } = await serve({
    set_ugi: () => ({ 1: struct({}) }),
    get_partition_names: echoTable,
  });
  const client = openClient({ LISPING_CATALOG: url });
  const logins: number[] = [];
  for (const idleMs of [0, 59_000, 59_000, 60_000]) {
    vi.advanceTimersByTime(idleMs);
    await client.listPartitionNames(SALES);
    logins.push(calls.filter(({ method }) => method === 'set_ugi').length);
  }
  expect(logins).toEqual([1, 1, 1, 2]);
});

test.each<[string, string, ReturnType<Handler>]>([
  // A server with SASL answers with the status BAD or ERROR.
  ['LISPING_E_CONFIG', 'requires a SASL login', hex('03 00000000')],
  ['LISPING_E_CONFIG', 'requires a SASL login', hex('04 00000000')],
  ['LISPING_E_METASTORE', 'Cannot log in', Buffer.from('HTTP/1.1 400 Bad Request')],
  ['LISPING_E_METASTORE', 'Cannot log in', 'cut'],
])('a failed login is %s: %s', async (code, message, answer) => {
  const { url } = await serve({ set_ugi: () => answer });
  await expect(probeMetastore({ LISPING_CATALOG: `${DOWN},${url}` })).rejects.toMatchObject({
    code,
    message: expect.stringContaining(message),
  });
});

test('an error of Kerberos precedes all others, and each address of a host has its reason', () => {
  const settings = findSettings({ LISPING_CATALOG: DOWN })!;
  const server = new URL(DOWN);
  const noTicket = new LispingError('LISPING_E_KERBEROS', 'No ticket');
  const error = new AggregateError([new Error('IPv6'), new Error('IPv4')]);
  const failures = [
    { server, phase: 'open', error },
    { server, phase: 'logging-in', error: noTicket },
  ] as const;
  expect(explainFailures(failures, settings)).toBe(noTicket);
  expect(explainFailures([failures[0], failures[0]], settings).message).toBe(
    `A call to the metastore failed: ${DOWN} (IPv6, IPv4)`,
  );
});

test('does not speak plain Thrift to a server that is configured for TLS', async () => {
  const { url, calls } = await serve({ get_all_databases: () => ({ 0: textList([]) }) });
  const HIVE_CONF_DIR = writeHiveSite({ uris: url, 'use.SSL': 'true' });
  await expect(probeMetastore({ HIVE_CONF_DIR })).rejects.toMatchObject({
    hint: expect.stringContaining('NODE_EXTRA_CA_CERTS'),
  });
  expect(calls).toEqual([]);
});
