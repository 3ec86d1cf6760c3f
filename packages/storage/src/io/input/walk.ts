// Resolves input paths to files by the rules of Hadoop's FileInputFormat: globs are expanded, names
// that start with `_` or `.` are hidden, a directory means the files in it, and a subdirectory is
// an error unless the walk is recursive. Unlike on Hadoop, `**` matches any depth, and wildcards do
// not enter hidden directories, and each alternative in braces must exist. As in Spark,
// `_name=value` is visible and `*._COPYING_` is not read.
// A listing also skips the files of desktops, and editors' backups (stray-files.ts).
// The directories at one depth are listed concurrently. Neither results nor errors depend on
// timing.
import { posix } from 'node:path';
import {
  compressionOf,
  isLispingError,
  LispingError,
  type InputDirectory,
  type InputFile,
} from '@lisping/core';
import type { FileStatus } from '../file-system.ts';
import { requestAll, REQUESTS_MAX } from '../in-parallel.ts';
import { normalizePath, pathStyleOf, splitRoot } from '../native-path.ts';
import { isHidden } from '../table/names.ts';
import { hasTwoSpellings, toHiveSpelling } from '../table/partition-spelling.ts';
import { type FileTree, notFoundError } from './file-tree.ts';
import { expandBraces, listAlternatives } from './glob/braces.ts';
import {
  ANY_DEPTH,
  escapeName,
  hasWildcard,
  namePattern,
  unescapeName,
} from './glob/name-pattern.ts';
import { compareMatches, compareNames } from './glob/order.ts';
import { isClutter, isVisibleOrUpload, isTemporary, isUpload } from './stray-files.ts';

/** Which subdirectories to read: none, those called `column=value`, or all. */
export type Depth = 'top' | 'partitions' | 'all';

export interface WalkOptions {
  /** [default: 'top'] */
  readonly depth?: Depth | undefined;
  readonly skipper?: PartitionSkipper | undefined;
  /**
   * True for the directory of a Hive table. All its visible files are data, as they are for Hive.
   */
  readonly isTable?: boolean | undefined;
  /** Receives each file that is skipped as clutter, and each that has a temporary name. */
  readonly onStray?: ((file: InputFile) => void) | undefined;
  /** Receives the path, or each alternative in its braces, if it has no files and skips none. */
  readonly onEmpty?: ((glob: string) => void) | undefined;
  /** Returns whether an alternative in braces may be missing. [default: none may] */
  readonly mayBeMissing?: ((glob: string) => Promise<boolean>) | undefined;
}

/** Keeps a walk out of some `column=value` directories. */
export interface PartitionSkipper {
  /**
   * Returns whether to skip each entry, if it turns out to be a directory. Calls do not overlap.
   */
  rejects(directories: readonly InputDirectory[]): Promise<readonly boolean[]>;
  /** It may be called more than once for a directory. */
  onSkipped(location: string): void;
  /** Receives each entry that `rejects` has not rejected, with its location. */
  onKept?(directory: InputDirectory, location: string): void;
}

/** Returns the paths that are not skipped directories. */
type Prune = (paths: readonly string[]) => Promise<readonly string[]>;

const KEEP_ALL: Prune = async (paths) => paths;

/** `input` skips hidden names and rejects ambiguous ones. `any` matches as `hadoop fs` does. */
type GlobMode = 'input' | 'any';

/**
 * Resolves a path or a glob to files, in the order in which Hadoop lists them.
 *
 * @throws `LISPING_E_INPUT_MISSING`, `LISPING_E_INPUT_IS_DIRECTORY`, `LISPING_E_INPUT_COMPRESSED`,
 * `LISPING_E_FILE`, or `LISPING_E_USAGE` for an invalid or ambiguous glob.
 */
