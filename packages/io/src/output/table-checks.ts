// Refuses directories whose files are not the rows of their table: those of a table format with its
// own log, and those in the middle of a commit.
import { errorCode, LispingError } from '@lisping/core';
import type { FileSystem, Listing } from '../file-system.ts';
import { inParallel } from '../in-parallel.ts';
import { childOf, isWithin } from '../location.ts';
import { readRecord, repairCommand } from './table.ts';

export type Access = 'read' | 'write';

/** The entry that marks the root of a table, by format. */
const MARKERS = { 'Delta Lake': '_delta_log', Hudi: '.hoodie', Iceberg: 'metadata' };
/** The names that Iceberg's catalogs give to the files in `metadata`. */
const ICEBERG_METADATA = /^(v\d+|(\d+-)?[\da-f-]{36})(\.gz)?\.metadata\.json(\.gz)?$/;
const DENIED = ['LISPING_E_INPUT_READ', 'LISPING_E_HDFS_DENIED', 'LISPING_E_S3_DENIED'];

const HINTS: Readonly<Record<Access, string>> = {
  read: "Its files can hold deleted rows, and only the table's log says which. Export the table as plain Parquet, with Spark or DuckDB, and read the export.",
  write:
    "A change to its files would corrupt it. Write to a directory outside the table, and load that with the table's own tools.",
};

/**
 * `names` are the entries of `directory`. Without them, the markers are looked up one by one, which
 * also works in a directory that is very large or may not be listed.
 *
 * @throws `LISPING_E_TABLE_FORMAT` if `directory` is the root of a Delta Lake, Hudi or Iceberg table.
 */
export async function assertNoTableFormat(
  files: Listing,
  directory: string,
  access: Access,
  names?: readonly string[],
): Promise<void> {
  const hasMarker = async (format: string, marker: string): Promise<boolean> => {
    if (names?.includes(marker) === false) return false;
    const location = childOf(directory, marker);
    if (format !== 'Iceberg') return (await files.status(location)) !== null;
    return (await files.list(location))?.some(({ name }) => ICEBERG_METADATA.test(name)) ?? false;
  };
  const markers = Object.entries(MARKERS);
  await inParallel(markers.length, markers, async ([format, marker]) => {
    if ((await unlessDenied(hasMarker(format, marker))) !== true) return;
    const article = format === 'Iceberg' ? 'an' : 'a';
    const message = `Cannot ${access} in ${directory}: it is ${article} ${format} table`;
    throw new LispingError('LISPING_E_TABLE_FORMAT', message, { hint: HINTS[access] });
  });
}

/**
 * `marker` is the name of the lock or the intent. Both say which directory of the table is changing.
 *
 * @throws `LISPING_E_TABLE_INCOMPLETE` if a commit to `directory` affects one of the `paths` below it.
 */
export async function assertNoCommit(
  files: Pick<FileSystem, 'status' | 'read'>,
  directory: string,
  paths: readonly string[],
  marker: string,
): Promise<void> {
  const record = await unlessDenied(readRecord(files, childOf(directory, marker)));
  if (record === null) return;
  const output = typeof record['output'] === 'string' ? record['output'] : '';
  if (paths.some((path) => isWithin(path, output) || isWithin(output, path)))
    throw unfinishedCommitError(directory);
}

export function unfinishedCommitError(table: string): LispingError {
  const message = `A commit to ${table} is in progress, or was interrupted`;
  return new LispingError('LISPING_E_TABLE_INCOMPLETE', message, {
    hint: `Try again after this command, which waits for a running commit, and completes or undoes an interrupted one:\n${repairCommand(table)}`,
  });
}

/** A user may have access to a directory, but not to those above it. */
async function unlessDenied<T>(operation: Promise<T>): Promise<T | null> {
  try {
    return await operation;
  } catch (error) {
    if (DENIED.includes(errorCode(error))) return null;
    throw error;
  }
}
