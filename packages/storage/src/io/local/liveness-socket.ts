// A Unix socket that shows whether a process is alive. The kernel accepts connections to it for
// exactly as long as its owner exists, even while that is stopped. Unlike a process id, it means
// the same in every container, and after a reboot.
//
// Node has no Unix sockets on Windows. There, the owner listens on a named pipe, and an empty file
// has the socket's path.
//
// A file lock would serve too, but Node has no `flock`. A timeout would break the lock of a process
// that is only slow.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { lstatSync, renameSync, statfsSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { errorCode } from '@lisping/core';
import { removeQuietly } from './remove.ts';

/** A socket's path is limited to 103 bytes on macOS and 107 on Linux. */
const PATH_BYTES_MAX = 103;

/** The file systems that only one machine can mount, by their magic numbers in statfs(2). */
const LOCAL_TYPES: readonly number[] = Object.values({
  bcachefs: 0xca451a4e,
  btrfs: 0x9123683e,
  ext4: 0xef53,
  f2fs: 0xf2f52010,
  overlayfs: 0x794c7630,
  ramfs: 0x858458f6,
  tmpfs: 0x01021994,
  xfs: 0x58465342,
  zfs: 0x2fc12fc1,
});

export interface LivenessSocket {
  /** Stops listening. The file stays, and says from now on that its owner has ended. */
  close(): void;
}

/** `unknown` is the result of any other failure, such as a denied connection. It proves nothing. */
export type SocketState = 'listening' | 'refused' | 'missing' | 'unknown';

/**
 * Returns whether a directory is on a disk of this machine. On NFS, SMB, FUSE or an unknown type, a
 * socket also refuses connections if its owner is alive on another machine.
 */
export function isLocalDisk(directory: string): boolean {
  try {
    return process.platform === 'linux' && LOCAL_TYPES.includes(statfsSync(directory).type >>> 0);
  } catch {
    return false;
  }
}

/**
 * Creates a socket at `path`, to which every user may connect. On Windows, the file's name must be
 * unique on the machine, and other users find the state `unknown` while the owner is alive.
 *
 * @throws A system error.
 */
export async function listenAt(path: string): Promise<LivenessSocket> {
  const server = createServer((socket) => socket.destroy()).unref();
  try {
    if (usesNamedPipes()) await listenOnPipe(server, path);
    else await listenOnSocket(server, path);
  } catch (error) {
    server.close();
    throw error;
  }
  server.on('error', () => undefined); // a failed accept() does not end the listening
  return {
    close() {
      server.close();
    },
  };
}

async function listenOnSocket(server: Server, path: string): Promise<void> {
  // A socket refuses connections until it listens, so it gets its name only then.
  const temporary = `${path}.new`;
  try {
    await withShortPath(temporary, (short) =>
      once(server.listen({ path: short, exclusive: true, writableAll: true }), 'listening'),
    );
    renameSync(temporary, path);
  } catch (error) {
    removeQuietly(temporary);
    throw error;
  }
}

/** Creates the pipe before the file, since a file without a pipe means that its owner has ended. */
async function listenOnPipe(server: Server, path: string): Promise<void> {
  await once(server.listen({ path: pipeNameOf(path), exclusive: true }), 'listening');
  writeFileSync(path, '');
}

function usesNamedPipes(): boolean {
  return process.platform === 'win32';
}

/**
 * Returns the name of a file's pipe. It omits the directory, which two processes may spell
 * differently.
 */
function pipeNameOf(path: string): string {
  return `\\\\.\\pipe\\lisping-${basename(path)}`;
}

/** Like `listenAt`, but returns null unless the disk is local and can hold the socket. */
export async function listenIfLocal(path: string): Promise<LivenessSocket | null> {
  return isLocalDisk(dirname(path)) ? await listenAt(path).catch(() => null) : null;
}

/** Connects to the socket at `path`. */
export async function probeSocket(path: string): Promise<SocketState> {
  try {
    if (lstatSync(path, { throwIfNoEntry: false }) === undefined) return 'missing';
    if (usesNamedPipes()) await connectAndClose(pipeNameOf(path));
    else await withShortPath(path, connectAndClose);
    return 'listening';
  } catch (error) {
    const code = errorCode(error);
    if (code === 'EAGAIN') return 'listening'; // the backlog of a stopped owner is full
    // A pipe is deleted when its owner ends.
    if (code === 'ENOENT' && usesNamedPipes()) return 'refused';
    return code === 'ECONNREFUSED' ? 'refused' : 'unknown';
  }
}

async function connectAndClose(address: string): Promise<void> {
  const socket = connect(address);
  await once(socket, 'connect').finally(() => socket.destroy());
}

/** Like `probeSocket`, but the state is unknown unless the disk is local. */
export async function probeIfLocal(path: string): Promise<SocketState> {
  return isLocalDisk(dirname(path)) ? await probeSocket(path) : 'unknown';
}

/** Calls `use` with a path to the same file that fits a socket's address. */
async function withShortPath<T>(path: string, use: (short: string) => Promise<T>): Promise<T> {
  const fits = (each: string): boolean => Buffer.byteLength(each) <= PATH_BYTES_MAX;
  const absolute = resolve(path);
  if (fits(absolute)) return await use(absolute);
  const name = `lisping-link-${randomBytes(4).toString('hex')}`;
  const link = join(fits(join(tmpdir(), name, basename(path))) ? tmpdir() : '/tmp', name);
  symlinkSync(dirname(absolute), link);
  try {
    return await use(join(link, basename(path)));
  } finally {
    removeQuietly(link);
  }
}
