// Finds the table to which an output belongs, and names the files that a commit keeps in it:
//
//   _lisping.lock         the process that may change the table (commit/lock.ts)
//   _lisping.socket-ID    on a local disk, shows whether that process is alive
//   _lisping.fence-ID/    in HDFS, the directory through which that process makes its changes (commit/fence.ts)
//   _lisping.intent       the changes of a commit that has not ended (commit/journal.ts)
//   _lisping.commit-ID/   that commit's progress markers, and the files that it replaces
//   _lisping.receipt-ID   shows that a run of `lisping submit` has committed (output/tracking.ts)
//
// Hadoop, Hive and Spark skip these names. None of them outlasts the run.
import { errorCode, parseJson, shellQuote } from '@lisping/core';
import { parsePartitionName } from '@lisping/core/formats/partitions';
import { fileAt, readAll, type FileSystem } from '../file-system.ts';
import { ancestorsOf } from '../identity.ts';
import { isHdfs } from '../stores.ts';

export const SUCCESS = '_SUCCESS';
export const LOCK = '_lisping.lock';
export const SOCKET_PREFIX = '_lisping.socket-';
export const FENCE_PREFIX = '_lisping.fence-';
export const RECEIPT_PREFIX = '_lisping.receipt-';
export const INTENT = '_lisping.intent';
export const COMMIT_PREFIX = '_lisping.commit-';
/**
 * Starts the name of a file that a run commits with its data, and deletes once a Hive metastore
 * knows that data.
 */
export const UNREGISTERED_PREFIX = '_lisping-unregistered-';

/**
 * An output directory, as a part of a table. An output without partitions is a table of its own.
 */
export interface TableOutput {
  /** The location of the table. */
  readonly table: string;
  /** The path of the output within the table: '', or partitions such as `year=2026/month=3`. */
  readonly output: string;
}

/**
 * Returns the table that `location` belongs to: the nearest directory, from `location` upward, that
 * is not a partition. Commits to `sales` and to `sales/day=1` can change the same files, so both
 * belong to one table.
 */
export function tableOf(location: string): TableOutput {
  const table = ancestorsOf(location).find(({ directory }) => !isPartition(nameOf(directory)));
  if (table === undefined || table.path === '') return { table: location, output: '' };
  return { table: table.directory, output: table.path };
}

/** Returns whether a directory with this name is a partition. */
export function isPartition(name: string): boolean {
  return !name.startsWith('.') && parsePartitionName(name) !== null;
}

/** Returns the last component of a path. */
export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Returns whether the last name of a path is one that input paths skip. */
export function isHidden(path: string): boolean {
  return /^\.|^_[^=]*$|\._COPYING_$/.test(nameOf(path));
}

/** Returns whether a name is that of a workspace or a temporary file. */
export function isWorkspace(name: string): boolean {
  return /^\.lisping-[^=]*$/.test(name);
}

/** Returns whether a name is that of a commit's file, or of a workspace or temporary file. */
export function isInternal(name: string): boolean {
  return /^_lisping\.[^=]*$/.test(name) || isWorkspace(name);
}

/**
 * Reads a JSON object that another process may replace or delete at any time. Returns null if the
 * file does not exist, and an empty object if it is malformed.
 */
export async function readRecord(
  files: Pick<FileSystem, 'status' | 'read'>,
  location: string,
): Promise<Readonly<Record<string, unknown>> | null> {
  for (;;) {
    const status = await files.status(location);
    if (status === null) return null;
    try {
      const bytes = await readAll(files, fileAt(location, status));
      const record = parseJson(Buffer.from(bytes).toString());
      return typeof record === 'object' ? { ...record } : {};
    } catch (error) {
      if (errorCode(error) !== 'LISPING_E_INPUT_CHANGED') throw error;
      if ((await files.status(location))?.version === status.version) throw error;
    }
  }
}

/** The flags of `lisping repair`. */
export interface RepairFlags {
  /** The ids of lock owners that the user has declared dead. */
  readonly takeOver?: readonly string[] | undefined;
  /** The NameNode of a table in HDFS, if the user has specified one. */
  readonly nameNode?: string | undefined;
}

/** Returns the command that repairs a table. Hints put this command last, on a line of its own. */
export function repairCommand(
  table: string,
  { takeOver = [], nameNode }: RepairFlags = {},
): string {
  const flags = takeOver.flatMap((id) => ['--take-over', id]);
  return commandOn(table, ['repair', table, ...flags], nameNode);
}

/**
 * Returns a `lisping` command line with the arguments `words`. Adds `--namenode` if `location` is
 * in HDFS.
 */
export function commandOn(
  location: string,
  words: readonly string[],
  nameNode: string | undefined,
): string {
  const flags = isHdfs(location) && nameNode !== undefined ? ['--namenode', nameNode] : [];
  return ['lisping', ...words, ...flags].map(shellQuote).join(' ');
}
