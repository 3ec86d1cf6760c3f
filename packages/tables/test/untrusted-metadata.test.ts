// A table that is corrupt, or that has an unknown feature, gives an error that names the file or the feature.
import { contentOf, MemoryFileSystem } from '@lisping/io';
import { expect, test } from 'vitest';
import { openTable, scanTable } from '../src/index.ts';
import { toLocation } from '../src/metadata/files.ts';
import { parseExactJson, stringifyExactJson } from '../src/metadata/json.ts';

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
const inline = (text: string) => ({
  deletionVector: { storageType: 'i', pathOrInlineDv: text, sizeInBytes: 4, cardinality: 1 },
});

/** Each item of `commits` has the actions of one version, or its text. A hole is a missing commit. */
async function scanDelta(
  commits: readonly (readonly object[] | string | undefined)[],
): Promise<unknown> {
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
  ['another file system', [START, [add({ path: 'gs://bucket/a.parquet' })]], 'TABLE_FORMAT', /gs:\/\/bucket/],
])('Delta Lake with %s', async (_, commits, code, message) => {
  await expect(scanDelta(commits)).rejects.toMatchObject({ code: `LISPING_E_${code}`, message: expect.stringMatching(message) });
});

const ICEBERG = { 'format-version': 2, location: '/t', schemas: [{ type: 'struct', fields: [] }] };

// prettier-ignore
test.each<[string, object, RegExp]>([
  ['a newer format', { 'format-version': 4 }, /format version 4/],
  ['no location', { location: null }, /v1\.metadata\.json is corrupt: location/],
  ['an unknown current snapshot', { 'current-snapshot-id': 7 }, /lacks its current snapshot 7/],
  ['an unknown current schema', { 'current-schema-id': 3 }, /has no schema 3/],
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

test('a remote table cannot name a file of this machine', () => {
  expect(toLocation('/etc/a.parquet', 's3://lake/t')).toBe('s3://lake/etc/a.parquet');
  expect(() => toLocation('file:///etc/a.parquet', 's3://lake/t')).toThrow('another file system');
  expect(['file:/a', 'file:///a/', 's3a://b/k'].map((url) => toLocation(url))).toEqual([
    '/a',
    '/a',
    's3://b/k',
  ]);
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
