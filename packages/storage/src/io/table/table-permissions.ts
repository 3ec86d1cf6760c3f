// Gives the new data files of a table no wider permissions than its widest data file has.
//
// For example, if a table's files have the modes 600 and 640, a new file of mode 644 gets 640. The
// search stops at the first file that allows all that the new files have, which in most tables is
// the first one. Otherwise it examines a sample, whose widest file is never wider than the table's.
import { compareStrings, isUrl } from '@lisping/core';
import type { FileSystem, Listing, Permissions } from '../file-system.ts';
import { inParallel, requestAll } from '../in-parallel.ts';
import { narrowMode } from '../permissions.ts';
import { isHdfs } from '../stores.ts';
import { unlessDenied } from './checks.ts';
import { isHidden, isPartition, nameOf } from './names.ts';
import { CONCURRENCY, holdsData, readDirectory } from './tree.ts';

/** The number of files, or of partitions, after which a search ends. */
const SAMPLE_SIZE = 32;
/** The owner must be able to move a directory, and to delete its files later. */
const OWNER_ACCESS = 0o700;

/** A staged file or directory. */
interface StagedEntry {
  readonly location: string;
  readonly isDirectory?: boolean;
  readonly permissions: Permissions;
}

/** Removes from the staged files the access that the widest file of `sample` does not give. */
export async function restrictToTable(
  files: FileSystem,
  staged: readonly StagedEntry[],
  sample: AsyncIterable<Permissions>,
): Promise<void> {
  if (staged.length === 0) return;
  let widest: Permissions | undefined;
  for await (const limit of sample) {
    if (!staged.some((file) => exceeds(file, limit))) return;
    if (widest === undefined || measureWidth(limit) > measureWidth(widest)) widest = limit;
  }
  if (widest === undefined) return;
  const tooWide = staged.filter((file) => exceeds(file, widest));
  await inParallel(CONCURRENCY, tooWide, (file) => restrict(files, file, [widest]));
}

/** Removes from a new file the access that none of the `older` files of its kind gives. */
export async function restrictLike(
  files: FileSystem,
  location: string,
  older: readonly string[],
): Promise<void> {
  // An object store has no modes, so the requests would be wasted.
  if (older.length === 0 || (isUrl(location) && !isHdfs(location))) return;
  const permissions = (await files.status(location))?.permissions;
  const sample = sampleFiles(
    files,
    older.map((each) => ({ location: each })),
  );
  if (permissions !== undefined) await restrictToTable(files, [{ location, permissions }], sample);
}

function exceeds({ permissions }: StagedEntry, limit: Permissions): boolean {
  return narrowMode(permissions, limit) !== permissions.mode;
}

/** Ranks a mode by the access of all users, then by that of the group, and then of the owner. */
function measureWidth({ mode }: Permissions): number {
  return ((mode & 0o007) << 6) | (mode & 0o070) | ((mode & 0o700) >> 6);
}

/** Yields the permissions of the last of these files, and then of others at even distances. */
export async function* sampleFiles(
  files: Listing,
  all: readonly { readonly location: string }[],
): AsyncGenerator<Permissions> {
  const step = Math.ceil(all.length / SAMPLE_SIZE);
  const chosen = all.toReversed().filter((_, at) => at % step === 0);
  for (const batch of [chosen.slice(0, 1), chosen.slice(1)]) {
    const statuses = await requestAll(batch, (file) => unlessDenied(files.status(file.location)));
    yield* statuses.flatMap((status) => status?.permissions ?? []);
  }
}

/** Yields the permissions of the data files in the partitions of a directory, from the last one. */
export async function* samplePartitions(
  files: Listing,
  table: string,
): AsyncGenerator<Permissions> {
  const pending = [''];
  let sampled = 0;
  let batchSize = 1;
  while (pending.length > 0 && sampled < SAMPLE_SIZE) {
    const directories = await requestAll(pending.splice(-batchSize), (path) =>
      unlessDenied(readDirectory(files, table, path)),
    );
    for (const directory of directories) {
      const isTop = directory?.path === '';
      // The table's own directory may also hold files and directories that are no part of it.
      const below = (directory?.subdirectories ?? []).filter((path) =>
        isTop ? isPartition(nameOf(path)) : !isHidden(path),
      );
      for (const path of below.sort(compareStrings)) pending.push(path);
      if (below.length === 0) batchSize = CONCURRENCY;
      const data = isTop ? [] : (directory?.files.filter(holdsData) ?? []);
      if (data.length > 0) sampled++;
      yield* data.flatMap(({ permissions }) => permissions ?? []);
    }
  }
}

/**
 * Removes the access that any of `limits` does not give, and adopts their group if it can. Returns
 * the new permissions.
 */
export async function restrict(
  files: FileSystem,
  { location, isDirectory = false, permissions }: StagedEntry,
  limits: readonly Permissions[],
): Promise<Permissions> {
  let { mode, group } = permissions;
  const oldGroup = limits[0]?.group ?? group;
  if (oldGroup !== group && (await files.trySetGroup?.(location, oldGroup))) group = oldGroup;
  for (const limit of limits) mode = narrowMode({ mode, group }, limit);
  if (isDirectory) mode |= permissions.mode & OWNER_ACCESS;
  if (mode !== permissions.mode) await files.setMode?.(location, mode);
  return { mode, group };
}
