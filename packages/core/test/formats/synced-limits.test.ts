// Tests avro() and sequenceFile() on valid files that are very large, deep or wide.
import { deflateRawSync } from 'node:zlib';
import type { InputFormat } from '@lisping/core';
import { describe, expect, test } from 'vitest';
import { avro, sequenceFile } from '../../src/formats/index.ts';
import { avroFile, avroHeader, MARKER, record, sized, varint } from './support/avro-files.ts';
import { createSource, previewSources } from './support/preview.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

const MIB = 2 ** 20;
const DATE = { type: 'int', logicalType: 'date' };

function read(bytes: Uint8Array, format: InputFormat<unknown> = avro()): unknown[] {
  return allRecords(readSplits(format, bytes, 1e9, 1)).map(([row]) => row);
}

const limit = (problem: string): Error =>
  expect.objectContaining({
    code: 'LISPING_E_LIMIT',
    message: expect.stringMatching(new RegExp(`^Cannot read f: .*${problem}`)),
  }) as Error;

const repeat = (hex: string, count: number): Buffer => Buffer.from(hex.repeat(count), 'hex');
const arrayOf = (items: unknown): object => ({ type: 'array', items });
/** A zstd frame of dots, in blocks of 128 KiB. */
const zstdOf = (mebibytes: number): Buffer =>
  Buffer.from(`28b52ffd0058${'0200102e'.repeat(8 * mebibytes)}010000`, 'hex');

/** Returns a type with 60 levels of named types, of which each uses the next twice. */
function doubling(innermost: Record<string, unknown>, wrap = (type: unknown) => type): object {
  let type = record('T0', innermost);
  for (let level = 1; level <= 60; level++)
    type = record(`T${level}`, { a: wrap(type), b: wrap(`T${level - 1}`) });
  return type;
}

describe('depth', () => {
  const chain = (levels: number): Buffer =>
    avroFile(record('R', { id: 'int', next: ['null', 'R'] }), [
      ...repeat('0202', levels - 1),
      2,
      0,
    ]);
  const arrays = (levels: number): Buffer =>
    avroFile(`${'{"type":"array","items":'.repeat(levels)}"int"${'}'.repeat(levels)}`, [0]);

  test.each([
    ['read', avro()],
    ['skipped', avro({ schema: { id: 'int' } })],
  ])('a value that is %s may have 2,000 levels', (_, format: InputFormat<unknown>) => {
    expect(read(chain(2000), format)).toHaveLength(1);
    expect(() => read(chain(2001), format)).toThrow(limit('2,000 levels'));
  });

  test('a schema may have 255 levels', async () => {
    expect(read(arrays(255))).toEqual([{ value: [] }]);
    for (const levels of [256, 20_000])
      expect(() => read(arrays(levels))).toThrow(limit('255 levels'));
    for (const levels of [100, 101])
      await expect(previewSources(createSource(arrays(levels)))).resolves.toBeDefined();
  });

  test('named types count as their levels, and brackets in strings do not', () => {
    const types = Array.from({ length: 256 }, (_, at) =>
      record(`T${at}`, { a: at === 0 ? 'int' : `T${at - 1}` }),
    );
    expect(() => read(avroHeader(types))).toThrow(limit('255 levels'));
    expect(read(avroHeader({ type: 'int', doc: `\\"${'['.repeat(5000)}` }))).toEqual([]);
  });
});