export async function walkInput(
  tree: FileTree,
  given: string,
  options: WalkOptions = {},
): Promise<InputFile[]> {
  const { depth = 'top', skipper, isTable = false, onStray } = options;
  const path = normalizePath(given, tree.style);
  const skipped = new Set<string>();
  const prune = skipper ? createPrune(tree, path, skipper, skipped) : KEEP_ALL;
  const matches = await matchesOf(tree, path, prune);
  const files = await filesOfMatches(tree, path, matches, depth, prune);
  const isChosen = isTable ? () => true : createChoiceTest(path, matches);
  const kept: InputFile[] = [];
  for (const file of files) {
    const isSkipped = isClutter(file.path) || isUpload(file.path);
    const isStray =
      isUpload(file.path) || ((isSkipped || isTemporary(file.path)) && !isChosen(file.path));
    if (isStray) onStray?.(file);
    if (!isStray || !isSkipped) kept.push(withBasePath(file, path));
  }
  const [first] = listAlternatives(path);
  if (first !== undefined && first !== path)
    await checkAlternatives(tree, path, kept, skipped, options);
  else if (kept.length === 0 && skipped.size === 0) options.onEmpty?.(tree.locationOf(given));
  return kept;
}

/**
 * Judges each alternative in the braces of `pattern` like a path of a list. The walk of the whole
 * pattern has found `files` and `skipped`, so the tree already has the listings.
 */
async function checkAlternatives(
  tree: FileTree,
  pattern: string,
  files: readonly InputFile[],
  skipped: ReadonlySet<string>,
  { onEmpty, mayBeMissing }: WalkOptions,
): Promise<void> {
  const occupied = new Set(['.']);
  for (const path of [...files.map((file) => file.path), ...skipped])
    for (let each = path; !occupied.has(each); each = posix.dirname(each)) occupied.add(each);
  for (const alternative of listAlternatives(pattern)) {
    const glob = normalizePath(alternative, tree.style);
    let hasSkipped = false;
    const prune: Prune = async (paths) => {
      hasSkipped ||= paths.some((path) => skipped.has(path));
      return paths.filter((path) => !skipped.has(path));
    };
    // What lies in a skipped partition is never examined, and is not needed.
    const matches = await expandGlob(tree, glob, 'input', prune);
    if (hasSkipped || matches.some((match) => occupied.has(match))) continue;
    try {
      await matchesOf(tree, glob, KEEP_ALL);
      onEmpty?.(tree.locationOf(glob));
    } catch (error) {
      if (!isLispingError(error) || error.code !== 'LISPING_E_INPUT_MISSING') throw error;
      if (await mayBeMissing?.(tree.locationOf(glob))) continue;
      throw new LispingError(error.code, error.message, {
        hint: `Each alternative in the braces of ${pattern} must exist. If one may be missing, use a wildcard, as in 'sales.csv*'.`,
      });
    }
  }
}

/**
 * Returns a test for whether the user has asked for a file by the end of its name, as with `a.tmp`
 * or `*.tmp`. A directory or `a*` reaches the file only by chance, whatever its name ends in.
 */
function createChoiceTest(pattern: string, matches: readonly string[]): (path: string) => boolean {
  const matched = new Set(matches);
  const spellsEnd = (last: string, name: string): boolean => {
    if (last === ANY_DEPTH) return false;
    const matcher = namePattern(last);
    if (matcher === null) return unescapeName(last) === name;
    return matcher.test(name) && !matcher.test(`${name}\0`);
  };
  return (path) =>
    matched.has(path) &&
    expandBraces(pattern).some((each) => spellsEnd(posix.basename(each), posix.basename(path)));
}

/** Adds each directory that it skips to `skipped`. */
function createPrune(
  tree: FileTree,
  pattern: string,
  skipper: PartitionSkipper,
  skipped: Set<string>,
): Prune {
  return async (paths) => {
    const partitions = paths.filter(hasPartitionName);
    if (partitions.length === 0) return paths;
    const directories = partitions.map((path) => withBasePath({ path: `${path}/` }, pattern));
    const isRejected = await skipper.rejects(directories);
    for (const [at, path] of partitions.entries()) {
      if (!isRejected[at]) {
        skipper.onKept?.(directories[at]!, tree.locationOf(path));
        continue;
      }
      // A file can have such a name too, which gives no value to a column.
      if ((await tree.status(path))?.kind !== 'directory') continue;
      skipped.add(path);
      skipper.onSkipped(tree.locationOf(path));
    }
    return paths.filter((path) => !skipped.has(path));
  };
}

