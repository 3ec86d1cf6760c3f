// Compares the staged files with the existing output, and decides what a commit removes and adds.
//
// For example, a table has `day=1` and `day=2`, and a run has staged `day=2` and `day=3`. With
// `--overwrite-partitions written`, the commit removes the old `day=2`, adds the two staged
// directories, and keeps `day=1`.
import { posix } from 'node:path';
import { compareStrings, type Warning } from '@lisping/core';
import type { Changes } from '../commit/journal.ts';
import { type FileSystem, type ListedFile, type Listing } from '../file-system.ts';
import { inParallel } from '../in-parallel.ts';
import { existsError, scopeOf } from '../load-rules/modes.ts';
import {
  countChanges,
  type PartitionChanges,
  type PartitionFile,
} from '../load-rules/partition-changes.ts';
import { assertNoShrink } from '../load-rules/shrink.ts';
import { stalePartitionWarnings } from '../load-rules/stale-partitions.ts';
import {
  enforceStops,
  findStops,
  holdsRows,
  isUnnamedMember,
  replacesWithoutInput,
} from '../load-rules/stops.ts';
import { childOf, isWithin, prefixesOf } from '../location.ts';
import { StoredNames } from '../stored-names.ts';
import { isHidden, isPartition, nameOf, SUCCESS, tableOf } from '../table/names.ts';
import { collisionError } from '../table/partition-spelling.ts';
import {
  CONCURRENCY,
  holdsData,
  listFiles,
  readDirectory,
  type StoredFile,
} from '../table/tree.ts';
import type { CommitRequest } from './commit-request.ts';
import { createdMeanwhileError, listReplaceable } from './overwrite.ts';
import {
  assertDistinct,
  columnsError,
  columnsInPath,
  listPartitions,
  partitionKey,
  partitionOfFile,
  type OutputLayout,
} from './partitions.ts';
import { describeMembers, describeTables } from './replaced-tables.ts';

/** The part of an existing output that a commit replaces. */
interface Replacement {
  /** The files and directories to remove. */
  readonly removed: readonly string[];
  /** All files in `removed`. */
  readonly oldFiles: readonly StoredFile[];
  /** The number of existing partitions that the commit keeps. */
  readonly kept: number;
  /** The paths of all existing partitions, if the commit replaces only some. */
  readonly existing?: readonly string[];
}

interface PlannedChanges {
  readonly changes: Changes;
  /** The old files that the commit replaces. */
  readonly replaced: readonly StoredFile[];
  readonly summary: PartitionChanges;
  /** The stops that the user has allowed. */
  readonly warnings: readonly Warning[];
}

/**
 * The files in which Dask, Arrow and old Spark list the row groups or the columns of a Parquet
 * table.
 */
const SUMMARY_FILES = ['_metadata', '_common_metadata'];

const NO_REPLACEMENT: Replacement = { removed: [], oldFiles: [], kept: 0 };

/**
 * Returns the changes that a commit must make. The caller holds the table's lock, so that the
 * result stays valid.
 *
 * @throws `LISPING_E_OUTPUT_EXISTS` if the mode does not allow the commit, `LISPING_E_STOPPED`, or
 * `LISPING_E_SHRINK`.
 */
export async function planChanges(
  files: FileSystem,
  request: CommitRequest,
): Promise<PlannedChanges> {
  const { options } = request;
  const replacement = await findReplacement(files, request);
  const tables = describeTables(files, request, replacement.oldFiles);
  const stops = [
    ...(await findStops(tables, options)),
    ...(await findStalePartitions(files, request, replacement.existing ?? [])),
  ];
  const warnings = enforceStops(stops, options);
  for (const table of tables) await assertNoShrink(table, options);
  const { removed } = replacement;
  const added = await findAdded(files, request, removed);
  const changes = {
    removed,
    added,
    summaryFiles: await findSummaryFiles(files, request.location, removed, added),
    files: [...replacement.oldFiles, ...request.staged].map(({ path }) => path),
  };
  const summary = summarize(request, replacement);
  return { changes, replaced: replacement.oldFiles, summary, warnings };
}

/**
 * Checks the old rows that the commit replaces whichever rows the run writes. Call it before the
 * first task, with no staged files.
 *
 * @throws `LISPING_E_STOPPED`
 */
export async function assertNoEarlyStop(files: FileSystem, request: CommitRequest): Promise<void> {
  const { location, options } = request;
  if (scopeOf(options.mode) === 'nothing') return;
  const members = describeTables(files, request, [])
    .filter((table) => isUnnamedMember(table, options.mode))
    .flatMap(({ member }) => member ?? []);
  const oldFiles = replacesWithoutInput(options)
    ? (await findReplacement(files, request)).oldFiles
    : await listFiles(files, location, members);
  enforceStops(await findStops(describeTables(files, request, oldFiles), options), options);
}

