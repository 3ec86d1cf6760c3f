// Loads into the Delta Lake tables and the Iceberg tables that earlier releases wrote. Each has the
// appends "first" and "last", and between them the append "undone", which a restore has undone.
import { copyStored, locateStored } from '../support/stored.ts';
import { csv, parquet, read, restoreTable, run, tableHistory, type RunOptions } from 'lisping';
import { describe, expect, test } from 'vitest';
import { serveCatalog } from '../../packages/storage/test/tables/support/catalog-server.ts';
import { copyTable } from '../../packages/storage/test/tables/support/spark-tables.ts';
import { useSandbox } from '../support/lisping.ts';

const catalog = serveCatalog(useSandbox({}).path);
const schema = { id: 'int', day: 'string' } as const;
const load = read('feed', csv({ header: true, schema })).write(parquet({ schema }), {
  partitionBy: ['day'],
});
const SKIPPED = { commit: { isDuplicate: true }, warnings: [] };

/** Repeats the run that made the append `name`, on a new copy of its input. */
function append(
  output: string,
  name: string,
  options: Pick<RunOptions, 'append' | 'parameters' | 'strict'> = {},
) {
  return run(load, { input: copyStored(`tables/input/${name}`), output, append: name, ...options });
}

async function listIds(input: string): Promise<number[]> {
  const ids: number[] = [];
  for await (const { id } of await run(read('sales', parquet({ schema })).sortBy('id'), { input }))
    ids.push(id);
  return ids;
}

const TABLES = ['tables', 'tables-1ef6a21e'].flatMap((each) => [
  `${each}/delta`,
  `${each}/iceberg`,
]);

describe.each(TABLES)('the stored table %s', (path) => {
  const openCopy = () => copyTable(locateStored(path), catalog);

  test('skips a repeated append without a warning', async () => {
    const table = await openCopy();
    expect(await append(table, 'first')).toMatchObject(SKIPPED);
    expect(await append(table, 'last', { parameters: { day: '2026-03-03' } })).toMatchObject(
      SKIPPED,
    );
    expect(await listIds(table)).toEqual([1, 10, 3000]);
  });

  test('does not take other files or parameters for a retry', async () => {
    const table = await openCopy();
    const code = 'LISPING_W_APPEND_SKIPPED';
    await expect(append(table, 'undone', { append: 'first', strict: true })).rejects.toThrow(code);
    await expect(append(table, 'last', { strict: true })).rejects.toThrow(code);
  });

  test('loads an undone append again, once', async () => {
    const table = await openCopy();
    expect(await append(table, 'undone')).toMatchObject({ commit: { addedRows: 1 }, warnings: [] });
    expect(await append(table, 'undone')).toMatchObject(SKIPPED);
    expect(await listIds(table)).toEqual([1, 10, 200, 3000]);
  });

  test('has its history, and a restore takes the name of the undone append again', async () => {
    const table = await openCopy();
    const { versions } = await tableHistory(table);
    expect(versions.map(({ mode }) => mode)).toEqual(['append', 'restore', 'append', 'append']);
    await restoreTable(table, versions[2]!.version, { force: true });
    expect(await append(table, 'undone')).toMatchObject(SKIPPED);
    expect(await listIds(table)).toEqual([1, 10, 200]);
  });
});

test('the stored append of a range skips that range, and no other', async () => {
  const options = { output: copyStored('tables-1ef6a21e/range'), append: 'range' };
  const copy = read('feed', parquet({ schema })).write(parquet({ schema }));
  const source = copyStored('tables/delta');
  expect(await run(copy, { ...options, input: `${source}@0..1` })).toMatchObject(SKIPPED);
  await expect(run(copy, { ...options, input: `${source}@2..3` })).rejects.toThrow('other input');
});
