// Tests typed rows: reading and writing them, and splitting a CSV file by its quotes.
import { decimal, type InputFormat, type OutputFormat } from '@lisping/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import { csv, jsonLines, mapOf, parquet, type Schema } from '../../src/formats/index.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

function read(format: InputFormat<unknown>, text: string) {
  const [whole] = readSplits(format, Buffer.from(text), 1e6, 7);
  return { ...whole!, rows: whole!.records.map(([row]) => row) };
}

function write(format: OutputFormat<never>, pairs: readonly (readonly unknown[])[]): string {
  const part = format.openOutput();
  return part.header + pairs.map(([key, value]) => part.format(key, value)).join('');
}

const at = (time: string): Date => new Date(`2026-03-02T${time}Z`);

// prettier-ignore
describe.each<[Schema[string] & string, valid: Record<string, unknown>, invalid: string[]]>([
  ['int', { '-7': -7, '+007': 7, '-0': 0, '9007199254740991': 2 ** 53 - 1 }, ['', ' ', '1.000', '1e3', '0x1', '9007199254740992']],
  ['number', { '0.3': 0.3, '-.5e1': -5, '5.': 5, '0.1234567890123456789': 0.123_456_789_012_345_68 }, ['', '.', '1.2.3', ' 1', 'NaN', 'Infinity', '1e999', '9007199254740993', '9007199254740993.0']],
  ['int32', { '-2147483648': -(2 ** 31) }, ['2147483648', '1.5']],
  ['float32', { '0.1': Math.fround(0.1), '16777216': 2 ** 24 }, ['16777217', '9007199254740994', '1e39']],
  ['decimal(5,2)', { '+999.990': decimal('999.99'), '1E-2': decimal('0.01'), '-0': decimal(0) }, ['', '1000', '0.001', 'NaN']],
  ['day', { '2026-03-02': '2026-03-02' }, ['2026-02-30', '2026-03-02T08:30', '+012026-03-02']],
  ['timestamp', { '2026-03-02 09:30:00.000001000+01': '2026-03-02T08:30:00.000001Z', '2026-03-02': '2026-03-02T00:00:00.000000Z' }, ['2026-03-02T08:30:00.0000001Z', '9999-12-31T23:30-01']],
  ['datetime', { '2026-03-02 08:30:00.5': '2026-03-02T08:30:00.500000' }, ['2026-03-02T08:30Z', '2026-03-02T08:30+01']],
  ['bytes', { '/wA=': Uint8Array.of(255, 0), '': Uint8Array.of() }, ['*', '/wA=x']],
  ['bigint', { '-18446744073709551617': -(2n ** 64n) - 1n }, ['', '1n', '1.000']],
  ['boolean', { TRUE: true, false: false, t: true, F: false, 1: true, 0: false }, ['', '2', 'tr', 'on']],
  ['date', { '2026-03-02': at('00:00'), '2026-03-02 08:30': at('08:30'), '2026-03-02T08:30:01.5-0130': at('10:00:01.500') }, ['', '2026-02-30', '2026-3', '03/02/2026', '2026-03-02T25:00']],
  ['string', { '': '', ' NA': ' NA' }, []],
  ['int?', { '': null, '1': 1 }, ['NA', ' ']],
])('a CSV column of type %s', (type, valid, invalid) => {
  const format = csv({ header: true, schema: { v: type } });

  test('accepts its values, and no other field', () => {
    for (const [field, v] of Object.entries(valid))
      expect(read(format, `id,v\n1,${field}\n`).rows).toEqual([{ v }]);
    for (const field of invalid)
      expect(() => read(format, `id,v\n1,${field}\n`)).toThrow(
        `${type.replace('?', '')}, but is "${field}" in f at byte 5`,
      );
  });
});

const schema = { id: 'int', day: 'date?' } as const;
const [table, objects] = [csv({ schema, header: true }), jsonLines({ schema })];
const [ONE, DATED] = [[{ id: 1, day: null }], [{ id: 1, day: at('00:00') }]];
const MISSING = 'LISPING_W_MISSING_COLUMN.records: f has no column "day", so it is null there';

