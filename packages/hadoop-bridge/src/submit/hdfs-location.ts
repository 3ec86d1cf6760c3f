// Resolves a job's input and output paths, which may be URIs, absolute, or relative to the home
// directory.
import { LispingError, splitPathList } from '@lisping/core';
import {
  assertNoToken,
  authorityOf,
  normalizePath,
  parseServer,
  resolveInHome,
  stripDefaultRpcPort,
} from '@lisping/storage/hdfs';
import { assertNotViewFs, toInputLocation, type Location } from '@lisping/storage/io';

/** The user and the cluster that paths are resolved against. */
export interface PathContext {
  readonly user: string;
  /** `hdfs://host:port` or `hdfs://` */
  readonly fileSystem: string;
  /** `http://host:port` */
  readonly nameNodes: readonly string[];
}

/**
 * Returns the absolute HDFS path. Glob patterns are not expanded.
 *
 * @throws LISPING_E_CONFIG if the URI names another file system, LISPING_E_HDFS_PATH if it is
 * invalid.
 *
 * @example
 * toClusterPath('in/*.txt', {
 *   user: 'ann',
 *   fileSystem: 'hdfs://nn:8020',
 *   nameNodes: [],
 * });
 * // '/user/ann/in/*.txt'
 */
export function toClusterPath(given: string, home: PathContext): string {
  assertNoToken(given);
  assertNotViewFs(given);
  // HDFS allows no colon in a name, but the time in `sales@2026-03-01T12:00Z` is no part of a name.
  const [, table, version] = /^(.+)(@[^/@]*\d:\d[^/@]*)$/s.exec(given) ?? [];
  if (table !== undefined) return toClusterPath(table, home) + version;
  const parts = /^([a-z][a-z0-9+.-]*):\/\/([^/]*)(\/.*)?$/is.exec(given);
  if (parts === null) return normalizePath(resolveInHome(given, home.user));
  const [, scheme = '', authority = '', path = '/'] = parts;
  if (!isOnCluster(scheme.toLowerCase(), authority, home)) {
    throw new LispingError('LISPING_E_CONFIG', `${given} is not on this cluster`, {
      hint: `The cluster's file system is ${home.fileSystem}. Copy the data there, or omit the scheme and host.`,
    });
  }
  return normalizePath(path);
}

/** Refuses `file:///a`. Its location is `/a`, which a submission would take for a path in HDFS. */
export function assertNoFileUrl(list: string): void {
  if (!/(^|[,=])file:\//i.test(list)) return;
  throw new LispingError('LISPING_E_CONFIG', "A cluster's tasks cannot use a file:// URL", {
    hint: 'Upload an input with `lisping hdfs put LOCAL_PATH HDFS_PATH`. To download the output, pass `--fetch DIR`.',
  });
}

/** Converts an input of a submission. @throws The errors of `assertNoFileUrl`. */
export function toClusterInput(input: string): Location {
  assertNoFileUrl(input);
  return toInputLocation(input);
}

/** Resolves input paths, each of which may be a comma-separated list. */
export function toClusterPaths(given: readonly string[], home: PathContext): string[] {
  return given.flatMap(splitPathList).map((path) => toClusterPath(path, home));
}

function isOnCluster(scheme: string, authority: string, home: PathContext): boolean {
  switch (scheme) {
    case 'hdfs': {
      const own = home.fileSystem.replace(/^hdfs:\/\//, '');
      if (authority === '' || own === '') return true;
      return stripDefaultRpcPort(own) === stripDefaultRpcPort(authority);
    }
    case 'webhdfs':
    case 'swebhdfs': {
      const named = authorityOf(parseServer(`${scheme}://${authority}`));
      return home.nameNodes.some((url) => authorityOf(parseServer(url)) === named);
    }
    default:
      return false;
  }
}
