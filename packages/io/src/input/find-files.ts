// Expands input paths and globs on any file system, with core's walk.
import { resolve } from 'node:path';
import {
  errorCode,
  inputWalk,
  isLispingError,
  isUrl,
  LispingError,
  patternWalk,
  splitPathList,
} from '@lisping/core';
import type { WalkOptions, WalkRequest, WalkResponse } from '@lisping/core';
import { inputChangedError } from '../errors.ts';
import { fileAt, type FileRef, type FileSystem, type Listing } from '../file-system.ts';
import { inParallel } from '../in-parallel.ts';
import { canonical, isS3, splitOrigin } from '../location.ts';
import { assertReadable, type Findings } from './readable.ts';

const CONCURRENCY = 8;
const ERRORS_OF_LAYOUT = ['LISPING_E_INPUT_MISSING', 'LISPING_E_INPUT_IS_DIRECTORY'];

type Files = Pick<FileSystem, 'status' | 'list' | 'read'>;

/** Finds the files of several inputs, and then checks each directory around them once. */
export class InputFinder {
  readonly #files: Files;
  readonly #findingsByOrigin = new Map<string, Findings>();

  constructor(files: Files) {
    this.#files = files;
  }

  /**
   * Resolves a path, a glob or a comma-separated list by Hadoop's rules. A list may mix local paths
   * and URLs. The `path` of a remote file has no origin, as on Hadoop.
   *
   * @throws The errors of `inputWalk`. A missing input in HDFS is `LISPING_E_HDFS_MISSING`.
   */
  async find(given: string, options?: WalkOptions): Promise<FileRef[]> {
    const list = splitPathList(given);
    const found: FileRef[][] = [];
    // Pass a local list unsplit, so that an error can point out a file name that contains a comma.
    for (const location of list.some(isUrl) ? list : [given]) {
      const [origin] = splitOrigin(location);
      const findings = this.#findingsByOrigin.get(origin) ?? noFindings();
      this.#findingsByOrigin.set(origin, findings);
      try {
        found.push(await walkInput(this.#files, location, findings, options));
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
    for (const [origin, findings] of this.#findingsByOrigin)
      await assertReadable(this.#files, origin, findings);
  }
}

/** Finds and checks the files of one input with an `InputFinder`. */
export async function findFiles(
  files: Files,
  given: string,
  options?: WalkOptions,
): Promise<FileRef[]> {
  const finder = new InputFinder(files);
  const found = await finder.find(given, options);
  await finder.assertReadable();
  return found;
}

async function walkInput(
  files: Listing,
  location: string,
  findings: Findings,
  options?: WalkOptions,
): Promise<FileRef[]> {
  const [origin, pattern] = splitOrigin(location);
  const walk = inputWalk([pattern], (path) => (origin === '' ? resolve(path) : path), options);
  const matches = await runWalk(files, origin, walk, findings);
  return matches.map((match) => ({
    ...match,
    ...fileAt(origin + match.path, findings.statuses.get(match.path)!),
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
export async function findPaths(files: Listing, location: string): Promise<string[]> {
  const [origin, pattern] = splitOrigin(location);
  const paths = await runWalk(files, origin, patternWalk(pattern), noFindings());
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
  const found = await walkInput(files, given, noFindings(), { recursive: true }).catch(
    (error: unknown) => {
      if (isLispingError(error)) return [];
      throw error;
    },
  );
  return found.length > 0;
}

/** @throws `LISPING_E_INPUT_CHANGED` if one of the files was modified, replaced or deleted. */
export async function assertUnchanged(files: Listing, all: readonly FileRef[]): Promise<void> {
  await inParallel(CONCURRENCY, all, async (file) => {
    if ((await files.status(file.location))?.version !== file.version)
      throw inputChangedError(file);
  });
}

/** Node decodes an invalid byte in a name as U+FFFD, and cannot find the file by that name. */
function missing(origin: string, path: string): null {
  if (origin !== '' || !path.includes('\uFFFD')) return null;
  throw new LispingError('LISPING_E_FILE', `The name of ${path} is not valid UTF-8`, {
    hint: 'Rename it, as with `convmv -f latin1 -t utf8 -r --notest DIRECTORY`.',
  });
}

function noFindings(): Findings {
  return { statuses: new Map(), listings: new Map() };
}

async function runWalk<T>(
  files: Listing,
  origin: string,
  walk: Generator<WalkRequest, T, WalkResponse>,
  { statuses: known, listings }: Findings,
): Promise<T> {
  const respond = async ({ kind, path, ignoreErrors }: WalkRequest): Promise<WalkResponse> => {
    if (kind === 'entry') {
      if (!known.has(path)) known.set(path, await files.status(origin + path));
      return known.get(path) ?? missing(origin, path);
    }
    const entries = await files.list(origin + path);
    if (entries === null) missing(origin, path);
    // Some S3 servers list a directory for a while after its last object was deleted.
    if (entries === null && ignoreErrors === 'nothing' && !(isS3(origin) && known.get(path)))
      throw new LispingError('LISPING_E_INPUT_MISSING', `Input not found: ${path}`);
    for (const { name, status } of entries ?? [])
      if (status !== undefined) known.set(`${path === '/' ? '' : path}/${name}`, status);
    const names = entries?.map(({ name }) => name) ?? [];
    listings.set(path, names);
    return names;
  };
  let step = walk.next(null);
  while (step.done !== true) {
    const request = step.value;
    step = walk.next(
      await respond(request).catch((error: unknown) => {
        if (request.ignoreErrors === 'everything') return null;
        throw error;
      }),
    );
  }
  return step.value;
}
