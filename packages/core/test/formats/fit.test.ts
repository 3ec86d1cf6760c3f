// Whether an output fits a file of its table. DuckDB writes the Parquet files.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { OutputFormat } from '@lisping/core';
import { expect, test } from 'vitest';
import { useDirectory } from '@lisping/test-support/directory';
import { duckdb } from '@lisping/test-support/duckdb';
import { compareWithFile, type Fate } from '../../src/formats/fit/index.ts';
import { csv, jsonLines, lines, mapOf, parquet, type Schema } from '../../src/formats/index.ts';

const directory = useDirectory();

/** Returns `fits`, `unknown` or the problem. The column `day` is in the path. */
function compare(
  { fileSchema = { format: 'text' } }: Pick<OutputFormat, 'fileSchema'>,
  content: string | Uint8Array,
  fate: Fate = 'kept',
  path = 'file',
): string {
  const bytes = Buffer.from(content);
  const reading = compareWithFile(
    fileSchema,
    { path, size: bytes.length },
    { fate, inPath: ['day'] },
  );
  let step = reading.next();
  while (step.done !== true)
    step = reading.next(bytes.subarray(step.value.start, step.value.start + step.value.length));
  return typeof step.value === 'string' ? step.value : step.value.problem;
}

async function parquetOf(columns: string): Promise<Uint8Array> {
  const path = join(directory, 'file.parquet');
  await duckdb(`copy (select ${columns}) to '${path}'`);
  return readFileSync(path);
}

test.each<[string, Schema, string]>([
  ['1::int a, 2::bigint b, 3 as day', { b: 'bigint?', a: 'int32', c: 'string?' }, 'fits'],
  ['now()::timestamp_ns a', { a: 'datetime' }, 'fits'],
  ['now()::timestamp_ns a', { a: 'string' }, 'NANOS in the column "a", which Lisping cannot write'],
  ['1::tinyint a', { a: 'int32' }, 'INT_8 in the column "a", which Lisping cannot write'],
  ['1::uinteger a', { a: 'int' }, 'UINT_32 in the column "a", which Lisping cannot write'],
  [
    "[{x: 1}] a, map {'k': 1.5} b",
    { a: [{ x: 'int32', y: 'int?' }], b: mapOf('string', 'decimal(2,1)') },
    'fits',
  ],
  ['1::int a', { a: 'int' }, 'has the type int32 in the column "a"'],
  ['1.5::decimal(9,2) a', { a: 'decimal(9,3)' }, 'has the type decimal(9,2)'],
  ['now()::timestamp a', { a: 'timestamp' }, 'has the type datetime'],
  ['[1] a', { a: 'int32' }, 'has a list in the column "a"'],
  ['1 a, 2 b', { a: 'int32' }, 'has the column "b", which'],
  ['[{x: 1, y: 2}] a', { a: [{ x: 'int32' }] }, 'has the column "a[].y", which'],
  ['{x: 1} a', { a: { x: 'int32', y: 'int' } }, 'lacks the column "a.y"'],
  ["time '08:30:00' a", { a: 'string' }, 'in the column "a", which Lisping cannot write'],
  ['uuid() a', { a: 'string' }, 'UUID in the column "a", which Lisping cannot write'],
])('Parquet with %s, and the schema %j: %s', async (columns, schema, expected) => {
  expect(compare(parquet({ schema }), await parquetOf(columns))).toContain(expected);
});

const AB = { a: 'int', b: 'string' } as const;