async function findStalePartitions(
  files: FileSystem,
  request: CommitRequest,
  existing: readonly string[],
): Promise<Warning[]> {
  if (request.options.mode.kind !== 'replace-written') return [];
  const warnOf = (paths: readonly string[]): Warning[] =>
    stalePartitionWarnings(describeMembers(request, paths));
  if (warnOf(existing).length === 0) return [];
  // An empty day has no stale rows. To find those takes a listing of each partition, which most
  // loads need not wait for.
  const suspects = existing.filter((path) => warnOf([path]).length > 0);
  const filled: string[] = [];
  for (const path of suspects) {
    const tables = describeTables(files, request, await listFiles(files, request.location, [path]));
    const old = await Promise.all(tables.map((table) => table.listRemoved()));
    if (await holdsRows(old.flat())) filled.push(path);
  }
  return warnOf(filled);
}

/** Describes a commit that has created its output directory. */
export function summarizeCreation(request: CommitRequest): PartitionChanges {
  return summarize(request, NO_REPLACEMENT);
}

async function findReplacement(files: Listing, request: CommitRequest): Promise<Replacement> {
  const { location, options } = request;
  switch (options.mode.kind) {
    case 'create': {
      if (request.load.isInMetastore) return await replaceEmptyTable(files, request);
      const top = await readDirectory(files, location);
      if (top.files.length > 0 || top.subdirectories.length > 0)
        throw createdMeanwhileError(location);
      return NO_REPLACEMENT;
    }
    case 'replace-unpartitioned':
      return await replaceWhole(files, request, '', 'refuse');
    case 'replace-all':
    case 'update':
      return await replaceWhole(files, request, '', 'list');
    case 'replace-written':
    case 'replace-named':
      return await replaceSome(files, request);
  }
}

/** Returns what a table without rows has in its directory, such as empty files and partitions. */
async function replaceEmptyTable(files: Listing, request: CommitRequest): Promise<Replacement> {
  const replacement = await replaceWhole(files, request, '', 'list');
  if (replacement.oldFiles.some(holdsData)) throw createdMeanwhileError(request.location);
  return replacement;
}

/**
 * Returns what `replace-named` and `replace-written` replace: the named partitions or the
 * partitions that get rows, respectively, and every unpartitioned output.
 */
async function replaceSome(files: Listing, request: CommitRequest): Promise<Replacement> {
  const { location, load, staged } = request;
  const { layouts, named } = load;
  const keyOf = (path: string): string => partitionKey(path, layouts);
  const existing = await listPartitions(files, location, layouts);
  const written = new Set(inPartitions(staged, layouts).map(({ key }) => key));
  const removedWith = (partition: string): string | undefined => {
    if (named !== null) return named.find(partition);
    return written.has(keyOf(partition)) ? partition : undefined;
  };
  const removed = [...new Set(existing.flatMap((path) => removedWith(path) ?? []))];
  const kept = existing.filter((path) => removedWith(path) === undefined);
  const existingKeys = new Set(existing.map(keyOf));
  const wanted = [...written, ...(named?.paths.map(keyOf) ?? [])];
  assertDistinct(
    location,
    layouts,
    wanted.filter((key) => !existingKeys.has(key)),
    kept,
  );
  const replacements: Replacement[] = [];
  for (const layout of layouts) {
    const partitions = removed.filter((path) => isWithin(path, layout.directory));
    replacements.push(
      layout.partitionBy.length === 0
        ? await replaceWhole(files, request, layout.directory, 'refuse')
        : await replacePartitions(files, location, layout, partitions),
    );
  }
  return {
    removed: replacements.flatMap((each) => each.removed),
    oldFiles: replacements.flatMap((each) => each.oldFiles),
    kept: kept.length,
    existing,
  };
}

async function replacePartitions(
  files: Listing,
  location: string,
  layout: OutputLayout,
  partitions: readonly string[],
): Promise<Replacement> {
  const isTooDeep = ({ path }: StoredFile): boolean =>
    columnsInPath(posix.dirname(path)).length > layout.partitionBy.length;
  const oldFiles = await inParallel(CONCURRENCY, partitions, async (partition) => {
    const found = await listReplaceable(files, location, partition, { partitions: 'list' });
    const deeper = found.find(isTooDeep);
    if (deeper !== undefined) throw columnsError(location, layout, deeper.path);
    return found;
  });
  return { removed: partitions, oldFiles: oldFiles.flat(), kept: 0 };
}

/**
 * Returns the replacement of everything in `directory`. For the output directory itself (''), only
 * its entries are removed, because it may hold the lock.
 */
