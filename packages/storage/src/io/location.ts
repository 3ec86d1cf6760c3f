// Computes with locations, which are local paths or URLs, and with the relative paths below them.
import { lstatSync } from 'node:fs';
import { isUrl } from '@lisping/core';
import { normalizePath, pathStyleOf } from './native-path.ts';

export const TABLE_SCHEME = 'table://';

/** Returns true for the name of a table in a catalog, such as `table://shop.sales`. */
export function isTableName(location: string): boolean {
  return location.startsWith(TABLE_SCHEME);
}

/** Splits `hdfs://prod/a/b` into `hdfs://prod` and `/a/b`. A local path has the origin ''. */
export function splitOrigin(location: string): [origin: string, path: string] {
  if (!isUrl(location)) return ['', location];
  const end = `${location}/`.indexOf('/', location.indexOf('://') + '://'.length);
  return [location.slice(0, end), location.slice(end) || '/'];
}

/** Appends a relative path. Either argument may be '', which stands for the directory itself. */
export function childOf(directory: string, path: string): string {
  if (directory === '' || path === '' || directory.endsWith('/')) return directory + path;
  return `${directory}/${path}`;
}

/** Returns whether the relative `path` is `directory`, or lies below it. */
export function isWithin(path: string, directory: string): boolean {
  return directory === '' || `${path}/`.startsWith(`${directory}/`);
}

/** Returns `a`, `a/b` and `a/b/c` for the relative path `a/b/c`, and nothing for ''. */
export function prefixesOf(path: string): string[] {
  const names = path === '' ? [] : path.split('/');
  return names.map((_, depth) => names.slice(0, depth + 1).join('/'));
}

/** Applies `normalizePath` to the path of a location. */
export function normalizeLocation(location: string): string {
  const [origin, path] = splitOrigin(location);
  return origin + normalizePath(path, pathStyleOf(origin));
}

export function isSymbolicLink(location: string): boolean {
  return (
    !isUrl(location) && lstatSync(location, { throwIfNoEntry: false })?.isSymbolicLink() === true
  );
}
