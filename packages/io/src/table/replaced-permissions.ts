// Gives the files of a commit no wider permissions than those that they replace.
//
// Rows move between parts from one run to the next, so a new file is limited by all the data files
// that the commit removes from its directory. If the commit removes none there, as in a partition
// with a new name, the nearest directory above from which it removes any sets the limit. A commit
// that removes nothing leaves the permissions to the umask.
import type { FileStatus, FileSystem, Permissions, StagingArea } from '../file-system.ts';
import { inParallel } from '../in-parallel.ts';
import { childOf, prefixesOf } from '../location.ts';
import { narrowMode } from '../permissions.ts';
import { isHidden, SUCCESS } from './names.ts';
import { CONCURRENCY } from './tree.ts';

/** The owner must be able to move a directory, and to delete its files later. */
const OWNER_ACCESS = 0o700;

interface Replacement {
  /** The output directory, to which the paths are relative. */
  readonly output: string;
  readonly staging: StagingArea;
  /** `files` has every file that the commit removes or adds. */
  readonly changes: { readonly removed: readonly string[]; readonly files: readonly string[] };
}

/** Restricts the staged files, and then calls `commit`, which publishes them. */
export async function keepingPermissions(
  files: FileSystem,
  { output, staging, changes }: Replacement,
  commit: () => Promise<void>,
): Promise<void> {
  // S3 has no permissions of files.
  if (!staging.isAtomic || changes.removed.length === 0) return await commit();
  const paths = new Set([SUCCESS, ...changes.files.flatMap(prefixesOf)]);
  const old = await findEntries(files, output, paths);
  const staged = await findEntries(files, staging.directory, paths);
  const limitsByDirectory = collectLimits(old);
  await inParallel(CONCURRENCY, [...staged], async ([path, { kind, permissions }]) => {
    const previous = old.get(path);
    const limits = previous?.kind === kind ? [previous.permissions] : [];
    if (kind === 'file') {
      const nearest = directoriesOf(path).findLast((each) => limitsByDirectory.has(each));
      limits.push(...(limitsByDirectory.get(nearest ?? '')?.values() ?? []));
    }
    await restrict(files, childOf(staging.directory, path), { kind, permissions }, limits);
  });
  await commit();
  // The commit creates this empty marker itself. The data is published, so an error must not fail
  // the run.
  await restrictMarker(files, childOf(output, SUCCESS), old.get(SUCCESS)).catch(() => undefined);
}

interface Entry {
  readonly kind: FileStatus['kind'];
  readonly permissions: Permissions;
}

/** Looks up those of `paths` that exist below `top`, with one listing for each directory. */
async function findEntries(
  files: FileSystem,
  top: string,
  paths: ReadonlySet<string>,
): Promise<Map<string, Entry>> {
  const found = new Map<string, Entry>();
  const directories = new Set([...paths].flatMap(directoriesOf));
  await inParallel(CONCURRENCY, [...directories], async (directory) => {
    for (const entry of (await files.list(childOf(top, directory))) ?? []) {
      const path = childOf(directory, entry.name);
      if (!paths.has(path)) continue;
      const status = entry.status ?? (await files.status(childOf(top, path)));
      if (status?.permissions === undefined) continue;
      found.set(path, { kind: status.kind, permissions: status.permissions });
    }
  });
  return found;
}

/** Returns the distinct permissions of the data files at any depth below each directory. */
function collectLimits(old: ReadonlyMap<string, Entry>): Map<string, Map<string, Permissions>> {
  const limits = new Map<string, Map<string, Permissions>>();
  for (const [path, { kind, permissions }] of old) {
    if (kind !== 'file' || isHidden(path)) continue;
    for (const directory of directoriesOf(path)) {
      const distinct = limits.get(directory) ?? new Map<string, Permissions>();
      distinct.set(`${permissions.mode} ${permissions.group}`, permissions);
      limits.set(directory, distinct);
    }
  }
  return limits;
}

/** Returns the directories above a path, outermost first: `a/b/c` gives '', `a` and `a/b`. */
function directoriesOf(path: string): string[] {
  return ['', ...prefixesOf(path).slice(0, -1)];
}

/** Removes the access that any of `limits` does not give, and adopts their group if it can. */
async function restrict(
  files: FileSystem,
  location: string,
  { kind, permissions }: Entry,
  limits: readonly Permissions[],
): Promise<void> {
  let { mode, group } = permissions;
  const oldGroup = limits[0]?.group ?? group;
  if (oldGroup !== group && (await files.trySetGroup?.(location, oldGroup))) group = oldGroup;
  for (const limit of limits) mode = narrowMode({ mode, group }, limit);
  if (kind === 'directory') mode |= permissions.mode & OWNER_ACCESS;
  if (mode !== permissions.mode) await files.setMode?.(location, mode);
}

async function restrictMarker(
  files: FileSystem,
  location: string,
  old: Entry | undefined,
): Promise<void> {
  if (old === undefined) return;
  const permissions = (await files.status(location))?.permissions;
  if (permissions !== undefined)
    await restrict(files, location, { kind: 'file', permissions }, [old.permissions]);
}
