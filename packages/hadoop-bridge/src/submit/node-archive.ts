// Packs the running Node binary into an archive, for clusters that have no Node. The archive is
// stored in HDFS under the binary's hash, so each version is uploaded only once.
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { sha256Of } from '@lisping/bundle';
import { isLispingError, LispingError } from '@lisping/core';
import { exists, homeOf, type Hdfs } from '@lisping/hdfs';
import type { CacheEntry } from './streaming-job.ts';

const NAME = 'lisping-node';
/** The path of the binary in a task's working directory. */
export const SHIPPED_NODE: string = `${NAME}/bin/node`;
const BLOCK = 512;

/** The parts of `process` that describe a Node binary. */
interface NodeBuild extends Pick<NodeJS.Process, 'platform' | 'arch' | 'execPath'> {
  readonly config: { readonly variables: object };
}

/**
 * Checks that the running Node binary is for Linux, as Hadoop's nodes are, and that it is not just
 * a launcher of libnode. The ResourceManager reports neither the nodes' architecture nor their
 * libraries, so only a task can find a mismatch of those.
 *
 * @throws LISPING_E_USAGE if the binary cannot be shipped.
 */
export function assertShippable({
  platform,
  arch,
  execPath,
  config: { variables },
}: NodeBuild): void {
  if (platform !== 'linux') {
    const message = `Cannot use --ship-node: this Node binary is for ${platform}-${arch}, but Hadoop's nodes need one for Linux`;
    throw new LispingError('LISPING_E_USAGE', message, {
      hint: "Run the command on Linux with the nodes' architecture, such as on an edge node, in WSL or in a container. Or install Node on every cluster node, and remove --ship-node.",
    });
  }
  if ('node_shared' in variables && variables.node_shared === true) {
    const message = `Cannot use --ship-node: ${execPath} needs the shared library libnode, but only the binary would be uploaded`;
    throw new LispingError('LISPING_E_USAGE', message, {
      hint: 'Run the command with an official build from nodejs.org, which needs no libnode. Or install Node on every cluster node, and remove --ship-node.',
    });
  }
}

/**
 * Uploads the running Node binary unless it is in HDFS already.
 *
 * @throws LISPING_E_INTERRUPTED if `stop` is aborted during the upload.
 */
export async function shipNode(hdfs: Hdfs, user: string, stop: AbortSignal): Promise<CacheEntry> {
  const program = await readFile(process.execPath);
  const hash = sha256Of(program).slice(0, 16);
  const { version, platform, arch } = process;
  const path = `${homeOf(user)}/.lisping/node-${version}-${platform}-${arch}-${hash}.tar.gz`;
  if (!(await exists(hdfs, path))) {
    const archive = await promisify(gzip)(await packExecutable('bin/node', program), { level: 1 });
    try {
      await hdfs.create(path, () => untilStopped(archive, stop));
    } catch (error) {
      // A concurrent submission uploaded it first. Keep that file: YARN checks its timestamp.
      if (!isLispingError(error) || error.code !== 'LISPING_E_HDFS_EXISTS') throw error;
    }
  }
  return { name: NAME, path };
}

const PIECE_BYTES = 1024 * 1024;

async function* untilStopped(
  bytes: Uint8Array,
  stop: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  for (let at = 0; at < bytes.length; at += PIECE_BYTES) {
    if (stop.aborted)
      throw new LispingError('LISPING_E_INTERRUPTED', 'Interrupted while uploading Node');
    yield bytes.subarray(at, at + PIECE_BYTES);
  }
}

/** Builds a reproducible ustar archive that contains one executable file. */
async function packExecutable(path: string, bytes: Uint8Array): Promise<Buffer> {
  const { Header } = await import('tar');
  const header = Buffer.alloc(BLOCK);
  new Header({
    path,
    type: 'File',
    mode: 0o755,
    uid: 0,
    gid: 0,
    size: bytes.length,
    mtime: new Date(0),
  }).encode(header);
  const padding = Buffer.alloc((BLOCK - (bytes.length % BLOCK)) % BLOCK);
  return Buffer.concat([header, bytes, padding, Buffer.alloc(2 * BLOCK)]);
}
