import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decimal, feedParser, type FormatContext, type MapFile } from '@lisping/core';
import { createRowCodec } from '@lisping/core/formats';
import { expect, onTestFinished, test } from 'vitest';
import { Spool } from './spool.ts';

const CONTEXT: FormatContext = { decode: () => '', count() {}, warn() {} };
/** About 2,000 records with this text fill the memory of a spool. */
const TEXT = 'é'.repeat(2000);
const ORIGIN = { path: 'a', base: undefined };

function createSpool(): { spool: Spool; directory: string } {
  const directory = mkdtempSync(join(tmpdir(), 'lisping-spool-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  return { spool: new Spool(directory, createRowCodec(['id'])), directory };
}

function entriesOf(files: readonly MapFile[]): unknown[] {
  const entries: unknown[] = [];
  for (const file of files) {
    const add = (record: unknown, offset: number) => entries.push([file.path, offset, record]);
    file.read((input) => feedParser(file.path, input, add, CONTEXT));
  }
  return entries;
}

test('reads any range in both orders, from memory and from files', () => {
  const { spool, directory } = createSpool();
  const valuesOf = (id: number) => [-0, Number.NaN, null, 7n, new Date(id), decimal('1.50')];
  const added = Array.from({ length: 3000 }, (_, id) => {
    const record = { id, text: TEXT, values: valuesOf(id), bytes: Uint8Array.of(id) };
    return [`file-${Math.floor(id / 700)}`, 10 * id, record] as const;
  });
  const reused = {};
  for (const [path, offset, record] of added)
    spool.add(Object.assign(reused, record), offset, { path, base: undefined });
  spool.flush();
  expect(readdirSync(directory).length).toBeGreaterThan(3);

  for (const [start, end] of [
    [0, 3],
    [699, 701],
    [1500, 2900],
    [2999, 3000],
  ] as const) {
    const expected = added.slice(start, end);
    expect(entriesOf(spool.read({ start, end }, 'forward'))).toEqual(expected);
    expect(entriesOf(spool.read({ start, end }, 'backward'))).toEqual(expected.toReversed());
  }
  spool.discard();
  expect(readdirSync(directory)).toEqual([]);
});

test.each([
  ['a Buffer', Buffer.from('a')],
  ['undefined', undefined],
  ['a Map', new Map([[1, 2]])],
])('keeps a record with %s while it fits in memory, and then refuses it', (_, value) => {
  const { spool } = createSpool();
  const add = (): void => spool.add({ value, text: TEXT }, 0, ORIGIN);
  add();
  spool.flush();
  expect(entriesOf(spool.read({ start: 0, end: 1 }, 'backward'))).toStrictEqual([
    ['a', 0, { value, text: TEXT }],
  ]);
  expect(() => Array.from({ length: 3000 }, add)).toThrow(/not plain rows/);
});

test('refuses a record that cannot be encoded with an error of the format, not of the job', () => {
  const { spool } = createSpool();
  const add = (): void => spool.add({ holes: new Array<number>(2), text: TEXT }, 0, ORIGIN);
  expect(() => Array.from({ length: 3000 }, add)).toThrow(
    expect.objectContaining({ code: 'LISPING_E_FORMAT' }),
  );
});
