// Tests the column type `json`.
import { expect, test } from 'vitest';
import { csv, hive, jsonLines, mapOf, parquet } from '../../src/formats/index.ts';
import { toTableColumn } from '../../src/formats/tables/columns.ts';
import { readRows } from './support/orc-files.ts';
import { writeFile } from './support/write-file.ts';

const SPACED = String.raw`{ "b": 9007199254740993, "1": [1.0, -0, 1e999], "b": "\u00e9 \" ]" }`;
const COMPACT = String.raw`{"b":9007199254740993,"1":[1.0,-0,1e999],"b":"\u00e9 \" ]"}`;
const schema = { a: 'json' } as const;

test.each([
  ['the scanner', '[]'],
  ['the general path', '['.repeat(20_000) + ']'.repeat(20_000)],
])('%s keeps the text of values in any place', (_, a) => {
  const map = mapOf('string', 'json');
  const format = jsonLines({ schema: { ...schema, list: [{ x: 'json?' }], map, pairs: map } });
  const line = `{"a":${a},"list":[{"x": ${SPACED} },{"x":null},{}],"map":{"k":"1"},"pairs":[["k",1]]}`;
  expect(readRows(format, Buffer.from(line))).toEqual([
    {
      a,
      list: [{ x: COMPACT }, { x: null }, { x: null }],
      map: [['k', '"1"']],
      pairs: [['k', '1']],
    },
  ]);
});

test('JSON Lines writes a value on one line, and null only with ?', () => {
  const format = jsonLines({ schema });
  expect(String(writeFile(format, [{ a: `\r\n${SPACED}\n` }]))).toBe(`{"a":${COMPACT}}\n`);
  expect(() => writeFile(format, [{ a: 'null' }])).toThrow('its value is null');
  expect(() => readRows(format, Buffer.from('{"a":null}'))).toThrow('but is null');
});

test.each([
  jsonLines({ schema }),
  csv({ schema, header: true }),
  parquet({ schema }),
  hive({ schema }),
])('$name holds only valid JSON', (format) => {
  const rows = [{ a: COMPACT }, { a: '""' }];
  expect(readRows(format, writeFile(format, rows))).toEqual(rows);
  for (const a of ['', 'text', '1,"b":2', '"\ud800"', {}])
    expect(() => writeFile(format, [{ a }])).toThrow('has the type json');
});

test('a table stores a string, which is checked when it is read', () => {
  expect(toTableColumn('a', 'json').type).toBe('string');
  const file = writeFile(parquet({ schema: { a: 'string' } }), [{ a: 'text' }]);
  expect(() => readRows(parquet({ schema }), file)).toThrow('must be a json');
});
