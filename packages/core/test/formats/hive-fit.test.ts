// Whether an output fits a file that Hive wrote.
import { readFileSync } from 'node:fs';
import type { OutputFormat } from '@lisping/core';
import { expect, test } from 'vitest';
import { compareWithFile, hasOtherCalendar } from '../../src/formats/fit/index.ts';
import {
  csv,
  hive,
  jsonLines,
  lines,
  mapOf,
  parquet,
  type Schema,
} from '../../src/formats/index.ts';
import { complete } from './support/complete.ts';
import { writeFile } from './support/write-file.ts';

const FLAT = {
  id: 'bigint?',
  name: 'string?',
  amount: 'decimal(9,2)?',
  since: 'day?',
  seen: 'datetime?',
  ok: 'boolean?',
} as const;
const NESTED = {
  id: 'int32',
  tags: ['string?'],
  counts: mapOf('string', 'int32?'),
  geo: { lat: 'number?', city: 'string?' },
  items: [{ sku: 'string?', sizes: ['int32'] }],
} as const;

const load = (name: string): Buffer =>
  readFileSync(new URL(`../../testdata/formats/hive/${name}`, import.meta.url));
const text = (schema: Schema, delimiter = '\x01') =>
  csv({ schema, header: false, delimiter, quote: false, nulls: ['\\N'] });

/** Returns `fits`, `unknown`, or the problem and any remedy of its own. */
function compare(
  { fileSchema = { format: 'text' } }: Pick<OutputFormat, 'fileSchema'>,
  bytes: Buffer,
  path = 'dt=a/000000_0',
): string {
  const file = { path, size: bytes.length };
  const fit = complete(bytes, compareWithFile(fileSchema, file, { fate: 'kept', inPath: [] }));
  return typeof fit === 'string' ? fit : `${fit.problem}. ${fit.remedy ?? ''}`;
}

test("hive() fits Hive's Parquet in any case of the names, but only with its types", () => {
  const capitals = { ...NESTED, geo: { LAT: 'number', City: 'string' } } as const;
  expect(compare(hive({ schema: capitals }), load('nested.parquet'))).toBe('fits');
  for (const seen of ['datetime', 'timestamp', 'date'] as const)
    expect(compare(hive({ schema: { ...FLAT, seen } }), load('flat.parquet'))).toBe('fits');
  expect(compare(hive({ schema: { ...FLAT, seen: 'day' } }), load('flat.parquet'))).toContain(
    '"seen"',
  );
});

test("parquet() does not fit Hive's decimals", () => {
  expect(compare(parquet({ schema: FLAT }), load('flat.parquet'))).toMatch(/"amount".* hive\(/);
});

test.each([
  ['decimal(18,2)?', /"geo.added".* hive\(/],
  ['timestamp?', /"geo.added".* hive\(/],
  ['decimal(19,2)?', /^fits$/],
  ['day?', /^fits$/],
] as const)('parquet() with a new field of the type %s: %s', (added, expected) => {
  const schema = { ...NESTED, geo: { ...NESTED.geo, added } };
  expect(compare(parquet({ schema }), load('nested.parquet'))).toMatch(expected);
});

test('hive() does not fit a file from another zone', () => {
  const inZone = (timeZone: string) => hive({ schema: { at: 'datetime' }, timeZone });
  const file = writeFile(inZone('America/New_York'), [{ at: '2016-01-15T23:30:00.000000' }]);
  expect(compare(inZone('US/Eastern'), file)).toBe('fits');
  expect(compare(inZone('Asia/Tokyo'), file)).toContain("timeZone: 'America/New_York'");
});

test('parquet() fits days unless the file has Julian ones', () => {
  const options = { schema: { a: 'day' } } as const;
  const compareWith = (writer: OutputFormat<never>, a: string): string =>
    compare(parquet(options), writeFile(writer, [{ a }]));
  expect(compareWith(hive(options), '1582-10-04')).toContain('another calendar');
  expect(compareWith(hive(options), '1582-10-15')).toBe('fits');
  expect(compareWith(parquet(options), '1582-10-04')).toBe('fits');
});

test('parquet() has the calendar of Hive 3.1.3', () => {
  const hasOther = (file: Buffer): boolean =>
    complete(
      file,
      hasOtherCalendar(
        { format: 'parquet', columns: [['since', 'day']] },
        { path: '', size: file.length },
      ),
    );
  expect(hasOther(load('ancient.parquet'))).toBe(true);
  expect(hasOther(load('ancient-3.1.parquet'))).toBe(false);
});

test('the datetimes of hive() and parquet() do not share a table', () => {
  const schema = { a: 'datetime' } as const;
  const rows = [{ a: '2016-01-15T23:30:00.000000' }];
  const ofHive = hive({ schema, timeZone: 'Asia/Tokyo' });
  expect(compare(ofHive, writeFile(parquet({ schema }), rows))).toContain('with parquet()');
  expect(compare(parquet({ schema }), writeFile(ofHive, rows))).toContain('with hive(');
});

test('only Impala needs the order of the columns', () => {
  const { id, ...others } = FLAT;
  const moved = hive({ schema: { ...others, id } });
  const file = load('flat.parquet');
  expect(compare(moved, file)).toBe('fits');
  file.write('impala version 2.9', file.indexOf('parquet-mr version'));
  expect(compare(moved, file)).toContain('"id" only as column 1');
  expect(compare(hive({ schema: FLAT }), file)).toBe('fits');
});

test.each(['flat.orc', 'nested.orc', 'flat.avro', 'flat.seq'])('no output fits %s', (name) => {
  for (const format of [hive({ schema: FLAT }), text(FLAT), jsonLines(), lines()])
    expect(compare(format, load(name))).toContain('Lisping cannot write that format');
});

test('text does not fit an RCFile', () => {
  expect(compare(lines(), Buffer.from('RCF\x01\0'))).toContain('Lisping cannot write that format');
});

test("the remedies for Hive's text lead to an output that fits", () => {
  const file = load('flat.txt');
  expect(compare(hive({ schema: FLAT }), file)).toContain(
    String.raw`delimiter: '\x01', quote: false, nulls: ['\\N']`,
  );
  expect(compare(text(FLAT), file)).toMatch(/"seen".* as 'string\?'.*replace\('T', ' '\)/);
  expect(compare(text({ ...FLAT, seen: 'string?' }), file)).toBe('fits');
});

test.each([
  ['part-00000', '\x01', ['\\N', '\\N', '2016-01-01 10:00:00'], /'string\?'/],
  ['000000_0', ',', ['2016-01-01 10:00:00'], /'string\?'/],
  ['000000_0', ',', ['2016-01-01 9:00:00'], /'string\?'/],
  ['000000_0', '\x01', ['\\N'], /'string\?'/],
  ['000000_0', '\x01', ['2016-01-01'], /'day\?'/],
  ['000000_0', '\x01', ['2016-01-01T10:00:00Z'], /^fits$/],
  ['part-00000', '\x01', ['2016-01-01T10:00:00.000000Z'], /^fits$/],
  ['part-00000', '\x01', ['\\N'], /^fits$/],
  ['data_0.csv', ',', ['2016-01-01 10:00:00'], /^fits$/],
])(
  'a timestamp beside %s, with the delimiter %j and %j: %s',
  (path, delimiter, times, expected) => {
    const file = Buffer.from(times.map((time) => `1${delimiter}${time}\n`).join(''));
    expect(compare(text({ id: 'int', seen: 'timestamp?' }, delimiter), file, path)).toMatch(
      expected,
    );
  },
);
