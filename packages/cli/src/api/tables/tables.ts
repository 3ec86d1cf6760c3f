// The public functions that maintain a Delta Lake or Iceberg table. They import their
// implementation on demand, because every job file that imports `lisping` also imports this module.
import type {
  CompactResult,
  RestoreResult,
  TableVersion,
  VacuumResult,
} from '@lisping/storage/tables';
import type { CompactOptions, RestoreOptions, TableOptions, VacuumOptions } from './options.ts';

/**
 * Lists the versions of a table, newest first. `table` is a directory or `table://NAMESPACE.NAME`.
 *
 * @throws `LISPING_E_INPUT_MISSING` if there is no such table, or `LISPING_E_TABLE_FORMAT`.
 * @example
 * const { versions } = await tableHistory('lake/sales');
 * console.log(versions[0]);
 * // { version: '7', time: '2026-03-01T12:00:00.000Z', mode: 'append', … }
 */
export async function tableHistory(
  table: string,
  options: TableOptions = {},
): Promise<{ readonly versions: readonly TableVersion[] }> {
  const { readHistory } = await import('./upkeep.ts');
  return { versions: await readHistory(table, options) };
}

/**
 * Gives a table the rows and the append names of another version, or of a time such as
 * `2026-03-01T12:00:00Z`. The schema stays. No file is copied or deleted, so a second restore can
 * undo the first.
 *
 * @throws `LISPING_E_INPUT_MISSING` if the version or one of its files is gone,
 * `LISPING_E_TABLE_MISMATCH` if its files no longer fit the schema or have a column that it lacks,
 * `LISPING_E_USAGE` for a version from before the retention without `force`, or
 * `LISPING_E_OUTPUT_TAKEN` if another commit comes first.
 * @example
 * await restoreTable('lake/sales', '6');
 */
export async function restoreTable(
  table: string,
  version: string,
  options: RestoreOptions = {},
): Promise<RestoreResult> {
  const { restoreVersion } = await import('./upkeep.ts');
  return await restoreVersion(table, version, options);
}

/**
 * Deletes the files that only old versions of a table need, for good. A data file that no version
 * lists is deleted only when it is also 7 days old, so loads may run at the same time. Nothing is
 * deleted if the directory also has another table's metadata. `leftFiles` lists the expired files
 * that remain.
 *
 * @throws `LISPING_E_USAGE` for a short `retain` without `force`, `LISPING_E_INPUT_MISSING` if a
 * current file is missing, or `LISPING_E_TABLE_FORMAT`. Nothing has been deleted then.
 * @example
 * const { files } = await vacuumTable('lake/sales', { retain: '30d', dryRun: true });
 */
export async function vacuumTable(
  table: string,
  options: VacuumOptions = {},
): Promise<VacuumResult> {
  const { deleteOldFiles } = await import('./upkeep.ts');
  return await deleteOldFiles(table, options);
}

/**
 * Merges the small files of a table, in each partition that has several. The rows stay the same,
 * and the commit says so. Appends may therefore run at the same time, and a range such as
 * `sales@3..` skips the commit. If there is nothing to merge, nothing is committed.
 *
 * @throws `LISPING_E_TABLE_FORMAT` for a feature or a type that Lisping cannot write,
 * `LISPING_E_RECORD` for a value that it cannot copy exactly, or `LISPING_E_OUTPUT_TAKEN` if
 * another commit changes the small files or the schema first.
 * @example
 * const { commit } = await compactTable('lake/sales');
 * console.log(commit); // { version: '8', addedFiles: 1, removedFiles: 240, … }
 */
export async function compactTable(
  table: string,
  options: CompactOptions = {},
): Promise<CompactResult> {
  const { mergeSmallFiles } = await import('./upkeep.ts');
  return await mergeSmallFiles(table, options);
}
