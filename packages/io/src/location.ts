// Computes with locations, which are local paths or URLs, and with the relative paths below them.
import { lstatSync, realpathSync } from 'node:fs';
import { basename, dirname, posix, resolve, sep } from 'node:path';
import { isUrl } from '@lisping/core';

export function isS3(location: string): boolean {
  return location.startsWith('s3://');
}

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

/**
 * Returns a form of a location in which a prefix test shows containment: links are resolved as far as the path exists,
 * and a separator is appended. An HDFS URL loses its host, since one cluster has many URLs.
 */
export function canonical(location: string): string {
  if (isS3(location)) return posix.normalize(`${location}/`);
  if (isUrl(location)) return `:${posix.normalize(`${location.replace(/^.*?\/\/[^/]*/, '')}/`)}`;
  try {
    const real = realpathSync.native(location);
    return real.endsWith(sep) ? real : real + sep;
  } catch {
    const path = resolve(location);
    return path === dirname(path) ? path : canonical(dirname(path)) + basename(path) + sep;
  }
}

export function isSymbolicLink(location: string): boolean {
  return (
    !isUrl(location) && lstatSync(location, { throwIfNoEntry: false })?.isSymbolicLink() === true
  );
}

export interface Ancestor {
  readonly directory: string;
  /** The path from `directory` down to the location. */
  readonly path: string;
}

/** Returns a location, and then the directories that contain it, up to the root. Links are resolved. */
export function ancestorsOf(location: string): Ancestor[] {
  const [origin, path] = splitOrigin(location);
  const absolute = origin === '' ? canonical(path) : posix.normalize(path);
  const names = absolute.split('/').filter((name) => name !== '');
  return Array.from({ length: names.length + 1 }, (_, up) => ({
    directory: `${origin}/${names.slice(0, names.length - up).join('/')}`,
    path: names.slice(names.length - up).join('/'),
  }));
}
