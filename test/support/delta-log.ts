// Edits the log of a Delta Lake table as another writer would.
import { readFileSync, writeFileSync } from 'node:fs';
import { crc32 } from 'node:zlib';

const uint32s = (...values: number[]): Buffer => Buffer.from(Uint32Array.from(values).buffer);

/**
 * Returns a file with one deletion vector, and the size of that vector. `positions` ascend, and are
 * below 65,536.
 */
export function deletionVectorFile(positions: readonly number[]): {
  bytes: Buffer;
  sizeInBytes: number;
} {
  // A Roaring bitmap with one array of positions.
  const vector = Buffer.concat([
    uint32s(1_681_511_377, 1, 0, 0, 12_346, 1, (positions.length - 1) << 16, 16),
    Buffer.from(Uint16Array.from(positions).buffer),
  ]);
  const framed = [
    Buffer.of(1),
    uint32s(vector.length).reverse(),
    vector,
    uint32s(crc32(vector)).reverse(),
  ];
  return { bytes: Buffer.concat(framed), sizeInBytes: vector.length };
}

/**
 * Makes version 1 of a table, which deletes the first row of each file of version 0 with a deletion
 * vector.
 */
export function deleteFirstRows(table: string): void {
  const commitOf = (version: number): string =>
    `${table}/_delta_log/${String(version).padStart(20, '0')}.json`;
  const { bytes, sizeInBytes } = deletionVectorFile([0]);
  writeFileSync(`${table}/deletion_vector_00000000-0000-0000-0000-000000000000.bin`, bytes);
  const deletionVector = {
    storageType: 'u',
    pathOrInlineDv: '0'.repeat(20),
    offset: 1,
    sizeInBytes,
    cardinality: 1,
  };
  const features = ['deletionVectors'];
  const actions: object[] = [
    {
      protocol: {
        minReaderVersion: 3,
        minWriterVersion: 7,
        readerFeatures: features,
        writerFeatures: features,
      },
    },
  ];
  for (const line of readFileSync(commitOf(0), 'utf8').trim().split('\n')) {
    const { add } = JSON.parse(line) as { add?: { path: string } };
    if (add !== undefined)
      actions.push({ remove: { path: add.path } }, { add: { ...add, deletionVector } });
  }
  writeFileSync(commitOf(1), actions.map((action) => `${JSON.stringify(action)}\n`).join(''));
}
