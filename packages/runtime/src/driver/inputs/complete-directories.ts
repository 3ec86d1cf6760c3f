// Tells a directory that is meant to have no files from one whose files have not arrived yet.
import { posix } from 'node:path';
import {
  childOf,
  escapeName,
  isPattern,
  splitOrigin,
  type FileRef,
  type InputFinder,
} from '@lisping/storage/io';

type Statuses = Pick<InputFinder, 'status'>;

/** The marker that a writer leaves in a directory once it has finished. */
export const SUCCESS = '_SUCCESS';
/** A copy of a directory may write the marker first, and a file this much later. */
const COPY_MS = 3_600_000;

/** Returns true if a writer has marked the directory, or the output that it is a member of. */
export async function isMarkedComplete(glob: string, finder: InputFinder): Promise<boolean> {
  if ((await finder.expand(`${glob}/**/${SUCCESS}`)).length > 0) return true;
  // A marker beside a partition says nothing about it, since another load may write it.
  const [, path] = splitOrigin(glob);
  if (posix.basename(path).includes('=') || isPattern(path)) return false;
  return await isCompleteMember(glob, finder);
}

/**
 * Returns true if a partition without data files seems meant to be empty. A hidden entry such as
 * `_temporary` without `_SUCCESS` says that a writer has not finished.
 */
export async function isEmptyPartition(location: string, finder: InputFinder): Promise<boolean> {
  const [origin, path] = splitOrigin(location);
  const entries = await finder.expand(`${origin}${escapeName(path)}/*`);
  const names = entries.map((entry) => posix.basename(entry));
  return names.length === 0 || names.includes(SUCCESS);
}

/**
 * Returns true if a writer has finished these files: each belongs to a table, or its directory or
 * the output above that has the marker.
 */
export async function areComplete(files: readonly FileRef[], system: Statuses): Promise<boolean> {
  const plain = files.filter(({ base }) => base?.table === undefined);
  const byDirectory = new Map(plain.map(({ location }) => [parentOf(location), location]));
  for (const [directory, file] of byDirectory) {
    const writtenMs = (await system.status(file))?.modifiedMs ?? 0;
    if (!(await isMarkedSince(directory, writtenMs - COPY_MS, system))) return false;
  }
  return true;
}

/** A marker from before `sinceMs` belongs to an earlier export. */
async function isMarkedSince(
  directory: string,
  sinceMs: number,
  system: Statuses,
): Promise<boolean> {
  const marker = await system.status(childOf(directory, SUCCESS));
  if (marker !== null) return (marker.modifiedMs ?? Infinity) >= sinceMs;
  return posix.basename(directory).includes('=')
    ? await isMarkedSince(parentOf(directory), sinceMs, system)
    : await isCompleteMember(directory, system);
}

/**
 * A member of outputs() has the marker of the whole output beside it. That says nothing about a
 * directory that is newer than the marker.
 */
async function isCompleteMember(directory: string, system: Statuses): Promise<boolean> {
  const marker = await system.status(childOf(parentOf(directory), SUCCESS));
  if (marker === null) return false;
  return (marker.modifiedMs ?? Infinity) >= ((await system.status(directory))?.modifiedMs ?? 0);
}

function parentOf(location: string): string {
  const [origin, path] = splitOrigin(location);
  return origin + posix.join(path, '..');
}
