// Tests that the bases of input files survive JSON, and that a change to any one field of the
// stored form is noticed.
import { expect, test } from 'vitest';
import { BasePacker, canUnpack, isPackedBase, isTableColumns, unpackBase } from './packed-bases.ts';
import type { FileBase, TableColumn, TableFile } from './table-file.ts';

const COLUMN: TableColumn = { name: 'a', type: 'int', isNullable: false };
const NESTED: TableColumn = {
  ...COLUMN,
  id: 1,
  storedNames: ['b'],
  initialValue: '1',
  children: [COLUMN],
};
const LAYOUT = { delimiters: [',', ';', ':'], escape: null, nullText: '', headerLines: 1 } as const;
const PLAIN: TableFile = { root: 't/', columns: [COLUMN], constants: {} };
const FULL: TableFile = {
  root: 'u/',
  columns: [NESTED],
  constants: { day: '1', shop: null },
  deletedRows: 'AQ==',
  ignoresFileCalendar: true,
  textLayout: LAYOUT,
};

test('files get their bases back, and the columns of each table are stored once', () => {
  const files: { path: string; base?: FileBase }[] = [
    { path: 'a' },
    { path: 'b', base: { directory: '' } },
    ...[PLAIN, FULL, PLAIN].map((table) => ({ path: 'c', base: { table } })),
  ];
  const packer = new BasePacker();
  const packed = structuredClone(files.map((file) => packer.pack(file)));
  const tables = structuredClone(packer.tables) ?? [];
  expect(tables.map((columns) => isTableColumns(columns))).toEqual([true, true]);
  expect(packed.slice(1).every(({ base }) => isPackedBase(base))).toBe(true);
  expect([canUnpack(packed, tables), canUnpack(packed, tables.slice(1))]).toEqual([true, false]);
  expect(packed.map((file) => unpackBase(file, tables))).toStrictEqual(files);
});

test.each<object>([
  { root: 1 },
  { columns: 0.5 },
  { constants: null },
  { constants: { day: 1 } },
  { deletedRows: 1 },
  { textLayout: { ...LAYOUT, delimiters: [',', ';', '::'] } },
  { textLayout: { ...LAYOUT, escape: '' } },
  { textLayout: { ...LAYOUT, nullText: null } },
  { textLayout: { ...LAYOUT, headerLines: '1' } },
])('a base with %j is invalid', (change) => {
  expect(isPackedBase({ ...FULL, columns: 0, ...change })).toBe(false);
});

test.each<object>([
  { name: 1 },
  { type: null },
  { isNullable: 0 },
  { id: '1' },
  { storedNames: 'b' },
  { storedNames: [1] },
  { initialValue: 1 },
  { children: [{}] },
])('a column with %j is invalid', (change) => {
  expect(isTableColumns([{ ...NESTED, ...change }])).toBe(false);
});
