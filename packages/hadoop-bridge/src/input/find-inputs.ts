// Expands input paths and glob patterns in HDFS, with the same walk that core uses for local files.
import {
  fallbackResponse,
  inputWalk,
  isLispingError,
  LispingError,
  patternWalk,
  type WalkResponse,
  type InputEntry,
  type InputFile,
  type WalkOptions,
  type WalkRequest,
} from '@lisping/core';
import type { FileStatus, Hdfs } from '../hdfs/hdfs.ts';

/** An input file, with its status at the time it was found. */
export interface HdfsInputFile extends InputFile {
  readonly status: FileStatus;
}

/**
 * Expands absolute HDFS paths and patterns into files, in Hadoop's order.
 *
 * @throws LISPING_E_HDFS_MISSING if an input does not exist, or another HDFS error.
 */
export async function findInputs(
  hdfs: Hdfs,
  paths: readonly string[],
  options?: WalkOptions,
): Promise<HdfsInputFile[]> {
  const known = new Map<string, FileStatus>(); // filled from listings, to save a request per file
  try {
    const files = await runWalk(
      hdfs,
      known,
      inputWalk(paths, (path) => path, options),
    );
    // The cast is safe: the walk has requested the status of every file that it returns.
    return files.map((file) => ({ ...file, status: known.get(file.path) as FileStatus }));
  } catch (error) {
    throw isLispingError(error) && error.code === 'LISPING_E_INPUT_MISSING'
      ? asHdfsMissing(error)
      : error;
  }
}

/** Expands an absolute pattern into paths, in Hadoop's order, including hidden files. */
export async function findPaths(hdfs: Hdfs, pattern: string): Promise<string[]> {
  return await runWalk(hdfs, new Map(), patternWalk(pattern));
}

async function runWalk<T>(
  hdfs: Hdfs,
  known: Map<string, FileStatus>,
  walk: Generator<WalkRequest, T, WalkResponse>,
): Promise<T> {
  let step = walk.next(null);
  while (step.done !== true) step = walk.next(await respond(hdfs, known, step.value));
  return step.value;
}

/**
 * A missing HDFS input is an external failure (exit code 4), not a bad local path (exit code 2).
 */
function asHdfsMissing(error: LispingError): LispingError {
  const { message, hint } = error;
  return new LispingError('LISPING_E_HDFS_MISSING', `${message} in HDFS`, { hint, cause: error });
}

async function respond(
  hdfs: Hdfs,
  known: Map<string, FileStatus>,
  request: WalkRequest,
): Promise<WalkResponse> {
  const { kind: what, path } = request;
  try {
    if (what === 'names') return await listNames(hdfs, known, path);
    const status = known.get(path) ?? (await hdfs.status(path));
    known.set(path, status);
    return entryOf(status);
  } catch (error) {
    const isMissing = isLispingError(error) && error.code === 'LISPING_E_HDFS_MISSING';
    return fallbackResponse(request, error, isMissing);
  }
}

async function listNames(
  hdfs: Hdfs,
  known: Map<string, FileStatus>,
  directory: string,
): Promise<string[]> {
  const statuses = await hdfs.list(directory);
  const names: string[] = [];
  for (const status of statuses) {
    if (status.path === directory) continue; // a file lists itself
    known.set(status.path, status);
    names.push(status.path.slice(status.path.lastIndexOf('/') + 1));
  }
  return names;
}

function entryOf({ kind, length, blockSize }: FileStatus): InputEntry {
  switch (kind) {
    case 'file':
      return { kind, size: length, blockSize };
    case 'directory':
      return { kind };
    case 'symlink':
      return { kind: 'other' };
  }
}
