// What `hive()` stores. hyparquet reads the files, since it converts neither calendars nor zones.
import { readFileSync } from 'node:fs';
import { decimal, fromUnscaled } from '@lisping/core';
import { parquetMetadata, parquetReadObjects } from 'hyparquet';
import { expect, test, vi } from 'vitest';
import { hive, mapOf, type Schema } from '../../src/formats/index.ts';
import { writeFile } from './support/write-file.ts';

const NEW_YORK = 'America/New_York';

function write(schema: Schema, values: readonly unknown[], timeZone = NEW_YORK): ArrayBuffer {
  const rows = values.map((a) => ({ a }));
  return new Uint8Array(writeFile(hive({ schema, timeZone }), rows)).buffer;
}

async function readColumn(file: ArrayBuffer, name = 'a'): Promise<unknown[]> {
  return (await parquetReadObjects({ file })).map((row): unknown => row[name]);
}

function firstChunk(file: ArrayBuffer) {
  return parquetMetadata(file).row_groups[0]?.columns[0]?.meta_data;
}

/** Hive's table of the most digits that fit 1 to 16 bytes. */
const PRECISIONS = [2, 4, 6, 9, 11, 14, 16, 18, 21, 23, 26, 28, 31, 33, 35, 38];

test.each(PRECISIONS.map((precision, at) => [precision, at + 1] as const))(
  'a decimal of %i digits has %i bytes',
  async (precision, width) => {
    const max = 10n ** BigInt(precision) - 1n;
    const values = Array.from({ length: 8 }, () => [-1n, max, 0n, -max, 12n]).flat();
    const file = write(
      { a: `decimal(${precision},0)` },
      values.map((value) => fromUnscaled(value, 0)),
    );
    expect(parquetMetadata(file).schema[1]).toMatchObject({
      type: 'FIXED_LEN_BYTE_ARRAY',
      type_length: width,
    });
    expect(await readColumn(file)).toEqual(values.map(Number));
    expect(firstChunk(file)).toMatchObject({
      encodings: [width < 4 ? 'PLAIN' : 'PLAIN_DICTIONARY'],
      statistics: { min_value: Number(-max), max_value: Number(max), null_count: 0n },
    });
  },
);

test('times are stored as Hive stored them, without bounds or a count of nulls', async () => {
  const ofHive = new Uint8Array(
    readFileSync(new URL('../../testdata/formats/hive/flat.parquet', import.meta.url)),
  );
  const file = write({ a: 'datetime?' }, [
    '2016-01-15T23:30:00.000000',
    '2016-07-15T23:30:00.123000',
    '1965-06-01T12:00:00.000000',
    null,
  ]);
  expect(await readColumn(file)).toEqual(await readColumn(ofHive.buffer, 'seen'));
  expect(firstChunk(file)?.type).toBe('INT96');
  expect(firstChunk(file)?.statistics).toEqual({});
});

test('a time before 1970 keeps its microseconds', async () => {
  const file = write({ a: 'timestamp' }, ['1969-12-31T23:59:59.999999Z']);
  const parsers = { timestampFromNanoseconds: (nanoseconds: bigint) => nanoseconds };
  expect(await parquetReadObjects({ file, parsers })).toEqual([{ a: -1000n }]);
});

test.each([
  ['day', '0001-01-01', '0000-12-30T00:00Z'],
  ['day', '1582-10-15', '1582-10-15T00:00Z'],
  ['datetime', '0001-01-01T00:00:00.000000', '0000-12-30T05:00Z'],
  ['datetime', '2016-11-06T01:30:00.000000', '2016-11-06T05:30Z'],
  ['timestamp', '2016-11-06T06:30:00.000000Z', '2016-11-06T06:30Z'],
  ['timestamp', '1800-01-01T04:56:02.000000Z', '1800-01-01T05:00Z'],
  ['date', new Date(-1), '1969-12-31T23:59:59.999Z'],
] as const)('the %s %j is stored as %s', async (a, value, stored) => {
  expect(await readColumn(write({ a }, [value]))).toEqual([new Date(stored)]);
});

test.each([
  ['day', '1582-10-04', NEW_YORK, true],
  ['day', '1582-10-15', NEW_YORK, false],
  ['datetime', '0001-01-01T00:00:00.000000', 'UTC', true],
  ['datetime', '1753-01-01T00:00:00.000000', 'UTC', false],
  ['datetime', '1753-01-01T00:00:00.000000', NEW_YORK, true],
  ['datetime', '1899-12-30T00:00:00.000000', NEW_YORK, false],
  ['timestamp', '1753-01-01T00:00:00.000000Z', NEW_YORK, true],
  ['timestamp', '1899-12-30T00:00:00.000000Z', NEW_YORK, false],
  ['date', new Date('1753-01-01'), NEW_YORK, true],
] as const)('the %s %j in %s warns of Hive 3.1: %s', (a, value, timeZone, warns) => {
  const format = hive({ schema: { a }, timeZone });
  const ofOtherTask = vi.fn<() => void>();
  const warn = vi.fn<() => void>();
  format.openOutput(ofOtherTask);
  format.openOutput(warn).format({ a: value }, undefined);
  expect(warn).toHaveBeenCalledTimes(warns ? 1 : 0);
  expect(ofOtherTask).not.toHaveBeenCalled();
});

test('nested values are converted too', async () => {
  const schema = { a: [{ at: 'day?', prices: mapOf('string', 'decimal(4,0)') }] } as const;
  const file = write(schema, [[], [{ at: '0001-01-01', prices: [['x', decimal(-300)]] }]]);
  expect(await readColumn(file)).toEqual([
    [],
    [{ at: new Date('0000-12-30'), prices: { x: -300 } }],
  ]);
});

test.each([
  ['datetime', '2016-03-13T02:30:00.000000', 'the clocks in America/New_York skip'],
  ['datetime', '1582-10-14T12:00:00.000000', 'from 1582-10-04 to 1582-10-15'],
  ['day', '1582-10-05', 'from 1582-10-04 to 1582-10-15'],
  ['day', '0000-12-31', 'years 1 to 9999'],
  ['date', new Date('+010000-01-01T00:00Z'), 'years 1 to 9999'],
] as const)('Hive has no %s %j', (a, value, reason) => {
  expect(() => write({ a }, [value])).toThrow(reason);
});

test.each([
  ['europe/oslo', 'Europe/Oslo'],
  ['+5:30', 'GMT+05:30'],
])('the footer has the marks of the calendar, and names %s as %s', (given, zone) => {
  const footer = parquetMetadata(write({ a: 'int' }, [1], given));
  const entries = footer.key_value_metadata?.map(({ key, value }) => [key, value] as const);
  expect(footer.created_by).toMatch(/^parquet-mr.* lisping version \d+ \(build \w+\)$/);
  expect(Object.fromEntries(entries ?? [])).toMatchObject({
    'writer.time.zone': zone,
    'writer.date.proleptic': 'false',
    'org.apache.spark.timeZone': zone,
    'org.apache.spark.legacyDateTime': '',
    'org.apache.spark.legacyINT96': '',
  });
});

test.each<[Schema, string]>([
  [{ a: ['datetime'] }, 'column "a[]" needs "timeZone"'],
  [{ a: 'decimal(39,0)' }, 'at most 38 digits'],
])('%j is refused only as output', (schema, problem) => {
  const format = hive({ schema });
  expect(() => format.openOutput()).toThrow(problem);
});

test('names that differ only in case are refused', () => {
  expect(() => hive({ schema: { a: { id: 'int', ID: 'int' } } }).openOutput()).toThrow('case');
});
