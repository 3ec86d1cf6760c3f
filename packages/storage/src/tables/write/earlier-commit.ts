// Finds in a lake table what an earlier run has committed, for a command that is repeated after its
// client has died.
import { createMatcher, type FileSystem, type TableCommit } from '@lisping/storage/io';
import type { WritableTable } from '../lake-table.ts';
import type { ClientSettings } from '../metadata/trust.ts';
import { storeAt } from '../store.ts';

/**
 * Returns the commit that one of these runs has made to a table, or null if its history has none.
 */
export async function findLakeCommit(
  files: FileSystem,
  location: string,
  runIds: readonly string[],
  settings: ClientSettings,
): Promise<TableCommit | null> {
  const table = await storeAt(files, location, settings).load();
  if (table === null) return null;
  const version = await findVersionOfRuns(table, runIds);
  if (version === null) return null;
  const entry = (await table.history.list()).findLast((each) => each.version === version);
  return {
    version,
    addedFiles: entry?.addedFiles ?? 0,
    removedFiles: entry?.removedFiles ?? 0,
    addedRows: entry?.addedRows ?? null,
    removedRows: entry?.removedRows ?? null,
    isDuplicate: false,
  };
}

/**
 * Returns whether a commit of these runs has since been undone: by a restore, or by emptying or
 * replacing the table.
 */
export async function isLakeCommitUndone(
  files: FileSystem,
  location: string,
  { version, addedFiles, runIds }: TableCommit & { readonly runIds: readonly string[] },
  settings: ClientSettings,
): Promise<boolean | 'unknown'> {
  const table = await storeAt(files, location, settings).load();
  if (table === null || (addedFiles > 0 && table.files.length === 0)) return true;
  if (version === null) return false;
  // A table that was created again may have a version with the same number, from another run.
  const isOtherTable =
    addedFiles > 0 &&
    (await findVersionOfRuns(table, runIds)) === null &&
    (await table.history.list()).some((each) => each.version === version);
  return isOtherTable || (await table.history.isUndone(version));
}

/** Returns true if one of these runs has made a commit that no restore has undone. */
export async function hasCommitOfRuns(
  table: WritableTable,
  runIds: readonly string[],
): Promise<boolean> {
  const version = await findVersionOfRuns(table, runIds);
  return version !== null && (await table.history.isUndone(version)) !== true;
}

/**
 * Returns the version that one of these runs has committed, or null. Without runs, it reads
 * nothing.
 */
async function findVersionOfRuns(
  table: WritableTable,
  runIds: readonly string[],
): Promise<string | null> {
  if (runIds.length === 0 || table.version === null) return null;
  return await table.history.versionOfRuns(runIds);
}

/** Returns a test of whether the current version of one of these tables lists a data file. */
export async function matchCurrentFiles(
  files: FileSystem,
  locations: readonly string[],
  settings: ClientSettings,
): Promise<(location: string) => boolean> {
  const tables = await Promise.all(locations.map((each) => storeAt(files, each, settings).load()));
  return createMatcher(tables.flatMap((table) => table?.files ?? []).map((file) => file.location));
}
