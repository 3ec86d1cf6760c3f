// Expands input paths and globs on any file system.
//
// A commit may begin and end while a reader lists its table. So the reader lists the input, checks
// that no commit is running, and lists it again, until two results agree. This is the "double
// collect" of Afek et al., "Atomic Snapshots of Shared Memory" (1993). It doubles the requests, and
// it misses two commits that each hide the same nested partition from one of the two listings.
//
// A version file would save the second listing, but would stay in every table. The version of
// `_SUCCESS` cannot serve, because it never changes in S3, and an undone commit restores it.
import { posix } from 'node:path';
import {
  errorCode,
  isLispingError,
  LispingError,
  splitPathList,
  type InputFile,
} from '@lisping/core';
import { nullOnLispingError } from '../expected-errors.ts';
import type { LockOptions } from '../commit/lock.ts';
import { retryAfterCommits, waitForCommit } from '../commit/recovery.ts';
import { isDesktopFile } from '../desktop-files.ts';
import { inputChangedError } from '../errors.ts';
import { fileAt, type FileRef, type FileSystem, type Listing } from '../file-system.ts';
import type { LocationResolver } from '../identity.ts';
import { requestAll } from '../in-parallel.ts';
import { isTableName, normalizeLocation, splitOrigin } from '../location.ts';
import type { Location } from '../native-path.ts';
import { storeOf } from '../stores.ts';
import { isHidden } from '../table/names.ts';
import { FileTree } from './file-tree.ts';
import { escapeName, isLiteral, unescapeName } from './glob/name-pattern.ts';
import { ListingCache, type OnNotice } from './listing-cache.ts';
import { escapeLiteralPaths, type LiteralLookup } from './literal-paths.ts';
import { assertReadable } from './readable.ts';
import { locateTable, type TableLocation } from './table-location.ts';
import { isPattern, walkInput, walkPattern, type Depth, type WalkOptions } from './walk.ts';

const ERRORS_OF_LAYOUT = ['LISPING_E_INPUT_MISSING', 'LISPING_E_INPUT_IS_DIRECTORY'];
const SEARCHES_MAX = 20;

type Versions = ReadonlyMap<string, string>;
type Files = Listing & Pick<FileSystem, 'read'>;

/**
 * Finds the files of several inputs, and then checks the directories around them. It lists each
 * once.
 */
export class InputFinder implements LiteralLookup {
  /** The version of every file that `find` has returned, by its location. */
  readonly versions: Map<string, string> = new Map();
  readonly #tableStrays: InputFile[] = [];
  readonly #files: Files;
  readonly #treesByOrigin = new Map<string, FileTree>();
  readonly #cache: ListingCache;

  /** `onNotice` receives the progress of a long search, which starts with `activity`. */
  constructor(files: Files, onNotice?: OnNotice, activity?: string) {
    this.#files = files;
    this.#cache = new ListingCache(files, onNotice, activity);
  }

