// Expands input paths and globs on any file system, with core's walk.
import { resolve } from 'node:path';
import {
  inputWalk,
  isLispingError,
  isUrl,
  LispingError,
  patternWalk,
  splitPathList,
} from '@lisping/core';
import type { WalkOptions, WalkRequest, WalkResponse } from '@lisping/core';
import { inputChangedError } from '../errors.ts';
import { isS3, type FileRef, type FileStatus, type FileSystem } from '../file-system.ts';
import { splitOrigin } from '../file-systems.ts';
import { inParallel } from '../in-parallel.ts';
import { canonical } from '../overwrite.ts';

type Listing = Pick<FileSystem, 'status' | 'list'>;

const CONCURRENCY = 8;

/**
 * Resolves a path, a glob or a comma-separated list by Hadoop's rules. A list may mix local paths
 * and URLs. The `path` of a remote file has no origin, as on Hadoop.
 *
 * @throws The errors of `inputWalk`. A missing input in HDFS is `LISPING_E_HDFS_MISSING`.
 */
export async function findFiles(
  files: Listing,
  given: string,
  options?: WalkOptions,
): Promise<FileRef[]> {
  const list = splitPathList(given);
  const found: FileRef[][] = [];
  // Pass a local list unsplit, so that an error can point out a file name that contains a comma.
  for (const location of list.some(isUrl) ? list : [given]) {
    const [origin, pattern] = splitOrigin(location);
    const known = new Map<string, FileStatus | null>();
    const walk = inputWalk([pattern], (path) => (origin === '' ? resolve(path) : path), options);
    const matches = await runWalk(files, origin, walk, known, assertPlainTable).catch(
      (error: unknown) => {
        if (origin === '' || !isLispingError(error) || error.code !== 'LISPING_E_INPUT_MISSING')
          throw error;
        const { code, message, hint } = error;
        if (isS3(origin)) throw new LispingError(code, `${message} in ${origin}`, { hint });
        throw new LispingError('LISPING_E_HDFS_MISSING', `${message} in HDFS`, {
          hint,
          cause: error,
        });
      },
    );
    found.push(matches.map(({ path }) => fileAt(origin + path, known.get(path)!)));
  }
  return found.flat();
}

/** Expands a glob into locations, in Hadoop's order, including hidden files. */
export async function findPaths(files: Listing, location: string): Promise<string[]> {
  const [origin, pattern] = splitOrigin(location);
  const paths = await runWalk(files, origin, patternWalk(pattern), new Map());
  return paths.map((path) => origin + path);
}

/** Returns whether a path or glob would reach the parts in `output`, which need not exist yet. */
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
  const found = await findFiles(files, given, { recursive: true }).catch((error: unknown) => {
    if (isLispingError(error)) return [];
    throw error;
  });
  return found.length > 0;
}

/** Refers to the version of a file that `status` describes. */
export function fileAt(location: string, { size, version, blockSize }: FileStatus): FileRef {
  const [, path] = splitOrigin(location);
  return { path, location, size, version, ...(blockSize !== undefined && { blockSize }) };
}

/** @throws `LISPING_E_INPUT_CHANGED` if one of the files was modified, replaced or deleted. */
export async function assertUnchanged(files: Listing, all: readonly FileRef[]): Promise<void> {
  await inParallel(CONCURRENCY, all, async (file) => {
    if ((await files.status(file.location))?.version !== file.version)
      throw inputChangedError(file);
  });
}

/** Refuses a directory whose hidden files show that its data files are not the rows of its table. */
function assertPlainTable(location: string, names: readonly string[]): void {
  const log = names.find((name) => name === '_delta_log' || name === '.hoodie');
  if (log !== undefined) {
    const message = `${location} is a ${log === '.hoodie' ? 'Hudi' : 'Delta Lake'} table, whose files can hold deleted rows`;
    const hint = 'Export the table as plain Parquet, or list its current files in --input.';
    throw new LispingError('LISPING_E_INPUT_READ', message, { hint });
  }
  if (names.includes('_STARTED') && !names.includes('_SUCCESS')) {
    const message = `${location} is incomplete: it has _STARTED, but no _SUCCESS`;
    const hint = 'Wait for the job that writes it, or run that job again with --overwrite.';
    throw new LispingError('LISPING_E_INPUT_READ', message, { hint });
  }
}

/** Node decodes an invalid byte in a name as U+FFFD, and cannot find the file by that name. */
function missing(origin: string, path: string): null {
  if (origin !== '' || !path.includes('\uFFFD')) return null;
  throw new LispingError('LISPING_E_FILE', `The name of ${path} is not valid UTF-8`, {
    hint: 'Rename it, as with `convmv -f latin1 -t utf8 -r --notest DIRECTORY`.',
  });
}

async function runWalk<T>(
  files: Listing,
  origin: string,
  walk: Generator<WalkRequest, T, WalkResponse>,
  known: Map<string, FileStatus | null>,
  onList?: (location: string, names: readonly string[]) => void,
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
    onList?.(origin + path, names);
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
