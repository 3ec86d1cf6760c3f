// Tests schemas with names that JavaScript reorders.
import { expect, test } from 'vitest';
import { csv, hive, jsonLines } from '../../src/formats/index.ts';
import { readRows } from './support/orc-files.ts';
import { writeFile } from './support/write-file.ts';

const schema = { shop: 'int', 2025: 'int' } as const;
const row = { shop: 7, 2025: 50 };
const line = Buffer.from('7,50\n');

test.each<[string, () => unknown]>([
  ['reading CSV', () => readRows(csv({ schema, header: false }), line)],
  ['writing CSV', () => writeFile(csv({ schema }), [])],
  ['only integers', () => writeFile(csv({ schema: { 2026: 'int', 2025: 'int' } }), [])],
  ['an array as a row', () => writeFile(jsonLines({ schema }), [[7, 50]])],
  ["a struct in Hive's text", () => readRows(hive({ schema: { sales: [schema] } }), line)],
  ['writing hive()', () => writeFile(hive({ schema }), [row])],
])('refuses to go by position: %s', (_, use) => {
  expect(use).toThrow('needs the position of column "2025"');
});

test('accepts such a name with a header, and names that keep their place', () => {
  const named = csv({ schema, header: true });
  expect(readRows(named, writeFile(named, [row]))).toEqual([row]);
  for (const name of ['01', '-1', '1.5', '4294967295']) {
    const format = csv({ schema: { shop: 'int', [name]: 'int' }, header: false });
    expect(readRows(format, line)).toEqual([{ shop: 7, [name]: 50 }]);
  }
});
