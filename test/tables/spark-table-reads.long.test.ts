// Reads the tables in `storage/testdata/tables` with filters, in old versions, and after files of
// the log are lost.
import { copyFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { parquet, read, run, type Dataset } from 'lisping';
import { describe, expect, test } from 'vitest';
import { commitLocation } from '../../packages/storage/src/tables/delta/log.ts';
import { serveCatalog } from '../../packages/storage/test/tables/support/catalog-server.ts';
import {
  copySparkTable,
  locateSparkTable,
  readSparkRows,
} from '../../packages/storage/test/tables/support/spark-tables.ts';
import { useSandbox } from '../support/lisping.ts';
import { sortById } from './support/sorted-rows.ts';
import {
  converted,
  days,
  ids,
  imported,
  readIds,
  readRows,
  renamed,
  times,
  toJson,
  widened,
} from './support/spark-reads.ts';

const sandbox = useSandbox({});
const catalog = serveCatalog(sandbox.path);

/**
 * Lists the first versions of a copied table that write rows. Version 0 of Delta Lake only creates
 * the table.
 */
function listWrites(table: string): string[] {
  return (
    catalog.tables.get(table)?.snapshots.map((each) => each['snapshot-id']) ?? ['1', '2', '3', '4']
  );
}

describe('a filter', () => {
  function testFilter<R extends { id: number }>(
    name: string,
    rows: Dataset<R>,
    passes: (row: R) => boolean,
    skippedFiles: number,
  ): void {
    test(`${String(passes)} skips ${skippedFiles} files of ${name}`, async () => {
      const running = run(rows.filter(passes), { input: locateSparkTable(name) });
      expect(toJson(await sortById(running))).toEqual((readSparkRows(name) as R[]).filter(passes));
      expect((await running).tables).toMatchObject([{ skippedFiles }]);
    });
  }

  for (const name of ['delta/times', 'iceberg/times']) {
    testFilter(name, times, ({ shop }) => shop === 'a/b+%', 2);
    testFilter(name, times, ({ shop }) => shop === null, 2);
    testFilter(name, times, ({ id }) => id >= 2 && id <= 3, 1);
    testFilter(name, times, ({ n }) => n === null || n < -5, 1);
    testFilter(name, times, ({ at }) => at === '2026-03-01T23:59:59.999999', 1);
  }
  for (const name of ['delta/widening', 'iceberg/widening'])
    testFilter(name, widened, ({ id }) => id < 0, 1);
  for (const name of ['delta/by_name', 'delta/by_id', 'iceberg/renames'])
    testFilter(name, renamed, ({ id }) => id === 1, 1);
  testFilter('delta/conversions', converted, ({ at }) => at >= '2026-03-01T00:00:00.000000', 0);
  // The equality deletes apply neither to another partition, nor to later files.
  testFilter('iceberg/equality', days, ({ day }) => day === 'b', 2);
  testFilter('iceberg/equality', days, ({ id }) => id >= 4, 2);
  // Positions count from the start of the file, also if its first row groups are skipped.
  testFilter('delta/bitset', ids, ({ id }) => id > 6000, 0);
});

test.each(['delta/vectors', 'iceberg/deletes'])(
  '%s omits deleted rows if only its partition column is read',
  async (name) => {
    const rows = read('t', parquet({ schema: { day: 'string' } })).map(() => ({ id: 0 }));
    expect(await readRows(rows, locateSparkTable(name))).toHaveLength(readSparkRows(name).length);
  },
);

describe('the log of Delta Lake', () => {
  /** Copies a table without the files of its log that match. */
  async function copyWithout(name: string, pattern: RegExp): Promise<string> {
    const table = await copySparkTable(name, catalog);
    const paths = readdirSync(`${table}/_delta_log`, { recursive: true, encoding: 'utf8' });
    const lost = paths.filter((path) => pattern.test(path));
    expect(lost).not.toEqual([]);
    for (const path of lost) rmSync(`${table}/_delta_log/${path}`);
    return table;
  }

  test.each(['delta/multipart', 'delta/sidecars'])(
    '%s needs no commit up to its checkpoint',
    async (name) => {
      const table = await copyWithout(name, /^0+[0-3]\.json/);
      expect(await readRows(days, table)).toEqual(readSparkRows(name));
      expect(await readIds(`${table}@3`)).toEqual([0, 3, 4, 5, 6, 7]);
      await expect(readIds(`${table}@2`)).rejects.toThrow('has no version 2');
    },
  );

  test('a version ignores a later checkpoint', async () => {
    expect(await readIds(`${locateSparkTable('delta/multipart')}@2`)).toEqual([0, 3, 4, 5]);
  });

  test.each([1, 2])('a checkpoint without its part %i is ignored', async (part) => {
    const table = await copyWithout('delta/multipart', new RegExp(`checkpoint\\.0+${part}\\.`));
    expect(await readRows(days, table)).toEqual(readSparkRows('delta/multipart'));
  });

  test('a missing sidecar is an error', async () => {
    const table = await copyWithout('delta/sidecars', /_sidecars.*checkpoint\.0+1\./);
    await expect(readIds(table)).rejects.toThrow(/_sidecars.* is missing/);
  });

  test('a mapping by id ignores the physical names', async () => {
    const table = await copySparkTable('delta/by_id', catalog);
    for (const name of readdirSync(`${table}/_delta_log`).filter((each) =>
      each.endsWith('.json'),
    )) {
      const commit = `${table}/_delta_log/${name}`;
      writeFileSync(commit, readFileSync(commit, 'utf8').replaceAll('"col-', '"other-'));
    }
    expect(await readRows(renamed, table)).toEqual(readSparkRows('delta/by_id'));
  });
});

test.each(['delta/vectors', 'iceberg/shared_deletes', 'iceberg/vectors'])(
  'the versions of %s have only their own deletes',
  async (name) => {
    const table = await copySparkTable(name, catalog);
    const [first, second, third, fourth] = listWrites(table);
    expect(await readIds(`${table}@${third}`)).toEqual([
      0, 1, 3, 4, 5, 6, 9, 10, 11, 12, 13, 14, 15,
    ]);
    expect(await readIds(`${table}@${first}..${second}`)).toEqual([8, 9, 10, 11, 12, 13, 14, 15]);
    expect(await readIds(`${table}@${fourth}..`)).toEqual([16, 17, 18, 19]);
    for (const range of [`${second}..${third}`, `${second}..${first}`])
      await expect(readIds(`${table}@${range}`)).rejects.toMatchObject({
        code: 'LISPING_E_NOT_APPENDED',
      });
  },
);

test.each(['delta/compacted', 'iceberg/compacted'])(
  'a range of %s has only the appended rows',
  async (name) => {
    const table = await copySparkTable(name, catalog);
    expect(await readIds(`${table}@${listWrites(table)[0]}..`)).toEqual([2, 3, 4, 5]);
  },
);

test('a range of Iceberg is refused if a delete has rewritten a file', async () => {
  const table = await copySparkTable('iceberg/v1', catalog);
  await expect(readIds(`${table}@${listWrites(table)[0]}..`)).rejects.toThrow(
    'removes or changes rows',
  );
});

test('a range of Delta Lake omits an old file that is added again', async () => {
  const table = await copySparkTable('delta/times', catalog);
  copyFileSync(commitLocation(table, 1), commitLocation(table, 2));
  expect(await readIds(`${table}@1..`)).toEqual([]);
});

test('a time selects the snapshot that was current, unless that has expired', async () => {
  const table = await copySparkTable('iceberg/compacted', catalog);
  const { metadata } = catalog.tables.get(table) ?? expect.unreachable();
  const second = metadata['snapshot-log'][1]?.['timestamp-ms'] ?? expect.unreachable();
  const readAt = (time: number) => readIds(`${table}@${new Date(time).toISOString()}`);
  expect(await readAt(second - 1)).toEqual([0, 1]);
  expect(await readAt(second)).toEqual([0, 1, 2, 3]);
  metadata.snapshots.splice(1, 1);
  metadata['snapshot-log'].splice(1, 1);
  await expect(readAt(second)).rejects.toThrow('has no version at');
});

test('a tag has the schema of its snapshot, and a branch has the current one', async () => {
  const table = await copySparkTable('iceberg/renames', catalog);
  const { metadata, snapshots } = catalog.tables.get(table) ?? expect.unreachable();
  for (const type of ['tag', 'branch'])
    metadata.refs[type] = { type, 'snapshot-id': snapshots[0]?.['snapshot-id'] };
  const notes = read('t', parquet({ schema: { id: 'int', note: 'string?' } }));
  expect(await readRows(notes, `${table}@tag`)).toEqual([{ id: 1, note: 'old' }]);
  expect(await readRows(notes, `${table}@branch`)).toEqual([{ id: 1, note: null }]);
});

test('a file without field ids needs a name mapping, whose case is ignored', async () => {
  const table = await copySparkTable('iceberg/name_mapping', catalog);
  const { properties } = catalog.tables.get(table)?.metadata ?? expect.unreachable();
  const key = 'schema.name-mapping.default';
  properties[key] = String(properties[key]).replace('cost', 'COST');
  expect(await readRows(imported, table)).toEqual(readSparkRows('iceberg/name_mapping'));
  delete properties[key];
  await expect(readIds(table)).rejects.toThrow('no name mapping');
});