/**
 * Sets a file's `base` to the directories that `pattern` names before its first wildcard. For the
 * pattern `sales/day=*` and the file `sales/day=1/a.csv`, that is `sales/`.
 */
function withBasePath<T extends Pick<InputFile, 'path'>>(file: T, pattern: string): T {
  const given = pattern.split('/');
  const directories = file.path.split('/').slice(0, -1);
  const end = directories.findIndex(
    (name, at) => toHiveSpelling(name) !== toHiveSpelling(unescapeName(given[at] ?? '/')),
  );
  const named = end < 0 ? directories : directories.slice(0, end);
  return named.length === 0 ? file : { ...file, base: { directory: `${named.join('/')}/` } };
}

/** Expands a glob in Hadoop's order. Only `**` skips hidden files and directories. */
export async function walkPattern(tree: FileTree, pattern: string): Promise<string[]> {
  return await expandGlob(tree, normalizePath(pattern, tree.style), 'any', KEEP_ALL);
}

/** The error for a glob or list that matches other files than the one that has its literal name. */
export function ambiguousPathError(path: string): LispingError {
  // In a path of Windows, a backslash is a separator, and cannot escape.
  const hint =
    pathStyleOf(path) === 'windows'
      ? `Rename ${path}, or the files that it matches.`
      : `To read ${path} itself, write '${escapeName(path)}'. Otherwise, rename it.`;
  return new LispingError(
    'LISPING_E_USAGE',
    `Ambiguous input: ${path} is a path of its own, but as a pattern or list it matches other files`,
    { hint },
  );
}

async function matchesOf(tree: FileTree, path: string, prune: Prune): Promise<string[]> {
  if (!isPattern(path) && !hasTwoSpellings(path)) {
    if ((await tree.status(path)) === null)
      throw notFoundError(path, tree.hintForMissingInput(path));
    if (!isHidden(tree.absolute(path))) return [path];
    throw new LispingError('LISPING_E_INPUT_MISSING', `Input has a hidden name: ${path}`, {
      hint: 'Names that start with _ or . are skipped, and so are unfinished uploads (._COPYING_). Rename it.',
    });
  }
  const matches = (await expandGlob(tree, path, 'input', prune)).filter((match) =>
    isVisibleOrUpload(tree.absolute(match)),
  );
  if (matches.length > 0) return matches;
  // The pattern is not mistyped if it has matches in skipped directories.
  if (prune !== KEEP_ALL && (await matchesOf(tree, path, KEEP_ALL)).length > 0) return [];
  throw new LispingError('LISPING_E_INPUT_MISSING', `No input matches the pattern ${path}`);
}

const SPECIAL = /[*?[\]{}\\]/;

/** Returns whether `path` contains a glob metacharacter. */
export function isPattern(path: string): boolean {
  return SPECIAL.test(path);
}

/** Returns whether `pattern` uses `**`, which Hadoop would treat as `*`. */
export function matchesAnyDepth(pattern: string): boolean {
  return expandBraces(pattern).some((each) => each.split('/').includes(ANY_DEPTH));
}

/** Returns the matching paths in Hadoop's order. Brace expansion can produce duplicates. */
async function expandGlob(
  tree: FileTree,
  pattern: string,
  mode: GlobMode,
  prune: Prune,
): Promise<string[]> {
  // Hadoop makes a pattern absolute before it expands braces, so `{/a/b,c}` is a relative path.
  const { root, names } = splitRoot(pattern, tree.style);
  const matches: string[] = [];
  for (const alternative of expandBraces(names.join('/'))) {
    for (const match of await matchesBelow(tree, unescapeName(root), alternative, mode, prune))
      matches.push(match);
  }
  const sortKey = (path: string): string => (mode === 'input' ? tree.absolute(path) : path);
  return matches.sort((a, b) => compareMatches(sortKey(a), sortKey(b)));
}

