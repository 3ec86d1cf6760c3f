// Deletes a row without rewriting its file, as Spark does and Lisping cannot: with a deletion
// vector in Delta Lake, and with a position delete in Iceberg.
import { randomUUID } from 'node:crypto';
import { crc32 } from 'node:zlib';
import { contentOf, type FileSystem } from '@lisping/storage/io';
import { expect } from 'vitest';
import type { CatalogTable } from '../../../src/tables/catalog/catalog.ts';
import { prepareCommit, removeAction } from '../../../src/tables/delta/commit.ts';
import { readVersion } from '../../../src/tables/delta/log.ts';
import { identityOf } from '../../../src/tables/delta/table.ts';
import { moveMainTo, requireUnchanged } from '../../../src/tables/iceberg/commit.ts';
import {
  describeNewFile,
  encodeManifest,
  encodeManifestList,
  listManifest,
  type NewEntry,
} from '../../../src/tables/iceberg/manifest-writer.ts';
import { CONTENT } from '../../../src/tables/iceberg/manifests.ts';
import { levelsOf, storedValues } from '../../../src/tables/iceberg/partitions.ts';
import type { IcebergTable } from '../../../src/tables/iceberg/table.ts';
import type { DataFile, LakeTable } from '../../../src/tables/lake-table.ts';
import { readRows } from './rows.ts';
import { encodePositionDeletes } from './spark-tables.ts';

interface Storage {
  readonly files: FileSystem;
  readonly catalog: CatalogTable;
}

/**
 * Commits on top of `table`. Does nothing if it lacks the row, or if another commit comes first.
 */
export async function deleteRow(storage: Storage, table: LakeTable, id: number): Promise<void> {
  const readIds = async (file: DataFile): Promise<number[]> =>
    (await readRows(storage.files, { ...table, files: [file] })).map((row) => row.id);
  for (const file of table.files) {
    const live = await readIds(file);
    if (!live.includes(id)) continue;
    const stored = await readIds({ ...file, readDeletedRows: undefined });
    const positions = stored.flatMap((each, at) => (each === id || !live.includes(each) ? at : []));
    if (table.kind === 'Delta Lake') await commitVector(storage, table, file, positions);
    else await commitDeleteFile(storage, table as IcebergTable, file, positions);
  }
}

async function commitVector(
  { files }: Storage,
  { root, version }: LakeTable,
  file: DataFile,
  positions: readonly number[],
): Promise<void> {
  // The magic number, the start of one Roaring bitmap with one array container, and that container.
  const vector = Buffer.concat([
    Buffer.from(Uint32Array.of(1_681_511_377, 1, 0, 0, 12_346, 1).buffer),
    Buffer.from(Uint16Array.of(0, positions.length - 1, 16, 0, ...positions).buffer),
  ]);
  const bigEndian = (value: number): Buffer => Buffer.from(Uint32Array.of(value).buffer).swap32();
  const location = `${root}/deletion_vector_${randomUUID()}.bin`;
  const framed = [Buffer.of(1), bigEndian(vector.length), vector, bigEndian(crc32(vector))];
  await files.create(location, contentOf(Buffer.concat(framed)));
  const snapshot = await readVersion(files, root, version ?? '');
  const add =
    snapshot.files.find((each) => identityOf(each) === file.identity) ?? expect.unreachable();
  const deletionVector = {
    storageType: 'p',
    pathOrInlineDv: location,
    offset: 1,
    sizeInBytes: vector.length,
    cardinality: positions.length,
  } as const;
  await prepareCommit(
    files,
    snapshot,
    { runId: randomUUID(), program: undefined, mode: 'update' },
    [
      removeAction(add, { dataChange: true }),
      { add: { ...add, deletionVector, dataChange: true } },
    ],
  ).send();
}

async function commitDeleteFile(
  { files, catalog }: Storage,
  table: IcebergTable,
  file: DataFile,
  positions: readonly number[],
): Promise<void> {
  const { root, metadata, manifests, columns } = table;
  const store = async (directory: string, extension: string, content: string | Uint8Array) => {
    const url = `${root}/${directory}/${randomUUID()}.${extension}`;
    await files.create(url, contentOf(content));
    return { url, length: content.length };
  };
  const path = table.files.find((each) => each === file)?.url ?? expect.unreachable();
  const { url, length } = await store(
    'data',
    'parquet',
    encodePositionDeletes(positions.map((pos) => ({ file_path: path, pos }))),
  );
  const partition = file.partition ?? expect.unreachable();
  const deleteFile = {
    location: url,
    size: length,
    rows: positions.length,
    partition,
    statistics: [],
  };
  const sequenceNumber = metadata.lastSequenceNumber + 1n;
  const id = sequenceNumber;
  const levels = levelsOf(metadata, metadata.defaultSpecId, columns);
  const entry: NewEntry = {
    status: 'added',
    snapshot_id: id,
    sequence_number: sequenceNumber,
    file_sequence_number: sequenceNumber,
    file: { ...describeNewFile(deleteFile, url), content: CONTENT.positionDeletes },
    partition: storedValues(levels, partition),
  };
  const manifest = { specId: metadata.defaultSpecId, levels, entries: [entry] };
  const stored = await store('metadata', 'avro', encodeManifest(manifest, metadata));
  const listed = [
    { ...listManifest(manifest, stored, { id, sequenceNumber }), content: CONTENT.positionDeletes },
    ...manifests.map((each) => each.listed),
  ];
  const list = await store('metadata', 'avro', encodeManifestList(listed, { id, sequenceNumber }));
  const snapshot = {
    'snapshot-id': id,
    'parent-snapshot-id': metadata.currentSnapshotId,
    'sequence-number': sequenceNumber,
    'timestamp-ms': Date.now(),
    'manifest-list': list.url,
    summary: { operation: 'delete' },
  };
  await catalog.commit({
    requirements: requireUnchanged(metadata),
    updates: [{ action: 'add-snapshot', snapshot }, moveMainTo(metadata, id)],
  });
}
