// Tests `unknown: 'fail'`.
import { assert, type InputFormat } from '@lisping/core';
import { expect, test } from 'vitest';
import { csv, jsonLines, mapOf } from '../../src/formats/index.ts';
import { readRows } from './support/orc-files.ts';
import { allRecords, readSplits } from './support/read-splits.ts';

function selectId({ table }: InputFormat<unknown>): InputFormat<unknown> {
  const selected = table?.select?.(['id']);
  assert(selected !== undefined, 'the format has a schema');
  return selected;
}

const item = { n: 'int' } as const;
const nested = jsonLines({
  schema: { id: 'int', any: 'json', one: item, list: [item], map: mapOf('string', item) },
  unknown: 'fail',
});
const valid = { id: 1, any: '{}', one: { n: 1 }, list: [], map: [] };
const surplus = { n: 1, x: null };

test.each([
  ['x', { x: null }],
  ['one.x', { one: surplus }],
  ['list[].x', { list: [surplus] }],
  ['map.value.x', { map: { k: surplus } }],
  ['map.value.x', { map: [['k', surplus]] }],
])('finds %s, whether or not its column is read', (path, change) => {
  const row = { ...valid, ...change };
  for (const format of [nested, selectId(nested)]) {
    expect(() => readRows(format, Buffer.from(JSON.stringify(row)))).toThrow(
      `Unknown column "${path}"`,
    );
    expect(() => format.table?.createRowChecker?.()(row)).toThrow(`"${path}" is unknown`);
  }
});

test('an unused column is neither unknown nor validated', () => {
  const line = JSON.stringify({ ...valid, any: surplus, one: { n: 'text' } });
  expect(readRows(selectId(nested), Buffer.from(line))).toEqual([{ id: 1 }]);
});

const options = { schema: { id: 'int', n: 'int' }, unknown: 'fail' } as const;

test('every split of a CSV file checks the header', () => {
  const format = selectId(csv({ ...options, header: true, quote: false, malformed: 'skip' }));
  const read = (text: string) => allRecords(readSplits(format, Buffer.from(text), 30, 7));
  expect(read(`id,n\n${'1,2\n'.repeat(20)}`)).toHaveLength(20);
  expect(read(`id,n,x\n${'1,2,3\n'.repeat(20)}`)).toEqual([]);
});

test('a surplus field of CSV is unknown', () => {
  const format = csv({ ...options, header: false, relaxColumnCount: true });
  expect(() => readRows(format, Buffer.from('1,2,3'))).toThrow('Unknown column 3');
});

test('the option needs a schema', () => {
  expect(() => jsonLines({ unknown: 'fail' })).toThrow('needs a "schema"');
});

test('the hint for a field beyond the header names only the option to change', () => {
  const format = csv({ ...options, header: true, relaxColumnCount: true });
  expect(() => readRows(format, Buffer.from('id,n\n1,2,3'))).toThrow(
    expect.objectContaining({ hint: expect.stringContaining("remove `unknown: 'fail'`.") }),
  );
});
