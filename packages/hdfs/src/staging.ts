// The staging area in HDFS: a hidden directory next to the output, or else inside it.
import { errorCode } from '@lisping/core';
import { directoryStaging, splitOrigin, type FileSystem, type StagingArea } from '@lisping/io';
import { exists } from './client/exists.ts';
import type { Hdfs } from './client/hdfs.ts';
import { childOf, normalizePath, parentOf } from './client/hdfs-path.ts';
import { temporaryPathIn } from './client/temporary-path.ts';

/** Implements `FileSystem.stage`. `files` is the same client as a file system. */
export async function hdfsStaging(
  hdfs: Hdfs,
  files: FileSystem,
  location: string,
): Promise<StagingArea> {
  const [origin, path] = splitOrigin(location);
  const target = normalizePath(path);
  const stageIn = async (parent: string): Promise<StagingArea> => {
    const area = directoryStaging(files, location, origin + temporaryPathIn(parent));
    const [, directory] = splitOrigin(area.directory);
    await hdfs.mkdirs(directory);
    return {
      ...area,
      async add({ name, content }) {
        const staged = childOf(directory, name);
        if (name.includes('/')) await hdfs.mkdirs(parentOf(staged));
        await hdfs.create(staged, content, { inPlace: true });
      },
    };
  };
  try {
    return await stageIn(parentOf(target));
  } catch (error) {
    // A user may own a table, but not the directory of its database.
    if (errorCode(error) !== 'LISPING_E_HDFS_DENIED' || !(await exists(hdfs, target))) throw error;
    return await stageIn(target);
  }
}
