// Examines an output directory that exists already, so that a commit deletes only what a job has
// written.
import { compareStrings, LispingError } from '@lisping/core';
import type { Listing } from '../file-system.ts';
import { contains, resolveLocation } from '../identity.ts';
import { assertMayChange, existsError, isLoad, type DirectoryMode } from '../load-rules/modes.ts';
import { childOf, isSymbolicLink } from '../location.ts';
import { assertNoTableFormat, UnfinishedCommitError } from '../table/checks.ts';
import {
  INTENT,
  isHidden,
  isInternal,
  isPartition,
  LOCK,
  nameOf,
  SUCCESS,
  UNREGISTERED_PREFIX,
} from '../table/names.ts';
import { readDirectory, walkTree, type Directory, type StoredFile } from '../table/tree.ts';

/** Matches the names of the data files of Lisping, Hadoop, Spark and Hive. */
const PART = /^(part-([mr]-)?\d{5,}(-[\da-f-]{36}\S*|(\.\w+)*)|\d{6}_\d+(_copy_\d+)?(\.\w+)*)$/;
/** Matches the names of the data files of other writers, such as DuckDB and Arrow. */
const DATA_FILE = /^data_?\d*\.\w+|\.(parquet|orc|avro)$/;
/** Matches the names of the metadata files that writers put beside the data. */
const METADATA = /^(_SUCCESS|_metadata|_common_metadata|\..+\.crc|.+_\$folder\$)$/;
const HADOOP_DIRECTORY = /^(_temporary|_logs)$/;
/**
 * Matches the directories that Hive, Impala and Spark create in a table, apart from its partitions.
 */
const HIVE_DIRECTORY =
  /^(HIVE_UNION_SUBDIR_\d+|\.(hive|spark)-staging.*|_tmp\..+|_impala_insert_staging)$/;

/**
 * Turns the path of a partition into an example for hints: `day=2026-03-01` becomes `day=VALUE`.
 */
function formOf(partition: string): string {
  return partition.replace(/=[^/]*$/, '=VALUE');
}

export function isPart(path: string): boolean {
  return PART.test(nameOf(path));
}

/** Returns whether a file has a name that some writer gives to the data of a table. */
export function isNamedLikeData(path: string): boolean {
  return isPart(path) || DATA_FILE.test(nameOf(path));
}

export interface WriteOptions {
  readonly mode: DirectoryMode;
  /** True if the command has no flag such as `--overwrite` that a hint could suggest. */
  readonly lacksFlags?: boolean;
  /**
   * Present if a metastore has named the output as the directory of this table, such as
   * `table://shop.sales`. Its files are then data, whatever their names, and the mode `create`
   * accepts it while it has none. The caller compares the output with the table's columns, so old
   * files are not compared.
   */
  readonly tableName?: string | undefined;
}

/**
 * Checks that `mode` allows a commit to `location`, as far as that can be known before the job file
 * is loaded.
 *
 * @throws `LISPING_E_OUTPUT_EXISTS` if `mode` does not allow a commit to `location`.
 */
export async function assertWritable(
  files: Listing,
  location: string,
  options: WriteOptions,
): Promise<void> {
  const { mode, tableName } = options;
  const status = await files.status(location);
  if (status === null) return;
  if (status.kind !== 'directory')
    throw existsError(
      `Output path ${location} exists and is not a directory`,
      'Choose another path.',
    );
  if (isLoad(mode)) return;
  const isInMetastore = tableName !== undefined;
  if (mode.kind === 'replace-unpartitioned')
    await listReplaceable(files, location, '', { partitions: 'refuse', isInMetastore });
  else if (!isInMetastore) await assertOnlyLeftovers(files, location, options);
}

/** Refuses to create an output where a directory exists, unless that holds only leftovers. */
async function assertOnlyLeftovers(
  files: Listing,
  location: string,
  { mode, lacksFlags }: WriteOptions,
): Promise<void> {
  const top = await readDirectory(files, location);
  // An undone commit in S3 can leave its temporary files, and nothing else. So can a desktop.
  const isLeftover = (name: string): boolean => isInternal(name) || top.desktopFiles.includes(name);
  if (top.names.length > 0 && top.names.every(isLeftover)) return;
  const isComplete = top.names.includes(SUCCESS);
  const partitions: string[] = [];
  await walkTree(files, location, [''], ({ subdirectories }) => {
    const partition = subdirectories.find((path) => isPartition(nameOf(path)));
    if (partition !== undefined) partitions.push(partition);
    return isComplete && partitions.length === 0 ? subdirectories : [];
  });
  const [partition] = partitions.sort(compareStrings);
  const mayBeInUse = !isComplete && partition === undefined;
  assertMayChange(mode, {
    subject: `Output directory ${location}`,
    partitionForm: partition === undefined ? null : formOf(partition),
    lacksFlags,
    advice: mayBeInUse ? 'It has no _SUCCESS, so a job may still be writing to it.' : undefined,
  });
}

interface ReplaceableOptions {
  /**
   * What to do with partitions below `top`: throw, list their files, or skip them if `top` is known
   * to be a table.
   */
  readonly partitions: 'refuse' | 'list' | 'skip';
  /**
   * Whether the run's input covers the directory. If so, its files count as table data, whatever
   * their names.
   */
  readonly isRewritten?: boolean | undefined;
  /**
   * Whether a metastore has named the directory. That has the same effect, and also admits Hive's
   * subdirectories.
   */
  readonly isInMetastore?: boolean;
}

/**
 * Lists the files in the directory `top` of an output, which a commit will replace entirely. The
 * files must be job output, so that a mistyped path deletes nothing. A partition may hold any files
 * if it is `top` itself, if `top` has a `_SUCCESS`, or if `isRewritten` is set.
 *
 * @throws `LISPING_E_OUTPUT_EXISTS`, or the errors of `assertNotNested`.
 */
