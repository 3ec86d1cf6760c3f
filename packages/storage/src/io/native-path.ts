// Converts paths and URLs to locations. A path of this machine differs from its location only on
// Windows:
//
//   native path             location
//   .\data\orders.csv       ./data/orders.csv
//   C:\data                 C:/data
//   \\server\share\data     //server/share/data
//
// Windows accepts both forms, so a location is never converted back.
//
// Globs, partitions and the guards against lost rows all split paths at `/`, and `\` is an escape
// in Hadoop's globs. So a path is converted once, where it enters. What is derived from a
// `Location` is a plain string, since a brand on every derived path would add casts, and no safety.
// The paths of job files, reports and data directories go only to Node, and stay native.
import { resolve, win32 } from 'node:path';
import { isUrl } from '@lisping/core';
import { STORES } from './stores.ts';

declare const IS_LOCATION: unique symbol;

/**
 * A URL, or a local path whose separator is `/` on every platform. The functions that receive a
 * user's path require this type, so the compiler rejects a path that has not been converted.
 */
export type Location = string & { readonly [IS_LOCATION]: true };

/**
 * The syntax of paths. Functions take it as an argument, so that the rules of Windows can be tested
 * anywhere.
 */
export type PathStyle = 'posix' | 'windows';

export const NATIVE_STYLE: PathStyle = process.platform === 'win32' ? 'windows' : 'posix';

/** Returns the syntax of the path in a location. The path in a URL has no drives or shares. */
export function pathStyleOf(location: string): PathStyle {
  return isUrl(location) ? 'posix' : NATIVE_STYLE;
}

/**
 * Converts a path from the user or from Node. A URL gets the one spelling of its scheme, so that
 * locations can be compared.
 */
export function toLocation(given: string, style: PathStyle = NATIVE_STYLE): Location {
  const path = normalizeScheme(given, style);
  if (style === 'posix' || isUrl(path)) return asLocation(path);
  // `D:data` is relative to the working directory of the drive D, for which a location has no
  // syntax.
  const isDriveRelative = /^[a-z]:(?![\\/])/i.test(path);
  const withSlashes = (isDriveRelative ? win32.resolve(path) : path).replaceAll('\\', '/');
  // The prefix `\\?\` only lifts the limit on a path's length, and Node adds it by itself.
  return asLocation(
    withSlashes.replace(/^\/\/\?\/UNC\//i, '//').replace(/^\/\/[?.]\/(?=[a-z]:)/i, ''),
  );
}

/**
 * Converts `S3A://b/a` to `s3://b/a`, `hdfs:/a` to `hdfs:///a`, and `file:///a` to `/a`. Like
 * Hadoop, it decodes no `%20`.
 */
function normalizeScheme(url: string, style: PathStyle): string {
  const [, written = '', rest = ''] = /^([a-z][a-z\d+.-]+):(\/.*)$/is.exec(url) ?? [];
  const scheme = written.toLowerCase();
  if (scheme === 'file') {
    const path = rest.replace(/^\/\/(localhost)?(?=\/)/i, '');
    // Programs on Windows put one, two or three slashes before a drive. Only there can a path name
    // another host.
    if (style === 'windows') return path.replace(/^\/+(?=[a-z]:)/i, '');
    return path === rest && rest.startsWith('//') ? url : path;
  }
  const afterScheme = rest.startsWith('//') ? rest : `//${rest}`;
  for (const { schemes, aliases } of Object.values(STORES)) {
    if (schemes.includes(scheme)) return `${scheme}:${afterScheme}`;
    if (aliases.includes(scheme)) return `${schemes[0]}:${afterScheme}`;
  }
  return url;
}

/** Matches one path in a comma-separated list. A comma in braces belongs to a glob. */
const LIST_ITEM = /(?:\{[^}]*\}|[^,])+/g;

/**
 * Converts each path in an input, which may be a list that mixes local paths and URLs, and may
 * start with `NAME=`.
 */
export function toInputLocation(input: string, style: PathStyle = NATIVE_STYLE): Location {
  const [name = ''] = /^[\w-]+=/.exec(input) ?? [];
  const list = input.slice(name.length).replace(LIST_ITEM, (path) => toLocation(path, style));
  return asLocation(name + list);
}

/**
 * Marks text that was computed from locations, such as a glob, in which a backslash is an escape.
 */
export function asLocation(derived: string): Location {
  return derived as Location; // the brand exists only for the compiler
}

/** Returns the absolute form of a location. It does not resolve links. */
export function toAbsolute(location: string): Location {
  return toLocation(isUrl(location) ? location : resolve(location));
}

/**
 * Splits a path into its root and its names. The root is `/`, `C:/` or `//server/share/`, or '' if
 * the path is relative.
 */
export function splitRoot(path: string, style: PathStyle): { root: string; names: string[] } {
  const syntax = style === 'windows' ? /^(?:[a-z]:|\/\/[^/]+\/[^/]+)?\//i : /^\//;
  const root = path === '' ? '' : (syntax.exec(`${path}/`)?.[0] ?? '');
  return { root, names: path.slice(root.length).split('/').filter(Boolean) };
}

/** Normalizes `a//b`, `a/./b`, `c/../a/b` and `a/b/` to `a/b`. Hadoop does this to globs too. */
export function normalizePath(path: string, style: PathStyle): string {
  const { root, names } = splitRoot(path, style);
  const kept: string[] = [];
  for (const name of names.filter((each) => each !== '.')) {
    if (name !== '..') kept.push(name);
    else if (kept.length > 0 && kept.at(-1) !== '..') kept.pop();
    else if (root === '') kept.push(name);
  }
  return root + kept.join('/') || '.';
}
