// The methods of the Hdfs interface that only the NameNode serves. Both clients share them.
import type { Hdfs } from '../hdfs.ts';
import { normalizePath } from '../hdfs-path.ts';
import type { Requester } from '../http/client.ts';
import {
  deletePath,
  listOf,
  locationsOf,
  makeDirectories,
  setPermission,
  setTimes,
  statusOf,
} from './metadata.ts';
import { renamePath } from './rename.ts';

export function namespaceOperations(
  client: Requester,
): Omit<Hdfs, 'open' | 'assertClosed' | 'create' | 'checksum' | 'close'> {
  return {
    status: async (path) => await statusOf(client, normalizePath(path)),
    list: async (path) => await listOf(client, normalizePath(path)),
    mkdirs: async (path, permission) =>
      await makeDirectories(client, normalizePath(path), permission),
    rename: async (source, target, { overwrite = false } = {}) =>
      await renamePath(
        client,
        await statusOf(client, normalizePath(source)),
        normalizePath(target),
        overwrite,
      ),
    delete: async (path, { recursive = false } = {}) =>
      await deletePath(client, normalizePath(path), recursive),
    blockLocations: async (path, range = {}) =>
      await locationsOf(client, normalizePath(path), range),
    setTimes: async (path, times) => await setTimes(client, normalizePath(path), times),
    setPermission: async (path, permission) =>
      await setPermission(client, normalizePath(path), permission),
  };
}
