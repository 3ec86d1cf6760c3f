// Renames within the layouts of Parquet that the tables in `storage/testdata/tables` do not have.
import type { TableColumn } from '@lisping/core';
import { expect, test } from 'vitest';
import { applyTableColumns } from './table-columns.ts';
import { kindOf, shapeOf, type ColumnElement, type ColumnNode } from './values.ts';

const REPEATED = { repetition_type: 'REPEATED' } as const;

const node = (element: ColumnElement, ...children: ColumnNode[]): ColumnNode => ({
  element,
  children,
  count: 1,
  path: [],
});
const leaf = (name: string): ColumnNode => node({ name });
/** A column whose name in the table is the upper case of that in the file. */
const column = (stored: string, type: string, ...children: TableColumn[]): TableColumn => ({
  name: stored.toUpperCase(),
  storedNames: [stored],
  type,
  isNullable: true,
  children,
});
const structWith = (field: string): TableColumn => column('part', 'struct', column(field, 'int32'));
const LIST = column('list', 'list', structWith('a'));

function rename(stored: ColumnNode, current: TableColumn): ColumnNode {
  const { nodes } = applyTableColumns([stored], { root: '/t', columns: [current], constants: {} });
  return nodes[0] ?? expect.unreachable();
}

function listLeaves({ element, children, isDropped }: ColumnNode): string[] {
  if (isDropped) return [];
  return children.length === 0 ? [element.name] : children.flatMap(listLeaves);
}

test('a list of two levels stays one, although its item was named after it', () => {
  const item = node({ name: 'list_tuple', ...REPEATED }, leaf('a'));
  const renamed = rename(node({ name: 'list', converted_type: 'LIST' }, item), LIST);
  expect(shapeOf(renamed).kind).toBe('old list');
  expect(listLeaves(renamed)).toEqual(['A']);
});

test('a repeated struct is its own item', () => {
  expect(
    listLeaves(rename(node({ name: 'list', ...REPEATED }, leaf('a'), leaf('b')), LIST)),
  ).toEqual(['A']);
});

test("a map's key and value have their own fields", () => {
  const entry = node(
    { name: 'entry', ...REPEATED },
    node({ name: 'key' }, leaf('a')),
    node({ name: 'value' }, leaf('b')),
  );
  const map = column('map', 'map', structWith('a'), structWith('b'));
  expect(listLeaves(rename(node({ name: 'map', converted_type: 'MAP' }, entry), map))).toEqual([
    'A',
    'B',
  ]);
});

test('the exact name is preferred to one in another case', () => {
  const { children } = rename(node({ name: 'part' }, leaf('A'), leaf('a')), structWith('a'));
  expect(children.map(listLeaves)).toEqual([[], ['A']]);
});

test('the table marks the bytes of a UUID', () => {
  expect(
    kindOf(
      rename(
        node({ name: 'id', type: 'FIXED_LEN_BYTE_ARRAY', type_length: 16 }),
        column('id', 'uuid'),
      ).element,
    ),
  ).toBe('UUID');
});