async function matchesBelow(
  tree: FileTree,
  root: string,
  pattern: string,
  mode: GlobMode,
  prune: Prune,
): Promise<readonly string[]> {
  const names = pattern.split('/').filter((name) => name !== '');
  let bases: readonly string[] = [root];
  for (const [index, name] of names.entries()) {
    const wanted = index === names.length - 1 ? 'files' : 'directories';
    const matches =
      name === ANY_DEPTH
        ? await matchAnyDepth(tree, bases, wanted, prune)
        : await matchName(tree, bases, name, mode);
    bases = await prune([...new Set(matches.flat())]);
  }
  return bases;
}

/**
 * `**` matches each base and the directories below it. At the end of a pattern, it matches files.
 */
async function matchAnyDepth(
  tree: FileTree,
  bases: readonly string[],
  wanted: 'files' | 'directories',
  prune: Prune,
): Promise<string[][]> {
  const paths = bases.map((base) => (base === '' ? '.' : base));
  const roots = await walkTrees(tree, paths, 'all', prune);
  return roots.map((root, at) => {
    if (!isDirectory(root)) return [];
    const below = descendantsOf(root);
    if (wanted === 'files')
      return below.filter((each) => !isDirectory(each)).map(({ path }) => path);
    return [...bases.slice(at, at + 1), ...below.filter(isDirectory).map(({ path }) => path)];
  });
}

/** Returns the entries of each base that match one name of a glob, which may be literal. */
function matchName(
  tree: FileTree,
  bases: readonly string[],
  name: string,
  mode: GlobMode,
): Promise<string[][]> {
  const matcher = namePattern(name);
  return requestAll(bases, (base) =>
    matcher === null
      ? childrenNamed(tree, base, unescapeName(name), mode)
      : childrenMatching(tree, base, name, matcher, mode),
  );
}

async function childrenMatching(
  tree: FileTree,
  base: string,
  name: string,
  matcher: RegExp,
  mode: GlobMode,
): Promise<string[]> {
  // A non-directory matches nothing. An unreadable one is an error, as on Hadoop.
  const names = await tree.namesIfPresent(base === '' ? '.' : base);
  const skipsHidden = mode === 'input' && hasWildcard(name);
  // An input matches Hive's names, so that `age={<18,18}` finds the same partitions in a table that
  // Windows has written.
  const isMatch = (child: string): boolean => {
    if (mode === 'any') return matcher.test(child);
    return matcher.test(toHiveSpelling(child)) || (name.includes('%') && matcher.test(child));
  };
  const matches = names.filter(
    (child) => isMatch(child) && (!skipsHidden || isVisibleOrUpload(child)),
  );
  if (mode === 'input' && names.includes(name) && matches.some((child) => child !== name))
    throw ambiguousPathError(childOf(base, name));
  return matches.map((child) => childOf(base, child));
}

/**
 * Returns the entry with a literal name, if it exists. A partition of an input may have one in each
 * spelling.
 */
async function childrenNamed(
  tree: FileTree,
  base: string,
  name: string,
  mode: GlobMode,
): Promise<string[]> {
  if (mode === 'input' && hasTwoSpellings(name)) {
    const names = await tree.namesIfPresent(base === '' ? '.' : base);
    return names
      .filter((child) => toHiveSpelling(child) === toHiveSpelling(name))
      .map((child) => childOf(base, child));
  }
  const path = childOf(base, name);
  return (await tree.has(base === '' ? '.' : base, path)) ? [path] : [];
}

async function filesOfMatches(
  tree: FileTree,
  pattern: string,
  matches: readonly string[],
  givenDepth: Depth,
  prune: Prune,
): Promise<InputFile[]> {
  const isDeep = matchesAnyDepth(pattern);
  const depth = isDeep ? 'all' : givenDepth;
  const roots = await walkTrees(tree, matches, depth, prune);
  const files = roots.flatMap((root) => filesUnder(root, depth));
  // With `**`, a file and its directories can all match. It is still read only once.
  return isDeep ? [...new Map(files.map((file) => [file.path, file])).values()] : files;
}

