// Refuses directories whose files may not match the table's committed rows: tables with their own
// transaction log, such as Delta Lake, and tables in the middle of a commit.
import { LispingError } from '@lisping/core';
import { nullOnErrorCode } from '../expected-errors.ts';
import type { FileSystem, Listing } from '../file-system.ts';
import { ancestorsOf } from '../identity.ts';
import { inParallel } from '../in-parallel.ts';
import { childOf, isWithin } from '../location.ts';
import { nameOf, readRecord, repairCommand, type RepairFlags } from './names.ts';

export type Access = 'read' | 'write';

/** Maps each entry that marks the root of a table format to a description of that format. */
const MARKERS = {
  _delta_log: 'a Delta Lake table',
  '.hoodie': 'a Hudi table',
  metadata: 'an Iceberg table',
  _spark_metadata: 'the output of a Spark stream, whose log is _spark_metadata',
};
/** The names that Iceberg's catalogs give to the files in `metadata`. */
export const ICEBERG_METADATA: RegExp =
  /^(v\d+|(\d+-)?[\da-f-]{36})(\.gz)?\.metadata\.json(\.gz)?$/;
/**
 * Matches the directories of Hive's transactional tables. The capture group is the first write id.
 */
const HIVE_DIRECTORY = /^(?:base|(?:delete_)?delta(?=_\d+_\d))_(\d+)(?:_v?\d+)*$/;
const HIVE_ID_DIGITS = 7;
const HIVE_FILE = /^(bucket_\d+|\d{6}_\d+|_orc_acid_version|_metadata_acid)/;
const DENIED = [
  'LISPING_E_FILE',
  'LISPING_E_INPUT_READ',
  'LISPING_E_HDFS_DENIED',
  'LISPING_E_S3_DENIED',
] as const;

const HINTS: Readonly<Record<Access, string>> = {
  read: "Its files can hold deleted or uncommitted rows, and only the table's log says which. Export the table as plain Parquet, with the program that has written it, and read the export.",
  write:
    "A change to its files would corrupt it. Write to a directory outside the table, and load that with the table's own tools.",
};

/** Lisping reads and writes these two formats, but only as whole tables. */
const HINTS_BY_MARKER: Readonly<Record<string, Record<Access, (table: string) => string>>> = {
  _delta_log: {
    read: (table) =>
      `Only its log says which files hold its rows. Pass the whole table, ${table}, as the input, and select rows with filter().`,
    write: (table) =>
      `Only \`lisping run\` and \`lisping submit\` write to it, with the whole table, ${table}, as the output. To replace one partition, name it in \`--overwrite-partitions\`.`,
  },
  metadata: {
    read: () =>
      'Only its current metadata says which files hold its rows. Pass table://NAMESPACE.NAME with a REST catalog, or the *.metadata.json file that its catalog names, and select rows with filter().',
    write: () =>
      'Lisping writes to an Iceberg table only through a REST catalog. Pass table://NAMESPACE.NAME as the output.',
  },
};

/**
 * @throws `LISPING_E_TABLE_FORMAT` if the new or existing Delta Lake table `root` would lie within
 * another table.
 */
export async function assertNotInTable(files: Listing, root: string): Promise<void> {
  const outer = ancestorsOf(root).slice(1);
  await Promise.all(outer.map(({ directory }) => assertNoTableFormat(files, directory, 'write')));
}

/**
 * Checks that `directory` is not managed by a table format, such as Delta Lake or Iceberg. `names`
 * are the entries of `directory`. Without `names`, the markers are looked up one by one, which also
 * works if the directory is very large or the user may not list it.
 *
 * @throws `LISPING_E_TABLE_FORMAT` if `directory` is the root of a table that has a transaction
 * log.
 */
export async function assertNoTableFormat(
  files: Listing,
  directory: string,
  access: Access,
  names?: readonly string[],
): Promise<void> {
  const refuse = (table: string, hint = HINTS[access]): never => {
    const message = `Cannot ${access} the files of ${directory} directly: it is ${table}`;
    throw new LispingError('LISPING_E_TABLE_FORMAT', message, { hint });
  };
  const hasMarker = async (marker: string): Promise<boolean> => {
    if (names?.includes(marker) === false) return false;
    const location = childOf(directory, marker);
    if (marker !== 'metadata') return (await files.status(location)) !== null;
    return (await files.list(location))?.some(({ name }) => ICEBERG_METADATA.test(name)) ?? false;
  };
  const markers = Object.entries(MARKERS);
  await inParallel(markers.length, markers, async ([marker, table]) => {
    if ((await unlessDenied(hasMarker(marker))) === true)
      refuse(table, HINTS_BY_MARKER[marker]?.[access](directory));
  });
  const inside = (names ?? []).filter((name) => HIVE_DIRECTORY.test(name));
  for (const location of [directory, ...inside.map((name) => childOf(directory, name))]) {
    if ((await unlessDenied(isHiveTransaction(files, location))) === true)
      refuse(`part of a transactional Hive table, as ${nameOf(location)} shows`);
  }
}

/**
 * Returns true if `location` is a base or delta directory of a transactional Hive table. A name
 * such as `base_2025` is not enough: the id must have Hive's seven digits, or a file must have one
 * of Hive's names.
 */
async function isHiveTransaction(files: Listing, location: string): Promise<boolean> {
  const [, id] = HIVE_DIRECTORY.exec(nameOf(location)) ?? [];
  const entries = id === undefined ? null : await files.list(location);
  if (entries === null) return false;
  return id?.length === HIVE_ID_DIGITS || entries.some(({ name }) => HIVE_FILE.test(name));
}

/**
 * Checks that no commit to the table `directory` overlaps `paths`. `recordName` is the name of the
 * file to read: the table's lock, or the intent in which a commit lists its changes. Both record
 * which output of the table is changing.
 *
 * @throws `UnfinishedCommitError` if a commit to `directory` affects one of the `paths` below it.
 */
export async function assertNoCommit(
  files: Pick<FileSystem, 'status' | 'read'>,
  directory: string,
  paths: readonly string[],
  recordName: string,
): Promise<void> {
  const record = await unlessDenied(readRecord(files, childOf(directory, recordName)));
  if (record === null) return;
  const output = typeof record['output'] === 'string' ? record['output'] : '';
  if (paths.some((path) => isWithin(path, output) || isWithin(output, path)))
    throw new UnfinishedCommitError(directory);
}

/**
 * Thrown when an unfinished commit to `table` blocks an operation. `retryAfterCommits` retries on
 * this error.
 */
export class UnfinishedCommitError extends LispingError {
  readonly table: string;

  constructor(table: string, flags?: RepairFlags) {
    super('LISPING_E_TABLE_INCOMPLETE', `A commit to ${table} was interrupted`, {
      hint: `The next run into the table completes or undoes the commit, and so does this command:\n${repairCommand(table, flags)}`,
    });
    this.table = table;
  }
}

/**
 * Returns the result of `operation`, or null if permission is denied. A user may have access to a
 * directory, but not to its ancestors.
 */
export async function unlessDenied<T>(operation: Promise<T>): Promise<T | null> {
  return await nullOnErrorCode(operation, ...DENIED);
}
