// Resolves input paths to files by the rules of Hadoop's FileInputFormat: globs are expanded, names
// that start with `_` or `.` are hidden, a directory means the files in it, and a subdirectory is an
// error. The walk is a generator that yields file system requests, so that both synchronous and
// asynchronous file systems can drive it.
import { isLispingError, LispingError } from '../../errors/lisping-error.ts';
import { compressionOf } from '../compression.ts';
import type { InputFile } from '../plan-splits.ts';
import { expandBraces } from './braces.ts';
import { namePattern, escapeName, unescapeName } from './name-pattern.ts';
import { compareMatches, compareNames } from './order.ts';
import { splitPathList } from './path-list.ts';

/** The type of a path. `other` is neither a regular file nor a directory. */
export type InputEntry =
  | { readonly kind: 'file'; readonly size: number; readonly blockSize?: number }
  | { readonly kind: 'directory' }
  | { readonly kind: 'other' };

/** A file system operation for the host to perform. */
export interface WalkRequest {
  /** `entry` asks for the path's `InputEntry` (null if absent), and `names` for a directory listing. */
  readonly kind: 'entry' | 'names';
  readonly path: string;
  /** Which failures count as an empty result. The host throws all others. */
  readonly ignoreErrors: 'nothing' | 'absence' | 'everything';
}

export type WalkResponse = InputEntry | null | readonly string[];

/** A walk that returns the files in the order in which Hadoop lists them. */
export type InputWalk = Walk<InputFile[]>;
type Walk<T> = Generator<WalkRequest, T, WalkResponse>;

/** Makes a path absolute. */
export type ResolvePath = (path: string) => string;

/**
 * Resolves paths, globs and comma-separated lists. Pass the response to each request to `next`.
 *
 * @throws `LISPING_E_INPUT_MISSING`, `LISPING_E_INPUT_IS_DIRECTORY`, `LISPING_E_INPUT_COMPRESSED`,
 * `LISPING_E_FILE`, or `LISPING_E_USAGE` for an invalid glob.
 */
export function* inputWalk(paths: readonly string[], absolute: ResolvePath): InputWalk {
  const files: InputFile[] = [];
  for (const given of paths) {
    try {
      for (const path of splitPathList(given)) {
        for (const match of yield* matchesOf(normalizePath(path), absolute)) {
          for (const file of yield* filesUnder(match)) files.push(file);
        }
      }
    } catch (error) {
      throw yield* addEscapingHint(given, error);
    }
  }
  return files;
}

/** Expands a glob in Hadoop's order, including hidden files and directories. */
export function* patternWalk(pattern: string): Walk<string[]> {
  return yield* expandGlob(normalizePath(pattern), (path) => path);
}

/** If a file has the literal name that failed as a list or glob, hints at how to escape it. */
function* addEscapingHint(given: string, error: unknown): Walk<unknown> {
  const isNameError =
    isLispingError(error) && ['LISPING_E_INPUT_MISSING', 'LISPING_E_USAGE'].includes(error.code);
  const pattern = escapeName(given);
  if (!isNameError || pattern === given || (yield* entryAt(given, 'everything')) === null)
    return error;
  return new LispingError(error.code, error.message, {
    hint: `${given} exists, but , * ? [ ] { } \\ are special in input paths, as on Hadoop. To match this file, write '${pattern}'.`,
    cause: error,
  });
}

/** Runs {@link inputWalk} against a synchronous file system. */
export function walkInputs(
  paths: readonly string[],
  absolute: ResolvePath,
  respond: (request: WalkRequest) => WalkResponse,
): InputFile[] {
  const walk = inputWalk(paths, absolute);
  let step = walk.next(null);
  while (step.done !== true) step = walk.next(respond(step.value));
  return step.value;
}

/** Returns the empty response if the request tolerates `error`, and otherwise throws it. */
export function fallbackResponse(
  { kind, ignoreErrors }: WalkRequest,
  error: unknown,
  isMissing: boolean,
): WalkResponse {
  const isIgnored = ignoreErrors === 'absence' ? isMissing : ignoreErrors === 'everything';
  if (!isIgnored) throw error;
  return kind === 'names' ? [] : null;
}

/** Normalizes `a//b`, `a/./b`, `c/../a/b` and `a/b/` to `a/b`. Hadoop does this to globs too. */
function normalizePath(path: string): string {
  const isAbsolute = path.startsWith('/');
  const names: string[] = [];
  for (const name of path.split('/')) {
    if (name === '' || name === '.') continue;
    if (name !== '..') names.push(name);
    else if (names.length > 0 && names.at(-1) !== '..') names.pop();
    else if (!isAbsolute) names.push(name);
  }
  const joined = names.join('/');
  if (isAbsolute) return `/${joined}`;
  return joined === '' ? '.' : joined;
}

