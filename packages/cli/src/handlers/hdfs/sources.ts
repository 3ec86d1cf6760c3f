// Expands the globs among the HDFS paths on the command line. An expanded path
// keeps the scheme and authority of its argument, so that it resolves to the same cluster.
import { findPaths, isPattern, splitOrigin, type OnNotice } from '@lisping/storage/io';
import { hdfsFileSystem, statusOrNull, type Hdfs } from '@lisping/storage/hdfs';

/** Resolves a path or URI to a client for its cluster and an absolute path. */
export type Resolve = (pathOrUri: string) => { readonly hdfs: Hdfs; readonly path: string };

/**
 * Replaces each glob by its matches. A glob without matches is kept, and fails later as missing.
 */
export async function expandGlobs(
  args: readonly string[],
  resolve: Resolve,
  onNotice: OnNotice,
): Promise<string[]> {
  const groups: string[][] = [];
  for (const arg of args) {
    const matches = isPattern(arg) ? await matchGlob(arg, resolve, onNotice) : [];
    groups.push(matches.length === 0 ? [arg] : matches);
  }
  return groups.flat();
}

async function matchGlob(glob: string, resolve: Resolve, onNotice: OnNotice): Promise<string[]> {
  const { hdfs, path } = resolve(glob);
  // A file that is literally named `a*` takes precedence over the glob.
  if ((await statusOrNull(hdfs, path)) !== null) return [];
  return await findPaths(hdfsFileSystem(hdfs), splitOrigin(glob)[0] + path, onNotice);
}