  /** Expands a glob into locations, in Hadoop's order, including hidden files. */
  expand(glob: string): Promise<string[]> {
    return pathsAt(this.#cache, glob);
  }

  /** Returns whether a literal path exists. */
  async exists(location: string): Promise<boolean> {
    return (await this.status(location)) !== null;
  }

  /** Returns null if nothing is at a literal path. */
  status(location: string): ReturnType<Listing['status']> {
    return this.#cache.status(normalizeLocation(location));
  }

  /**
   * Returns where the metadata of a lake table is, or null if `glob` names no such table. A path
   * that cannot be examined also gives null, and `find` reports the error.
   */
  async locateTable(glob: string): Promise<TableLocation | null> {
    if (!isLiteral(splitOrigin(glob)[1])) return null;
    return await locateTable(this.#cache, unescapeName(glob)).catch(() => null);
  }

  /**
   * Examines the literal paths in several arguments of `find` concurrently. Only `find` reports
   * errors.
   */
  async prefetch(given: readonly string[]): Promise<void> {
    const examine = async (location: string): Promise<void> => {
      if (isPattern(splitOrigin(location)[1]) || isTableName(location)) return;
      const normalized = normalizeLocation(location);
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
   * @throws The errors of `walkInput`.
   */
  async find(given: string, options?: WalkOptions): Promise<FileRef[]> {
    const found: FileRef[][] = [];
    for (const location of splitPathList(given)) {
      try {
        found.push(await filesAt(this.#treeOf(location), location, options));
      } catch (error) {
        // Look for a better explanation: a missing input may have been moved aside by a running
        // commit, and an unexpected subdirectory may belong to a lake table.
        if (ERRORS_OF_LAYOUT.includes(errorCode(error))) await this.assertReadable();
        throw inFileSystem(location, error);
      }
    }
    for (const { location, version } of found.flat()) this.versions.set(location, version);
    return found.flat();
  }

  /**
   * Returns the visible files at any depth below the directory of a Hive table or partition, or
   * null if nothing is there.
   */
  async findBelow(location: string): Promise<FileRef[] | null> {
    const [origin, path] = splitOrigin(normalizeLocation(location));
    if ((await this.#treeOf(location).status(path)) === null) return null;
    const onStray = (file: InputFile): void => {
      this.#tableStrays.push(file);
    };
    return await this.find(origin + escapeName(path), { depth: 'all', isTable: true, onStray });
  }

  /** Returns the unfinished uploads that `findBelow` has left out since the last call. */
  takeTableStrays(): InputFile[] {
    return this.#tableStrays.splice(0);
  }

  /**
   * Returns whether `location` is missing, or is a directory with only hidden names and the files
   * of a desktop.
   */
  async isVacant(location: string): Promise<boolean> {
    const tree = this.#treeOf(location);
    const [, path] = splitOrigin(normalizeLocation(location));
    const status = await tree.status(path);
    if (status?.kind !== 'directory') return status === null;
    return (await tree.namesIfPresent(path)).every((name) => isHidden(name) || isDesktopFile(name));
  }

  /**
   * Call this after the last `find`, so that it also notices a commit that has begun meanwhile.
   * `plainDirectories` are those that an earlier search has found to be no table format.
   *
   * @throws `LISPING_E_TABLE_FORMAT` or `UnfinishedCommitError`.
   */
  async assertReadable(plainDirectories: Set<string> = new Set()): Promise<void> {
    for (const [origin, tree] of this.#treesByOrigin)
      await assertReadable(this.#files, origin, tree, plainDirectories);
  }

  #treeOf(location: string): FileTree {
    const [origin] = splitOrigin(location);
    return this.#treesByOrigin.getOrInsertComputed(origin, () => new FileTree(this.#cache, origin));
  }
}

/**
 * Calls `search` until it has found one committed state of every table. A commit may begin and end
 * during a search, and leave no mark. So a result counts only if the previous search, which has
 * ended while no commit was running, agrees with it.
 *
 * @throws The errors of `search`, `LISPING_E_TABLE_FORMAT`, `LISPING_E_TABLE_LOCKED`,
 * `LISPING_E_TABLE_INCOMPLETE`, or `LISPING_E_INPUT_CHANGED` if the files keep changing.
 */
export async function findConsistently<T>(
  files: Files,
  options: LockOptions,
  search: (finder: InputFinder) => Promise<T>,
): Promise<T> {
  let activity = 'Listing';
  const plainDirectories = new Set<string>();
  const searchOnce = async (): Promise<{ result: T; versions: Versions }> => {
    const finder = new InputFinder(files, options.onNotice, activity);
    activity = 'Listing again';
    const result = await search(finder);
    await finder.assertReadable(plainDirectories);
    return { result, versions: finder.versions };
  };
  const searchBetweenCommits = () =>
    retryAfterCommits(searchOnce, (table) => waitForCommit(files, table, options));
  // A commit moves a directory aside for a moment.
  const searchAgainIfMissing = () =>
    searchBetweenCommits().catch((error: unknown) => {
      if (errorCode(error) !== 'LISPING_E_INPUT_MISSING') throw error;
      return searchBetweenCommits();
    });
  let previous = await searchAgainIfMissing();
  for (let searches = 2; ; searches++) {
    const next = await searchAgainIfMissing();
    const changed = findChanged(previous.versions, next.versions);
    if (changed === undefined) return next.result;
    if (searches === SEARCHES_MAX) throw inputChangedError({ path: changed });
    previous = next;
  }
}

/**
 * Returns the location of a file that differs between two searches, if there is one. A file that
 * another program has added to a known directory is no change, since a commit never does that.
 */
function findChanged(before: Versions, after: Versions): string | undefined {
  for (const [location, version] of before) if (after.get(location) !== version) return location;
  const directories = new Set([...before.keys()].map((location) => posix.dirname(location)));
  return [...after.keys()].find((location) => !directories.has(posix.dirname(location)));
}

/** Finds and checks the files of one input with `findConsistently`. */
export function findFiles(
  files: Files,
  given: Location,
  options: WalkOptions & LockOptions = {},
): Promise<FileRef[]> {
  return findConsistently(files, options, async (finder) => {
    const glob = await escapeLiteralPaths(given, finder);
    await finder.prefetch([glob]);
    return await finder.find(glob, options);
  });
}

/**
 * Returns where the metadata of the lake table is that an input names, or null if it names no such
 * table.
 */
export async function findTable(files: Files, given: Location): Promise<TableLocation | null> {
  const finder = new InputFinder(files);
  return await finder.locateTable(await escapeLiteralPaths(given, finder));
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
  const store = storeOf(origin);
  if (!store || !isLispingError(error) || error.code !== 'LISPING_E_INPUT_MISSING') return error;
  const message = `${error.message} in ${store.originsMayCoincide ? store.name : origin}`;
  return new LispingError(error.code, message, { hint: error.hint });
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
  if (isTableName(location)) return [];
  const [origin, pattern] = splitOrigin(location);
  const paths = await walkPattern(new FileTree(files, origin), pattern);
  return paths.map((path) => origin + path);
}

/** Returns whether one path or glob would read the file `target`, which need not exist yet. */
export async function wouldRead(
  given: string,
  target: string,
  depth: Depth,
  resolver: LocationResolver,
): Promise<boolean> {
  const file = resolver.identify(target);
  const below = (location: string): string | null => {
    const prefix = resolver.identify(location);
    return file.startsWith(prefix) ? file.slice(prefix.length) : null;
  };
  // Walk a file system that has only that file.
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
  const options = { depth, mayBeMissing: async () => true };
  const found = await nullOnLispingError(filesAt(new FileTree(files, origin), given, options));
  return found !== null && found.length > 0;
}