function* matchesOf(path: string, absolute: ResolvePath): Walk<string[]> {
  const isVisible = (match: string): boolean => !isHidden(absolute(match));
  if (!isPattern(path)) {
    if ((yield* entryAt(path)) === null) throw notFoundError(path);
    if (isVisible(path)) return [path];
    throw new LispingError('LISPING_E_INPUT_MISSING', `Input has a hidden name: ${path}`, {
      hint: 'As on Hadoop, names that start with _ or . are skipped. Rename it.',
    });
  }
  const matches = (yield* expandGlob(path, absolute)).filter(isVisible);
  if (matches.length > 0) return matches;
  throw new LispingError('LISPING_E_INPUT_MISSING', `No input matches the pattern ${path}`);
}

const SPECIAL = /[*?[\]{}\\]/;

/** Returns whether `path` contains a glob metacharacter. */
export function isPattern(path: string): boolean {
  return SPECIAL.test(path);
}

/** Returns the matching paths in Hadoop's order. Brace expansion can produce duplicates. */
function* expandGlob(pattern: string, absolute: ResolvePath): Walk<string[]> {
  // Hadoop makes a pattern absolute before it expands braces, so `{/a/b,c}` is a relative path.
  const root = pattern.startsWith('/') ? '/' : '';
  const matches: string[] = [];
  for (const alternative of expandBraces(pattern)) {
    for (const match of yield* matchesBelow(root, alternative)) matches.push(match);
  }
  return matches.sort((a, b) => compareMatches(absolute(a), absolute(b)));
}

function* matchesBelow(root: string, pattern: string): Walk<string[]> {
  let bases: string[] = [root];
  for (const name of pattern.split('/')) {
    if (name === '') continue;
    const matcher = namePattern(name);
    const next: string[] = [];
    for (const base of bases)
      for (const child of yield* childrenMatching(base, name, matcher)) next.push(child);
    bases = next;
  }
  return bases;
}

function* childrenMatching(base: string, name: string, matcher: RegExp | null): Walk<string[]> {
  if (matcher === null) {
    const path = childOf(base, unescapeName(name));
    return (yield* entryAt(path)) === null ? [] : [path];
  }
  // A non-directory or a deleted one matches nothing. An unreadable one is an error, as on Hadoop.
  const names = yield* namesIn(base === '' ? '.' : base, 'absence');
  return names.filter((child) => matcher.test(child)).map((child) => childOf(base, child));
}

function* filesUnder(path: string): Walk<InputFile[]> {
  const entry = yield* entryAt(path);
  if (entry === null) throw notFoundError(path);
  if (entry.kind !== 'directory') return [inputFile(path, entry)];
  const names = (yield* namesIn(path)).filter((name) => !isHidden(name)).sort(compareNames);
  const files: InputFile[] = [];
  for (const name of names) {
    const child = childOf(path, name);
    const inner = yield* entryAt(child);
    if (inner === null) throw notFoundError(child); // deleted since the listing
    if (inner.kind === 'directory') throw nestedDirectoryError(path, child);
    files.push(inputFile(child, inner));
  }
  return files;
}

function notFoundError(path: string): LispingError {
  return new LispingError('LISPING_E_INPUT_MISSING', `Input not found: ${path}`);
}

function nestedDirectoryError(directory: string, child: string): LispingError {
  return new LispingError(
    'LISPING_E_INPUT_IS_DIRECTORY',
    `Input directory ${directory} contains a subdirectory: ${child}`,
  );
}

function inputFile(path: string, entry: Exclude<InputEntry, { kind: 'directory' }>): InputFile {
  compressionOf(path); // fail early on an unsupported format
  if (entry.kind === 'file') {
    const { kind: _, ...sizes } = entry;
    return { path, ...sizes };
  }
  throw new LispingError('LISPING_E_FILE', `Input is not a regular file: ${path}`, {
    hint: 'Inputs must be seekable. Save the data to a file first, or pipe it into `lisping run --input -`.',
  });
}

function isHidden(path: string): boolean {
  const name = path.slice(path.lastIndexOf('/') + 1);
  return name.startsWith('_') || name.startsWith('.');
}

function childOf(directory: string, name: string): string {
  if (directory === '' || directory === '.') return name;
  return directory.endsWith('/') ? directory + name : `${directory}/${name}`;
}

function* entryAt(
  path: string,
  ignoreErrors: WalkRequest['ignoreErrors'] = 'absence',
): Walk<InputEntry | null> {
  return (yield { kind: 'entry', path, ignoreErrors }) as InputEntry | null; // see WalkRequest.kind
}

function* namesIn(
  path: string,
  ignoreErrors: WalkRequest['ignoreErrors'] = 'nothing',
): Walk<readonly string[]> {
  return (yield { kind: 'names', path, ignoreErrors }) as readonly string[]; // see WalkRequest.kind
}
