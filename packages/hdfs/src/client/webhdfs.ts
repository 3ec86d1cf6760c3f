// The built-in HDFS client, for WebHDFS and HttpFS.
import { withSharedToken } from '../security/delegation-token.ts';
import { createClient } from './http/client.ts';
import type { Hdfs } from './hdfs.ts';
import { normalizePath } from './hdfs-path.ts';
import {
  deletePath,
  listOf,
  locationsOf,
  makeDirectories,
  setPermission,
  setTimes,
  statusOf,
} from './operations/metadata.ts';
import { assertClosed } from './operations/open-files.ts';
import type { HdfsOptions } from './options.ts';
import { readChecksum, readRange } from './operations/read.ts';
import { renamePath } from './operations/rename.ts';
import { createFile } from './operations/write.ts';

/**
 * Creates an HDFS client. It does not connect until the first operation.
 *
 * @throws LISPING_E_CONFIG if a NameNode URL is invalid.
 *
 * @example
 * const hdfs = webHdfs({ nameNodes: ['http://nn1:9870', 'http://nn2:9870'], user: 'ann' });
 * const { length } = await hdfs.status('/data/log');
 */
export function webHdfs(options: HdfsOptions): Hdfs {
  const { client, cancel } = withSharedToken(createClient(options), options);
  return {
    status: async (path) => await statusOf(client, normalizePath(path)),
    list: async (path) => await listOf(client, normalizePath(path)),
    open: (path, settings = {}) => readRange(client, normalizePath(path), settings),
    assertClosed: async (file) => await assertClosed(client, file),
    create: async (path, source, settings = {}) =>
      await createFile(client, normalizePath(path), source, settings),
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
    checksum: async (path) => await readChecksum(client, normalizePath(path)),
    blockLocations: async (path, range = {}) =>
      await locationsOf(client, normalizePath(path), range),
    setTimes: async (path, times) => await setTimes(client, normalizePath(path), times),
    setPermission: async (path, permission) =>
      await setPermission(client, normalizePath(path), permission),
    close: async () => {
      client.transport.close();
      await cancel();
    },
  };
}
