// A table that is corrupt, or that has an unknown feature, gives an error that names the file or
// the feature.
import { jsonLines } from '@lisping/core/formats';
import { DeletedRowsEncoder } from '@lisping/core/formats/tables';
import { contentOf, locateTable, MemoryFileSystem, type Metastore } from '@lisping/storage/io';
import { findMetastore } from '@lisping/storage/metastore';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { catalogFileSystem } from '../../src/tables/catalog/file-system.ts';
import { openInputTable } from '../../src/tables/input-table.ts';
import { MemoryMetastore } from './support/memory-metastore.ts';
import { MetadataBudget } from '../../src/tables/metadata/budget.ts';
import { decodeDeletionVector } from '../../src/tables/metadata/deletion-vector.ts';
import { readRecords, resolveUrl } from '../../src/tables/metadata/files.ts';
import { parseExactJson, stringifyExactJson } from '../../src/tables/metadata/json.ts';
import {
  createCopyTest,
  createLocationCheck,
  type ClientSettings,
  warnOfOutsideFiles,
} from '../../src/tables/metadata/trust.ts';
import { parseMetadata } from '../../src/tables/iceberg/metadata.ts';
import { openTable } from '../../src/tables/read/open.ts';
import { previewTable } from '../../src/tables/read/preview.ts';
import { scanTable } from '../../src/tables/read/scan.ts';

const PROTOCOL = { protocol: { minReaderVersion: 1, minWriterVersion: 2 } };
const FIELDS = [{ name: 'id', type: 'long', nullable: true }];
const METADATA = {
  id: '1',
  format: { provider: 'parquet' },
  schemaString: JSON.stringify({ type: 'struct', fields: FIELDS }),
};
const START = [PROTOCOL, { metaData: METADATA }];
const add = (more: object = {}) => ({
  add: { path: 'a.parquet', size: 1, partitionValues: {}, ...more },
});
const mappedBy = (mode: string) => ({
  metaData: { ...METADATA, configuration: { 'delta.columnMapping.mode': mode } },
});
const inline = (text: string) => ({
  deletionVector: { storageType: 'i', pathOrInlineDv: text, sizeInBytes: 4, cardinality: 1 },
});

/**
 * Each item of `commits` has the actions of one version, or its text. A hole is a missing commit.
 */
async function createDelta(
  commits: readonly (readonly object[] | string | undefined)[],
): Promise<MemoryFileSystem> {
  const files = new MemoryFileSystem();
  await files.create('/t/a.parquet', contentOf('x'));
  for (const [version, actions] of commits.entries()) {
    if (actions === undefined) continue;
    const text =
      typeof actions === 'string'
        ? actions
        : actions.map((action) => JSON.stringify(action)).join('\n');
    await files.create(`/t/_delta_log/${String(version).padStart(20, '0')}.json`, contentOf(text));
  }
  return files;
}

async function scanDelta(commits: Parameters<typeof createDelta>[0]): Promise<unknown> {
  const files = await createDelta(commits);
  return await scanTable(files, await openTable(files, { kind: 'delta', location: '/t' }));
}

