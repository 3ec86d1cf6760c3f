// Finds in a lake table what an earlier run has committed, for a command that is repeated after its client has died.
import { createMatcher, type FileSystem, type TableCommit } from '@lisping/io';
import type { WritableTable } from '../lake-table.ts';
import type { ClientSettings } from '../metadata/trust.ts';
import { storeAt } from '../store.ts';

/** Returns the commit that one of these runs has made to a table, or null if its history has none. */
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

/** Returns the version that one of these runs has committed, or null. Without runs, it reads nothing. */
export async function findVersionOfRuns(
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
