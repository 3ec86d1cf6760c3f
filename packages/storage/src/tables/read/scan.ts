// Turns a lake table into the list of Parquet files that a run reads. Each file carries the table's
// columns, its partition values and its deleted rows, so a task never reads the table's metadata.
//
// Files that cannot pass the program's filters are left out. For example, a filter on `id > 100`
// skips a file whose statistics give a maximum `id` of 80.
import { compareStrings, type InputDirectory, type TableFile } from '@lisping/core';
import { requestAll, type FileRef } from '@lisping/storage/io';
import { MetadataBudget } from '../metadata/budget.ts';
import { findFile, type ReadableFiles } from '../metadata/files.ts';
import type { DataFile, LakeTable } from '../lake-table.ts';
import { describePartition, rootPathOf, type FileFilter } from '../table.ts';

/**
 * Returns the files of a table that the filter does not reject, sorted by location. Their order in
 * a log changes with each checkpoint, and must not decide a run's output.
 *
 * @throws `LISPING_E_INPUT_MISSING` if such a file is missing, or `LISPING_E_TABLE_FORMAT`.
 */
export async function scanTable(
  files: ReadableFiles,
  table: LakeTable,
  filter?: FileFilter,
): Promise<FileRef[]> {
  const kept = filter === undefined ? table.files : await selectFiles(table, filter);
  const sorted = kept.toSorted((a, b) => compareStrings(a.location, b.location));
  return await requestAll(sorted, createFileScanner(files, table));
}

/**
 * Returns true if a table has partitions, and the filter rejects each of them. The range of a
 * column counts only if partitions derive from it, as Iceberg's `day(at)` does from `at`.
 */
export async function rejectsAllPartitions(table: LakeTable, filter: FileFilter): Promise<boolean> {
  const sources = new Set(table.files.flatMap(({ partitionColumns }) => partitionColumns));
  if (sources.size === 0) return false;
  const remaining = await selectFiles(table, {
    comparedColumns: filter.comparedColumns.filter((name) => sources.has(name)),
    rejects: (items) => filter.rejects(items),
  });
  return remaining.length === 0;
}

/**
 * Returns a function that describes a file of a table to a task. All its calls share one limit for
 * deleted rows.
 */
export function createFileScanner(
  files: ReadableFiles,
  table: LakeTable,
): (file: DataFile) => Promise<FileRef> {
  const budget = new MetadataBudget();
  return async ({ location, constants, readDeletedRows }) => {
    const deletedRows = (await readDeletedRows?.()) ?? '';
    budget.charge(deletedRows, location);
    const metadata: TableFile = {
      root: rootPathOf(table),
      columns: table.columns,
      constants,
      ...(deletedRows !== '' && { deletedRows }),
      ...(table.kind === 'Iceberg' && { ignoresFileCalendar: true }),
    };
    return { ...(await findFile(files, location)), base: { table: metadata } };
  };
}

/**
 * Returns the files that may have rows which pass the filter. It tests each partition once, by its
 * values, and then each remaining file by the ranges of its columns.
 */
async function selectFiles(table: LakeTable, filter: FileFilter): Promise<DataFile[]> {
  const describe = ({ constants }: DataFile): InputDirectory => describePartition(table, constants);
  const keyOf = ({ constants }: DataFile): string => JSON.stringify(constants);
  const examples = [...new Map(table.files.map((file) => [keyOf(file), file]))];
  const partitionVerdicts = await filter.rejects(examples.map(([, file]) => describe(file)));
  const rejectedKeys = new Set(
    examples.filter((_, at) => partitionVerdicts[at]).map(([key]) => key),
  );
  const remaining = table.files.filter((file) => !rejectedKeys.has(keyOf(file)));

  const compared = table.columns.filter(({ name }) => filter.comparedColumns.includes(name));
  if (compared.length === 0) return remaining;
  const ranged = remaining
    .map((file) => ({ file, ranges: file.rangesOf(compared) }))
    .filter(({ ranges }) => ranges.size > 0);
  const fileVerdicts = await filter.rejects(
    ranged.map(({ file, ranges }) => ({ ...describe(file), ranges })),
  );
  const rejectedFiles = new Set(ranged.filter((_, at) => fileVerdicts[at]).map(({ file }) => file));
  return remaining.filter((file) => !rejectedFiles.has(file));
}