// prettier-ignore
test.each<[string, Parameters<typeof scanDelta>[0], string, RegExp]>([
  ['a truncated commit', [START, '{"add":'], 'TABLE_FORMAT', /0001\.json is corrupt/],
  ['an empty commit', [START, ''], 'INPUT_MISSING', /0001\.json is empty/],
  ['a gap in the log', [START, undefined, [add()]], 'INPUT_MISSING', /0001\.json is missing/],
  ['a size that is text', [START, [add({ size: 'big' })]], 'TABLE_FORMAT', /0001\.json is corrupt: add\.size/],
  ['no protocol', [[{ metaData: METADATA }]], 'TABLE_FORMAT', /no protocol/],
  ['an invalid schema', [[PROTOCOL, { metaData: { ...METADATA, schemaString: '{"fields":1}' } }]], 'TABLE_FORMAT', /_delta_log is corrupt/],
  ['an invalid path', [START, [add({ path: '%zz' })]], 'TABLE_FORMAT', /%zz is not a valid URI/],
  ['a missing data file', [START, [add({ path: 'b.parquet' })]], 'INPUT_MISSING', /b\.parquet is missing/],
  ['a file twice', [START, [add(), add(inline('00000'))]], 'TABLE_FORMAT', /lists a file twice/],
  ['a corrupt deletion vector', [START, [add(inline('00000'))]], 'TABLE_FORMAT', /deletion vector is invalid/],
  ['a newer reader version', [[{ protocol: { minReaderVersion: 4, minWriterVersion: 7 } }, { metaData: METADATA }]], 'TABLE_FORMAT', /reader version 4/],
  ['a vector that is not Z85', [START, [add(inline('0000~'))]], 'TABLE_FORMAT', /not valid Z85/],
  ['an unknown reader feature', [START, [{ protocol: { minReaderVersion: 3, minWriterVersion: 7, readerFeatures: ['typeWidening-preview', 'variantType', 'variantShredding', 'vacuumProtocolCheck', 'catalogManaged'] } }]], 'TABLE_FORMAT', /the feature catalogManaged/],
  ['no value for a required partition', [[PROTOCOL, { metaData: { ...METADATA, schemaString: METADATA.schemaString.replace('true', 'false'), partitionColumns: ['id'] } }, add()]], 'TABLE_FORMAT', /no value for the partition column/],
  ['ORC files', [START, [{ metaData: { ...METADATA, format: { provider: 'orc' } } }]], 'TABLE_FORMAT', /orc files/],
  ['an unknown column mapping', [START, [mappedBy('hash')]], 'TABLE_FORMAT', /column mapping "hash"/],
  ['a column mapping without its feature', [START, [mappedBy('name')]], 'TABLE_FORMAT', /does not enable/],
  ['another file system', [START, [add({ path: 'gs://bucket/a.parquet' })]], 'TABLE_FORMAT', /gs:\/\/bucket/],
])('Delta Lake with %s', async (_, commits, code, message) => {
  await expect(scanDelta(commits)).rejects.toMatchObject({ code: `LISPING_E_${code}`, message: expect.stringMatching(message) });
});

test('a commit removes a file under any spelling, unless it also adds the file', async () => {
  const remove = { remove: { path: 'file:///t/%61.parquet' } };
  expect(await scanDelta([START, [add()], [remove]])).toHaveLength(0);
  expect(await scanDelta([START, [add()], [add(), remove]])).toHaveLength(1);
});

test('only the version that is read needs a schema', async () => {
  const first = [PROTOCOL, { metaData: { ...METADATA, schemaString: undefined } }];
  expect(await scanDelta([first, [{ metaData: METADATA }, add()]])).toHaveLength(1);
  await expect(scanDelta([first])).rejects.toThrow('has no schema at version 0');
});

test.each(['2026-03-01', '2026/03/01', 'latest', '', '2'])(
  'the error for "@%s" says what may follow the @',
  async (version) => {
    const files = await createDelta([START, [add()]]);
    const location = (await locateTable(files, `/t@${version}`)) ?? expect.unreachable();
    await expect(openTable(files, location)).rejects.toMatchObject({
      hint: expect.stringMatching(/the number of a version, or a time .* The newest is 1\./),
    });
  },
);

// prettier-ignore
test.each<[object, string]>([
  [{ path: '%2E%2E/b.parquet' }, '/t/../b.parquet'],
  [{ path: 'file:///t2/b.parquet' }, '/t2/b.parquet'],
  [{ path: 'webhdfs://other/t/b.parquet' }, 'webhdfs://other/t/b.parquet'],
  [{ deletionVector: { ...inline('/u/v.bin').deletionVector, storageType: 'p' } }, '/u/v.bin'],
])('a warning names the outside file of %j', async (action, file) => {
  const { warnings } = await openTable(await createDelta([START, [add(action)]]), { kind: 'delta', location: '/t' });
  expect(warnings).toMatchObject([{ code: 'LISPING_W_OUTSIDE_TABLE', message: expect.stringContaining(file) }]);
});

test.each([
  ['hdfs://dev/t/day=1/a', true],
  ['hdfs://dev/t/../private/a', false],
  ['hdfs://dev/t2/a', false],
  ['hdfs://prod/t/a', false],
  ['s3://dev/t/a', false],
])('a compaction of hdfs://dev/t may copy %s: %s', (location, expected) => {
  expect(createCopyTest('hdfs://dev/t')(location)).toBe(expected);
});

