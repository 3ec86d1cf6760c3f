// Lets an input name a path that has the characters of a glob or a list. An output is always a
// literal path, so a table may be written to `Shop, Inc/sales`. As an input, Hadoop would take that
// text for two paths. This module escapes such characters where a file or directory has them in its
// name, so that all later steps deal only with globs.
import { errorCode, splitPathList } from '@lisping/core';
import { isTableName, splitOrigin } from '../location.ts';
import { asLocation, type Location } from '../native-path.ts';
import { escapeName } from './glob/name-pattern.ts';
import { ambiguousPathError } from './walk.ts';

export interface LiteralLookup {
  /** Returns whether a literal path exists. */
  exists(path: string): Promise<boolean>;
  /** Returns the locations that match a glob. */
  expand(glob: string): Promise<string[]>;
}

/**
 * Escapes the part of an input that exists literally, unless the input also matches as it is.
 *
 * @throws `LISPING_E_USAGE` if the whole input exists, and matches other files too.
 * @example
 * await escapeLiteralPaths(toLocation('old [2025]/*.csv'), lookup); // old \[2025\]/*.csv
 */
export async function escapeLiteralPaths(
  input: Location,
  lookup: LiteralLookup,
): Promise<Location> {
  const list = splitPathList(await escapeExistingPrefix(input, lookup));
  const escaped: string[] = [];
  for (const path of list)
    escaped.push(list.length > 1 ? await escapeExistingPrefix(path, lookup) : path);
  return asLocation(escaped.join());
}

async function escapeExistingPrefix(input: string, lookup: LiteralLookup): Promise<string> {
  const [origin, path] = splitOrigin(input);
  const isListOfUrls = origin.includes(',') || path.includes('://');
  if (isTableName(input) || isListOfUrls) return input;
  // A path that cannot be examined, such as one with a colon in HDFS, is left to the glob.
  const prefix = await findExistingPrefix(path, (each) =>
    lookup.exists(origin + each).catch(() => false),
  );
  if (prefix === null) return input;
  const escaped = origin + escapeName(prefix) + path.slice(prefix.length);
  const matches = await expandList(input, lookup);
  if (matches.length === 0) return escaped;
  // In `d[1]/*`, only a directory exists literally. The walk refuses it if it matches another one
  // too.
  if (prefix !== path) return input;
  const [itself] = await lookup.expand(escaped);
  if (matches.every((match) => match === itself)) return escaped;
  throw ambiguousPathError(input);
}

/**
 * Returns the longest prefix that has special characters and exists. It ends at a slash, or at the
 * @ of a version.
 */
async function findExistingPrefix(
  path: string,
  exists: (prefix: string) => Promise<boolean>,
): Promise<string | null> {
  let longest: string | null = null;
  for (const { 0: separator, index } of path.matchAll(/[/@]|$/g)) {
    const prefix = path.slice(0, index);
    if (escapeName(prefix) === prefix) continue;
    if (await exists(prefix)) longest = prefix;
    else if (separator === '/') break;
  }
  return longest;
}

/**
 * Returns the matches of a list of globs, or none if one of the globs is invalid or matches
 * nothing.
 */
async function expandList(list: string, lookup: LiteralLookup): Promise<string[]> {
  try {
    const matches = await Promise.all(splitPathList(list).map((glob) => lookup.expand(glob)));
    return matches.some((found) => found.length === 0) ? [] : matches.flat();
  } catch (error) {
    if (errorCode(error) === 'LISPING_E_USAGE') return [];
    throw error;
  }
}
