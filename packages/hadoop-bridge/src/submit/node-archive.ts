// Packs the running Node binary into an archive, for clusters that have no Node. The archive also
// has libatomic, which Node needs and a minimal Linux lacks, and a script that starts Node. It is
// stored in HDFS under the hash of its contents, so each version is uploaded only once.
import { readFile } from 'node:fs/promises';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { sha256Of } from '@lisping/runtime/bundle';
import { LispingError } from '@lisping/core';
import { nullOnErrorCode } from '@lisping/storage/io';
import { exists, homeOf, type Hdfs } from '@lisping/storage/hdfs';
import type { CacheEntry } from './streaming-job.ts';

const NAME = 'lisping-node';
/** The path of the script that starts Node, in a task's working directory. */
export const SHIPPED_NODE: string = `${NAME}/bin/start`;
/**
 * Uses the shipped library only if Node cannot start without it, since the client's copy may need a
 * newer glibc than the machine has.
 */
const START_SCRIPT = `#!/bin/sh
bin=\${0%/*}
if ! "$bin/node" --version >/dev/null 2>&1; then
  export LD_LIBRARY_PATH="$bin/../lib\${LD_LIBRARY_PATH:+:$LD_LIBRARY_PATH}"
fi
exec "$bin/node" "$@"
`;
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
    const message = `Cannot use --ship-node: ${execPath} needs the shared library libnode, which Lisping does not upload`;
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
  const { path, tar } = await packNode(user);
  if (!(await exists(hdfs, path))) {
    const archive = await promisify(gzip)(tar, { level: 1 });
    const uploading = hdfs.create(path, () => untilStopped(archive, stop));
    // A concurrent submission may upload it first. Keep that file: YARN checks its timestamp.
    await nullOnErrorCode(uploading, 'LISPING_E_HDFS_EXISTS');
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

/** Builds a reproducible tar archive of the running Node, and returns it with its path in HDFS. */
export async function packNode(user: string): Promise<{ path: string; tar: Buffer }> {
  const { version, platform, arch, execPath } = process;
  const files = new Map([
    ['bin/start', Buffer.from(START_SCRIPT)],
    ['bin/node', await readFile(execPath)],
  ]);
  const libatomic = await findLibatomic();
  if (libatomic !== undefined) files.set('lib/libatomic.so.1', await readFile(libatomic));
  const tar = await packExecutables(files);
  const hash = sha256Of(tar).slice(0, 16);
  const path = `${homeOf(user)}/.lisping/node-${version}-${platform}-${arch}-${hash}.tar.gz`;
  return { path, tar };
}

/** Returns the path of the libatomic that this process has loaded. Some builds need none. */
async function findLibatomic(): Promise<string | undefined> {
  const mappings = await readFile('/proc/self/maps', 'utf8').catch(() => '');
  return /\/.*\/libatomic\.so[.\d]*$/m.exec(mappings)?.[0];
}

async function packExecutables(files: ReadonlyMap<string, Uint8Array>): Promise<Buffer> {
  const { Header } = await import('tar');
  const fields = { type: 'File', mode: 0o755, uid: 0, gid: 0, mtime: new Date(0) } as const;
  const entries = [...files].flatMap(([path, bytes]) => {
    const header = Buffer.alloc(BLOCK);
    new Header({ ...fields, path, size: bytes.length }).encode(header);
    return [header, bytes, Buffer.alloc((BLOCK - (bytes.length % BLOCK)) % BLOCK)];
  });
  return Buffer.concat([...entries, Buffer.alloc(2 * BLOCK)]);
}