describe('a location from a catalog', () => {
  const REMOTE = { LISPING_CATALOG: 'thrift://hive:9083' };
  const check = (servers: string, settings: Partial<ClientSettings>, url: string) => () =>
    createLocationCheck(
      servers.split(' ').map((host) => new URL(`thrift://${host}:9083`)),
      { environment: {}, ...settings },
    )('table://shop.t', url);

  test.each<[string, Partial<ClientSettings>, string]>([
    ['hive', {}, 'the catalog is on hive'],
    ['localhost 127.0.0.1.example.com', {}, 'the catalog is on 127.0.0.1.example.com'],
    ['localhost', { nameNode: 'http://nn' }, '--namenode'],
    ['localhost', { environment: { LISPING_NAMENODE: 'http://nn' } }, 'LISPING_NAMENODE'],
    ['localhost', { environment: { HADOOP_CONF_DIR: '/etc/hadoop' } }, 'HADOOP_CONF_DIR'],
  ])('on %s with %j must not be local', (servers, settings, reason) => {
    for (const url of ['file:/home/ann', 'FILE:///home/ann', '/home/ann', 'notes', 'C:/Users'])
      expect(check(servers, settings, url)).toThrow(reason);
    for (const url of ['hdfs://prod/t', 's3a://lake/t']) check(servers, settings, url)();
  });

  test('may be local if the catalog is, and there is no cluster', () => {
    const environment = { LISPING_NAMENODE: '' };
    expect(check('localhost 127.0.0.2 [::1]', { environment }, 'file:/t')).not.toThrow();
  });

  test('is checked in the reply of a metastore', async () => {
    const stub = new MemoryMetastore('/home/ann', { columns: { id: 'int' } });
    const spy = vi
      .spyOn(Object.getPrototypeOf(findMetastore(REMOTE)) as Metastore, 'getTable')
      .mockImplementation((name) => stub.getTable(name));
    onTestFinished(() => spy.mockRestore());
    const files = await catalogFileSystem({ environment: REMOTE });
    const location = { kind: 'catalog', location: 'table://shop.sales' } as const;
    await expect(openInputTable(files, location)).rejects.toThrow('the catalog is on hive');
  });
});

test("another name of the table's directory gives no warning", () => {
  expect(warnOfOutsideFiles('hdfs:///t', ['hdfs://prod/t/a'])).toEqual([]);
  expect(warnOfOutsideFiles('t', [`${process.cwd()}/t/a`])).toEqual([]);
});

test('a deletion vector of half a billion rows stays one run', () => {
  const containers = Array.from({ length: 8192 }, (_, key) => key);
  const parts = [
    Uint32Array.of(1_681_511_377, 1, 0, 0), // one bitmap, from position 0
    Uint16Array.of(12_347, containers.length - 1),
    new Uint8Array(containers.length / 8).fill(0xff), // all containers hold runs
    Uint16Array.from(containers.flatMap((key) => [key, 0xffff])),
    new Uint32Array(containers.length), // their offsets
    Uint16Array.from(containers.flatMap(() => [1, 0, 0xffff])),
  ];
  const vector = Buffer.concat(parts.map(({ buffer }) => Buffer.from(buffer)));
  const expected = new DeletedRowsEncoder();
  expected.add(0, 2 ** 29);
  expect(decodeDeletionVector(vector, 2 ** 29, 'v.bin')).toBe(expected.finish());
});

test('the records of several files share one budget', async () => {
  const files = new MemoryFileSystem();
  await files.create('/t/records', contentOf(JSON.stringify({ text: 'x'.repeat(600_000) })));
  const budget = new MetadataBudget(2 ** 20);
  const read = () => readRecords(files, '/t/records', jsonLines(), budget);
  expect(await read()).toHaveLength(1);
  await expect(read()).rejects.toThrow('inflates to more than 1 MiB, at /t/records');
});

const ICEBERG = { 'format-version': 2, location: '/t', schemas: [{ type: 'struct', fields: [] }] };

// prettier-ignore
test.each<[string, object, RegExp]>([
  ['a newer format', { 'format-version': 4 }, /format version 4/],
  ['no location', { location: null }, /v1\.metadata\.json is corrupt: location/],
  ['an unknown current snapshot', { 'current-snapshot-id': 7 }, /lacks its current snapshot 7/],
  ['an unknown current schema', { 'current-schema-id': 3 }, /has no schema 3/],
  ['no manifest list', { 'current-snapshot-id': 7, snapshots: [{ 'snapshot-id': 7 }] }, /without a manifest list/],
  ['encryption', { 'encryption-keys': [{}] }, /encrypted/],
])('Iceberg with %s', async (_, change, message) => {
  const files = new MemoryFileSystem();
  const location = '/t/metadata/v1.metadata.json';
  await files.create(location, contentOf(JSON.stringify({ ...ICEBERG, ...change })));
  await expect(openTable(files, { kind: 'iceberg-metadata', location })).rejects.toMatchObject({
    code: 'LISPING_E_TABLE_FORMAT',
    message: expect.stringMatching(message),
  });
});

