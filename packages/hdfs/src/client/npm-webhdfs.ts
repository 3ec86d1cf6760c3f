// Implements the Hdfs interface on the npm package `webhdfs`, for programs that already use it.
// The package reports some failures as success and mangles some paths, so this adapter verifies
// results itself and rejects those paths. The conformance suite lists the cases that it fails.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import type { PackageClient } from 'webhdfs';
import { HdfsFailure, openFileError, permanentFailure } from './failure.ts';
import type {
  ByteSource,
  CreateOptions,
  FileStatus,
  FileVersion,
  Hdfs,
  OpenOptions,
} from './hdfs.ts';
import { childOf, parentOf, normalizePath } from './hdfs-path.ts';
import { createModeChooser, type ModeParameters } from './modes.ts';
import type { HdfsOptions } from './options.ts';
import { parseServer } from './http/server.ts';
import { isSameFile, parseListing, parseStatus } from './http/schemas.ts';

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
      hint: 'Run `npm install webhdfs`, with the override shown in docs/deploy/hadoop-reference.md, or unset LISPING_WEBHDFS_CLIENT.',
      cause,
    });
  });
  return (options) => adapt(webhdfs.createClient(packageOptions(options)), options);
}

function adapt(client: PackageClient, { umask, replication }: HdfsOptions): Hdfs {
  const chooseMode = createModeChooser(umask);
  return {
    status: async (path) => await statusOf(client, toSafePath(path)),
    list: async (path) =>
      parseListing(
        await reply((done) => client.readdir(toSafePath(path), done), ENTRIES),
        toSafePath(path),
      ),
    open: (path, settings = {}) => read(client, toSafePath(path), settings),
    assertClosed: async (file) => await assertClosed(client, file),
    create: async (path, source, settings = {}) =>
      await create(client, toSafePath(path), source, settings, {
        ...chooseMode('file', settings.permission),
        ...(replication && { replication }),
      }),
    mkdirs: async (path, permission) => {
      // The package's `mkdir` sends only one of the two modes, so this makes the two calls that
      // `mkdir` makes.
      const url = client['_getOperationEndpoint'](
        'mkdirs',
        toSafePath(path),
        chooseMode('directory', permission),
      );
      await callPackage((done) => client['_sendRequest']('PUT', url, done));
    },
    rename: async (source, target, settings = {}) => {
      if (settings.overwrite === true) throw unsupported('renaming with overwrite');
      await rename(client, await statusOf(client, toSafePath(source)), toSafePath(target));
    },
    delete: async (path, { recursive = false } = {}) =>
      await remove(client, toSafePath(path), recursive),
    // The package has no call for checksums, so only the length tells two files apart.
    checksum: async (path) => {
      const { length } = await statusOf(client, toSafePath(path));
      return { kind: 'length', value: String(length) };
    },
    blockLocations: () => Promise.reject(unsupported('block locations')),
    setTimes: () => Promise.reject(unsupported('setting file times')),
    setPermission: async (path, permission) => {
      await callPackage((done) => client.chmod(toSafePath(path), permission, done));
    },
    close: () => Promise.resolve(),
  };
}

function unsupported(what: string): HdfsFailure {
  return permanentFailure(
    'LISPING_E_HDFS_UNSUPPORTED',
    `The npm package webhdfs does not support ${what}`,
  );
}

function packageOptions({ nameNodes, user, token, doAs, hosts, tls }: HdfsOptions) {
  const [address, another] = nameNodes;
  if (another !== undefined) throw unsupported('more than one NameNode');
  if (token !== undefined || doAs !== undefined) throw unsupported('tokens or proxy users');
  if (hosts !== undefined || tls !== undefined) throw unsupported('host maps or TLS options');
  const { protocol, host, port, base } = parseServer(address ?? '');
  return { protocol: protocol.slice(0, -1), host, port, path: `${base}/webhdfs/v1`, user };
}

/** The package does not encode paths and even decodes `%41`, so allow only URL-safe characters. */
function toSafePath(path: string): string {
  const normalized = normalizePath(path);
  if (/^[\w.~/-]*$/.test(normalized)) return normalized;
  throw unsupported(`the special characters in ${JSON.stringify(normalized)}`);
}

type Done = (error: Error | null | undefined, result?: unknown) => void;

/** Promisifies a call. The package's errors have only a message, so all get the same code. */
async function callPackage(call: (done: Done) => unknown): Promise<unknown> {
  return await new Promise((resolve, reject) => {
    call((error, result) => {
      if (error === null || error === undefined) resolve(result);
      else reject(toFailure(error));
    });
  });
}

function toFailure(error: Error): HdfsFailure {
  return new HdfsFailure('LISPING_E_HDFS', error.message, { retryAction: 'fail', cause: error });
}

type Wrap = (result: unknown) => object;
const STATUS: Wrap = (result) => ({ FileStatus: result });
const ENTRIES: Wrap = (result) => ({ FileStatuses: { FileStatus: result } });

/** Restores the JSON envelope that the package removed, so that the usual schemas can check it. */
async function reply(
  call: (done: Done) => unknown,
  wrap: Wrap,
): Promise<{ from: string; text: string }> {
  return { from: 'the npm package webhdfs', text: JSON.stringify(wrap(await callPackage(call))) };
}

