// Lists a directory tree, one level at a time. It leaves out the files of commits and workspaces.
import { isDesktopFile } from '../desktop-files.ts';
import { fileAt, type FileRef, type ListedFile, type Listing } from '../file-system.ts';
import { inParallel } from '../in-parallel.ts';
import { childOf } from '../location.ts';
import { isHidden, isInternal } from './names.ts';

/** The number of file operations in flight. */
export const CONCURRENCY = 16;

/** A file in an existing output. */
export interface StoredFile extends ListedFile {
  /** The version of the file at the time of the listing. */
  readonly ref: FileRef;
}

export interface Directory {
  /**
   * The directory's path, relative to the top of the tree, like the paths in `files` and
   * `subdirectories`.
   */
  readonly path: string;
  /** The names of all entries, including the internal ones. */
  readonly names: readonly string[];
  readonly files: readonly StoredFile[];
  /**
   * The paths of files such as `.DS_Store`. They are not among `files`, so no check mistakes them
   * for content.
   */
  readonly desktopFiles: readonly string[];
  readonly subdirectories: readonly string[];
}

/** Lists the directory `path` below `top`. A missing directory is empty. */
export async function readDirectory(files: Listing, top: string, path = ''): Promise<Directory> {
  const entries = (await files.list(childOf(top, path))) ?? [];
  const found: StoredFile[] = [];
  const desktopFiles: string[] = [];
  const subdirectories: string[] = [];
  for (const entry of entries.filter(({ name }) => !isInternal(name))) {
    const inner = childOf(path, entry.name);
    const location = childOf(top, inner);
    const status = entry.status ?? (await files.status(location));
    if (status === null) continue; // a broken link, or a concurrent commit has moved it
    if (status.kind === 'directory') subdirectories.push(inner);
    else if (isDesktopFile(inner)) desktopFiles.push(inner);
    else {
      const { size, permissions } = status;
      found.push({ path: inner, size, permissions, ref: fileAt(location, status) });
    }
  }
  return {
    path,
    names: entries.map(({ name }) => name),
    files: found,
    desktopFiles,
    subdirectories,
  };
}

/**
 * Walks a tree breadth-first, starting at `paths` below `top`. `visit` returns the subdirectories
 * to descend into.
 */
export async function walkTree(
  files: Listing,
  top: string,
  paths: readonly string[],
  visit: (directory: Directory) => readonly string[] | Promise<readonly string[]>,
): Promise<void> {
  let level = paths;
  while (level.length > 0) {
    const next = await inParallel(CONCURRENCY, level, async (path) =>
      visit(await readDirectory(files, top, path)),
    );
    level = next.flat();
  }
}

/** Lists the files in the directories `paths` below `top`, to any depth and in any order. */
export async function listFiles(
  files: Listing,
  top: string,
  paths: readonly string[] = [''],
): Promise<StoredFile[]> {
  const found: (readonly StoredFile[])[] = [];
  await walkTree(files, top, paths, (directory) => {
    found.push(directory.files);
    return directory.subdirectories;
  });
  return found.flat();
}

/** Returns whether a reader of the table would get rows from this file. */
export function holdsData({ path, size }: ListedFile): boolean {
  return size > 0 && !path.split('/').some(isHidden);
}
