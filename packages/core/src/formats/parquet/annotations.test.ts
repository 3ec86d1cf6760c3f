// Reads columns whose logical and physical types are an unusual pair.
import { ByteWriter, type SchemaElement } from 'hyparquet-writer';
import { writeMetadata } from 'hyparquet-writer/src/metadata.js';
import { expect, test } from 'vitest';
import { complete } from '../../../test/formats/support/complete.ts';
import { readRows } from '../../../test/formats/support/orc-files.ts';
import { createSource, previewSources } from '../../../test/formats/support/preview.ts';
import { hyparquet, hyparquetWriter } from '../libraries.ts';
import { readStatistics } from '../tables/statistics.ts';
import { parquet } from './parquet.ts';

type Leaf = Omit<SchemaElement, 'name'>;

/** Writes one value as its physical type, and then adds the leaf's annotations to the footer. */
function createFile(leaf: Leaf, value: unknown): Uint8Array {
  const { logical_type: _, converted_type: __, ...physical } = leaf;
  const root = { name: 'spark_schema', num_children: 1 };
  const column = { name: 'c', repetition_type: 'REQUIRED', ...physical } as const;
  const plain = hyparquetWriter().parquetWriteBuffer({
    columnData: [{ name: 'c', data: [value] }],
    schema: [root, column],
  });
  const metadata = hyparquet().parquetMetadata(plain);
  const writer = new ByteWriter();
  writer.appendBytes(new Uint8Array(plain, 0, plain.byteLength - metadata.metadata_length - 8));
  // The writer has the types of an older hyparquet.
  writeMetadata(writer, { ...metadata, schema: [root, { ...column, ...leaf }] } as never);
  writer.appendBytes(Buffer.from('PAR1'));
  return writer.getBytes();
}

const fixed = (length: number) => ({ type: 'FIXED_LEN_BYTE_ARRAY', type_length: length }) as const;

test.each<[Leaf, unknown, string]>([
  [{ type: 'INT32', logical_type: { type: 'UUID' } }, 5, 'int32'],
  [{ type: 'INT32', converted_type: 'TIMESTAMP_MICROS' }, 5, 'int32'],
  [{ type: 'INT32', converted_type: 'UINT_64' }, 5, 'int32'],
  [{ type: 'DOUBLE', converted_type: 'UTF8' }, 1.5, 'number'],
  [{ type: 'BYTE_ARRAY', converted_type: 'UTF8', logical_type: { type: 'DATE' } }, 'a', 'string'],
  [{ ...fixed(3), logical_type: { type: 'FLOAT16' } }, Uint8Array.of(1, 2, 3), 'bytes'],
])('the invalid annotation of %j is ignored, with a note', async (leaf, value, type) => {
  const file = createFile(leaf, value);
  expect(readRows(parquet(), file)).toEqual([{ c: value }]);
  const { options, notes } = await previewSources(createSource(file));
  expect(options).toEqual({ schema: { c: type } });
  expect(notes.join()).toContain(`which its ${leaf.type} cannot hold`);
});

test.each([
  ['MILLIS', -1n, '1969-12-31T23:59:59.999000Z'],
  ['MICROS', 1n, '1970-01-01T00:00:00.000001Z'],
  ['NANOS', 253_402_300_799_000_001_000n, '9999-12-31T23:59:59.000001Z'],
] as const)('a timestamp of 12 bytes in %s is read', (unit, time, text) => {
  const bytes = Uint8Array.from({ length: 12 }, (_, at) => Number((time >> BigInt(8 * at)) & 255n));
  const logical = { type: 'TIMESTAMP', isAdjustedToUTC: true, unit } as const;
  const file = createFile({ ...fixed(12), logical_type: logical }, bytes);
  expect(readRows(parquet({ schema: { c: 'timestamp' } }), file)).toEqual([{ c: text }]);
});

test("a decimal that has only a logical type has no bounds in a table's statistics", () => {
  const logical = { type: 'DECIMAL', precision: 9, scale: 2 } as const;
  const file = createFile({ type: 'INT32', logical_type: logical }, 150);
  expect(complete(file, readStatistics(file.length))).toEqual({ rows: 1, columns: new Map() });
});
