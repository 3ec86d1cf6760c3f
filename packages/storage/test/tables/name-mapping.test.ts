// The entries that new columns get in the name mapping of an Iceberg table.
import type { TableColumn } from '@lisping/core';
import { expect, test } from 'vitest';
import { extendNameMapping } from '../../src/tables/iceberg/name-mapping.ts';

const LAST_OLD_ID = 9;

const entry = (id: number, names: string[], fields?: object[]) => ({
  'field-id': id,
  names,
  fields,
});

function column(id: number, name: string, type = 'string', children?: TableColumn[]): TableColumn {
  return { id, name, type, isNullable: true, children };
}

function extend(mapping: object[], columns: TableColumn[]): unknown {
  return JSON.parse(extendNameMapping(JSON.stringify(mapping), columns, LAST_OLD_ID, 't'));
}

test('new fields are mapped at any depth, and old ones stay as they are', () => {
  const points = (...fields: object[]) =>
    entry(1, ['dots', 'points'], [entry(2, ['element'], fields)]);
  const columns = [
    column(1, 'points', 'list', [
      column(2, 'element', 'struct', [column(3, 'x'), column(10, 'y')]),
    ]),
    column(4, 'unmapped'),
    column(11, 'tags', 'map', [column(12, 'key'), column(13, 'value')]),
  ];
  expect(extend([points(entry(3, ['x']))], columns)).toEqual([
    points(entry(3, ['x']), entry(10, ['y'])),
    entry(11, ['tags'], [entry(12, ['key']), entry(13, ['value'])]),
  ]);
});

test('a new column cannot take the name of a dropped or a renamed one', () => {
  const mapping = [entry(1, ['note', 'remark'])];
  expect(() => extend(mapping, [column(10, 'note')])).toThrow('that name means a dropped column');
  expect(() => extend(mapping, [column(1, 'remark'), column(10, 'note')])).toThrow(
    'that name means the column "remark"',
  );
});
