// Checks which formats read the other spellings of values, and that nothing else does.
import { decimal, type InputFormat } from '@lisping/core';
import { caseCount } from '@lisping/test-support/cases';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { utf8Csv } from '../../src/formats/csv/csv.ts';
import { checkCsvOptions } from '../../src/formats/csv/options.ts';
import {
  csv,
  datetime,
  day,
  hive,
  json,
  jsonLines,
  mapOf,
  timestamp,
} from '../../src/formats/index.ts';
import { allRecords, readSplits } from './support/read-splits.ts';
import { SPELLED_TYPES, spelledValue, spellingOptions } from './support/spellings.ts';
import { writeFile } from './support/write-file.ts';

function read(format: InputFormat<unknown>, text: string, path = 'f'): unknown[] {
  return allRecords(readSplits(format, Buffer.from(text), 1000, 1000, { path })).map(
    ([row]) => row,
  );
}

test('random values in random spellings are read from CSV and JSON', async () => {
  const columns = fc
    .tuple(fc.constantFrom(...SPELLED_TYPES), spellingOptions)
    .chain(([type, options]) =>
      fc.record({
        options: fc.constant({ ...options, schema: { v: type } }),
        fields: fc.array(spelledValue(type, options), { minLength: 1 }),
      }),
    );
  await fc.assert(
    fc.property(columns, fc.boolean(), ({ options, fields }, isDelimiterFound) => {
      const rows = fields.map(({ value }) => ({ v: value }));
      const checked = checkCsvOptions({ ...options, header: false, delimiter: ';' });
      const lines = fields.map(({ text }) => `${text}\n`).join('');
      expect(read(utf8Csv({ ...checked, isDelimiterFound }), lines)).toEqual(rows);
      const objects = fields.map(({ text }) => JSON.stringify({ v: text }));
      expect(read(jsonLines(options), objects.join('\n'))).toEqual(rows);
      expect(read(json(options), `[${objects.join(',')}]`)).toEqual(rows);
    }),
    { numRuns: caseCount(2000, { quick: 150 }) },
  );
});

test.each(['number', 'decimal(9,3)'] as const)('no shortcut misreads a point in a %s', (v) => {
  const options = { header: false, schema: { v } };
  expect(() => read(csv({ ...options, decimalMark: ',' }), '19.99\n')).toThrow('is "19.99"');
  const found = utf8Csv({ ...checkCsvOptions(options), isDelimiterFound: true });
  expect(() => read(found, '19.99\n12.500\n')).toThrow('is "12.500"');
});

test('JSON has the spellings at any depth, but a number without quotes has a point', () => {
  const schema = {
    bare: 'decimal(9,3)',
    list: ['number'],
    map: mapOf('day', { ok: 'boolean' }),
  } as const;
  const format = jsonLines({ schema, decimalMark: ',', dateOrder: 'dmy' });
  const line = '{"bare":1.200,"list":[1.200,"1.200"],"map":{"3/4/2026":{"ok":"yes"}}}';
  const rows = [{ bare: decimal('1.2'), list: [1.2, 1200], map: [['2026-04-03', { ok: true }]] }];
  expect(read(format, line)).toEqual(rows);
  expect(read(format, writeFile(format, rows).toString())).toEqual(rows);
});

test.each([
  ['{"v":{"2026-03-04":"1.200"}}', 'two readings'],
  ['{"v":{"2026-03-04":1.200}}', "declare it as 'number'"],
  ['{"v":{"3/4/2026":1}}', 'dateOrder'],
])('the hint for %s says: %s', (line, hint) => {
  expect(() => read(jsonLines({ schema: { v: mapOf('day', 'int') } }), line)).toThrow(
    expect.objectContaining({ hint: expect.stringContaining(hint) }),
  );
});

test.each([
  ['day', '2026.03.04'],
  ['day', '03.04.2026'],
  ['datetime', '4 Mar 2026'],
  ['boolean', 'yes'],
  ['int', '1,0'],
] as const)("the %s %s is no value in a path, in Hive's text or in a written row", (v, text) => {
  const options = { schema: { id: 'int', v }, decimalMark: ',', dateOrder: 'dmy' } as const;
  const path = `v=${text}/f`;
  expect(() => read(csv({ ...options, header: true }), 'id\n1\n', path)).toThrow('in the path');
  expect(() => read(jsonLines(options), '{"id":1}', path)).toThrow('in the path');
  expect(() => read(hive({ schema: options.schema }), `1\x01${text}\n`)).toThrow('must be');
  expect(() => writeFile(jsonLines(options), [{ id: 1, v: text }])).toThrow('has the type');
});

test.each([day, datetime, timestamp])('%o takes only ISO 8601', (convert) => {
  for (const text of ['2026/03/04', '2026-3-4', '4 Mar 2026', '2026-03-04 2:05 PM'])
    expect(() => convert(text)).toThrow('cannot convert');
});

test.each([
  ['decimalMark', ','],
  ['dateOrder', 'dmy'],
])('%s needs a known value and a schema, and CSV output refuses it', (name, value) => {
  const schema = { v: 'number' } as const;
  for (const format of [csv, json, jsonLines] as ((options: object) => unknown)[]) {
    expect(() => format({ schema, [name]: 'x' })).toThrow(`"${name}" has an unknown value`);
    expect(() => format({ [name]: value })).toThrow(`"${name}" needs a "schema"`);
  }
  expect(() => csv({ schema, [name]: value }).openOutput()).toThrow('applies only to input');
});
