// Chooses the `-input` arguments and the split size of the `hadoop` command, which expands paths
// and plans splits itself.
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { BLOCK_BYTES_DEFAULT, compressionOf, planSplits } from '@lisping/core';
import {
  escapeName,
  findPaths,
  hasTwoSpellings,
  isHidden,
  isPattern,
  matchesAnyDepth,
  type FileSystem,
} from '@lisping/storage/io';
import type { StreamingInput } from '../streaming-job.ts';

/** Half of the 1 MiB that macOS allows for a command line. Linux allows 2 MiB. */
const ARGUMENT_BYTES_MAX = 512 * 1024;
/**
 * The overhead of each path on the command line: `-input`, two string terminators and two `argv`
 * pointers.
 */
const BYTES_PER_INPUT = 24;
const HIDDEN_ON_HADOOP = /\/[_.][^/]*$/;

export interface CommandInput {
  /** HDFS paths and patterns. */
  readonly paths: readonly string[];
  /** The split size for all files, or null to split each file by its block size. */
  readonly splitBytes: number | null;
}

/**
 * Returns the arguments with which Hadoop computes the planned splits, or null if there are none.
 */
export async function commandInput(
  hdfs: FileSystem,
  input: StreamingInput,
): Promise<CommandInput | null> {
  const { files, splits } = input;
  // Unlike Lisping, Hadoop splits a bzip2 file. Without its extension, `planSplits` does too.
  const asHadoop = files.map((file) =>
    compressionOf(file.path) === 'bzip2' ? { ...file, path: '' } : file,
  );
  const knowsBlocks = files.every(({ blockSize }) => blockSize !== undefined);
  const requested = input.splitBytes ?? (knowsBlocks ? null : BLOCK_BYTES_DEFAULT);
  const splitBytes = [requested, Number.MAX_SAFE_INTEGER].find((size) =>
    isDeepStrictEqual(
      planSplits(asHadoop, size, () => true),
      splits,
    ),
  );
  if (splitBytes === undefined || files.some(({ path }) => HIDDEN_ON_HADOOP.test(path)))
    return null;
  // Only Lisping finds a partition by its other spelling, such as `age=%3C18` for `age=<18`.
  const needsList = input.recursive || files.some(({ path }) => hasTwoSpellings(path));
  if (input.paths !== null && !needsList && (await expandAlike(hdfs, input.paths, files.length)))
    return { paths: input.paths, splitBytes };
  const paths = files.map(({ path }) => escapeName(path));
  const bytes = paths.reduce((sum, path) => sum + Buffer.byteLength(path) + BYTES_PER_INPUT, 0);
  return paths.length > 0 && bytes <= ARGUMENT_BYTES_MAX ? { paths, splitBytes } : null;
}

/**
 * Returns true if Hadoop would expand `paths` to the same files as Lisping, which has found
 * `fileCount`. Unlike Lisping, Hadoop treats `**` as `*`, lets wildcards enter hidden directories,
 * and hides `_name=value`. It also reads unfinished uploads, the files of desktops, and a file as
 * often as the paths reach it.
 */
async function expandAlike(
  hdfs: FileSystem,
  paths: readonly string[],
  fileCount: number,
): Promise<boolean> {
  const differs = (path: string): boolean => isHidden(path) !== HIDDEN_ON_HADOOP.test(path);
  let countOnHadoop = 0;
  for (const pattern of paths) {
    if (matchesAnyDepth(pattern)) return false;
    const matches = await findPaths(hdfs, pattern);
    if (isPattern(pattern) && matches.some((match) => /\/[_.][^/]*\//.test(match))) return false;
    const children = await findPaths(hdfs, `${pattern}/*`);
    const reached = [...matches, ...children];
    if (reached.some(differs)) return false;
    const directories = new Set(children.map((child) => posix.dirname(child)));
    countOnHadoop += reached.filter((path) => !directories.has(path) && !isHidden(path)).length;
  }
  return countOnHadoop === fileCount;
}
