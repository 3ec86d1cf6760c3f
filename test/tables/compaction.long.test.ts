// `compactTable()` merges files, and changes no row.
import { readFileSync, writeFileSync } from 'node:fs';
import { compactTable, fromRows, parquet, read, run, tableHistory } from 'lisping';
import { expect, test } from 'vitest';
import { serveCatalog } from '../../packages/storage/test/tables/support/catalog-server.ts';
import {
  copySparkTable,
  readSparkRows,
} from '../../packages/storage/test/tables/support/spark-tables.ts';
import { useSandbox } from '../support/lisping.ts';
import { sortById } from './support/sorted-rows.ts';

const sandbox = useSandbox({});
const catalog = serveCatalog(sandbox.path);

const format = parquet({ schema: { id: 'int', day: 'string' } });
const readRows = (input: string) => sortById(run(read('t', format), { input }));
const ONE_THREAD = { workers: 1 };

/** Creates a Delta Lake table with one file for each row. */
async function createTable(name: string, rows: number): Promise<string> {
  const output = `${sandbox.path}/${name}`;
  for (let id = 0; id < rows; id++)
    await run(fromRows([{ id, day: 'monday' }]).write(format), {
      output,
      delta: true,
      append: `${id}`,
    });
  return output;
}

const commitFile = (table: string, version: number): string =>
  `${table}/_delta_log/${String(version).padStart(20, '0')}.json`;

function replaceIn(file: string, old: string, replacement: string): void {
  const text = readFileSync(file, 'latin1');
  expect(text).toContain(old);
  writeFileSync(file, text.replaceAll(old, replacement), 'latin1');
}

test.each(['delta/vectors', 'iceberg/shared_deletes'])(
  '%s keeps its rows, its deletes and its ranges',
  async (name) => {
    const output = await copySparkTable(name, catalog);
    const planned = await compactTable(output, { dryRun: true });
    expect(planned).toMatchObject({ partitions: 2, commit: { removedFiles: 0 } });
    const appended = { id: 100, day: 'a' };
    await run(fromRows([appended]).write(format), { output, append: 'new' });

    const { commit } = await compactTable(output, ONE_THREAD);
    expect(commit).toMatchObject({ addedFiles: 2, removedFiles: planned.files.length + 1 });
    expect(await readRows(output)).toEqual([...readSparkRows(name), appended]);
    expect(await readRows(`${output}@${planned.commit.version}..`)).toEqual([appended]);
    expect((await compactTable(output)).files).toEqual([]);
    const [newest] = (await tableHistory(output)).versions;
    expect(newest).toMatchObject({ version: commit.version, mode: 'compact' });
  },
);

test('files that are small again are merged in the same call, also in a table with rules for its rows', async () => {
  const table = await createTable('footers', 8);
  replaceIn(
    commitFile(table, 0),
    '"configuration":{}',
    '"configuration":{"delta.appendOnly":"true","delta.constraints.id":"id >= 0"}',
  );
  const { bytes } = await compactTable(table, { dryRun: true });
  const { commit } = await compactTable(table, {
    ...ONE_THREAD,
    targetBytes: Math.floor(bytes / 2),
  });
  expect(commit).toMatchObject({ version: '9', addedFiles: 1, removedFiles: 8, addedRows: 8 });
});

test('a partition keeps the spelling of its time', async () => {
  const output = `${sandbox.path}/spelling`;
  const load = fromRows([{ id: 1, at: '2026-03-01T08:00:00.000000Z' }]).write(
    parquet({ schema: { id: 'int', at: 'timestamp' } }),
    { partitionBy: ['at'] },
  );
  const ofSpark = '{"at":"2026-03-01 08:00:00"}';
  for (const version of [0, 1]) {
    await run(load, { output, delta: true, append: `${version}` });
    replaceIn(commitFile(output, version), '{"at":"2026-03-01T08:00:00.000000Z"}', ofSpark);
  }
  await compactTable(output, ONE_THREAD);
  expect(readFileSync(commitFile(output, 2), 'utf8').trim().split('\n').at(-1)).toContain(ofSpark);
});

test('an empty partition value stays, since deltalake tells it from null', async () => {
  const output = `${sandbox.path}/empty`;
  const load = fromRows([{ id: 1, day: 'a' }]).write(format, { partitionBy: ['day'] });
  for (const [version, value] of ['""', 'null'].entries()) {
    await run(load, { output, delta: true, append: `${version}` });
    replaceIn(commitFile(output, version), '{"day":"a"}', `{"day":${value}}`);
  }
  expect(await compactTable(output)).toMatchObject({ files: [], skippedFiles: 1 });
});

test.each([
  { name: 'text', file: 'data', old: 'monday', replacement: 'mo\xFFday', message: 'Invalid UTF-8' },
  {
    name: 'type',
    file: 'log',
    old: 'long',
    replacement: 'short',
    message: 'the type short of its column "id"',
  },
  {
    name: 'count',
    file: 'log',
    old: 'numRecords\\":1',
    replacement: 'numRecords\\":2',
    message: 'lists 3 rows',
  },
])(
  'nothing is committed if the copy would have another $name',
  async ({ name, file, old, replacement, message }) => {
    const table = await createTable(name, 2);
    const [data = ''] = (await compactTable(table, { dryRun: true })).files;
    replaceIn(file === 'log' ? commitFile(table, 0) : data, old, replacement);
    await expect(compactTable(table, ONE_THREAD)).rejects.toThrow(message);
    expect((await tableHistory(table)).versions).toHaveLength(2);
  },
);
