// The start of a file is a valid file of its format, with the same first records.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { InputFormat } from '@lisping/core';
import { duckdb } from '@lisping/test-support/duckdb';
import { expect, onTestFinished, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import {
  avro,
  csv,
  hive,
  json,
  lines,
  orc,
  parquet,
  sequenceFile,
  wholeFiles,
} from '../../src/formats/index.ts';
import {
  readFileStart,
  readWholeFile,
  type FileStart,
} from '../../src/formats/preview/file-start.ts';
import { complete } from './support/complete.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

function startOf(
  format: InputFormat<unknown>,
  bytes: Uint8Array,
  limit: number,
  path = 'f',
): FileStart {
  return complete(bytes, readFileStart(format, { path, size: bytes.length }, limit));
}

function expectFirstRecords(
  format: InputFormat<unknown>,
  whole: Uint8Array,
  start: Uint8Array,
): void {
  const recordsOf = (bytes: Uint8Array) => allRecords(readSplits(format, bytes, 1e9, 4096));
  const [all, first] = [recordsOf(whole), recordsOf(start)];
  expect(first.length).toBeGreaterThan(0);
  expect(first.length).toBeLessThan(all.length);
  expect(first).toEqual(all.slice(0, first.length));
}

const testdata = (name: string): Buffer =>
  readFileSync(new URL(`../../testdata/formats/${name}`, import.meta.url));

test.each<[string, InputFormat<unknown>, Buffer]>([
  ['lines', lines(), Buffer.from('a first line\r\n'.repeat(20))],
  [
    'CSV with quoted line breaks',
    csv({ header: true }),
    Buffer.from(`a,b\n${'1,"x\n\ny"\n'.repeat(20)}`),
  ],
  ["Hive's text", hive({ schema: { a: 'int', b: 'string' } }), Buffer.from('1\x01x\n'.repeat(20))],
  ['JSON', json(), Buffer.from('["a,", [2],\n3] {}'.repeat(20))],
  ['Avro', avro(), testdata('avro/sales-null.avro')],
  ['a SequenceFile', sequenceFile(), testdata('sequence-file/words-block-snappy.seq')],
])('cuts %s between two records', (_, format, bytes) => {
  const step = Math.ceil(bytes.length / 6 / caseCount(1000, { quick: 20 }));
  for (let limit = Math.ceil(bytes.length / 3); limit < bytes.length / 2; limit += step)
    expectFirstRecords(format, bytes, startOf(format, bytes, limit).bytes);
});

test('cuts Parquet after a row group', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-start-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const path = join(directory, 'rows.parquet');
  const rows = 'SELECT i, [i, 1] AS list FROM range(40000) t(i)';
  await duckdb(`COPY (${rows}) TO '${path}' (FORMAT parquet, ROW_GROUP_SIZE 2048)`);
  const bytes = readFileSync(path);
  expectFirstRecords(parquet(), bytes, startOf(parquet(), bytes, bytes.length / 10).bytes);
  const inHive = hive({ schema: { i: 'int' } });
  expectFirstRecords(inHive, bytes, startOf(inHive, bytes, bytes.length / 10).bytes);
});

test.each(['none', 'zlib'])('cuts ORC with the compression %s after a stripe', (codec) => {
  const bytes = testdata(`orc/hive-sales-${codec}.orc`);
  expectFirstRecords(orc(), bytes, startOf(orc(), bytes, bytes.length / 2).bytes);
});

test('decompresses only the start of a file', () => {
  const text = Buffer.from(Array.from({ length: 20_000 }, (_, line) => `${line}\n`).join(''));
  const compressed = gzipSync(text, { level: 0 });
  const { bytes, storedBytes } = startOf(lines(), compressed, 100, 'f.gz');
  expect(storedBytes).toBeLessThan(compressed.length);
  expectFirstRecords(lines(), text, bytes);
});

test('keeps a file whole if its format cannot be cut', () => {
  const bytes = Buffer.from('a\nb\nc\n');
  expect(startOf(wholeFiles(), bytes, 3)).toEqual({ bytes, storedBytes: bytes.length });
});

test('cuts a file that expands from one chunk', () => {
  const text = Buffer.from('a line\n'.repeat(100_000));
  const compressed = gzipSync(text);
  const { bytes, storedBytes } = startOf(lines(), compressed, 100, 'f.gz');
  expect(storedBytes).toBeLessThan(compressed.length);
  expect(Buffer.from(bytes).toString()).toBe('a line\n'.repeat(13));
});

test('refuses a long line instead of keeping it', () => {
  const format = lines({ maxRecordBytes: 1000 });
  const bytes = Buffer.alloc(17 << 20, 'a');
  const problem = 'A line exceeds 1,000 bytes in f at byte 0';
  expect(() => startOf(format, bytes, 100)).toThrow(problem);
  expect(() => complete(bytes, readWholeFile(format, { path: 'f', size: bytes.length }))).toThrow(
    problem,
  );
});

test('refuses to read more than 1 GiB whole', () => {
  const reader = readWholeFile(lines(), { path: 'f', size: 2 ** 30 + 1 });
  expect(() => complete(Buffer.from('a'), reader)).toThrow('Cannot read f: it exceeds 1 GiB');
});
