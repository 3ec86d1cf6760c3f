// The local disk as a `FileSystem`. Its calls block, which is faster than Node's thread pool.
import { randomBytes } from 'node:crypto';
import { closeSync, fstatSync, mkdirSync, openSync, readdirSync, readSync } from 'node:fs';
import { renameSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { errorCode } from '@lisping/core';
import { inputChangedError, withReadErrors, withWriteErrors } from '../errors.ts';
import type { FileRef, FileStatus, FileSystem, RandomAccessFile } from '../file-system.ts';
import { localCommitter } from './committer.ts';
import { writeContent } from './file-writer.ts';

const CHUNK_BYTES = 1024 * 1024;

export const localFileSystem: Required<Pick<FileSystem, 'open'>> & FileSystem = {
  status: async (path) => nullIfMissing(path, () => statusOf(path)),
  list: async (path) => nullIfMissing(path, () => readdirSync(path).map((name) => ({ name }))),
  open,

  async *read(file, { start, length }) {
    const input = open(file);
    try {
      for (let done = 0; done < length;) {
        await setImmediate(); // reads block, and must not delay Ctrl-C
        const buffer = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, length - done));
        const got = input.read(buffer, start + done);
        if (got === 0) throw inputChangedError(file);
        done += got;
        yield buffer.subarray(0, got);
      }
    } finally {
      input.close();
    }
    if ((await this.status(file.location))?.version !== file.version) throw inputChangedError(file);
  },

  async create(path, content) {
    const temporary = join(dirname(path), `.lisping-${randomBytes(8).toString('hex')}`);
    withWriteErrors(path, () => mkdirSync(dirname(path), { recursive: true }));
    try {
      await writeContent(temporary, path, content);
      withWriteErrors(path, () => renameSync(temporary, path));
    } finally {
      rmSync(temporary, { force: true });
    }
  },

  delete: async (path) =>
    withWriteErrors(path, () => rmSync(path, { recursive: true, force: true })),
  committer: (path, overwrite) => localCommitter(localFileSystem, path, overwrite),
};

/** Describes a local file that this run has written. The job sees it as `path`. */
export function localFile(location: string, path: string): FileRef {
  const { size, version } = withReadErrors(location, () => statusOf(location));
  return { path, location, size, version };
}

/** An unreadable path is not missing. Skipping it would silently drop part of the input. */
function nullIfMissing<T>(path: string, action: () => T): T | null {
  try {
    return withReadErrors(path, action);
  } catch (error) {
    if (errorCode(error) === 'LISPING_E_INPUT_MISSING') return null;
    throw error;
  }
}

function statusOf(path: string): FileStatus {
  const stats = statSync(path, { bigint: true });
  const status = {
    size: Number(stats.size),
    version: `${stats.ino} ${stats.size} ${stats.mtimeNs}`,
  };
  if (stats.isDirectory()) return { kind: 'directory', id: `${stats.dev}:${stats.ino}`, ...status };
  const isRegular = stats.isFile() && (stats.size > 0n || !hasBytes(path));
  return { kind: isRegular ? 'file' : 'other', ...status };
}

/** Detects virtual files, such as those in /proc, which report a size of 0 but have content. */
function hasBytes(path: string): boolean {
  const fd = openSync(path, 'r');
  try {
    return readSync(fd, new Uint8Array(1)) > 0;
  } finally {
    closeSync(fd);
  }
}

/** The file existed when it was resolved, so a missing file counts as a changed input. */
function open(file: FileRef): RandomAccessFile {
  const { location } = file;
  const fd = nullIfMissing(location, () => openSync(location, 'r'));
  if (fd === null) throw inputChangedError(file);
  return {
    size: withReadErrors(location, () => fstatSync(fd).size),
    read: (buffer, position) =>
      withReadErrors(location, () => readSync(fd, buffer, 0, buffer.length, position)),
    close: () => closeSync(fd),
  };
}
