// The built-in HDFS client, for WebHDFS and HttpFS.
import { withSharedToken } from './delegation-token.ts';
import { createClient } from './http/client.ts';
import type { Hdfs } from './hdfs.ts';
import { normalizePath } from './hdfs-path.ts';
import { namespaceOperations } from './operations/namespace.ts';
import { assertClosed, readUnchecked } from './operations/open-files.ts';
import type { HdfsOptions } from './options.ts';
import { readChecksum, readRange } from './operations/read.ts';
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
    ...namespaceOperations(client),
    open: (path, settings = {}) => readRange(client, normalizePath(path), settings),
    assertClosed: async (file) =>
      await assertClosed(client, file, (offset, length) =>
        readUnchecked(client, file.path, offset, length),
      ),
    create: async (path, source, settings = {}) =>
      await createFile(client, normalizePath(path), source, settings),
    checksum: async (path) => await readChecksum(client, normalizePath(path)),
    close: async () => {
      client.transport.close();
      await cancel();
    },
  };
}
