// "Bit-packed (Deprecated)" in Encodings.md of apache/parquet-format is a valid encoding of levels.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { useDirectory } from '@lisping/test-support/directory';
import { duckdb } from '@lisping/test-support/duckdb';
import { expect, test } from 'vitest';
import { parquet } from '../../src/formats/index.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

const root = useDirectory();

/** The encodings as Thrift stores them, which is twice their number. */
const RLE = 6;
const BIT_PACKED = 8;
/** Starts the next field of a Thrift struct, if that is an integer. */
const NEXT_FIELD = 0x15;

/**
 * Reads an optional column, which has only definition levels, with these encodings in its header.
 */
async function readWith(definitions: number, repetitions: number): Promise<unknown[]> {
  const file = join(root, 'levels.parquet');
  await duckdb(`COPY (SELECT unnest([7, NULL]) AS id) TO '${file}'`);
  const bytes = readFileSync(file);
  const at = bytes.indexOf(Buffer.of(NEXT_FIELD, RLE, NEXT_FIELD, RLE));
  bytes.set([NEXT_FIELD, definitions, NEXT_FIELD, repetitions], at);
  return allRecords(readSplits(parquet(), bytes, bytes.length, bytes.length)).map(([row]) => row);
}

test('bit-packed levels are refused by name', async () => {
  await expect(readWith(BIT_PACKED, RLE)).rejects.toThrow('deprecated encoding BIT_PACKED');
});

test('the encoding of levels that a column lacks does not matter', async () => {
  expect(await readWith(RLE, BIT_PACKED)).toEqual([{ id: 7 }, { id: null }]);
});
