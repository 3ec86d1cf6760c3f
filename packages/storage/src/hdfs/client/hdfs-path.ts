// Normalizes HDFS paths like Hadoop's `Path`, and percent-encodes them. The URL class is not used,
// because it resolves `..` and re-encodes characters that the server takes literally.
import { permanentFailure, type HdfsFailure } from './failure.ts';

/**
 * Normalizes `/a//b/./c/../d/` to `/a/b/d`.
 *
 * @throws LISPING_E_HDFS_PATH if the path is relative, or contains a colon or a lone surrogate.
 */
export function normalizePath(path: string): string {
  if (!path.startsWith('/')) throw invalidPath(path, 'is not absolute');
  if (/\p{Surrogate}/u.test(path)) throw invalidPath(path, 'contains a lone surrogate');
  if (path.includes(':')) throw invalidPath(path, 'contains a colon');
  const names: string[] = [];
  for (const name of path.split('/')) {
    if (name === '' || name === '.') continue;
    if (name === '..') names.pop();
    else names.push(name);
  }
  return `/${names.join('/')}`;
}

function invalidPath(path: string, problem: string): HdfsFailure {
  return permanentFailure('LISPING_E_HDFS_PATH', `HDFS path ${JSON.stringify(path)} ${problem}`);
}

/** The user's home directory in HDFS. */
export function homeOf(user: string): string {
  return `/user/${user}`;
}

/** Resolves a relative path against the user's home directory. */
export function resolveInHome(path: string, user: string): string {
  return path.startsWith('/') ? path : `${homeOf(user)}/${path}`;
}

/** Encodes every UTF-8 byte outside `A-Za-z0-9_.~-` as `%XX`, except slashes. */
export function encodePath(path: string): string {
  return path.split('/').map(encodeQueryValue).join('/');
}

/** Encodes a query value: like `encodePath`, but including slashes. */
export function encodeQueryValue(text: string): string {
  return encodeURIComponent(text).replaceAll(
    /[!'()*]/g,
    (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

/** The parent directory. The parent of `/` is `/`. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(1, path.lastIndexOf('/')));
}

/** Joins a directory and a name. An empty name, as LISTSTATUS returns for a file, gives `path`. */
export function childOf(path: string, name: string): string {
  if (name === '') return path;
  return path === '/' ? `/${name}` : `${path}/${name}`;
}
