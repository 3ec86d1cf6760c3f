// The optimizer reads only the fields of a struct that a program uses.
import { nullable, parquet } from '@lisping/core/formats';
import { expect, test } from 'vitest';
import { read } from '../../src/dataset/index.ts';
import { runOnTable } from './support/run-on-table.ts';

const part = parquet({
  schema: { user: nullable({ id: 'int', geo: { lat: 'int', city: 'string?' } }) },
}).openOutput();
const rows = [{ user: { id: 1, geo: { lat: 59, city: null } } }, { user: null }];
const pieces = [...rows.map((row) => part.format(row, undefined)), part.footer?.()];
const table = { 'a.parquet': Buffer.concat(pieces.filter((piece) => piece instanceof Uint8Array)) };

// This schema forbids the null in `city`, so a run fails if it decodes that field.
const users = read(
  't',
  parquet({ schema: { user: nullable({ id: 'int', geo: { lat: 'int', city: 'string' } }) } }),
);

test.each([
  ['one field', users.map(({ user }) => user?.geo.lat ?? 0), ['0', '59']],
  ['no field', users.map(({ user }) => (user ? 1 : 2)), ['1', '2']],
])('a program that uses %s decodes no other', async (_, program, expected) => {
  expect((await runOnTable(program, table, true)).answer.rows).toEqual(expected);
  await expect(runOnTable(program, table, false)).rejects.toThrow('user.geo.city');
});

test('a struct that is used whole keeps its fields', async () => {
  const program = users.map(({ user }) => JSON.stringify(user?.geo ?? null));
  await expect(runOnTable(program, table, true)).rejects.toThrow('user.geo.city');
});
