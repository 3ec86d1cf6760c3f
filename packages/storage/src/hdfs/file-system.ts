// HDFS as a `FileSystem`. A location is a URL, whose origin selects the cluster.
import { errorCode } from '@lisping/core';
import {
  findWorkspaceDirectories,
  inputChangedError,
  nullOnErrorCode,
  splitOrigin,
  type FileStatus,
  type FileSystem,
} from '@lisping/storage/io';
import { nullIfMissing } from './client/exists.ts';
import type { FileStatus as HdfsStatus, FileVersion, Hdfs } from './client/hdfs.ts';
import { normalizePath, parentOf } from './client/hdfs-path.ts';
import { temporaryPathIn } from './client/temporary-path.ts';
import { assertNoToken } from './conf/redact-url.ts';
import { hdfsStaging } from './staging.ts';

/** Presents a client as a file system. It ignores the origin of a location. */
export function hdfsFileSystem(hdfs: Hdfs): FileSystem {
  const pathOf = (location: string): string => {
    assertNoToken(location);
    return normalizePath(splitOrigin(location)[1]);
  };
  const files: FileSystem = {
    async status(location) {
      const status = await nullIfMissing(hdfs.status(pathOf(location)));
      return status && toStatus(status);
    },

    async list(location) {
      const path = pathOf(location);
      const entries = await nullIfMissing(hdfs.list(path));
      if (entries === null || entries[0]?.path === path) return null; // a file lists itself
      return entries.map((each) => ({
        name: each.path.split('/').at(-1)!,
        status: toStatus(each),
      }));
    },

    async *read(file, { start: offset, length }, speculation) {
      const path = pathOf(file.location);
      try {
        const status = parseVersion(path, file.version);
        yield* hdfs.open(path, { offset, length, status, speculation });
      } catch (error) {
        const isChanged = ['LISPING_E_INPUT_CHANGED', 'LISPING_E_HDFS_MISSING'].includes(
          errorCode(error),
        );
        throw isChanged ? inputChangedError(file, error) : error;
      }
    },

    assertClosed: ({ location, version }) =>
      hdfs.assertClosed(parseVersion(pathOf(location), version)),

    checksum: ({ location }) => hdfs.checksum(pathOf(location)),

    create: async (location, content) => {
      await hdfs.create(pathOf(location), content, { overwrite: true });
    },

    async createExclusive(location, bytes) {
      const creating = hdfs.create(pathOf(location), bytes);
      return (await nullOnErrorCode(creating, 'LISPING_E_HDFS_EXISTS')) !== null;
    },

    move: (source, target) => hdfs.rename(pathOf(source), pathOf(target)),
    delete: async (location) => {
      await hdfs.delete(pathOf(location), { recursive: true });
    },

    async deleteAtMostOnce(location) {
      // A retried DELETE could remove a new file that another client has created. So rename the
      // file first: a rename is retried only while the source is still the same file.
      const aside = temporaryPathIn(parentOf(pathOf(location)));
      await hdfs.rename(pathOf(location), aside);
      await hdfs.delete(aside);
    },

    setMode: (location, mode) => hdfs.setPermission(pathOf(location), mode.toString(8)),
    stage: (location) => hdfsStaging(hdfs, files, location),
    findWorkspaces: (location) => findWorkspaceDirectories(files, location),
    close: () => hdfs.close(),
  };
  return files;
}

function toStatus(found: HdfsStatus): FileStatus {
  const { kind, length, blockSize, fileId, modificationTimeMs, permission, group } = found;
  const permissions = { mode: Number.parseInt(permission, 8), group };
  const version = `${fileId} ${length} ${modificationTimeMs}`;
  const status = { size: length, version, blockSize, modifiedMs: modificationTimeMs, permissions };
  return { kind: kind === 'symlink' ? 'other' : kind, ...status };
}

function parseVersion(path: string, version: string): FileVersion {
  const [id = NaN, length = 0, modificationTimeMs = 0] = version.split(' ').map(Number);
  return { path, kind: 'file', fileId: Number.isNaN(id) ? null : id, length, modificationTimeMs };
}