test.each<[string, boolean, Schema, string]>([
  ['a,b\n1,x\n', true, { ...AB, c: 'int?' }, 'fits'],
  ['\ufeffa,b\r\n,"x\ny"\r\n', true, AB, 'fits'],
  ['1,x\n', false, { ...AB, c: 'int?' }, 'fits'],
  ['\n', true, AB, 'unknown'],
  ['a,b\n', true, { ...AB, c: 'int' }, 'lacks the column "c"'],
  ['a,b\n', true, { c: 'int?', ...AB }, 'has "a" as column 1'],
  ['a,b,c\n', true, AB, 'has the column "c"'],
  ['a,b,day\n', true, AB, 'has the partition column "day"'],
  ['a;b\n', true, AB, 'starts with the fields "a;b"'],
  ['a,b\n1.5,x\n', true, AB, 'has the value "1.5" in the column "a"'],
  ['a,b\n', false, AB, 'has a header'],
  ['b,a\n', false, AB, 'has a header'],
  ['1;x\n', false, { a: 'string', b: 'string?' }, 'has another delimiter'],
  ['1,x,y\n', false, AB, 'lacks column 3'],
  ['{"a":1}\n', true, AB, 'is JSON Lines'],
])('CSV with %j, header %s and the schema %j: %s', (text, header, schema, expected) => {
  expect(compare(csv({ header, schema }), text)).toContain(expected);
});

test.each<[string, Schema, string]>([
  ['{"a":1,"day":2}\n{"a":"dirty","b":"x"}\n{"a', AB, 'fits'],
  ['{"a":[["k",1]]}', { a: mapOf('string', 'int') }, 'fits'],
  ['{"a":{"k":1}}', { a: mapOf('string', 'int') }, 'fits'],
  ['{"a":{"k":"x"}}', { a: mapOf('string', 'int') }, 'has the value "x" in the column "a.value"'],
  ['{"a":"01234"}', { a: 'int' }, 'has the value "01234" in the column "a"'],
  ['{"a":{"7":1}}', { a: mapOf('int', 'int') }, 'writes a map as a list of pairs'],
  ['{"a":null}\n{"a":"x"}', { a: 'int?' }, 'has the value "x" in the column "a"'],
  ['{"a":"9007199254740993","b":1.5}', { a: 'bigint', b: 'decimal(9,2)' }, 'fits'],
  ['{"a":1.5,"b":"x"}', AB, 'has the value 1.5 in the column "a"'],
  ['{"a":1,"b":2}', AB, 'has the value 2 in the column "b"'],
  ['{"a":1}', AB, 'lacks the column "b"'],
  [
    '{"a":[["k",{"x":1,"y":null}]]}',
    { a: mapOf('string', { x: 'int' }) },
    'has the column "a.value.y"',
  ],
  ['a,b\n1,x\n', AB, 'is text of another format'],
])('JSON with %j, and the schema %j: %s', (text, schema, expected) => {
  expect(compare(jsonLines({ schema }), text)).toContain(expected);
});

test('every line of JSON counts if the run rewrites the file', () => {
  const bytes = gzipSync(`${'{"a":1,"b":"x"}\n'.repeat(1000)}{"a":1,"rare":true}\n`);
  const fits = (fate: Fate): string => compare(jsonLines({ schema: AB }), bytes, fate, 'file.gz');
  expect([fits('kept'), fits('rewritten')]).toEqual(['fits', expect.stringContaining('"rare"')]);
});

test('a file that is replaced may lack any column, and may be corrupt', async () => {
  const bytes = await parquetOf('1::bigint a');
  expect(compare(parquet({ schema: AB }), bytes, 'replaced')).toBe('fits');
  expect(compare(parquet({ schema: AB }), bytes.subarray(0, 50), 'replaced')).toBe('unknown');
});

test('lines fit a text file unless its name gives it columns', () => {
  const fits = ['a.log', 'a.csv', 'a.jsonl'].map((path) => compare(lines(), '1\n', 'kept', path));
  expect(fits).toEqual([
    'fits',
    'is CSV, but the output is text',
    'is JSON Lines, but the output is text',
  ]);
});

test('text and Parquet do not fit each other', async () => {
  expect(compare(lines(), await parquetOf('1 a'))).toBe(
    'is a Parquet file, but the output is text',
  );
  expect(compare(parquet({ schema: AB }), 'a,b\n')).toBe('is text, but the output is Parquet');
});

test.each(['[\n{"a":1,"b":2},\n{"a":1}\n]', '{"a":1}\n{"a":1}{"a":1,"b":2}'])(
  'a rewrite does not lose a column that only json() finds in %j',
  (text) => {
    expect(compare(jsonLines({ schema: { a: 'int' } }), text, 'rewritten')).toContain(
      'has the column "b"',
    );
  },
);
