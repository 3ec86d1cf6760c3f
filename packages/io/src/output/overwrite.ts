// The rules for an output directory that exists already, on any file system.
import { compareStrings, LispingError } from '@lisping/core';
import type { Listing } from '../file-system.ts';
import { isHidden } from '../input/walk.ts';
import { canonical, childOf } from '../location.ts';
import { assertNoTableFormat, UnfinishedCommitError } from './table-checks.ts';
import { INTENT, isInternal, isPartition, LOCK, nameOf, SUCCESS } from './table.ts';
import { readDirectory, walkTree, type Directory, type StoredFile } from './tree.ts';

/**
 * What a commit may replace:
 *
 * - `unsupported`: nothing, and the command has no flag for it that a hint could suggest;
 * - `nothing`: the output must not exist;
 * - `files`: all of an output that has no partitions;
 * - `written`: the partitions that get rows, and each output without partitions;
 * - `named`: the partitions that the user has named, and each output without partitions;
 * - `all`: everything.
 */
export type OverwriteMode = 'unsupported' | 'nothing' | 'files' | 'written' | 'named' | 'all';

/** What the user allows a commit to do. */
export interface OverwriteRules {
  readonly mode: OverwriteMode;
  /** In the mode `named`: the partitions to replace, as paths below the output, such as `sales/month=2026-03`. */
  readonly namedPartitions?: readonly string[] | undefined;
  /** In the mode `all`: whether a run that reads the table may change the table's columns. */
  readonly overwriteSchema?: boolean | undefined;
}

/** The options of `run()` and `submit()` for an output that exists. */
export interface OverwriteOptions {
  /**
   * Replaces an existing output directory once the job has succeeded. The directory must hold only job
   * output, and no partitions. [default: false]
   */
  readonly overwrite?: boolean | undefined;
  /**
   * Loads into a table, which may already exist, and which the run may also read. Takes precedence over
   * `overwrite`.
   *
   * An array such as `['day=2026-03-01']` replaces exactly those partitions, even if the run writes no rows to
   * them. A row for any other partition fails the run. `written` replaces each partition that gets rows, and
   * keeps the others. Neither form appends to a partition, and both replace an unpartitioned output entirely.
   * `all` replaces the whole table.
   */
  readonly overwritePartitions?: 'written' | 'all' | readonly string[] | undefined;
  /**
   * Lets a run that reads its table drop or retype columns, or change the format. It requires
   * `overwritePartitions: 'all'`. [default: false]
   */
  readonly overwriteSchema?: boolean | undefined;
  /**
   * Adds the rows to a Delta Lake or Iceberg table, unless the table already has a change with this name. So a run can be
   * repeated safely. Name the change after its input, such as `sales-2026-03-02`.
   */
  readonly append?: string | undefined;
  /** Creates the output as a Delta Lake table, if it does not exist. [default: false] */
  readonly delta?: boolean | undefined;
}

export function overwriteRulesOf(options: OverwriteOptions): OverwriteRules {
  const { overwrite, overwritePartitions, overwriteSchema } = options;
  if (typeof overwritePartitions === 'object')
    return { mode: 'named', namedPartitions: overwritePartitions };
  return { mode: overwritePartitions ?? (overwrite ? 'files' : 'nothing'), overwriteSchema };
}

/** Returns whether a commit keeps the partitions that it does not replace, so that loads can share a table. */
export function keepsPartitions(mode: OverwriteMode): boolean {
  return mode === 'written' || mode === 'named';
}

/** Returns whether the mode is a form of `--overwrite-partitions`. */
export function isLoad(mode: OverwriteMode): boolean {
  return mode === 'all' || keepsPartitions(mode);
}

/** Matches the names of the data files of Lisping, Hadoop, Spark and Hive. */
const PART = /^(part-([mr]-)?\d{5,}(-[\da-f-]{36}\S*|(\.\w+)*)|\d{6}_\d+(_copy_\d+)?(\.\w+)*)$/;
/** Matches the names of the data files of other writers, such as DuckDB and Arrow. */
const DATA_FILE = /^data_?\d*\.\w+|\.(parquet|orc|avro)$/;
/** Matches the names of the metadata files that writers put beside the data. */
const METADATA = /^(_SUCCESS|_metadata|_common_metadata|\..+\.crc|.+_\$folder\$)$/;
const HADOOP_DIRECTORY = /^(_temporary|_logs)$/;

/** Returns the hint that explains `--overwrite-partitions`. `partition` is an existing partition, for the example. */
function partitionsHint(partition: string): string {
  const example = partition.replace(/=[^/]*$/, '=VALUE');
  return `To load one partition, name it: \`--overwrite-partitions ${example}\`. For a backfill, \`--overwrite-partitions written\` replaces each partition that gets rows. A replaced partition loses its old rows: nothing is appended. To delete every old partition instead, pass \`--overwrite-partitions all\`.`;
}

export function isPart(path: string): boolean {
  return PART.test(nameOf(path));
}

/** Returns whether a file has a name that some writer gives to the data of a table. */
export function isNamedLikeData(path: string): boolean {
  return isPart(path) || DATA_FILE.test(nameOf(path));
}

/**
 * Checks that `mode` allows a commit to `location`, as far as that can be known before the job file is loaded.
 *
 * @throws `LISPING_E_OUTPUT_EXISTS` if `mode` does not allow a commit to `location`.
 */