// prettier-ignore
test.each<[string, InputFormat<unknown>, text: string, rows: unknown[], { warnings?: string[] }?]>([
  ['columns by name', table, 'x,day,x,id\n,2026-03-02,,1\n', DATED],
  ['nulls, only in a ? column', csv({ schema: { a: 'string', b: 'string?', c: 'string?' }, nulls: ['-', 'NA'] }), 'NA,NA,\n', [{ a: 'NA', b: null, c: '' }]],
  ['skipLines', csv({ schema, header: true, skipLines: 2 }), '"title\r\n\r\nid,day\r\n1,\r\n', ONE],
  ['skipLines without a schema', csv({ skipLines: 1 }), 'title\na,b\n', [['a', 'b']]],
  ['a missing ? property after a blank line', objects, '\n{"id":1}\n', ONE, { warnings: [MISSING] }],
  ['a property that only some lines have', objects, '{"id":1}\n{"day":null,"id":1}\n', [...ONE, ...ONE]],
  ['every digit of a decimal', jsonLines({ schema: { a: ['decimal(20,19)'] } }), '{"a":[1.0000000000000000001,"2"]}\n', [{ a: [decimal('1.0000000000000000001'), decimal(2)] }]],
  ['an object as a map', jsonLines({ schema: { a: mapOf('int', { b: 'int?' }) } }), '{"a":{"7":{"b":null,"c":1}}}\n', [{ a: [[7, { b: null }]] }]],
  ['every key of an object as a map, in order', jsonLines({ schema: { a: [mapOf('string', 'string')] } }), '{"a":[{"b":"n1", "2" :"\\":", "b":""}]}\n', [{ a: [[['b', 'n1'], ['2', '":'], ['b', '']]] }]],
  ['a quoted null', csv({ schema: { a: 'string?', b: 'string?', c: 'int?' }, header: false, trim: true }), ' "" , ,""\n', [{ a: '', b: null, c: null }]],
  ['a column called __proto__', jsonLines({ schema: { ['__proto__']: 'int' } }), '{"__proto__":1}\n', [{ ['__proto__']: 1 }]],
])('reads %s', (_, format, text, rows, { warnings = [] } = {}) => {
  const result = read(format, text);
  expect([result.rows, result.warnings]).toEqual([rows, warnings]);
});

const [skippingTable, skippingObjects] = [
  csv({ schema, header: true, malformed: 'skip' }),
  jsonLines({ schema, malformed: 'skip' }),
];

// prettier-ignore
test.each<[InputFormat<unknown>, text: string, message: string]>([
  [skippingTable, 'key,day\n', 'f has no column "id"'],
  [skippingObjects, `{"a":"${'.'.repeat(2 ** 20)}"}\n{"id":1}\n`, 'The first MiB of f has no column "id"'],
  [skippingObjects, 'title\n{"key":1}\n', 'f has no column "id"'],
  [table, 'id,id\n', 'Duplicate column "id" in f at byte 0'],
  [objects, '{"id":1}\n{"id":"1.5"}\n', 'Column "id" must be an int, but is "1.5" in f at byte 9'],
  [objects, '{"id":9007199254740993}\n', 'Column "id" must be an int, but is 9007199254740993 in f at byte 0'],
  [objects, '{"id":1.0000000000000000001}\n', 'Column "id" must be an int, but is "1.0000000000000000001" in f at byte 0'],
  [objects, '{"id":null}\n', 'Column "id" must be an int, but is null in f at byte 0'],
  [objects, '{"key":1}\n', 'Column "id" must be an int, but is missing in f at byte 0'],
  [objects, '{"id":1,"day":0}\n', 'Column "day" must be a date, but is 0 in f at byte 0'],
  [jsonLines({ schema: { geo: { lat: 'number' } } }), '{"geo":{"lat":9007199254740993}}\n', 'Column "geo.lat" must be a number, but is 9007199254740993 in f at byte 0'],
  [objects, '[1]\n', 'Expected a JSON object in f at byte 0'],
])('rejects case %#', (format, text, message) => {
  const expected = expect.objectContaining({ code: 'LISPING_E_RECORD', message });
  expect(() => read(format, text)).toThrow(expected);
});

test.each([
  [{ schema: { id: 'integer' } }, 'column "id" has an unknown type'],
  [{ schema, optional: ['id'] }, '"optional" must list columns that allow null'],
  [{ schema: { id: 'decimal(2,3)' } }, 'column "id" has an unknown type'],
  [{ schema: { tags: ['string'] } }, 'column "tags" is a list, which CSV cannot hold'],
  [{ nulls: ['NA'] }, 'needs a "schema"'],
  [{ skipLines: -1 }, '"skipLines" must be an integer'],
])('rejects the options %j', (options, message) => {
  expect(() => csv(options as never)).toThrow(message);
});

