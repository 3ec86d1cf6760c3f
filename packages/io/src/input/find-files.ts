// Expands input paths and globs on any file system.
import { errorCode, isLispingError, isUrl, LispingError, splitPathList } from '@lisping/core';
import { fileAt, type FileRef, type FileSystem, type Listing } from '../file-system.ts';
import { requestAll } from '../in-parallel.ts';
import { canonical, isS3, splitOrigin } from '../location.ts';
import { FileTree } from './file-tree.ts';
import { ListingCache, type OnNotice } from './listing-cache.ts';
import { assertReadable } from './readable.ts';
import { isPattern, normalizePath, walkInput, type WalkOptions, walkPattern } from './walk.ts';

const ERRORS_OF_LAYOUT = ['LISPING_E_INPUT_MISSING', 'LISPING_E_INPUT_IS_DIRECTORY'];

type Files = Pick<FileSystem, 'status' | 'list' | 'read'>;

/** Finds the files of several inputs, and then checks the directories around them. It lists each once. */
export class InputFinder {
  readonly #files: Files;
  readonly #treesByOrigin = new Map<string, FileTree>();
  readonly #cache: ListingCache;

  /** `onNotice` receives the progress of a long search. */
  constructor(files: Files, onNotice?: OnNotice) {
    this.#files = files;
    this.#cache = new ListingCache(files, onNotice);
  }

  /** Like the function `findPaths`. */
  findPaths(location: string): Promise<string[]> {
    return pathsAt(this.#cache, location);
  }

  /** Examines the literal paths in several arguments of `find` concurrently. Only `find` reports errors. */
  async prefetch(given: readonly string[]): Promise<void> {
    const examine = async (location: string): Promise<void> => {
      const [origin, path] = splitOrigin(location);
      if (isPattern(path)) return;
      const normalized = origin + normalizePath(path);
      const status = await this.#cache.status(normalized);
      if (status?.kind === 'directory') await this.#cache.list(normalized);
    };
    const examineAll = async (): Promise<unknown> =>
      await requestAll(given.flatMap(splitPathList), examine);
    await examineAll().catch(() => undefined);
  }

  /**
   * Resolves a path, a glob or a comma-separated list by Hadoop's rules. A list may mix local paths
   * and URLs. The `path` of a remote file has no origin, as on Hadoop.
   *
   * @throws The errors of `walkInput`. A missing input in HDFS is `LISPING_E_HDFS_MISSING`.
   */
  async find(given: string, options?: WalkOptions): Promise<FileRef[]> {
    const list = splitPathList(given);
    const found: FileRef[][] = [];
    // Pass a local list unsplit, so that an error can point out a file name that contains a comma.
    for (const location of list.some(isUrl) ? list : [given]) {
      const [origin] = splitOrigin(location);
      const tree = this.#treesByOrigin.get(origin) ?? new FileTree(this.#cache, origin);
      this.#treesByOrigin.set(origin, tree);
      try {
        found.push(await filesAt(tree, location, options));
      } catch (error) {
        // A commit may have moved the input aside, and a table format has subdirectories.
        if (ERRORS_OF_LAYOUT.includes(errorCode(error))) await this.assertReadable();
        throw inFileSystem(location, error);
      }
    }
    return found.flat();
  }

  /**
   * Call this after the last `find`, so that it also notices a commit that has begun meanwhile.
   *
   * @throws `LISPING_E_TABLE_FORMAT` or `LISPING_E_TABLE_INCOMPLETE`.
   */
  async assertReadable(): Promise<void> {
    for (const [origin, tree] of this.#treesByOrigin)
      await assertReadable(this.#files, origin, tree);
  }
}

/** Finds and checks the files of one input with an `InputFinder`. */
export async function findFiles(
  files: Files,
  given: string,
  options?: WalkOptions & { readonly onNotice?: OnNotice },
): Promise<FileRef[]> {
  const finder = new InputFinder(files, options?.onNotice);
  await finder.prefetch([given]);
  const found = await finder.find(given, options);
  await finder.assertReadable();
  return found;
}

async function filesAt(
  tree: FileTree,
  location: string,
  options?: WalkOptions,
): Promise<FileRef[]> {
  const [origin, pattern] = splitOrigin(location);
  const matches = await walkInput(tree, pattern, options);
  return matches.map((match) => ({
    ...match,
    ...fileAt(origin + match.path, tree.statuses.get(match.path)!),
  }));
}

/** Names the remote file system in the error about a missing input. */
function inFileSystem(location: string, error: unknown): unknown {
  const [origin] = splitOrigin(location);
  if (origin === '' || !isLispingError(error) || error.code !== 'LISPING_E_INPUT_MISSING')
    return error;
  const { code, message, hint } = error;
  if (isS3(origin)) return new LispingError(code, `${message} in ${origin}`, { hint });
  return new LispingError('LISPING_E_HDFS_MISSING', `${message} in HDFS`, { hint, cause: error });
}

/** Expands a glob into locations, in Hadoop's order, including hidden files. */
export function findPaths(
  files: Listing,
  location: string,
  onNotice?: OnNotice,
): Promise<string[]> {
  return pathsAt(new ListingCache(files, onNotice), location);
}

async function pathsAt(files: Listing, location: string): Promise<string[]> {
  const [origin, pattern] = splitOrigin(location);
  const paths = await walkPattern(new FileTree(files, origin), pattern);
  return paths.map((path) => origin + path);
}

/** Returns whether one path or glob would reach the parts in `output`, which need not exist yet. */
export async function reachesOutput(given: string, output: string): Promise<boolean> {
  const part = `${canonical(output)}part-00000/`;
  const below = (location: string): string | null => {
    const prefix = canonical(location);
    return part.startsWith(prefix) ? part.slice(prefix.length) : null;
  };
  // Walk a file system that has only that part.
  const files: Listing = {
    async status(location) {
      const rest = below(location);
      return rest === null
        ? null
        : { kind: rest === '' ? 'file' : 'directory', size: 0, version: '' };
    },
    async list(location) {
      const rest = below(location);
      return rest ? [{ name: rest.slice(0, rest.indexOf('/')) }] : null;
    },
  };
  const [origin] = splitOrigin(given);
  const found = await filesAt(new FileTree(files, origin), given, { recursive: true }).catch(
    (error: unknown) => {
      if (isLispingError(error)) return [];
      throw error;
    },
  );
  return found.length > 0;
}
