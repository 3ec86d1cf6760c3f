// The columns of an Iceberg table as it has evolved: defaults, and name mappings that no longer fit
// the statistics.
import { contentOf, MemoryFileSystem } from '@lisping/storage/io';
import { duckdb } from '@lisping/test-support/duckdb';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { CONTENT, ManifestReader, type Manifest } from '../../src/tables/iceberg/manifests.ts';
import { parseMetadata } from '../../src/tables/iceberg/metadata.ts';
import { SnapshotReader } from '../../src/tables/iceberg/table.ts';
import { previewTable } from '../../src/tables/read/preview.ts';

/**
 * Opens a table with one file, which has the rows of `query` and no field ids. `mapping` names its
 * columns.
 */
async function tableOf(query: string, fields: object[], mapping: object[], statistics = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-iceberg-'));
  await duckdb(`COPY (${query}) TO '${directory}/a.parquet'`);
  const bytes = readFileSync(`${directory}/a.parquet`);
  rmSync(directory, { recursive: true });
  const files = new MemoryFileSystem();
  await files.create('/t/a.parquet', contentOf(bytes));
  const file = {
    content: CONTENT.data,
    file_path: '/t/a.parquet',
    file_format: 'PARQUET',
    partition: {},
    record_count: 1,
    file_size_in_bytes: bytes.length,
  };
  const manifest: Manifest = {
    location: '/t/m.avro',
    listed: {
      manifest_path: '/t/m.avro',
      partition_spec_id: 0,
      content: 0,
      sequence_number: 1n,
      min_sequence_number: 1n,
    },
    entries: [
      {
        snapshot_id: 1n,
        sequence_number: 1n,
        file_sequence_number: 1n,
        data_file: { ...file, ...statistics },
      },
    ],
  };
  const manifestReader = Object.assign(new ManifestReader(files), {
    readAll: async () => [manifest],
  });
  const json = {
    'format-version': 3,
    location: '/t',
    schemas: [{ type: 'struct', fields }],
    properties: { 'schema.name-mapping.default': JSON.stringify(mapping) },
    'current-snapshot-id': 1,
    snapshots: [{ 'snapshot-id': 1, 'manifest-list': '/t/list.avro' }],
  };
  const table = await new SnapshotReader(files, parseMetadata(json, '/t/v1.metadata.json'), {
    manifestReader,
  }).open();
  return { table, preview: await previewTable(files, table, 10) };
}

const field = (id: number, name: string, type: unknown, initial?: unknown) => ({
  id,
  name,
  type,
  required: false,
  'initial-default': initial,
});

test('a column that the name mapping lacks is null, and its statistics skip nothing', async () => {
  const bounds = [1, 2].map((key) => ({ key, value: Uint8Array.of(5, 0, 0, 0) }));
  const { table, preview } = await tableOf(
    'SELECT 5 AS a, 5 AS b',
    [field(1, 'a', 'int'), field(2, 'b', 'int')],
    [{ 'field-id': 1, names: ['a'] }],
    { lower_bounds: bounds, upper_bounds: bounds },
  );
  expect(preview.rows).toEqual([{ a: 5, b: null }]);
  expect([...(table.files[0]?.rangesOf(table.columns).keys() ?? [])]).toEqual(['a']);
});

test('added columns and fields have their defaults, and large integers stay exact without statistics', async () => {
  const point = {
    type: 'struct',
    fields: [field(2, 'x', 'int'), field(3, 'since', 'date', '2026-03-01')],
  };
  const { preview } = await tableOf(
    `SELECT {'x': 1} AS point, 9007199254740993 AS large`,
    [
      field(1, 'point', point),
      field(4, 'large', 'long'),
      field(5, 'opens', 'time', '00:01:00.012345'),
      field(6, 'count', 'long', 7),
    ],
    [
      { 'field-id': 1, names: ['point'], fields: [{ 'field-id': 2, names: ['x'] }] },
      { 'field-id': 4, names: ['large'] },
    ],
  );
  expect(preview.rows).toEqual([
    {
      point: { x: 1, since: '2026-03-01' },
      large: 9_007_199_254_740_993n,
      opens: 60_012_345,
      count: 7,
    },
  ]);
});