export async function assertWritable(
  files: Listing,
  location: string,
  mode: OverwriteMode,
): Promise<void> {
  const status = await files.status(location);
  if (status === null) return;
  if (status.kind !== 'directory')
    throw existsError(
      `Output path ${location} exists and is not a directory`,
      'Choose another path.',
    );
  if (isLoad(mode)) return;
  if (mode === 'files') {
    await listReplaceable(files, location, '', { partitions: 'refuse' });
    return;
  }
  const top = await readDirectory(files, location);
  // An undone commit in S3 can leave its temporary files, and nothing else.
  if (top.names.length > 0 && top.names.every(isInternal)) return;
  const hint = mode === 'nothing' ? await overwriteHint(files, location, top) : undefined;
  throw existsError(`Output directory ${location} already exists`, hint);
}

async function overwriteHint(files: Listing, location: string, top: Directory): Promise<string> {
  const isComplete = top.names.includes(SUCCESS);
  const partitions: string[] = [];
  await walkTree(files, location, [''], ({ subdirectories }) => {
    const partition = subdirectories.find((path) => isPartition(nameOf(path)));
    if (partition !== undefined) partitions.push(partition);
    return isComplete && partitions.length === 0 ? subdirectories : [];
  });
  const [partition] = partitions.sort(compareStrings);
  if (partition !== undefined) return partitionsHint(partition);
  const hint = 'Choose another directory, or pass `--overwrite`, which deletes the old files.';
  return isComplete ? hint : `It has no _SUCCESS, so a job may still be writing to it. ${hint}`;
}

interface ReplaceableOptions {
  /**
   * What to do with partitions below `top`: throw, list their files, or skip them if `top` is known to be a
   * table.
   */
  readonly partitions: 'refuse' | 'list' | 'skip';
  /** Whether the run's input covers the directory. If so, its files count as table data, whatever their names. */
  readonly isRewritten?: boolean | undefined;
}

/**
 * Lists the files in the directory `top` of an output, which a commit will replace entirely. The files must be
 * job output, so that a mistyped path deletes nothing. A partition may hold any files if it is `top` itself, if
 * `top` has a `_SUCCESS`, or if `isRewritten` is set.
 *
 * @throws `LISPING_E_OUTPUT_EXISTS`, or the errors of `assertNotNested`.
 */
export async function listReplaceable(
  files: Listing,
  location: string,
  top: string,
  { partitions, isRewritten = false }: ReplaceableOptions,
): Promise<StoredFile[]> {
  const found: (readonly StoredFile[])[] = [];
  let isTable = isRewritten || isPartition(nameOf(top));
  await walkTree(files, location, [top], async (directory) => {
    await assertNotNested(files, location, directory);
    found.push(directory.files);
    const names = directory.path.split('/');
    isTable ||= directory.path === top && directory.names.includes(SUCCESS);
    if (names.some((name) => HADOOP_DIRECTORY.test(name))) return directory.subdirectories;
    if (names.some(isPartition)) {
      if (!isTable) assertDataFiles(location, directory);
      return directory.subdirectories;
    }
    const partition = directory.subdirectories.find((path) => isPartition(nameOf(path)));
    if (partition !== undefined && partitions === 'refuse') {
      const message = `Cannot overwrite ${location}: it holds partitions, such as ${partition}`;
      throw existsError(message, partitionsHint(partition));
    }
    const unread = directory.files.filter(({ path }) => !isRewritten || isHidden(path));
    assertJobOutput(location, { ...directory, files: unread }, directory.path === top);
    const skips = partitions === 'skip' && isTable;
    return directory.subdirectories.filter((path) => !(skips && isPartition(nameOf(path))));
  });
  return found.flat();
}

/**
 * Throws unless `directory` holds only the output of one run. A subdirectory that is not a partition belongs to
 * the output only if the top directory has a `_SUCCESS` and the subdirectory has none. Without this rule, a
 * directory that holds the outputs of several runs could be deleted.
 */
function assertJobOutput(location: string, directory: Directory, isTop: boolean): void {
  const other = directory.files.find(({ path }) => !isJobOutput(path));
  if (other !== undefined) refuse(location, `it contains ${other.path}, which is not job output`);
  const isComplete = directory.names.includes(SUCCESS);
  if (isComplete && !isTop)
    refuse(location, `it contains ${directory.path}, the output of another run`);
  const member = directory.subdirectories.find(
    (path) => !isPartition(nameOf(path)) && !HADOOP_DIRECTORY.test(nameOf(path)),
  );
  if (member !== undefined && isTop && !isComplete)
    refuse(
      location,
      `it contains the directory ${member}, and no _SUCCESS shows that one run wrote it all`,
    );
}

function assertDataFiles(location: string, { files }: Directory): void {
  const other = files.find(({ path }) => !isJobOutput(path) && !isNamedLikeData(path));
  if (other !== undefined)
    refuse(location, `it has no _SUCCESS, and ${other.path} is not named like the data of a table`);
}

function isJobOutput(path: string): boolean {
  return isPart(path) || METADATA.test(nameOf(path));
}

function refuse(location: string, reason: string): never {
  const hint = 'Choose another output directory, or delete this one manually.';
  throw existsError(`Cannot overwrite ${location}: ${reason}`, hint);
}

/**
 * Checks that a directory that a commit may change is not a separate table: one with a transaction log, such as
 * Delta Lake, or a subdirectory with its own lock or intent.
 *
 * @throws `LISPING_E_TABLE_FORMAT`, or `UnfinishedCommitError` if the subdirectory has its own commit.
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
  const target = canonical(output);
  const inside = locations.find((location) => canonical(location).startsWith(target));
  if (inside === undefined) return;
  const message = `Overwriting ${output} would delete ${inside}, which is inside it`;
  throw new LispingError('LISPING_E_FILE', message, { hint: 'Choose another output directory.' });
}

export function createdMeanwhileError(location: string): LispingError {
  return existsError(
    `Output directory ${location} was created by another process while the job was running`,
  );
}

export function existsError(message: string, hint?: string): LispingError {
  return new LispingError('LISPING_E_OUTPUT_EXISTS', message, { hint });
}
