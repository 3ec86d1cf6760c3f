// Files with 30,000 columns, on which a cost that is quadratic in the columns would time out.
import type { InputFormat } from '@lisping/core';
import { expect, test } from 'vitest';
import { csv, hive, jsonLines } from '../../src/formats/index.ts';
import { createSource, previewSources } from './support/preview.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

const WIDTH = 30_000;
const names = Array.from({ length: WIDTH }, (_, at) => `c${at}`);
const ones = names.map(() => 1);
const declare = (all: readonly string[]): Record<string, 'int?'> =>
  Object.fromEntries(all.map((name) => [name, 'int?']));
const schema = declare(names);
const absent = declare(names.map((name) => `other_${name}`));

const CSV = `${names.join()}\n${ones.join()}\n`;
const JSON_LINE = `${JSON.stringify(Object.fromEntries(names.map((name) => [name, 1])))}\n`;
const HIVE = `${ones.join('\x01')}\n`;

test.each<[string, () => InputFormat<object>, string]>([
  ['CSV', () => csv({ header: true }), CSV],
  ['CSV in another case', () => csv({ header: true, schema }), CSV.toUpperCase()],
  ['JSON', () => jsonLines({ schema, unknown: 'fail' }), JSON_LINE],
  [
    'JSON without the columns',
    () => jsonLines({ schema: absent, optional: Object.keys(absent) }),
    JSON_LINE,
  ],
  ["Hive's text", () => hive({ schema }), HIVE],
])('reads %s', (_, createFormat, text) => {
  const rows = allRecords(readSplits(createFormat(), Buffer.from(text), 1e9, 65_536));
  expect(rows.map(([row]) => Object.keys(row).length)).toEqual([WIDTH]);
});

test.each([
  ['a repeated name', `${names.map(() => 'a').join()}\n${ones.join()}\n`],
  ['short rows', CSV + '1,2\n'.repeat(WIDTH)],
  ['short rows that end with CR', (CSV + '1,2\n'.repeat(WIDTH)).replaceAll('\n', '\r')],
  ["short rows of Hive's text", HIVE + '1\x012\n'.repeat(1000)],
])('head finds all columns despite %s', async (_, text) => {
  const { columns } = await previewSources(createSource(text));
  expect(columns.length).toBe(WIDTH);
});

test('head guesses no schema if each JSON record has its own name', async () => {
  const text = names.map((name) => `{"${name}":12345678901234567890}\n`).join('');
  const { options } = await previewSources(createSource(text));
  expect(options).toEqual({ bigints: 'string' });
});

test.each([',', '\x01'])(
  'head refuses too many columns with the delimiter %j',
  async (delimiter) => {
    const source = createSource(`${`1${delimiter}`.repeat(100_000)}1\n`);
    await expect(previewSources(source)).rejects.toMatchObject({ code: 'LISPING_E_LIMIT' });
  },
);
