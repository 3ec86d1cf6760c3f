// Tests the options `escape` and `quote: false` of CSV, for input and output.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { caseCount } from '@lisping/test-support/cases';
import type { InputFormat, OutputFormat } from '@lisping/core';
import { allRecords, readSplits } from './support/read-splits.ts';
import { csv, markEnd, type CsvDialect, type CsvTableOptions } from '../../src/formats/index.ts';

const TEXT = { delimiter: '\t', quote: false, escape: '\\' } as const;
const schema = { a: 'string?', b: 'string?' } as const;

function table(options: CsvDialect & CsvTableOptions) {
  return csv({ schema, header: false, ...options });
}

function read<R>(format: InputFormat<R>, text: string, chunkBytes = 1): R[] {
  return allRecords(readSplits(format, Buffer.from(text), 5, chunkBytes)).map(([record]) => record);
}

function write(format: Pick<OutputFormat<never>, 'openOutput'>, rows: readonly unknown[]): string {
  const part = format.openOutput();
  return part.header + rows.map((row) => String(part.format(row, undefined))).join('');
}

describe.each([true, false])('escaped text with quotedNewlines: %s', (quotedNewlines) => {
  test.each([
    ['one\\ntwo\\r\\t', 'one\ntwo\r\t'],
    ['\\b\\f\\v\\01\\Z', '\b\f\v\x001\x1a'],
    ['C:\\\\temp\\\\', 'C:\\temp\\'],
    ['a\\\tb\\"\\é', 'a\tb"é'],
    ['"a', '"a'],
    ['\\N', null],
    ['\\\\N', '\\N'],
    ['', ''],
  ])('reads %j as %j', (field, value) => {
    const format = table({ ...TEXT, quotedNewlines, comment: '#' });
    const row = { a: value, b: value };
    const line = `${field}\t${field}`;
    expect(read(format, `\uFEFF#\\\n${line}\r\n${line}\n${line}`)).toEqual([row, row, row]);
  });

  test('refuses a null in a string without ?', () => {
    const format = csv({ ...TEXT, quotedNewlines, header: false, schema: { a: 'string' } });
    expect(() => read(format, '\\N\n')).toThrow('Column "a" must be a string');
  });

  test.each(['a\tb\\', 'a\t\\101\n', 'a\t\\x41\n'])('refuses %j', (text) => {
    expect(() => read(table({ ...TEXT, quotedNewlines }), text)).toThrow('Invalid CSV');
  });
});

test('reads the line breaks that MySQL and Redshift leave in a field', () => {
  expect(read(csv(TEXT), 'a\\\nb\tc\rd\ne\\\r\\\n\tf\\\r\n')).toEqual([
    ['a\nb', 'c\rd'],
    ['e\r\n', 'f\r'],
  ]);
  expect(() => read(csv({ ...TEXT, quotedNewlines: false }), 'a\\\nb\n')).toThrow(
    'the line ends with an escape character',
  );
});

test.each<[CsvDialect, string, string]>([
  [TEXT, 'a\t"\\\r\n', 'a\\t"\\\\\\r\\n\t\\N\n'],
  [{ ...TEXT, delimiter: '|' }, 'a|b', 'a\\|b|\\N\n'],
  [{ escape: '\\' }, 'a"b\\', '"a\\"b\\\\",\n'],
  [{ quote: false }, '19" \\', '19" \\,\n'],
])('with %j, writes %j and null as %j', (dialect, a, line) => {
  expect(write(table(dialect), [{ a, b: null }])).toBe(line);
  expect(write(csv(dialect), [[a, null]])).toBe(line);
});

test.each([
  ['a||b', 'contains the delimiter'],
  ['a|', 'contains the delimiter'],
  ['a\rb', 'contains a line break'],
  ['\uFEFFa', 'byte order mark'],
  ['', 'would be read back as null'],
])('refuses to write %j without quotes and escapes', (a, problem) => {
  expect(() => write(table({ quote: false, delimiter: '||' }), [{ a, b: 'b' }])).toThrow(problem);
});

test.each<CsvDialect & CsvTableOptions>([
  TEXT,
  { ...TEXT, delimiter: '||', header: true },
  { ...TEXT, delimiter: ',', escape: '$' },
  { escape: '\\', nulls: ['\\N'] },
  { escape: '$', quote: "'" },
])('reads back what it writes with %j', async (options) => {
  const unit = fc.constantFrom(...Array.from('\\Nn1x.$|,"\'\t\r\né𝒳\uFEFF'));
  const field = fc.option(fc.string({ unit, maxLength: 4 }));
  const rows = fc.array(fc.record({ a: field, b: field }), { minLength: 1 });
  await fc.assert(
    fc.property(rows, fc.constantFrom(1, 3, 1000), (written, chunkBytes) => {
      const format = table(options);
      const file = write(format, written);
      expect(read(format, file + markEnd(file), chunkBytes)).toEqual(written);
    }),
    { numRuns: caseCount(100, { quick: 15 }) },
  );
});
