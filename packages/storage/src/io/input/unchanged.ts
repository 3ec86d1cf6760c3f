// Checks that files still have the versions that a run has planned with.
import { isUrl } from '@lisping/core';
import { inputChangedError } from '../errors.ts';
import type { FileRef, FileStatus, Listing } from '../file-system.ts';
import { requestAll } from '../in-parallel.ts';
import { childOf } from '../location.ts';

/**
 * A remote directory is listed if at least this many of its files must be checked. For fewer, one
 * request per file is used, since the directory may hold many other files.
 */
const LISTED_FILES_MIN = 8;

/** @throws `LISPING_E_INPUT_CHANGED` if one of the files was modified, replaced or deleted. */
export async function assertUnchanged(files: Listing, all: readonly FileRef[]): Promise<void> {
  const listed = new Map<string, FileStatus | undefined>();
  await requestAll(directoriesToList(all), async (directory) => {
    // A user may be allowed to read files, but not to list their directory.
    const entries = await files.list(directory).catch(() => null);
    for (const { name, status } of entries ?? []) listed.set(childOf(directory, name), status);
  });
  await requestAll(all, async (file) => {
    const status = listed.get(file.location) ?? (await files.status(file.location));
    if (status?.version !== file.version) throw inputChangedError(file);
  });
}

function directoriesToList(all: readonly FileRef[]): string[] {
  const counts = new Map<string, number>();
  for (const { location } of all.filter((file) => isUrl(file.location))) {
    const directory = location.slice(0, location.lastIndexOf('/'));
    counts.set(directory, (counts.get(directory) ?? 0) + 1);
  }
  return [...counts].flatMap(([directory, count]) => (count < LISTED_FILES_MIN ? [] : directory));
}
