// Checks that no input file lies in a table that cannot be read as plain files. For example, a file
// below a Delta Lake table may hold deleted rows, and a directory in the middle of a commit may
// lack some of its files.
import { posix } from 'node:path';
import { compareStrings } from '@lisping/core';
import type { FileStatus, FileSystem } from '../file-system.ts';
import { LocationResolver } from '../identity.ts';
import { requestAll } from '../in-parallel.ts';
import { StoredNames } from '../stored-names.ts';
import { assertNoCommit, assertNoTableFormat, UnfinishedCommitError } from '../table/checks.ts';
import { INTENT } from '../table/names.ts';
import { assertStoredSpelling } from '../table/partition-spelling.ts';

/** What the walks in one file system have found out, by path. */
export interface Findings {
  readonly statuses: Map<string, FileStatus | null>;
  /** The names in each directory that was listed. */
  readonly listings: Map<string, readonly string[]>;
}

/**
 * Checks the directories that the walks have listed, and all those above the paths that they have
 * visited. `plainDirectories` are known to be no table format, which saves requests. This function
 * adds to them.
 *
 * @throws `LISPING_E_FILE`, `LISPING_E_TABLE_FORMAT` or `UnfinishedCommitError`.
 */
export async function assertReadable(
  files: Pick<FileSystem, 'status' | 'list' | 'read'>,
  origin: string,
  findings: Findings,
  plainDirectories: Set<string>,
): Promise<void> {
  // Rows get their partition's value from the path, so `c=us` must not read the directory `c=US`.
  const storedNames = new StoredNames();
  for (const [path, status] of findings.statuses) {
    const isListedFile = status?.kind === 'file' && findings.listings.has(posix.dirname(path));
    if (origin === '' && !isListedFile) assertStoredSpelling(path, storedNames);
  }
  await requestAll(sortedByPath(findings.listings), async ([path, names]) => {
    await assertNoTableFormat(files, origin + path, 'read', names);
    plainDirectories.add(origin + path);
    // If the commit has ended since, the listing still shows a state in the middle of it.
    if (names.includes(INTENT)) throw new UnfinishedCommitError(origin + path);
  });
  await requestAll(sortedByPath(pathsByAncestor(origin, findings)), async (entry) => {
    const [directory, paths] = entry;
    if (!plainDirectories.has(directory)) await assertNoTableFormat(files, directory, 'read');
    plainDirectories.add(directory);
    await assertNoCommit(files, directory, paths, INTENT);
  });
}

/**
 * Sorts entries by path. They were added as concurrent responses arrived, and which error is
 * reported must not depend on that timing.
 */
function sortedByPath<T>(byPath: ReadonlyMap<string, T>): [string, T][] {
  return [...byPath].sort(([a], [b]) => compareStrings(a, b));
}

/**
 * For each directory above a path that no listing has led to, returns those paths, relative to it.
 */
function pathsByAncestor(origin: string, { statuses, listings }: Findings): Map<string, string[]> {
  const result = new Map<string, string[]>();
  const resolver = new LocationResolver();
  for (const visited of new Set([...statuses.keys(), ...listings.keys()])) {
    const parent = posix.dirname(visited);
    if (parent !== visited && listings.has(parent)) continue;
    const isDirectory = listings.has(visited) || statuses.get(visited)?.kind === 'directory';
    for (const { directory, path } of resolver
      .ancestorsOf(origin + visited)
      .slice(isDirectory ? 0 : 1)) {
      const paths = result.getOrInsert(directory, []);
      paths.push(path);
    }
  }
  return result;
}