describe('output', () => {
  test('takes the sum of no values in an exact column', () => {
    const format = jsonLines({ schema: { a: 'decimal(4,2)', b: 'bigint' } });
    expect(write(format, [[{ a: 0, b: 0 }]])).toBe('{"a":0.00,"b":0}\n');
  });

  test.each([
    [
      csv({ schema, header: true, nulls: ['NA', ''] }),
      'id,day\n1,NA\n2,2026-03-02T00:00:00.000Z\n',
    ],
    [objects, '{"id":1,"day":null}\n{"id":2,"day":"2026-03-02T00:00:00.000Z"}\n'],
  ])("has the schema's columns, from a row or from a job's pair (%#)", (format, text) => {
    expect(write(format, [[{ day: null, id: 1 }], [2, at('00:00')]])).toBe(text);
  });

  test.each([
    [[{ id: 0.5, day: null }], 'column "id" has the type int, but its value is 0.5'],
    [[{ id: null, day: null }], 'column "id" has the type int, but its value is null'],
    [[{ id: 1 }], 'column "day" has the type date, but its value is undefined'],
    [[1, [null, 2]], 'the schema has no column for 2'],
  ])('rejects %j', (pair, message) => {
    for (const format of [table, objects]) expect(() => write(format, [pair])).toThrow(message);
  });

  const nested = { geo: { lat: 'float32' }, tags: ['day'], votes: mapOf('string', 'int') } as const;
  const valid = { geo: { lat: 1 }, tags: [], votes: [] };

  // prettier-ignore
  test.each([
    [{ tax: 1 }, 'column "tax" is not in the schema of the output'],
    [{ geo: { lat: 1, lon: 2 } }, 'column "geo.lon" is not in the schema of the output'],
    [{ geo: { lat: 2 ** 24 + 1 } }, 'column "geo.lat" has the type float32, but its value is 16777217'],
    [{ geo: null }, 'column "geo" has the type struct, but its value is null'],
    [{ tags: ['2026-3-2'] }, 'column "tags[]" has the type day, but its value is "2026-3-2"'],
    [{ votes: { yes: 1 } }, 'column "votes" has the type map, but its value is an object'],
    [{ votes: [['a', 1], ['a', 2]] }, 'the map "votes" has the key "a" twice'],
  ])('rejects the row with %j', (change, message) => {
    for (const format of [jsonLines({ schema: nested }), parquet({ schema: nested })])
      expect(() => write(format, [[{ ...valid, ...change }]])).toThrow(message);
  });

  test('of CSV gives a decimal its scale, and quotes a string that spells null', () => {
    const format = csv({ schema: { price: 'decimal(5,2)?', note: 'string?' }, header: false });
    const rows = [
      { price: decimal('1.1'), note: '' },
      { price: null, note: null },
    ];
    expect(
      write(
        format,
        rows.map((row) => [row]),
      ),
    ).toBe('1.10,""\n,\n');
  });
});

test('the splits of a CSV file give the records of one reader, or else an error as it does', async () => {
  const quoted = fc.string({ unit: fc.constantFrom('a', '""', ',', '\n', '\r\n', 'é') });
  const field = fc.oneof(
    { arbitrary: quoted.map((content) => `"${content}"`), weight: 20 },
    { arbitrary: fc.constantFrom('', 'a', 'é', '\ufeff'), weight: 20 },
    fc.constantFrom('"', 'a"b', '"a"b'),
  );
  const line = fc.tuple(field, field, fc.constantFrom('\n', '\r\n', '\r', '\n\n'));
  const files = fc.record({
    start: fc.constantFrom('', '\ufeff', '\n'),
    lines: fc.array(line).map((all) => all.map(([a, b, end]) => `${a},${b}${end}`)),
    cut: fc.nat(1),
  });
  const dialects = fc.record({
    header: fc.boolean(),
    skipLines: fc.nat(2),
    quotedNewlines: fc.boolean(),
  });
  const sizes = fc.integer({ min: 1, max: 40 });
  let scanned = 0;
  const property = fc.property(files, dialects, sizes, sizes, (file, dialect, size, chunk) => {
    const text = file.start + file.lines.join('');
    const [format, bytes] = [
      csv(dialect as never),
      Buffer.from(text.slice(0, text.length - file.cut)),
    ];
    const outcome = (splitBytes: number): unknown => {
      try {
        const splits = readSplits(format, bytes, splitBytes, chunk, { scans: true });
        if (!format.splittable && splits.length > 2) scanned++;
        return allRecords(splits);
      } catch (error) {
        return (error as { code: unknown }).code;
      }
    };
    expect(outcome(size)).toEqual(outcome(1e6));
  });
  const numRuns = caseCount(1500, { quick: 60 });
  await fc.assert(property, { numRuns });
  expect(scanned).toBeGreaterThan((numRuns - 100) / 30);
});
