// Tells a directory that is meant to have no files from one whose files have not arrived yet.
import { posix } from 'node:path';
import { escapeName, isPattern, splitOrigin, type InputFinder } from '@lisping/io';

/** The marker that a writer leaves in a directory once it has finished. */
export const SUCCESS = '_SUCCESS';

/** Returns true if a writer has marked the directory, or the output that it is a member of. */
export async function isMarkedComplete(glob: string, finder: InputFinder): Promise<boolean> {
  if ((await finder.expand(`${glob}/**/${SUCCESS}`)).length > 0) return true;
  // A member of outputs() has the marker of the whole output beside it. That says nothing about a
  // partition, which another load may write, or about a directory that is newer than the marker.
  const [origin, path] = splitOrigin(glob);
  if (posix.basename(path).includes('=') || isPattern(path)) return false;
  const marker = await finder.status(origin + posix.join(path, '..', SUCCESS));
  const directory = await finder.status(glob);
  return marker !== null && (marker.modifiedMs ?? Infinity) >= (directory?.modifiedMs ?? 0);
}

/**
 * Returns true if one of these partitions, which have no data files, seems meant to be empty. A
 * hidden entry such as `_temporary` without `_SUCCESS` says that a writer has not finished.
 */
export async function hasEmptyPartition(
  locations: readonly string[],
  finder: InputFinder,
): Promise<boolean> {
  for (const location of locations) {
    const [origin, path] = splitOrigin(location);
    const entries = await finder.expand(`${origin}${escapeName(path)}/*`);
    const names = entries.map((entry) => posix.basename(entry));
    if (names.length === 0 || names.includes(SUCCESS)) return true;
  }
  return false;
}