function filesUnder(root: Visited, depth: Depth): InputFile[] {
  return [root, ...descendantsOf(root)].flatMap(({ path, entry, parent }) => {
    if (entry === null) throw notFoundError(path);
    if (entry.kind !== 'directory') return [inputFile(path, entry)];
    if (parent !== null && !enters(depth, path)) throw nestedDirectoryError(root.path, path);
    return [];
  });
}

function enters(depth: Depth, directory: string): boolean {
  return depth === 'all' || (depth === 'partitions' && hasPartitionName(directory));
}

function hasPartitionName(path: string): boolean {
  return /[^/=]=[^/]*$/.test(path);
}

interface Visited {
  readonly path: string;
  /** Null for a broken link, or a path that was deleted after the listing. */
  readonly entry: FileStatus | null;
  /** Null for a path at which the walk has started. */
  readonly parent: Visited | null;
  /** The visible paths in a directory that the walk has entered, in Hadoop's order. */
  readonly children: Visited[];
}

function isDirectory({ entry }: Visited): boolean {
  return entry?.kind === 'directory';
}

/** Visits `paths` and what is below them, breadth first. Returns one tree for each path. */
async function walkTrees(
  tree: FileTree,
  paths: readonly string[],
  depth: Depth,
  prune: Prune,
): Promise<Visited[]> {
  const visit = async (path: string, parent: Visited | null): Promise<Visited> => {
    return { path, entry: await tree.status(path), parent, children: [] };
  };
  const isEntered = (child: Visited): boolean => isDirectory(child) && enters(depth, child.path);
  const roots = await requestAll(paths, (path) => visit(path, null));
  let directories = roots.filter(isDirectory);
  while (directories.length > 0) {
    const listings = await requestAll(directories, async (parent) => {
      const names = (await tree.names(parent.path)).filter(isVisibleOrUpload);
      return names.sort(compareNames).map((name) => ({ path: childOf(parent.path, name), parent }));
    });
    const listed = listings.flat();
    const kept = new Set(await prune(listed.map(({ path }) => path)));
    const children = await requestAll(
      listed.filter(({ path }) => kept.has(path)),
      ({ path, parent }) => visit(path, parent),
    );
    for (const child of children) child.parent?.children.push(child);
    // One recursive listing replaces several rounds of requests, but it would include the skipped
    // partitions.
    const wide = directories
      .filter((parent, at) => parent.children.length === listings[at]?.length)
      .filter((parent) => parent.children.filter(isEntered).length > REQUESTS_MAX);
    await requestAll(wide, ({ path }) => tree.prefetchBelow(path));
    directories = children.filter(isEntered);
    directories.forEach(assertNoCycle);
  }
  return roots;
}

/** Returns the paths below a directory, depth first. */
function descendantsOf({ children }: Visited): Visited[] {
  return children.flatMap((child) => [child, ...descendantsOf(child)]);
}

function assertNoCycle({ path, entry, parent }: Visited): void {
  if (entry?.id === undefined) return;
  for (let ancestor = parent; ancestor !== null; ancestor = ancestor.parent)
    if (ancestor.entry?.id === entry.id) throw cycleError(path);
}

function cycleError(path: string): LispingError {
  return new LispingError(
    'LISPING_E_FILE',
    `Symbolic link cycle in the input: ${path} leads to a directory that contains it`,
    { hint: 'Remove the link, or start its name with _ so that it is skipped.' },
  );
}

function nestedDirectoryError(directory: string, child: string): LispingError {
  return new LispingError(
    'LISPING_E_INPUT_IS_DIRECTORY',
    `Input directory ${directory} contains a subdirectory: ${child}`,
  );
}

function inputFile(path: string, entry: FileStatus): InputFile {
  compressionOf(path); // fail early on an unsupported format
  if (entry.kind === 'file') {
    return { path, size: entry.size };
  }
  throw new LispingError('LISPING_E_FILE', `Input is not a regular file: ${path}`, {
    hint: 'Inputs must be seekable. Save the data to a file first, or pipe it into `lisping run --input -`.',
  });
}

function childOf(directory: string, name: string): string {
  if (directory === '' || directory === '.') return name;
  return directory.endsWith('/') ? directory + name : `${directory}/${name}`;
}
