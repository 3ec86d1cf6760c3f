// Chooses the `-input` arguments of the `hadoop` command, which expands paths itself. Where its rules
// differ from Lisping's, it gets the files one by one.
import { escapeName, formatCount, isPattern, LispingError, matchesAnyDepth } from '@lisping/core';
import type { Hdfs } from '../../hdfs/hdfs.ts';
import { findPaths } from '../../input/find-inputs.ts';

/** Half of the 1 MiB that macOS allows for a command line. Linux allows 2 MiB. */
const ARGUMENT_BYTES_MAX = 512 * 1024;
/** `-input`, two terminators and two pointers. */
const BYTES_PER_INPUT = 24;

interface ResolvedInputs {
  /** Absolute HDFS paths and patterns. */
  readonly paths: readonly string[];
  readonly recursive: boolean;
  readonly files: readonly { readonly path: string }[];
}

/**
 * Returns the paths that make Hadoop read exactly `files`.
 *
 * @throws LISPING_E_USAGE if the files must be listed, and there are none or too many.
 */
export async function commandInputs(
  hdfs: Hdfs,
  { paths, recursive, files }: ResolvedInputs,
): Promise<readonly string[]> {
  if (paths.length === 0 || (!recursive && (await expandAlike(hdfs, paths)))) return paths;
  const listed = files.map(({ path }) => escapeName(path));
  const bytes = listed.reduce((sum, path) => sum + Buffer.byteLength(path) + BYTES_PER_INPUT, 0);
  if (listed.length > 0 && bytes <= ARGUMENT_BYTES_MAX) return listed;
  throw new LispingError(
    'LISPING_E_USAGE',
    `The hadoop command needs this input as a list of files, and cannot take a list of ${formatCount(listed.length)}`,
    { hint: 'Submit with `--via http`, or pass the directories that directly contain the files.' },
  );
}

/** Hadoop treats `**` as `*`, and its wildcards enter hidden directories. */
async function expandAlike(hdfs: Hdfs, paths: readonly string[]): Promise<boolean> {
  for (const pattern of paths.filter(isPattern)) {
    if (matchesAnyDepth(pattern)) return false;
    const matches = await findPaths(hdfs, pattern);
    if (matches.some((match) => /\/[_.][^/]*\//.test(match))) return false;
  }
  return true;
}
