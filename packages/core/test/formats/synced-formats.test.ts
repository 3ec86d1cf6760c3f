// Tests avro() and sequenceFile() on files that fastavro and Hadoop wrote. The programs that wrote
// them lie beside them.
import { readFileSync } from 'node:fs';
import { isLispingError, type InputFormat } from '@lisping/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { avro, sequenceFile } from '../../src/formats/index.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

function fileOf(name: string): Buffer {
  const folder = name.endsWith('.avro') ? 'avro' : 'sequence-file';
  return readFileSync(new URL(`../../testdata/formats/${folder}/${name}`, import.meta.url));
}

function read(format: InputFormat<unknown>, bytes: Uint8Array, splitBytes = 1e9, path = 'f') {
  return allRecords(readSplits(format, bytes, splitBytes, 1, { path })).map(([record]) => record);
}

const INDEXES = Array.from({ length: 30 }, (_, i) => i);
const SALES = INDEXES.map((i) => ({
  id: 2n ** 53n + BigInt(i),
  shop: i % 3 === 0 ? null : `é\n${i}`,
  day: new Date(Date.UTC(2026, 2, i + 1)),
  tags: [i, -i - 1],
}));
const WORDS = INDEXES.map((i) => [`é\n${i}`, 2n ** 53n + BigInt(i)]);
type Case = [name: string, format: InputFormat<unknown>, records: readonly unknown[]];
const CASES = [
  ...['null', 'deflate', 'snappy', 'zstandard', 'bzip2'].map((codec): Case => [
    `sales-${codec}.avro`,
    avro(),
    SALES,
  ]),
  ...['none', 'record-deflate', 'record-snappy', 'block-gzip', 'block-snappy'].map(
    (codec): Case => [`words-${codec}.seq`, sequenceFile(), WORDS],
  ),
];

describe.each(CASES)('%s', (name, format, expected) => {
  const bytes = fileOf(name);

  test.each([1, 150, 333, 1e9])('has each record once, in splits of %d bytes', (splitBytes) => {
    const reads = readSplits(format, bytes, splitBytes, 1);
    expect(allRecords(reads).map(([record]) => record)).toStrictEqual(expected);
    if (splitBytes === 1)
      expect(reads.filter(({ records }) => records.length > 0)).toHaveLength(
        name.endsWith('.seq') ? 3 : 4,
      );
    expect(allRecords(reads)).toEqual(allRecords(readSplits(format, bytes, 1e9, 1)));
    for (const { split, records } of reads)
      for (const [, offset] of records)
        expect(offset - split.start).toSatisfy((at: number) => at >= 0 && at < split.length);
  });

  test('is refused if it is truncated within its last block', () => {
    for (const missing of [1, 15, 17, 21])
      expect(() => read(format, bytes.subarray(0, -missing), 150)).toThrow(/^f is not a valid/);
  });

  test('is refused if any sync marker is corrupt', () => {
    // A SequenceFile has its first marker after the metadata.
    const from = name.endsWith('.avro') ? bytes.length - 16 : bytes.indexOf('ann') + 3;
    const marker = bytes.subarray(from, from + 16);
    let markers = 0;
    for (let at = bytes.indexOf(marker); at >= 0; at = bytes.indexOf(marker, at + 1), markers++) {
      const corrupt = Uint8Array.from(bytes, (byte, index) => (index === at ? byte ^ 1 : byte));
      expect(() => read(format, corrupt, 1)).toThrow('a sync marker is corrupt');
    }
    expect(markers).toBeGreaterThan(3);
  });

  test('has all its records, or is refused, after a byte has changed', async () => {
    const change = fc.tuple(fc.nat(bytes.length - 1), fc.nat(255));
    for (const [at, byte] of await fc.sample(change, {
      seed: 1,
      numRuns: caseCount(25, { quick: 3 }),
    })) {
      let outcome: unknown;
      try {
        outcome = read(format, new Uint8Array(bytes).fill(byte, at, at + 1), 150).length;
      } catch (error) {
        outcome = isLispingError(error) ? error.code : error;
      }
      expect([30, 'LISPING_E_INPUT_READ', 'LISPING_E_RECORD', 'LISPING_E_LIMIT']).toContain(
        outcome,
      );
    }
  });
});