async function replaceWhole(
  files: Listing,
  { location, load }: CommitRequest,
  directory: string,
  partitions: 'refuse' | 'list',
): Promise<Replacement> {
  const isRewritten = load.rewrites(directory);
  const oldFiles = await listReplaceable(files, location, directory, {
    partitions,
    isRewritten,
    isInMetastore: load.isInMetastore,
  });
  if (directory !== '') {
    const status = await files.status(childOf(location, directory));
    return { removed: status?.kind === 'directory' ? [directory] : [], oldFiles, kept: 0 };
  }
  const top = await readDirectory(files, location);
  // A reader would take `desktop.ini` for data. Hidden ones stay, since macOS moves `._NAME`
  // together with NAME.
  const desktopFiles = top.desktopFiles.filter((path) => !isHidden(path));
  const entries = [...top.files.map(({ path }) => path), ...desktopFiles, ...top.subdirectories];
  return { removed: entries.filter((path) => path !== SUCCESS), oldFiles, kept: 0 };
}

/**
 * Returns the paths to publish: for each staged file, the shortest prefix of its path that does not
 * exist once `removed` is gone. Each path is checked on the file system, because an undo deletes
 * these paths, and a disk may be case-insensitive.
 */
async function findAdded(
  files: Listing,
  { location, staged }: CommitRequest,
  removed: readonly string[],
): Promise<string[]> {
  const gone = new Set(removed);
  const partitions = new Set(staged.map(({ path }) => partitionOfFile(path)));
  const names = new StoredNames();
  const added: string[] = [];
  let unplaced = staged.map(({ path }) => path);
  for (let depth = 1; unplaced.length > 0; depth++) {
    const prefixOf = (path: string): string => path.split('/').slice(0, depth).join('/');
    const inUse = new Set<string>();
    await inParallel(CONCURRENCY, [...new Set(unplaced.map(prefixOf))], async (path) => {
      const target = childOf(location, path);
      const stored = names.find(target);
      const isGone = gone.has(path) || gone.has(posix.join(posix.dirname(path), stored));
      const status = isGone ? null : await files.status(target);
      if (status === null) added.push(path);
      else if (stored !== nameOf(path) && isPartition(stored)) throw collisionError(target, stored);
      else if (status.kind === 'directory' && !partitions.has(path)) inUse.add(path);
      else throw nameInUseError(location, path);
    });
    const file = unplaced.find((path) => inUse.has(path));
    if (file !== undefined) throw nameInUseError(location, file);
    unplaced = unplaced.filter((path) => inUse.has(prefixOf(path)));
  }
  return added.sort(compareStrings);
}

/**
 * Returns the Parquet summary files in the ancestors of the changed paths, relative to the table.
 * The commit would make these files stale, so it deletes them. Without a summary file, readers list
 * the table's files.
 */
export async function findSummaryFiles(
  files: Listing,
  location: string,
  removed: readonly string[],
  added: readonly string[],
): Promise<string[]> {
  const { table, output } = tableOf(location);
  const inTable = (path: string): string => childOf(output, path);
  const parentsOf = (path: string): string[] => ['', ...prefixesOf(inTable(path))].slice(0, -1);
  const gone = new Set(removed.map(inTable));
  const candidates = [...new Set([...removed, ...added].flatMap(parentsOf))]
    .flatMap((directory) => SUMMARY_FILES.map((name) => childOf(directory, name)))
    .filter((path) => !gone.has(path));
  const statuses = await inParallel(CONCURRENCY, candidates, (path) =>
    files.status(childOf(table, path)),
  );
  return candidates.filter((_, at) => statuses[at]?.kind === 'file');
}

function nameInUseError(location: string, path: string): Error {
  return existsError(
    `Cannot write ${path} in ${location}: something else has that name`,
    'Rename or remove it.',
  );
}

function summarize(
  { load: { layouts }, staged }: CommitRequest,
  { oldFiles, kept }: Replacement,
): PartitionChanges {
  const members = layouts
    .filter(({ directory, partitionBy }) => directory !== '' && partitionBy.length === 0)
    .filter(({ directory }) => oldFiles.some(({ path }) => isWithin(path, directory)))
    .map(({ directory }) => ({
      directory,
      bytesBefore: sizeOf(oldFiles, directory),
      bytesAfter: sizeOf(staged, directory),
    }));
  return countChanges(
    inPartitions(oldFiles, layouts),
    inPartitions(staged, layouts),
    kept,
    members,
  );
}

function sizeOf(files: readonly ListedFile[], directory: string): number {
  const inside = files.filter(({ path }) => isWithin(path, directory));
  return inside.reduce((sum, { size }) => sum + size, 0);
}

/** Returns those of `files` that lie in a partition. */
function inPartitions(
  files: readonly ListedFile[],
  layouts: readonly OutputLayout[],
): PartitionFile[] {
  return files.flatMap(({ path, size }) => {
    const directory = partitionOfFile(path);
    return directory === null ? [] : { key: partitionKey(directory, layouts), directory, size };
  });
}
