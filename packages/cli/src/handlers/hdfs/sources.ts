// Expands the globs and directories among the HDFS paths on the command line. An expanded path
// keeps the scheme and authority of its argument, so that it resolves to the same cluster.
import { isPattern } from '@lisping/core';
import { findPaths, statusOrNull, type Hdfs } from '@lisping/hadoop-bridge';

/** Resolves a path or URI to a client for its cluster and an absolute path. */
export type Resolve = (pathOrUri: string) => { readonly hdfs: Hdfs; readonly path: string };

/** Replaces each glob by its matches. A glob without matches is kept, and fails later as missing. */
export async function expandGlobs(args: readonly string[], resolve: Resolve): Promise<string[]> {
  const groups: string[][] = [];
  for (const arg of args) {
    const matches = isPattern(arg) ? await matchGlob(arg, resolve) : [];
    groups.push(matches.length === 0 ? [arg] : matches);
  }
  return groups.flat();
}

async function matchGlob(glob: string, resolve: Resolve): Promise<string[]> {
  const { hdfs, path } = resolve(glob);
  // A file that is literally named `a*` takes precedence over the glob.
  if ((await statusOrNull(hdfs, path)) !== null) return [];
  return (await findPaths(hdfs, path)).map((match) => originOf(glob) + match);
}

/** Replaces each directory by its entries. A missing path is kept, and fails when it is copied. */
export async function expandDirectories(
  args: readonly string[],
  resolve: Resolve,
): Promise<{ sources: string[]; hasDirectory: boolean }> {
  const groups: string[][] = [];
  let hasDirectory = false;
  for (const arg of args) {
    const { hdfs, path } = resolve(arg);
    if ((await statusOrNull(hdfs, path))?.kind === 'directory') {
      hasDirectory = true;
      groups.push((await hdfs.list(path)).map((entry) => originOf(arg) + entry.path));
    } else groups.push([arg]);
  }
  return { sources: groups.flat(), hasDirectory };
}

/** Returns `scheme://authority` for a URI, and the empty string for a plain path. */
function originOf(pathOrUri: string): string {
  return /^\w+:\/\/[^/]*/.exec(pathOrUri)?.[0] ?? '';
}