describe('a deep schema', () => {
  const TOO_DEEP = { code: 'LISPING_E_LIMIT', message: expect.stringMatching(/\/t.* 255 levels/) };
  const nest = (start: string, inner: string, end: string, levels: number): string =>
    start.repeat(levels) + inner + end.repeat(levels);
  const structOf = (type: string): string =>
    `{"type":"struct","fields":[{"id":1,"name":"id","type":"long","nullable":true,"required":false},{"id":2,"name":"deep","nullable":true,"required":false,"type":${type}}]}`;
  const deepSchema = (levels: number): string => {
    const [start = '', end = ''] = structOf('@').split('@');
    return nest(start, '"long"', end, levels + 1);
  };
  const icebergJson = (schema: string, properties: object = {}): string =>
    JSON.stringify({ ...ICEBERG, schemas: ['@'], properties }).replace('"@"', schema);

  async function previewDelta(schemaString: string): Promise<unknown> {
    const files = await createDelta([[PROTOCOL, { metaData: { ...METADATA, schemaString } }]]);
    return await previewTable(files, await openTable(files, { kind: 'delta', location: '/t' }), 1);
  }

  async function previewIceberg(schema: string, properties?: object): Promise<unknown> {
    const files = new MemoryFileSystem();
    const location = '/t/metadata/v1.metadata.json';
    await files.create(location, contentOf(icebergJson(schema, properties)));
    const table = await openTable(files, { kind: 'iceberg-metadata', location });
    return await previewTable(files, table, 1);
  }

  test.each([previewDelta, previewIceberg])('has a limit in %o', async (preview) => {
    // No program can declare the deep column, but the other one is readable.
    expect(await preview(deepSchema(255))).toMatchObject({ columns: ['id'] });
    await expect(preview(deepSchema(256))).rejects.toMatchObject(TOO_DEEP);
    await expect(preview(deepSchema(10_000))).rejects.toMatchObject(TOO_DEEP);
  });

  test("has a limit in a catalog's reply, and in a name mapping", async () => {
    const reply = parseExactJson(icebergJson(deepSchema(10_000)));
    expect(() => parseMetadata(reply, '/t')).toThrow(expect.objectContaining(TOO_DEEP));
    const mapping = nest('[{"names":[],"fields":', '[]', '}]', 10_000);
    await expect(
      previewIceberg(deepSchema(0), { 'schema.name-mapping.default': mapping }),
    ).rejects.toMatchObject(TOO_DEEP);
  });
});

test('a remote table cannot name a file of this machine', () => {
  expect(resolveUrl('/etc/a.parquet', 's3://lake/t')).toBe('s3://lake/etc/a.parquet');
  expect(() => resolveUrl('file:///etc/a.parquet', 's3://lake/t')).toThrow('another file system');
  expect(() => resolveUrl('s3:/../a.parquet', 's3://lake/t')).toThrow('another file system');
  expect(() => resolveUrl('viewfs://all/t')).toThrow('a location in viewfs');
  expect(resolveUrl('.example.com/a', 'hdfs://nn/t')).toBe('hdfs://nn/.example.com/a');
  expect(['file:/a', 'file:///a/', 's3a://b/k'].map((url) => resolveUrl(url))).toEqual([
    '/a',
    '/a',
    's3://b/k',
  ]);
});

test.each([
  ['file:///C:/t/a', 'C:/t/a'],
  ['file:/C:/t/a', 'C:/t/a'],
  ['file://C:\\t/a', 'C:/t/a'],
  ['C:\\t\\a', 'C:/t/a'],
  ['file://server/share/a', '//server/share/a'],
  ['file:////server/share/a', '//server/share/a'],
])('on Windows, the metadata names a local file as %s', (url, location) => {
  expect(resolveUrl(url, 'C:/t', 'windows')).toBe(location);
});

test('an id of 64 bits is not rounded, and a string of digits stays a string', () => {
  const json = stringifyExactJson({
    id: 2n ** 63n - 1n,
    name: '9223372036854775807 \\"',
    ratio: 0.1234567890123456,
  });
  expect(json).toContain('"id":9223372036854775807,');
  expect(parseExactJson(json)).toEqual({
    id: '9223372036854775807',
    name: '9223372036854775807 \\"',
    ratio: 0.1234567890123456,
  });
});
