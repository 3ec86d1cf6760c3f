// Which delete files apply to a data file of Iceberg, including the cases that Spark's SQL does not
// write.
import { encodeDeletedRows } from '@lisping/core/formats/tables';
import { contentOf, MemoryFileSystem } from '@lisping/storage/io';
import { expect, test } from 'vitest';
import { CONTENT, type ContentFile, type Manifest } from '../../src/tables/iceberg/manifests.ts';
import { parseMetadata } from '../../src/tables/iceberg/metadata.ts';
import { SnapshotReader } from '../../src/tables/iceberg/table.ts';
import type { DataFile } from '../../src/tables/lake-table.ts';
import { encodePositionDeletes } from './support/spark-tables.ts';

const DATA = '/t/b.parquet';
const specOf = (id: number, ...transforms: string[]) => ({
  'spec-id': id,
  fields: transforms.map((transform) => ({ name: transform, transform, 'source-id': 1 })),
});
const METADATA = parseMetadata(
  {
    'format-version': 2,
    location: '/t',
    schemas: [
      { type: 'struct', fields: [{ id: 1, name: 'day', type: 'string', required: false }] },
    ],
    'partition-specs': [
      specOf(0, 'identity'),
      specOf(1),
      specOf(2, 'void'),
      specOf(3, 'truncate[1]'),
      specOf(4, 'void', 'identity'),
    ],
  },
  '/t',
);

/**
 * What distinguishes a file from position deletes with the partition and the sequence number of the
 * data file.
 */
type Traits = Partial<ContentFile> & { readonly sequence?: bigint; readonly spec?: number };

function createManifest({ sequence = 5n, spec = 0, ...traits }: Traits): Manifest {
  const file: ContentFile = {
    content: CONTENT.positionDeletes,
    file_path: '/t/deletes',
    file_format: 'parquet',
    partition: { day: 'a' },
    record_count: 10,
    file_size_in_bytes: 1,
    ...traits,
  };
  // The other sequence numbers are later, as after a compaction. They must decide nothing.
  return {
    location: '/t/m.avro',
    listed: {
      manifest_path: '/t/m.avro',
      partition_spec_id: spec,
      content: Math.sign(file.content),
      sequence_number: 9n,
      min_sequence_number: sequence,
    },
    entries: [
      { snapshot_id: 1n, sequence_number: sequence, file_sequence_number: 9n, data_file: file },
    ],
  };
}

function openDataFile(deletes: readonly Traits[], files = new MemoryFileSystem()): DataFile {
  const manifests = [{ content: CONTENT.data, file_path: DATA }, ...deletes].map(createManifest);
  const table = new SnapshotReader(files, METADATA).present(undefined, { list: null, manifests });
  return table.files[0] ?? expect.unreachable();
}

const EQUALITY = { content: CONTENT.equalityDeletes, sequence: 6n };
const boundOf = (path: string) => [{ key: 2_147_483_546, value: Buffer.from(path) }];
const between = (lower: string, upper: string): Traits => ({
  lower_bounds: boundOf(lower),
  upper_bounds: boundOf(upper),
});

// prettier-ignore
test.each<[string, boolean, Traits]>([
  ['earlier positions', false, { sequence: 4n }],
  ['positions of the same commit', true, {}],
  ['later positions', true, { sequence: 6n }],
  ['positions in another partition', false, { partition: { day: 'b' } }],
  ['positions without a partition', false, { spec: 1, partition: {} }],
  ['positions that name the file', true, { referenced_data_file: DATA }],
  ['positions that name another file', false, { referenced_data_file: '/t/a' }],
  ['positions whose bounds are the file', true, between(DATA, DATA)],
  ['positions whose bounds are another file', false, between('/t/a', '/t/a')],
  ['positions whose bounds enclose the file', true, between('/t/a', '/t/c')],
  ['earlier values', false, { ...EQUALITY, sequence: 4n }],
  ['values of the same commit', false, { ...EQUALITY, sequence: 5n }],
  ['later values', true, EQUALITY],
  ['values that name another file', true, { ...EQUALITY, referenced_data_file: '/t/a' }],
  ['values in another partition', false, { ...EQUALITY, partition: { day: 'b' } }],
  ['values in another spec', false, { ...EQUALITY, spec: 3 }],
  ['values without a partition', true, { ...EQUALITY, spec: 1, partition: {} }],
  ['values with only a void partition', true, { ...EQUALITY, spec: 2, partition: { day: null } }],
  ['values with a partly void partition', false, { ...EQUALITY, spec: 4, partition: { old: null, day: 'b' } }],
])('%s apply: %s', (_, applies, deletes) => {
  expect(openDataFile([deletes]).readDeletedRows !== undefined).toBe(applies);
});

test("a file's identity changes with its deletes, so that a concurrent delete is a conflict", () => {
  const variants = [[], [{}], [{ file_path: '/t/other' }], [{ content_offset: 4 }]];
  expect(new Set(variants.map((deletes) => openDataFile(deletes).identity)).size).toBe(4);
});

/**
 * Gives the data file one delete file for each list. They all also delete the row 0 of another
 * file.
 */
async function deletePositions(...lists: number[][]): Promise<DataFile> {
  const files = new MemoryFileSystem();
  for (const [at, positions] of lists.entries()) {
    const rows = [
      { file_path: '/t/a', pos: 0 },
      ...positions.map((pos) => ({ file_path: DATA, pos })),
    ];
    await files.create(`/t/${at}`, contentOf(encodePositionDeletes(rows)));
  }
  return openDataFile(
    lists.map((_, at) => ({ file_path: `/t/${at}` })),
    files,
  );
}

test('positions may repeat, be out of order, and come from several files', async () => {
  const file = await deletePositions([7, 1, 3, 7], [3, 9], []);
  expect(await file.readDeletedRows?.()).toBe(encodeDeletedRows([1, 3, 7, 9]));
  expect(await file.countRows()).toBe(6);
});

test('a negative position is an error', async () => {
  await expect((await deletePositions([-1])).readDeletedRows?.()).rejects.toThrow(
    'negative position',
  );
});

test.each<[string, Traits]>([
  ['equality deletes', EQUALITY],
  ['deletes in ORC files', { file_format: 'orc' }],
  ['where a deletion vector is', { file_format: 'puffin' }],
  ['/t/deletes is missing', {}],
])('unreadable deletes fail a read, and make the count unknown: %s', async (message, deletes) => {
  const file = openDataFile([deletes]);
  await expect(file.readDeletedRows?.()).rejects.toThrow(message);
  expect(await file.countRows()).toBeNull();
});
