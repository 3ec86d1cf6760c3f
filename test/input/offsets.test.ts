// `context.input.offset` in a dataset depends only on the row's file.
import { gzipSync } from 'node:zlib';
import { csv, fromRows, parquet, read, run, type Dataset, type RunOptions } from 'lisping';
import { expect, test } from 'vitest';
import { deleteFirstRows } from '../support/delta-log.ts';
import { useSandbox } from '../support/lisping.ts';

const TEXT = 'id\r\n1\r\n22\r\n333\r\n';
const sandbox = useSandbox({ 'a.csv': TEXT, 'a.csv.gz': gzipSync(TEXT) });

const schema = { id: 'int', note: 'string?' } as const;
const format = parquet({ schema });
const table = read('table', format);

async function readOffsets(rows: Dataset<{ id: number }>, options: Omit<RunOptions, 'output'>) {
  const offsets: number[] = [];
  for await (const offset of await run(
    rows.map((_, { input }) => input.offset),
    options,
  ))
    offsets.push(offset);
  return offsets;
}

async function createTable(name: string): Promise<string> {
  const output = sandbox.file(name);
  const rows = [0, 1, 2, 3].map((id) => ({ id, note: `note ${id}` }));
  await run(fromRows(rows).write(format), { output, delta: true });
  return output;
}

test.each(['a.csv', 'a.csv.gz'])('an offset in %s counts bytes of text', async (name) => {
  const rows = read('rows', csv({ header: true, schema: { id: 'int' }, quotedNewlines: false }));
  expect(await readOffsets(rows, { input: sandbox.file(name), splitBytes: 6 })).toEqual([4, 7, 11]);
});

test.each([true, false])(
  'filtered and deleted rows shift no offset, with optimize: %s',
  async (optimize) => {
    const input = await createTable(`filtered-${optimize}`);
    const all = await readOffsets(table, { input, optimize: false });
    expect(new Set(all).size).toBe(4);
    deleteFirstRows(input);
    const filtered = table.filter(({ id }) => id !== 2);
    expect(await readOffsets(filtered, { input, optimize })).toEqual([all[1], all[3]]);
  },
);

test.each([true, false])(
  'the search of an update sees the same offsets, with optimize: %s',
  async (optimize) => {
    const path = await createTable(`updated-${optimize}`);
    const [, , third] = await readOffsets(table, { input: path });
    const kept = table
      .deleteWhere(({ id }) => id < 0)
      .deleteWhere((_, { input }) => input.offset === third);
    await run(kept.write(format), { input: path, output: path, update: true, optimize });
    const ids: number[] = [];
    for await (const { id } of await run(table, { input: path })) ids.push(id);
    expect(ids).toEqual([0, 1, 3]);
  },
);
