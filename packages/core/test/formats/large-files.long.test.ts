// Tests the limits of the formats that only large files reach.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { withSettings } from '@lisping/runtime/driver';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { useDirectory } from '@lisping/test-support/directory';
import { duckdb } from '@lisping/test-support/duckdb';
import { fromRows } from '../../src/dataset/index.ts';
import { run } from '../../../runtime/src/local/index.ts';
import { avro, json, parquet } from '../../src/formats/index.ts';
import { createSource, previewSources } from './support/preview.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

test('json() gives up on an unclosed string before the end of the file', () => {
  const file = Buffer.alloc(65 * 2 ** 20, 'a');
  file.write('["');
  expect(() => readSplits(json(), file, file.length, 2 ** 20)).toThrow(
    'A record exceeds 64 MiB in f:1 at byte 1',
  );
});

test('a preview stops at the budget, and does not reject the record that it cuts', async () => {
  const text = JSON.stringify(Array.from({ length: 50 }, () => ({ a: 'x'.repeat(100_000) })));
  const { checked, maxRejected } = await previewSources(createSource(gzipSync(text), 'a.gz'));
  expect(checked).toEqual({ records: 41, bytes: 4 * 1024 * 1024, files: 1, isComplete: false });
  expect(maxRejected).toBeUndefined();
});

test('avro() reads a file that is larger than a piece, with few requests', () => {
  const small = readFileSync(
    new URL('../../testdata/formats/avro/sales-null.avro', import.meta.url),
  );
  const blocks = small.subarray(small.indexOf(small.subarray(-16)) + 16);
  const bytes = Buffer.concat([small, ...Array.from({ length: 2000 }, () => blocks)]);
  let requests = 0;
  const counted = new Proxy(bytes, {
    get: (_, name) =>
      name === 'length'
        ? bytes.length
        : (start: number, end: number) => (requests++, bytes.subarray(start, end)),
  });
  expect(allRecords(readSplits(avro({ columns: [] }), counted, 1e9, 1))).toHaveLength(2001 * 30);
  expect(requests).toBeLessThan(6);
  expect(allRecords(readSplits(avro({ columns: [] }), bytes, 200_000, 1))).toHaveLength(2001 * 30);
});

describe('Parquet', () => {
  const root = useDirectory();

  test('partitions that hold too much together get several row groups', async () => {
    const output = join(root, 'interleaved');
    const table = parquet({ schema: { n: 'int', text: 'string' } });
    // Each partition stays below the limit of a row group, but all 8 exceed that of a task.
    const rows = fromRows(Array.from({ length: 400 }, (_, n) => n)).map((n) => ({
      p: n % 8,
      n,
      text: String(n).padEnd(100_000),
    }));
    await run(rows.write(table, { partitionBy: ['p'] }), withSettings({ output }));
    const all = `'${output}/*/*.parquet'`;
    const isRight = 'p = n % 8 AND trim(text)::INT = n';
    expect(await duckdb(`SELECT count(DISTINCT n)::INT AS n FROM ${all} WHERE ${isRight}`)).toEqual(
      [[400]],
    );
    expect(
      await duckdb(`SELECT max(row_group_id)::INT AS last FROM parquet_metadata(${all})`),
    ).toEqual([[1]]);
  });

  test('the bytes of a file do not depend on the files before it', async () => {
    const bytesOf = (s: string): string => {
      const part = parquet({ schema: { s: 'string' } }).openOutput();
      part.format({ s }, undefined);
      part.format({ s: ''.padEnd(100_000) }, undefined); // a small row group has another compressor
      return Buffer.from(part.footer!()).toString('base64');
    };
    // A shared compressor changes only a few of these files.
    const texts = await Array.fromAsync({ length: 60 }, async (_, at) =>
      (await fc.sample(fc.noBias(fc.nat(9)), { seed: at + 1, numRuns: 3000 })).join(''),
    );
    expect(texts.map(bytesOf)).toEqual(texts.toReversed().map(bytesOf).toReversed());
  });

  test('a row group ends after 100,000 rows', async () => {
    const output = join(root, 'many');
    const rows = fromRows(Array.from({ length: 100_001 }, (_, n) => ({ n })));
    await run(rows.write(parquet({ schema: { n: 'int' } })), withSettings({ output }));
    const file = `'${output}/part-00000.parquet'`;
    expect(await duckdb(`SELECT count(DISTINCT n) FROM ${file}`)).toEqual([['100001']]);
    expect(await duckdb(`SELECT num_row_groups FROM parquet_file_metadata(${file})`)).toEqual([
      ['2'],
    ]);
  });
});
