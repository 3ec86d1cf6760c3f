// Tests the options, edge cases and errors of csv(), jsonLines(), keyValue() and wholeFiles().
import { describe, expect, test } from 'vitest';
import { allRecords, readSplits } from './support/read-splits.ts';
import {
  bytes,
  csv,
  json,
  jsonLines,
  keyValue,
  lines,
  wholeFiles,
} from '../../src/formats/index.ts';

const malformed = (offset: number, message: RegExp): unknown =>
  expect.objectContaining({
    code: 'LISPING_E_RECORD',
    message: expect.stringMatching(message),
    record: expect.objectContaining({ input: 'f', offset }),
  });

const read = (format: Parameters<typeof readSplits>[0], text: string): unknown =>
  allRecords(readSplits(format, Buffer.from(text), 1000, 7));

describe('csv', () => {
  test.each([
    ['an unclosed quote', csv(), 'a,b\n"1,2', 4, /Quote Not Closed/],
    ['a quote inside a field', csv(), 'a,b\nc"d,e\n', 4, /Invalid Opening Quote/],
    [
      'too few fields',
      csv({ header: true }),
      'a,b\n1,2\n3\n',
      8,
      /^Expected 2 columns, got 1 in f at byte 8$/,
    ],
    ['too many fields', csv({ columns: ['a'] }), '1\n2,3\n', 2, /^Expected 1 column, got 2/],
    ['a duplicate column in the header', csv({ header: true }), 'a,a\n', 0, /Duplicate column "a"/],
    [
      'a quoted line break with quotedNewlines: false',
      csv({ quotedNewlines: false }),
      'a,b\n"c\nd",e\n',
      4,
      /quote/i,
    ],
  ])('reports the offset of %s', (_what, format, text, offset, message) => {
    expect(() => read(format, text)).toThrow(malformed(offset, message));
  });

  test.each([
    [{ delimeter: ';' }, /^Unknown csv\(\) option "delimeter"$/],
    [{ delimiter: '' }, /must not be empty/],
    [{ quote: '""' }, /one character/],
    [{ quote: ',' }, /must differ/],
    [{ columns: ['a', 'a'] }, /twice/],
  ])('rejects the options %j', (options, message) => {
    const load = csv as (options: unknown) => unknown;
    expect(() => load(options)).toThrow(
      expect.objectContaining({
        code: 'LISPING_E_FORMAT',
        message: expect.stringMatching(message),
      }),
    );
  });

  test.each([
    ['delimeter', /^Did you mean "delimiter"\? Valid options: /],
    ['separator', /^Did you mean "delimiter"\? Valid options: /],
    ['skipRows', /^Valid options: .*delimiter, quote, /],
  ])('hints at a fix for the unknown option %s', (name, hint) => {
    expect(() => csv({ [name]: ';' })).toThrow(
      expect.objectContaining({ hint: expect.stringMatching(hint) }),
    );
  });

  test('returns objects with header or columns', () => {
    expect(read(csv({ header: true }), '\uFEFFroute,stop\r\n7,"Main, St"\r\n')).toEqual([
      [{ route: '7', stop: 'Main, St' }, 15],
    ]);
    expect(read(csv({ columns: ['x', '__proto__'] }), '1,2')).toEqual([
      [JSON.parse('{"x":"1","__proto__":"2"}'), 0],
    ]);
  });

  test('is splittable only without quoted line breaks', () => {
    expect(csv().splittable).toBe(false);
    expect(csv({ header: true, quotedNewlines: false }).splittable).toBe(true);
    expect(csv({ quotedNewlines: false }).splittable).toBe(true);
    expect(csv({ quote: false }).splittable).toBe(true);
  });

  test('reads a quoted empty field as a record, but skips a blank line', () => {
    expect(read(csv(), 'a\n""\n\nb\n""')).toEqual([
      [['a'], 0],
      [[''], 2],
      [['b'], 6],
      [[''], 8],
    ]);
  });

  test('skips a blank line after a byte order mark', () => {
    expect(read(csv(), '\uFEFF\r\na\n')).toEqual([[['a'], 5]]);
    expect(read(csv(), '\uFEFF""\na\n')).toEqual([
      [[''], 0],
      [['a'], 6],
    ]);
  });

  test('counts records with invalid UTF-8, but not those with a literal U+FFFD', () => {
    const input = Buffer.from([0x61, 0xff, 0x2c, 0x62, 0x0a, 0xef, 0xbf, 0xbd, 0x0a]);
    for (const chunk of [1, 2, 100]) {
      const [all] = readSplits(csv(), input, 100, chunk);
      expect(all!.counters).toEqual({ 'lisping.invalid_utf8_lines': 1 });
      expect(all!.records.map(([fields]) => fields)).toEqual([['a\uFFFD', 'b'], ['\uFFFD']]);
    }
  });
});

test('jsonLines reports the offset of invalid JSON', () => {
  expect(() => read(jsonLines(), '{"a":1}\n\n{"a"\n')).toThrow(
    malformed(9, /^Invalid JSON in f at byte 9$/),
  );
});

test('keyValue supports a custom separator, and rejects invalid options', () => {
  expect(read(keyValue({ separator: '::' }), 'a::b::c\nd')).toEqual([
    [['a', 'b::c'], 0],
    [['d', ''], 8],
  ]);
  expect(() => keyValue({ separator: '' })).toThrow(
    expect.objectContaining({ code: 'LISPING_E_FORMAT' }),
  );
  expect(() => keyValue({ delimiter: '=' } as never)).toThrow(
    expect.objectContaining({ hint: expect.stringContaining('Did you mean "separator"?') }),
  );
});

test('wholeFiles yields one record per file, even an empty one', () => {
  expect(read(wholeFiles(), '\uFEFFa\nb')).toEqual([['a\nb', 0]]);
  expect(read(wholeFiles(), '')).toEqual([['', 0]]);
  const [all] = readSplits(wholeFiles(), Uint8Array.of(0xff), 10, 1);
  expect(all!.counters).toEqual({ 'lisping.invalid_utf8_files': 1 });
});

test('wholeFiles({ bytes: true }) yields any file unchanged', () => {
  const png = Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0x0d, 0x0a, 0xff);
  expect(readSplits(wholeFiles({ bytes: true }), png, 2, 3)[0]!.records).toStrictEqual([[png, 0]]);
  expect(() => readSplits(wholeFiles(), png, 2, 3)).toThrow(
    expect.objectContaining({
      hint: expect.stringContaining('wholeFiles({ bytes: true })') as string,
    }),
  );
});

test.each([bytes, csv, json, jsonLines, keyValue, lines, wholeFiles])(
  '$name rejects an unknown option, and options that are not an object',
  (format) => {
    const load = format as (options: unknown) => unknown;
    expect(() => load({ skipRows: 1 })).toThrow(`Unknown ${format.name}() option "skipRows"`);
    expect(() => load(';')).toThrow(`Invalid ${format.name}() options`);
  },
);
