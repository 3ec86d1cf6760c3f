// Gives the files of a commit no wider permissions than those that they replace.
//
// Rows move between parts from one run to the next, so a new file is limited by all the data files
// that the commit removes from its directory. If the commit removes none there, as in a partition
// with a new name, the nearest directory above from which it removes any sets the limit. A file in
// a partition is also limited by the rest of its table (table-permissions.ts).
import type { FileStatus, FileSystem, Permissions, StagingArea } from '../file-system.ts';
import { inParallel } from '../in-parallel.ts';
import { childOf, prefixesOf } from '../location.ts';
import { isHidden, isPartition, SUCCESS, tableOf } from './names.ts';
import { restrict, restrictToTable, samplePartitions } from './table-permissions.ts';
import { CONCURRENCY, holdsData } from './tree.ts';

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
  if (!staging.isAtomic) return await commit();
  const paths = new Set([SUCCESS, ...changes.files.flatMap(prefixesOf)]);
  const [old, staged] = await Promise.all([
    changes.removed.length > 0 ? findEntries(files, output, paths) : new Map<string, Entry>(),
    findEntries(files, staging.directory, paths),
  ]);
  const limitsByDirectory = collectLimits(old);
  const restricted = await inParallel(
    CONCURRENCY,
    [...staged],
    async ([path, { kind, permissions }]) => {
      const previous = old.get(path);
      const limits = previous?.kind === kind ? [previous.permissions] : [];
      if (kind === 'file') {
        const nearest = directoriesOf(path).findLast((each) => limitsByDirectory.has(each));
        limits.push(...(limitsByDirectory.get(nearest ?? '')?.values() ?? []));
      }
      const location = childOf(staging.directory, path);
      const entry = { location, isDirectory: kind === 'directory', permissions };
      return { ...entry, path, permissions: await restrict(files, entry, limits) };
    },
  );
  const data = restricted.filter(({ path, isDirectory }) => !isDirectory && !isHidden(path));
  const own = tableOf(output);
  for (const [member, added] of Map.groupBy(data, ({ path }) => memberOf(path))) {
    const hasPartitions = added.some(({ path }) => path.includes('=')) || own.output !== '';
    if (!hasPartitions) continue;
    const table = member === '' || own.output !== '' ? own.table : childOf(output, member);
    await restrictToTable(files, added, sampleTable(files, table, old, member));
  }
  await commit();
  // The commit creates this empty marker itself. The data is published, so an error must not fail
  // the run.
  await restrictMarker(files, childOf(output, SUCCESS), old.get(SUCCESS)).catch(() => undefined);
}

/** Returns the directories before the partitions in the path of a file, which are its member's. */
function memberOf(path: string): string {
  const names = path.split('/').slice(0, -1);
  const end = names.findIndex(isPartition);
  return (end < 0 ? names : names.slice(0, end)).join('/');
}

/** Starts with the replaced files of the member, which usually saves all requests. */
async function* sampleTable(
  files: FileSystem,
  table: string,
  old: ReadonlyMap<string, Entry>,
  member: string,
): AsyncGenerator<Permissions> {
  for (const [path, { kind, size, permissions }] of old)
    if (kind === 'file' && holdsData({ path, size }) && memberOf(path) === member)
      yield permissions;
  yield* samplePartitions(files, table);
}

interface Entry extends Pick<FileStatus, 'kind' | 'size'> {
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
      found.set(path, { kind: status.kind, size: status.size, permissions: status.permissions });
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
      const distinct = limits.getOrInsertComputed(directory, () => new Map<string, Permissions>());
      distinct.set(`${permissions.mode} ${permissions.group}`, permissions);
    }
  }
  return limits;
}

/** Returns the directories above a path, outermost first: `a/b/c` gives '', `a` and `a/b`. */
function directoriesOf(path: string): string[] {
  return ['', ...prefixesOf(path).slice(0, -1)];
}

async function restrictMarker(
  files: FileSystem,
  location: string,
  old: Entry | undefined,
): Promise<void> {
  if (old === undefined) return;
  const permissions = (await files.status(location))?.permissions;
  if (permissions !== undefined)
    await restrict(files, { location, permissions }, [old.permissions]);
}
