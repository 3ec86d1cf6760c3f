// The staging area in HDFS: a private directory next to the output, or else inside it.
import { randomBytes } from 'node:crypto';
import { isLispingError } from '@lisping/core';
import {
  directoryStaging,
  splitOrigin,
  workspaceTag,
  type FileSystem,
  type StagingArea,
} from '@lisping/storage/io';
import { exists } from './client/exists.ts';
import type { Hdfs } from './client/hdfs.ts';
import { childOf, normalizePath, parentOf } from './client/hdfs-path.ts';

const PRIVATE = '700';

/** Implements `FileSystem.stage`. `files` is the same client as a file system. */
export async function hdfsStaging(
  hdfs: Hdfs,
  files: FileSystem,
  location: string,
): Promise<StagingArea> {
  const [origin, path] = splitOrigin(location);
  const name = `.lisping-${workspaceTag(location)}-${randomBytes(8).toString('hex')}`;
  const workspace = await createWorkspace(hdfs, normalizePath(path), name);
  const area = directoryStaging(files, location, origin + workspace);
  const [, directory] = splitOrigin(area.directory);
  await hdfs.mkdirs(directory);
  return {
    ...area,
    async add({ name: inner, content }) {
      const staged = childOf(directory, inner);
      if (inner.includes('/')) await hdfs.mkdirs(parentOf(staged));
      await hdfs.create(staged, content, { inPlace: true });
    },
  };
}

/**
 * Creates the directory `name` for the files of a run, which only this user can read, and returns
 * its path. The name must be unique. If `output` exists, the directory is created in it and then
 * moved next to it, so that its files inherit the table's group and default ACL.
 */
export async function createWorkspace(hdfs: Hdfs, output: string, name: string): Promise<string> {
  const beside = childOf(parentOf(output), name);
  if (!(await exists(hdfs, output))) {
    await hdfs.mkdirs(parentOf(output));
    await hdfs.mkdirs(beside, PRIVATE);
    return beside;
  }
  const inside = childOf(output, name);
  await hdfs.mkdirs(inside, PRIVATE);
  try {
    await hdfs.rename(inside, beside);
    return beside;
  } catch (error) {
    // The move out of the output can fail: a user may own a table but not its parent, or the table
    // may be an encryption zone. The workspace then stays inside.
    if (!isLispingError(error) || !(await exists(hdfs, inside))) throw error;
    return inside;
  }
}