export async function listReplaceable(
  files: Listing,
  location: string,
  top: string,
  { partitions, isRewritten = false, isInMetastore = false }: ReplaceableOptions,
): Promise<StoredFile[]> {
  const found: (readonly StoredFile[])[] = [];
  const isOfWriter = (name: string): boolean =>
    HADOOP_DIRECTORY.test(name) || (isInMetastore && HIVE_DIRECTORY.test(name));
  let isTable = isRewritten || isInMetastore || isPartition(nameOf(top));
  /**
   * Checks that a directory may be replaced, and returns the subdirectories that are replaced with
   * it.
   */
  const check = (directory: Directory): readonly string[] => {
    const names = directory.path.split('/');
    isTable ||= directory.path === top && directory.names.includes(SUCCESS);
    if (names.some(isOfWriter)) return directory.subdirectories;
    if (names.some(isPartition)) {
      if (!isTable) assertDataFiles(location, directory);
      return directory.subdirectories;
    }
    const partition = directory.subdirectories.find((path) => isPartition(nameOf(path)));
    if (partition !== undefined && partitions === 'refuse')
      assertMayChange(
        { kind: 'replace-unpartitioned' },
        {
          subject: `Output directory ${location}`,
          partitionForm: formOf(partition),
        },
      );
    // No query reads a file that lies beside the partitions of a Hive table.
    const areData = isRewritten || (isInMetastore && partition === undefined);
    const unread = directory.files.filter(({ path }) => !areData || isHidden(path));
    const subdirectories = directory.subdirectories.filter((path) => !isOfWriter(nameOf(path)));
    assertJobOutput(
      location,
      { ...directory, files: unread, subdirectories },
      directory.path === top,
    );
    const skips = partitions === 'skip' && isTable;
    return directory.subdirectories.filter((path) => !(skips && isPartition(nameOf(path))));
  };
  await walkTree(files, location, [top], async (directory) => {
    await assertNotNested(files, location, directory);
    // This comes first, so that a mistyped path such as `/` never gets the advice to remove its
    // links.
    const replaced = check(directory);
    assertNoLinks(location, directory);
    found.push(directory.files);
    return replaced;
  });
  return found.flat();
}

/**
 * Throws unless `directory` holds only the output of one run. A subdirectory that is not a
 * partition belongs to the output only if the top directory has a `_SUCCESS` and the subdirectory
 * has none. Without this rule, a directory that holds the outputs of several runs could be deleted.
 */
function assertJobOutput(location: string, directory: Directory, isTop: boolean): void {
  const other = directory.files.find(({ path }) => !isJobOutput(path));
  if (other !== undefined) refuse(location, `it contains ${other.path}, which is not job output`);
  const isComplete = directory.names.includes(SUCCESS);
  if (isComplete && !isTop)
    refuse(location, `it contains ${directory.path}, the output of another run`);
  const member = directory.subdirectories.find((path) => !isPartition(nameOf(path)));
  if (member !== undefined && isTop && !isComplete)
    refuse(
      location,
      `it contains the directory ${member}, and no _SUCCESS shows that one run wrote it all`,
    );
}

/**
 * Refuses to replace a directory that is a symbolic link. A commit would remove only the link, and
 * so leave the old rows at its target. The output itself may be a link, since a commit replaces
 * only its entries.
 */
function assertNoLinks(location: string, { path, subdirectories }: Directory): void {
  const replaced = path === '' ? subdirectories : [path, ...subdirectories];
  const link = replaced.map((each) => childOf(location, each)).find(isSymbolicLink);
  if (link === undefined) return;
  throw existsError(
    `Cannot replace ${link}: it is a symbolic link, so its old rows would stay in ${resolveLocation(link)}`,
    'Remove the link, move that directory into its place, and run the command again.',
  );
}

function assertDataFiles(location: string, { files }: Directory): void {
  const other = files.find(({ path }) => !isJobOutput(path) && !isNamedLikeData(path));
  if (other !== undefined)
    refuse(location, `it has no _SUCCESS, and ${other.path} is not named like the data of a table`);
}

function isJobOutput(path: string): boolean {
  const name = nameOf(path);
  return isPart(path) || METADATA.test(name) || name.startsWith(UNREGISTERED_PREFIX);
}

function refuse(location: string, reason: string): never {
  const hint = 'Choose another output directory, or delete this one manually.';
  throw existsError(`Cannot overwrite ${location}: ${reason}`, hint);
}

/**
 * Checks that a directory that a commit may change is not a separate table: one with a transaction
 * log, such as Delta Lake, or a subdirectory with its own lock or intent.
 *
 * @throws `LISPING_E_TABLE_FORMAT`, or `UnfinishedCommitError` if the subdirectory has its own
 * commit.
 */
export async function assertNotNested(
  files: Listing,
  location: string,
  { path, names }: Directory,
): Promise<void> {
  const directory = childOf(location, path);
  await assertNoTableFormat(files, directory, 'write', names);
  if (path !== '' && (names.includes(LOCK) || names.includes(INTENT)))
    throw new UnfinishedCommitError(directory);
}

/** @throws `LISPING_E_FILE` if replacing the directory `output` would delete one of `locations`. */
export function assertOutputExcludes(output: string, locations: readonly string[]): void {
  const inside = locations.find((location) => contains(output, location));
  if (inside === undefined) return;
  const message = `Overwriting ${output} would delete ${inside}, which is inside it`;
  throw new LispingError('LISPING_E_FILE', message, { hint: 'Choose another output directory.' });
}

export function createdMeanwhileError(location: string): LispingError {
  return existsError(
    `Output directory ${location} was created by another process while the job was running`,
  );
}
