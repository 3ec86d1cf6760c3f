// parquet() tells a file that exceeds a limit from a corrupt one, and refuses both before it
// allocates. The files only declare their sizes, so each has a few bytes.
import { ByteWriter } from 'hyparquet-writer';
import { serializeTCompactProtocol } from 'hyparquet-writer/src/thrift.js';
import { expect, test } from 'vitest';
import { parquet } from '../../src/formats/index.ts';
import { readFooter } from '../../src/formats/parquet/footer.ts';
import { readRows } from './support/orc-files.ts';
import { createSource, previewSources } from './support/preview.ts';

const MIB = 2 ** 20;
const TYPE = { int64: 2, bytes: 6 };
const CODEC = { none: 0, hadoopLz4: 5, zstd: 6, lz4: 7 };
const ENCODING = { plain: 0, split: 9 };
const [REQUIRED, REPEATED] = [0, 2];

const hex = (digits: string): Buffer => Buffer.from(digits.replaceAll(' ', ''), 'hex');

/** Encodes a struct whose fields have these values, from the number 1 on. */
function struct(...values: unknown[]): Record<string, unknown> {
  return Object.fromEntries(values.map((value, at) => [`field_${at + 1}`, value]));
}

function encode(fields: Record<string, unknown>): Uint8Array {
  const writer = new ByteWriter();
  serializeTCompactProtocol(writer, fields);
  return writer.getBytes();
}

function assemble(pages: Uint8Array, footer: Uint8Array): Buffer {
  const length = Buffer.alloc(4);
  length.writeUInt32LE(footer.length);
  return Buffer.concat([Buffer.from('PAR1'), pages, footer, length, Buffer.from('PAR1')]);
}

const none = undefined;
const group = (children: number) => struct(none, none, REQUIRED, 'g', children);

const DEFAULTS = {
  columns: 1,
  type: TYPE.bytes,
  repetition: REQUIRED,
  codec: CODEC.zstd,
  encoding: ENCODING.plain,
  rows: 100,
  entries: 100,
  /** The size of the page after decompression, in its header and in the footer. */
  bytes: 100,
  data: '00',
};

/** Builds a file with one row group, whose columns all have the same page. */
function forge(changes: Partial<typeof DEFAULTS>): Buffer {
  const { columns, type, repetition, codec, encoding, rows, entries, bytes, data } = {
    ...DEFAULTS,
    ...changes,
  };
  const header = struct(0, bytes, hex(data).length, none, struct(entries, encoding, 3, 3));
  const page = Buffer.concat([encode(header), hex(data)]);
  const names = Array.from({ length: columns }, (_, at) => `c${at}`);
  const sizes = [entries, bytes, page.length].map(BigInt);
  const chunks = names.map((name) =>
    struct(none, 4n, struct(type, [encoding], [name], codec, ...sizes, none, 4n)),
  );
  const schema = [group(columns), ...names.map((name) => struct(type, none, repetition, name))];
  return assemble(
    page,
    encode(struct(1, schema, BigInt(rows), [struct(chunks, 0n, BigInt(rows))])),
  );
}

function nestedFile(depth: number): Buffer {
  const groups = Array.from({ length: depth }, () => group(1));
  const schema = [...groups, struct(TYPE.int64, none, REQUIRED, 'c')];
  return assemble(hex(''), encode(struct(1, schema, 0n, [])));
}

test.each([
  [
    'a value of column "c0" exceeds the limit of 256 MiB',
    forge({ rows: 1, entries: 1, bytes: 6e8 }),
  ],
  ['a page of column "c0" exceeds the limit of 256 MiB', forge({ bytes: 256 * MIB + 1 })],
  [
    'a page of column "c0" exceeds the limit of 134,217,728 entries',
    forge({ rows: 1e9, entries: 1e9 }),
  ],
  [
    'a page of column "c0" exceeds the limit of 33,554,432 values',
    forge({ rows: 34e6, entries: 34e6, codec: CODEC.none }),
  ],
  [
    'a row of column "c0" exceeds the limit of 20,000,000 items',
    forge({ repetition: REPEATED, rows: 1, entries: 3e7 }),
  ],
  [
    'the decoded data of a row group or stripe exceeds the limit of 2,048 MiB',
    forge({ columns: 11, bytes: 200 * MIB }),
  ],
  [
    'a row group or stripe exceeds the limit of 2,000,000,000 rows',
    forge({ rows: 2.1e9, entries: 2.1e9 }),
  ],
  ['its schema exceeds the limit of 255 levels of nesting', nestedFile(256)],
  ['its schema exceeds the limit of 255 levels of nesting', nestedFile(10_000)],
])('refuses a file if %s', (problem, file) => {
  expect(() => readRows(parquet(), file)).toThrow(
    expect.objectContaining({ code: 'LISPING_E_LIMIT', message: `Cannot read f: ${problem}` }),
  );
});

test('reads a schema that is nested as deeply as the limit allows', () => {
  expect(readRows(parquet(), nestedFile(255))).toEqual([]);
});

test('head leaves out a column that is too deep for a schema', async () => {
  const { notes } = await previewSources(createSource(nestedFile(150)));
  expect(notes.join()).toContain('column "g" is nested too deeply');
});

test('refuses a long footer before it is fetched', () => {
  const reader = readFooter(1000 * MIB);
  reader.next();
  expect(() => reader.next(hex('00000010 50415231'))).toThrow('exceeds the limit of 128 MiB');
});

test.each([
  // A list that declares 30 million lists, the first of which does the same, and so on.
  ['its footer or the header', assemble(hex(''), hex(`19 ${'f9 8087a70e'.repeat(40)}`))],
  ['its footer or the header', assemble(hex(''), hex(`16 ${'ff'.repeat(1_000_000)} 00 00`))],
  ['its schema is corrupt', assemble(hex(''), encode(struct(1, [group(2), group(0)], 0n, [])))],
  // DuckDB's pages have more than 2^25 entries, so this one gets as far as its data.
  ['invalid zstd', forge({ repetition: REPEATED, entries: 5e7, data: 'ffffffffffffffff' })],
  [
    'a page is too short for its values',
    forge({ type: TYPE.int64, codec: CODEC.none, encoding: ENCODING.split }),
  ],
  // A frame whose length of -8 leads back to its own start.
  ['', forge({ codec: CODEC.hadoopLz4, data: '00000000 fffffff8 00' })],
  [
    'a page has a wrong length',
    forge({ codec: CODEC.lz4, rows: 1, entries: 1, bytes: 9, data: '1000' }),
  ],
])('refuses a corrupt file: %s', (problem, file) => {
  expect(() => readRows(parquet(), file)).toThrow(`f is not a valid Parquet file: ${problem}`);
});

test("reads a page in Hadoop's frames of LZ4, or in none", () => {
  const page = { type: TYPE.int64, codec: CODEC.hadoopLz4, rows: 1, entries: 1, bytes: 8 };
  const framed = '00000004 00000005 4007000000 00000004 00000005 4000000000';
  for (const data of [framed, '80 0700000000000000'])
    expect(readRows(parquet(), forge({ ...page, data }))).toEqual([{ c0: 7n }]);
});
