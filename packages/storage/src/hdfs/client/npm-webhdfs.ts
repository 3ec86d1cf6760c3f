// Implements the Hdfs interface on the npm package `webhdfs`, for programs that already use it.
// The package reports some failed transfers as success, so this adapter verifies them itself. The
// conformance suite lists the cases that it fails.
import { once } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import type { PackageClient } from 'webhdfs';
import { HdfsFailure, permanentFailure } from './failure.ts';
import type { ByteSource, CreateOptions, FileStatus, Hdfs, OpenOptions } from './hdfs.ts';
import { encodePath, normalizePath, parentOf } from './hdfs-path.ts';
import type { Client, Requester } from './http/client.ts';
import { parseChecksum } from './http/schemas.ts';
import { parseServer, type Server } from './http/server.ts';
import { createPackageRequester, toFailure } from './npm-requests.ts';
import { deletePath, readOperation, statusOf } from './operations/metadata.ts';
import { namespaceOperations } from './operations/namespace.ts';
import { assertClosed } from './operations/open-files.ts';
import { assertUnchanged } from './operations/read.ts';
import { renamePath } from './operations/rename.ts';
import { isNameFree } from './operations/write.ts';
import type { HdfsOptions } from './options.ts';
import { temporaryPathIn } from './temporary-path.ts';

interface Connection extends Requester, Pick<Client, 'replication'> {
  readonly client: PackageClient;
}

/**
 * Loads the npm package `webhdfs`, and returns a function that creates an HDFS client on it. The
 * client supports one NameNode and a user name: no tokens, no host map and no retries.
 *
 * @throws LISPING_E_HDFS_UNSUPPORTED if the package is missing, and later for an option or
 * operation that it does not support.
 */
export async function loadNpmWebHdfs(): Promise<(options: HdfsOptions) => Hdfs> {
  const { default: webhdfs } = await import('webhdfs').catch((cause: unknown) => {
    throw new HdfsFailure('LISPING_E_HDFS_UNSUPPORTED', 'Cannot find package "webhdfs"', {
      retryAction: 'fail',
      hint: 'Run `npm install webhdfs`, with the override shown in docs/reference/hadoop.md, or unset LISPING_WEBHDFS_CLIENT.',
      cause,
    });
  });
  return (options) => {
    const server = onlyServerOf(options);
    const { protocol, host, port, base } = server;
    const address = { protocol: protocol.slice(0, -1), host, port, path: `${base}/webhdfs/v1` };
    const client = webhdfs.createClient({ ...address, user: options.user });
    const requester = createPackageRequester(client, server, options);
    return adapt({ ...requester, client, replication: options.replication });
  };
}

function adapt(connection: Connection): Hdfs {
  return {
    ...namespaceOperations(connection),
    open: (path, settings = {}) => read(connection, toDataPath(path), settings),
    assertClosed: async (file) =>
      await assertClosed(connection, file, (offset, length) =>
        download(connection, toDataPath(file.path), offset, length),
      ),
    create: async (path, source, settings = {}) =>
      await create(connection, toDataPath(path), source, settings),
    checksum: async (path) =>
      await connection.request(readOperation('GETFILECHECKSUM', toDataPath(path)), parseChecksum),
    close: () => Promise.resolve(),
  };
}

function unsupported(what: string): HdfsFailure {
  return permanentFailure(
    'LISPING_E_HDFS_UNSUPPORTED',
    `The npm package webhdfs does not support ${what}`,
  );
}

function onlyServerOf({ nameNodes, token, doAs, hosts, tls }: HdfsOptions): Server {
  const [address, another] = nameNodes;
  if (another !== undefined) throw unsupported('more than one NameNode');
  if (token !== undefined || doAs !== undefined) throw unsupported('tokens or proxy users');
  if (hosts !== undefined || tls !== undefined) throw unsupported('host maps or TLS options');
  return parseServer(address ?? '');
}

/**
 * Normalizes the path of a request that goes to a DataNode. The package follows the NameNode's
 * redirect as it is, which would change a decomposed character (see http/redirect.ts).
 */
function toDataPath(path: string): string {
  const normalized = normalizePath(path);
  if (normalized === normalized.normalize('NFC')) return normalized;
  throw unsupported(`the special characters in ${JSON.stringify(normalized)}`);
}

/** The package does not detect a truncated body, so count the bytes here. */
async function* read(
  connection: Connection,
  path: string,
  { offset = 0, length, status }: OpenOptions,
): AsyncGenerator<Buffer, void, undefined> {
  const file = status ?? (await statusOf(connection, path));
  if (file.kind === 'directory') throw permanentFailure('LISPING_E_HDFS', `${path} is a directory`);
  const requested = Math.max(0, Math.min(length ?? file.length, file.length - offset));
  let received = 0;
  for await (const chunk of requested === 0 ? [] : download(connection, path, offset, requested)) {
    received += chunk.length;
    if (received > requested) break;
    yield chunk;
  }
  await assertUnchanged(connection, file);
  if (received !== requested) {
    const what = `Expected ${requested} bytes from ${path}, got ${received}`;
    throw permanentFailure('LISPING_E_HDFS_INTERRUPTED', what);
  }
}

function download(
  { client }: Connection,
  path: string,
  offset: number,
  length: number,
): AsyncIterable<Buffer> {
  const source = client.createReadStream(encodePath(path), { offset, length });
  const through = new PassThrough();
  // The package emits `end` after `error`, and also after errors that it does not notice.
  source.on('error', (error) => through.destroy(toFailure(error, `OPEN ${path}`)));
  source.pipe(through);
  return through;
}

async function create(
  connection: Connection,
  path: string,
  source: ByteSource,
  { overwrite = false, inPlace = false, permission, blockSize }: CreateOptions,
): Promise<FileStatus> {
  const { client, chooseMode, replication } = connection;
  const isFree = await isNameFree(connection, path, overwrite);
  const first = inPlace && isFree ? path : temporaryPathIn(parentOf(path));
  const parameters = {
    ...chooseMode('file', permission),
    ...(replication && { replication }),
    ...(blockSize !== undefined && { blocksize: blockSize }),
  };
  try {
    const target = client.createWriteStream(encodePath(first), false, parameters);
    const written = await verifyLength(connection, first, await send(target, first, source));
    if (first !== path) await renamePath(connection, written, path, overwrite);
    return { ...written, path };
  } catch (error) {
    await deletePath(connection, first, false).catch(() => undefined);
    throw error;
  }
}

/**
 * Writes `source` to the package's stream, and returns the number of bytes. The package sends only
 * piped data, and emits `finish` even after an error.
 */
async function send(
  target: NodeJS.WritableStream,
  path: string,
  source: ByteSource,
): Promise<number> {
  let sent = 0;
  const counted = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of typeof source === 'function' ? source() : [source]) {
      sent += chunk.length;
      yield chunk;
    }
  };
  const bytes = Readable.from(counted(), { objectMode: false });
  const broken = new Promise<never>((_, reject) => {
    target.on('error', (error: Error) => reject(toFailure(error, `CREATE ${path}`)));
    bytes.on('error', reject);
  });
  bytes.pipe(target);
  await Promise.race([once(target, 'finish'), broken]);
  return sent;
}

async function verifyLength(
  connection: Connection,
  path: string,
  length: number,
): Promise<FileStatus> {
  const status = await statusOf(connection, path);
  if (status.length === length) return status;
  const what = `Expected ${path} to have ${length} bytes, got ${status.length}`;
  throw permanentFailure('LISPING_E_HDFS_INTERRUPTED', what);
}