async function statusOf(client: PackageClient, path: string): Promise<FileStatus> {
  return parseStatus(await reply((done) => client.stat(path, done), STATUS), path);
}

/** Only the error message distinguishes a missing path from a failed request. */
async function statusOrNull(client: PackageClient, path: string): Promise<FileStatus | null> {
  try {
    return await statusOf(client, path);
  } catch (error) {
    const isMissing =
      error instanceof HdfsFailure && error.message.startsWith('File does not exist');
    if (isMissing) return null;
    throw error;
  }
}

/** The package does not detect a truncated body, so count the bytes here. */
async function* read(
  client: PackageClient,
  path: string,
  { offset = 0, length, status }: OpenOptions,
): AsyncGenerator<Buffer, void, undefined> {
  const file = status ?? (await statusOf(client, path));
  if (file.kind === 'directory') throw permanentFailure('LISPING_E_HDFS', `${path} is a directory`);
  const requested = Math.min(length ?? file.length, file.length - offset);
  if (requested <= 0) return;
  let received = 0;
  for await (const chunk of stream(client, path, offset, requested)) {
    received += chunk.length;
    if (received > requested) break;
    yield chunk;
  }
  if (received !== requested) {
    const what = `Expected ${requested} bytes from ${path}, got ${received}`;
    throw permanentFailure('LISPING_E_HDFS_INTERRUPTED', what);
  }
}

/** The package has no call for block locations, so this looks for bytes after the known length. */
async function assertClosed(client: PackageClient, { path, length }: FileVersion): Promise<void> {
  let at = Math.max(0, length - 1);
  for await (const chunk of stream(client, toSafePath(path), at, 2)) at += chunk.length;
  if (at > length) throw openFileError(path);
}

function stream(
  client: PackageClient,
  path: string,
  offset: number,
  length: number,
): AsyncIterable<Buffer> {
  const source = client.createReadStream(path, { offset, length });
  const through = new PassThrough();
  // The package emits `end` after `error`, and also after errors that it does not notice.
  source.on('error', (error) => through.destroy(toFailure(error)));
  source.pipe(through);
  return through;
}

async function create(
  client: PackageClient,
  path: string,
  source: ByteSource,
  { overwrite, inPlace, blockSize }: CreateOptions,
  parameters: ModeParameters & Pick<HdfsOptions, 'replication'>,
): Promise<FileStatus> {
  const existing = await statusOrNull(client, path);
  if (existing !== null && overwrite !== true) {
    throw permanentFailure('LISPING_E_HDFS_EXISTS', `${path} already exists in HDFS`);
  }
  if (existing !== null) throw unsupported('replacing a file atomically');
  const name = `.lisping-${randomBytes(8).toString('hex')}`;
  const first = inPlace === true ? path : childOf(parentOf(path), name);
  const more = {
    ...parameters,
    ...(blockSize === undefined ? {} : { blocksize: blockSize }),
  };
  try {
    const sent = await send(client.createWriteStream(first, false, more), source);
    const written = await verifyLength(client, first, sent);
    if (first !== path) await rename(client, written, path);
    return { ...written, path };
  } catch (error) {
    await callPackage((done) => client.unlink(first, false, done)).catch(() => undefined);
    throw error;
  }
}

/**
 * Writes `source` to the package's stream, and returns the number of bytes. The package sends only
 * piped data, and emits `finish` even after an error.
 */
async function send(target: NodeJS.WritableStream, source: ByteSource): Promise<number> {
  let sent = 0;
  const counted = async function* (): AsyncGenerator<Uint8Array> {
    for await (const chunk of typeof source === 'function' ? source() : [source]) {
      sent += chunk.length;
      yield chunk;
    }
  };
  const bytes = Readable.from(counted(), { objectMode: false });
  const broken = new Promise<never>((_, reject) => {
    target.on('error', (error: Error) => reject(toFailure(error)));
    bytes.on('error', reject);
  });
  bytes.pipe(target);
  await Promise.race([once(target, 'finish'), broken]);
  return sent;
}

async function verifyLength(
  client: PackageClient,
  path: string,
  length: number,
): Promise<FileStatus> {
  const status = await statusOf(client, path);
  if (status.length === length) return status;
  const what = `Expected ${path} to have ${length} bytes, got ${status.length}`;
  throw permanentFailure('LISPING_E_HDFS_INTERRUPTED', what);
}

/** The package discards the boolean result of RENAME, so check the target afterward. */
async function rename(client: PackageClient, source: FileStatus, target: string): Promise<void> {
  if ((await statusOrNull(client, target)) !== null) {
    throw permanentFailure('LISPING_E_HDFS_EXISTS', `${target} already exists in HDFS`);
  }
  await callPackage((done) => client.rename(source.path, target, done));
  const now = await statusOrNull(client, target);
  if (now !== null && isSameFile(now, source)) return;
  throw permanentFailure('LISPING_E_HDFS', `HDFS could not rename ${source.path} to ${target}`);
}

async function remove(client: PackageClient, path: string, recursive: boolean): Promise<boolean> {
  if ((await statusOrNull(client, path)) === null) return false;
  await callPackage((done) => client.unlink(path, recursive, done));
  if ((await statusOrNull(client, path)) === null) return true;
  throw permanentFailure('LISPING_E_HDFS', `HDFS could not delete ${path}`);
}
