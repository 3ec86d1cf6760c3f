// The loads with which tests change copies of the tables in `storage/testdata/tables`.
import { fromRows, parquet, read, run } from 'lisping';
import { describe, expect, test } from 'vitest';
import type { ServedCatalog } from '../../../packages/storage/test/tables/support/catalog-server.ts';
import {
  copySparkTable,
  readSparkRows,
} from '../../../packages/storage/test/tables/support/spark-tables.ts';
import { sortById } from './sorted-rows.ts';

export const format = parquet({ schema: { id: 'int', day: 'string' } });
export const table = read('t', format);
export const NEW_ROW = { id: 100, day: 'a' };
export const load = fromRows([NEW_ROW]).write(format);
export const readRows = (input: string) => sortById(run(table, { input }));
export const append = (output: string) => run(load, { output, append: 'new' });
export const deleteFirstRow = (output: string) =>
  run(table.deleteWhere(({ id }) => id === 0).write(format), {
    input: output,
    output,
    update: true,
  });

/** Declares the tests that a load revives no deleted row of these tables. */
export function testKeepsDeletes(catalog: ServedCatalog, ...names: string[]): void {
  describe.each(names)('%s keeps its deletes', (name) => {
    const old = readSparkRows(name);

    test('in an update and an append', async () => {
      const output = await copySparkTable(name, catalog);
      await deleteFirstRow(output);
      await append(output);
      expect(await readRows(output)).toEqual([...old.slice(1), NEW_ROW]);
    });

    test('when a partition is replaced', async () => {
      const output = await copySparkTable(name, catalog);
      const { commit } = await run(load, { output, overwritePartitions: 'written' });
      const kept = old.filter(({ day }) => day === 'b');
      expect(await readRows(output)).toEqual([...kept, NEW_ROW]);
      expect(commit).toMatchObject({ removedRows: old.length - kept.length });
    });
  });
}