describe('the number of values', () => {
  test.each([
    ['items', avroFile(arrayOf('null'), [...varint(2 ** 34), 0])],
    ['records', avroFile(record('R', {}), [], { count: 2 ** 34 })],
    ['fields', avroFile(record('R', { id: 'int', x: doubling({}) }), [2])],
    ['nested fields', avroFile(arrayOf(record('R', { id: 'int', x: doubling({}) })), [2, 2, 0])],
    ['fields in a union', avroFile(['null', doubling({})], [2])],
  ])('is limited for %s that take no bytes', (_, file) => {
    expect(() => read(file)).toThrow(limit('10,000,000 values that take no bytes'));
  });

  test('is limited in a record, which is not built', () => {
    // The invalid date would fail the record if it were reached.
    const items = (count: number): Buffer => Buffer.concat([varint(count), Buffer.alloc(count)]);
    const block = Buffer.concat([items(300_000), varint(1), varint(2 ** 30), items(1e7)]);
    const file = avroFile(arrayOf(DATE), deflateRawSync(block, { level: 1 }), { codec: 'deflate' });
    expect(() => read(file)).toThrow(limit('a record exceeds the limit of 10,000,000 values'));
  });

  test('may be large', () => {
    const block = Buffer.concat([sized(Buffer.alloc(300_000)), varint(0)]);
    const rows = read(avroFile(arrayOf('int'), Buffer.concat([block, block]), { count: 2 }));
    expect(rows).toMatchObject([{ value: { length: 300_000 } }, { value: { length: 300_000 } }]);
  });

  test('is corrupt if the block is too short for it', () => {
    const file = avroFile(arrayOf('int'), [...varint(2 ** 34), 0]);
    expect(() => read(file)).toThrow('a count in it is corrupt');
  });
});

describe('size', () => {
  /** Reads a file of 2 GiB that has zeros after `start`. */
  function readHuge(start: Buffer): void {
    const size = 2 ** 31;
    const split = { file: 'f', fileSize: size, start: 0, length: size };
    const parser = avro().open(split, () => {}, { decode: () => '', count() {}, warn() {} });
    for (let range; (range = parser.nextRange?.());)
      parser.write(Buffer.concat([start.subarray(range.start)], range.length));
  }

  test('is limited for a header and a block, before they are read', () => {
    const header = [Buffer.from('Obj\x01'), varint(1), sized('avro.schema'), varint(17 * MIB)];
    expect(() => readHuge(Buffer.concat(header))).toThrow(limit('header exceeds .* 16 MiB'));
    const block = [avroHeader('"bytes"'), varint(1), varint(257 * MIB)];
    expect(() => readHuge(Buffer.concat(block))).toThrow(limit('256 MiB'));
  });

  test('is limited for a decompressed block', () => {
    const file = avroFile('"bytes"', zstdOf(257), { codec: 'zstandard' });
    expect(() => read(file)).toThrow(limit('256 MiB'));
  });

  test("is limited for the parts of a SequenceFile's block together", () => {
    const field = (bytes: Uint8Array): Buffer =>
      Buffer.from([0x8e, bytes.length >> 8, bytes.length & 0xff, ...bytes]);
    const header = 'SEQ\x06\x04Text\x04Text\x01\x01\x0eZStandardCodec\0\0\0\0';
    const start = [Buffer.from(header), MARKER, repeat('ff', 4), MARKER, Buffer.of(1)];
    const file = Buffer.concat([...start, ...[2, 255, 0, 0].map(zstdOf).map(field)]);
    expect(() => read(file, sequenceFile())).toThrow(limit('256 MiB'));
  });

  test('is limited for a decimal and a name', () => {
    const decimal = { type: 'bytes', logicalType: 'decimal', precision: 1e6 };
    expect(() => read(avroFile(decimal, sized('9'.repeat(65_537))))).toThrow(limit('64 KiB'));
    const named = record('R', { ['a'.repeat(10_001)]: 'int' });
    expect(() => read(avroHeader(named))).toThrow(limit('10,000 characters'));
  });
});

describe('cost', () => {
  test('is not quadratic in the number of fields', () => {
    const fields = Array.from({ length: 100_000 }, (_, at) => ({ name: `c${at}`, type: 'int' }));
    expect(read(avroHeader({ type: 'record', name: 'R', fields }))).toEqual([]);
  });

  test('is not exponential in the named types that are reused', async () => {
    const tree = doubling({ day: DATE }, (type) => ['null', type]);
    const file = avroFile(record('R', { id: 'int', tree }), [2, 0, 0]);
    expect(read(file)).toEqual([{ id: 1, tree: { a: null, b: null } }]);
    const preview = await previewSources(createSource(file));
    expect(JSON.stringify(preview)).toContain('tree (the file has too many nested fields)');
  });
});
