// The local disk as a `FileSystem`. Its calls block, which is faster than Node's thread pool.
import {
  chmodSync,
  closeSync,
  constants,
  copyFileSync,
  fstatSync,
  linkSync,
  mkdirSync,
  openSync,
  readdirSync,
  readSync,
  statSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { errorCode, LispingError } from '@lisping/core';
import { inputChangedError, withReadErrors, withWriteErrors, writeError } from '../errors.ts';
import {
  contentOf,
  type Content,
  type FileRef,
  type FileStatus,
  type FileSystem,
  type RandomAccessFile,
} from '../file-system.ts';
import { findWorkspaceDirectories } from '../table/directory-staging.ts';
import { syncDirectory, writeContent } from './file-writer.ts';
import { temporaryName } from './owner.ts';
import { permissionsOf, trySetGroup } from './permissions.ts';
import { removeQuietly, removeTree } from './remove.ts';
import { mayBeBlocked, renameWithRetry, renameWithRetrySync } from './rename.ts';
import { localStaging } from './staging.ts';
import { ownerStateOf } from './workspace.ts';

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

  create: (path, content) => createThrough(path, content, renameWithRetrySync),

  async createExclusive(path, bytes) {
    let isCreated = false;
    await createThrough(path, contentOf(bytes), (temporary) => {
      isCreated = linkUnlessTaken(temporary, path);
    });
    return isCreated;
  },

  async move(source, target) {
    try {
      await renameWithRetry(source, target);
      syncDirectory(dirname(target));
      syncDirectory(dirname(source));
    } catch (error) {
      throw moveError(source, target, error);
    }
  },

  delete: async (path) =>
    withWriteErrors(path, () => {
      removeTree(path);
      syncDirectory(dirname(path));
    }),

  deleteAtMostOnce: (path) => localFileSystem.delete(path),
  setMode: async (path, mode) => withWriteErrors(path, () => chmodSync(path, mode)),
  trySetGroup: async (path, group) => trySetGroup(path, Number(group)),
  stage: (path) => localStaging(localFileSystem, path),
  findWorkspaces: (path) => findWorkspaceDirectories(localFileSystem, path, ownerStateOf),
};

function moveError(source: string, target: string, cause: unknown): unknown {
  if (!mayBeBlocked(cause)) return writeError(`${source} to ${target}`, cause);
  const message = `Cannot move ${source} to ${target} (${errorCode(cause)})`;
  return new LispingError('LISPING_E_OUTPUT_WRITE', message, {
    hint: 'Close any program that has one of these files open, such as Excel, and check the permissions of both directories.',
    cause,
  });
}

/** Writes a temporary file, to which `install` gives its final name. */
async function createThrough(
  path: string,
  content: Content,
  install: (temporary: string, path: string) => void,
): Promise<void> {
  const directory = dirname(path);
  const temporary = join(directory, temporaryName());
  withWriteErrors(path, () => mkdirSync(directory, { recursive: true }));
  try {
    await writeContent(temporary, path, content);
    withWriteErrors(path, () => {
      install(temporary, path);
      syncDirectory(directory);
    });
  } finally {
    removeQuietly(temporary);
  }
}

/** Unlike a rename, a link fails if the name is taken. A disk without hard links gets a copy. */
function linkUnlessTaken(temporary: string, path: string): boolean {
  try {
    try {
      linkSync(temporary, path);
    } catch {
      copyFileSync(temporary, path, constants.COPYFILE_EXCL);
    }
    return true;
  } catch (error) {
    if (errorCode(error) === 'EEXIST') return false;
    throw error;
  }
}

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
    modifiedMs: Number(stats.mtimeMs),
    version: `${stats.ino} ${stats.size} ${stats.mtimeNs}`,
    permissions: permissionsOf(stats),
  };
  if (stats.isDirectory()) {
    const id = `${stats.dev}:${stats.ino}`;
    return { kind: 'directory', id, ...status };
  }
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
    close: () => withReadErrors(location, () => closeSync(fd)),
  };
}