describe('avro', () => {
  test('keeps the values of all types', () => {
    const [row] = read(avro(), fileOf('types.avro'));
    expect(Object.entries(row!)).toStrictEqual([
      ['yes', true],
      ['int', -(2 ** 31)],
      ['longs', [0n, -1n, 2n ** 48n, -(2n ** 48n) - 1n, 2n ** 63n - 1n, -(2n ** 63n)]],
      ['float', 1.5],
      ['double', -0],
      ['bytes', Uint8Array.of(0xff, 0)],
      ['fixed', Uint8Array.of(0x80, 0x0a)],
      ['again', Uint8Array.of(0x61, 0x62)],
      ['enum', 'HEARTS'],
      [
        'map',
        [
          ['__proto__', 1],
          ['2', 2],
          ['1', 3],
        ],
      ],
      ['__proto__', 'own'],
      ['unions', [null, { int: 1 }, { double: 1 }, { 'shop.Suit': 'CLUBS' }]],
      ['list', { next: { next: null } }],
      ['price', '-12345678901234567890.10'],
      ['rate', '0.005'],
      ['millis', new Date(-1)],
      ['micros', '1969-12-31T23:59:59.999999Z'],
      ['nanos', '2026-03-02T08:30:00.123456789Z'],
      ['local', '2026-03-02T08:30:00.000000Z'],
      ['time', 5n],
      ['unknown', 3],
    ]);
  });

  test('converts the columns of a schema, and skips the others', () => {
    const format = avro({ schema: { rate: 'number', time: 'int', nanos: 'date' } });
    const rows = (each: InputFormat<unknown>) =>
      read(each, fileOf('types.avro'), 1e9, 'year=2026/f');
    const nanos = new Date('2026-03-02T08:30:00.123Z');
    expect(rows(format)).toEqual([{ rate: 0.005, time: 5, nanos }]);
    expect(rows(avro({ columns: ['year', 'time'] }))).toEqual([{ year: '2026', time: 5n }]);
    expect(() => read(avro({ schema: { id: 'int' } }), fileOf('sales-null.avro'))).toThrow(
      'Column "id" must be an int, but is 9007199254740992',
    );
  });

  test('reads files without records, and values that are not records', () => {
    expect(read(avro(), fileOf('empty.avro'), 1)).toEqual([]);
    expect(read(avro(), fileOf('strings.avro'))).toEqual([{ value: 'a' }, { value: 'b' }]);
  });
});

describe('sequenceFile', () => {
  // Each of the many compressed buffers needs a decoder of several MiB, so this file is read only
  // once.
  test('reads blocks that are compressed with bzip2', () => {
    expect(read(sequenceFile(), fileOf('words-block-bzip2.seq'), 333)).toStrictEqual(WORDS);
  });

  test.each([
    [
      'bytes-null',
      [
        [Uint8Array.of(), null],
        [Uint8Array.of(0xff), null],
        [Uint8Array.of(0xfe, 13), null],
      ],
    ],
    [
      'vint-vlong',
      [
        ...[0, -1, 127, 128, -112, -113].map((n) => [n, BigInt(n)]),
        [-1, 2n ** 63n - 1n],
        [0, -(2n ** 63n)],
      ],
    ],
    ['int-double', [[-7, 0.1]]],
    ['short-float', [[-300, 1.5]]],
    ['byte-boolean', [[-2, true]]],
  ])('reads %s', (name, expected) => {
    expect(read(sequenceFile(), fileOf(`${name}.seq`))).toStrictEqual(expected);
  });
});

test.each([
  ['sales-xz.avro', avro(), 'the codec "xz" is not supported'],
  ['text-map.seq', sequenceFile(), 'the value class "MapWritable" is not supported'],
  ['words-none.seq', avro(), 'f is not a valid Avro file'],
  ['empty.avro', sequenceFile(), 'f is not a valid SequenceFile'],
])('refuses %s', (name, format, message) => {
  expect(() => read(format as InputFormat<unknown>, fileOf(name))).toThrow(message);
});
